// One fault in the code under test.

struct Mutant: Sendable {
  var number: Int
  /// Relative to the package.
  var file: String
  var line: Int
  /// The function or property that it is in.
  var declaration: String
  /// What is wrong, in a few words.
  var fault: String

  /// How it is told from others. Without its line, so that what is known of it outlasts changes elsewhere in the file.
  var name: String { "\(file.split(separator: "/").last ?? "") \(declaration): \(fault)" }

  /// For people and their editors.
  var place: String { "\(file):\(line)" }
}

/// A place in a file that was rewritten, and the mutants that live there.
struct Point: Hashable, Sendable {
  var file: String
  var offset: Int
  var kind: String
}
