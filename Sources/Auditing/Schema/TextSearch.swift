// A quick search in long texts of DDL.

extension String {
  /// Like `contains`, which takes a fifth of an audit's time on such texts.
  func containsBytes(of word: String) -> Bool {
    let (bytes, wanted): ([UInt8], [UInt8]) = (Array(utf8), Array(word.utf8))
    return bytes.indices.contains { bytes[$0] == wanted.first && bytes[$0...].starts(with: wanted) }
  }
}
