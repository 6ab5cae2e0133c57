// A large set is read in chunks, so that the simulator compares replies and builds answers in time that depends on their
// differences. The modelled protocol is the same: a reply carries every cell, and costs as many bytes.
//
// A chunk begins at an element whose hash says so. Replicas that agree on a range of elements therefore have equal chunks there.

import Histories
import Simulation

/// Consecutive cells of one set.
final class CellChunk: Sendable, Hashable {
  let cells: [Cell]
  let first: Datum
  let newest: Version
  /// Equal for equal cells, and otherwise hardly ever, as in the Merkle trees.
  private let digest: Digest

  private init(_ cells: [Cell]) {
    var (digest, newest) = (Digest(), Version.initial)
    for place in cells.indices {
      cells[place].name.element.eachWord { digest.mix($0) }
      cells[place].value.eachWord { digest.mix($0) }
      digest.mix(cells[place].version.major)
      digest.mix(cells[place].version.minor)
      newest = max(newest, cells[place].version)
    }
    (self.cells, first, self.newest, self.digest) = (cells, cells[0].name.element, newest, digest)
  }

  static func == (left: CellChunk, right: CellChunk) -> Bool { left.digest == right.digest }
  func hash(into hasher: inout Hasher) { hasher.combine(digest) }

  /// Cuts cells, which are in the order of their elements, into chunks of `length` cells on average.
  static func chunks(of cells: [Cell], length: UInt64) -> [CellChunk] {
    var (chunks, start): ([CellChunk], Int) = ([], 0)
    cells.withUnsafeBufferPointer { all in
      for end in all.indices.dropFirst() {
        var digest = Digest()
        all[end].name.element.eachWord { digest.mix($0) }
        guard digest.short & (length - 1) == 0, all[end].name.element != all[end - 1].name.element
        else { continue }
        chunks.append(CellChunk(Array(all[start..<end])))
        start = end
      }
    }
    if start < cells.count { chunks.append(CellChunk(start == 0 ? cells : Array(cells[start...]))) }
    return chunks
  }

  /// Compares the chunks of two copies of a set.
  static func compare(_ one: [CellChunk], _ other: [CellChunk]) -> (
    common: [CellChunk], onlyInOne: [Cell], onlyInOther: [Cell]
  ) {
    var (common, onlyInOne, onlyInOther): ([CellChunk], [Cell], [Cell]) = ([], [], [])
    common.reserveCapacity(one.count)
    var (left, right) = (0, 0)
    while left < one.count || right < other.count {
      if left < one.count, right < other.count, one[left] == other[right] {
        common.append(one[left])
        (left, right) = (left + 1, right + 1)
      } else if right == other.count || left < one.count && one[left].first <= other[right].first {
        onlyInOne += one[left].cells
        left += 1
      } else {
        onlyInOther += other[right].cells
        right += 1
      }
    }
    return (common, onlyInOne, onlyInOther)
  }
}

/// The cache of a region's `cells`: its copy of each set, and its last answer as a coordinator.
final class CellCache: TableCache {
  private struct LastAnswer {
    var agreed: [CellChunk] = []
    var others: [Cell] = []
    var elements = SharedElements()
  }

  private struct ChunkedSet {
    var chunks: [CellChunk]
    var count: Int
    let chunkLength: UInt64
    /// The elements that were written since the last read.
    var changed: [Datum] = []

    init(_ cells: [Cell]) {
      (count, chunkLength) = (cells.count, Self.chunkLength(for: cells.count))
      chunks = CellChunk.chunks(of: cells, length: chunkLength)
    }

    /// Rebuilds the chunks of the changed elements, each once.
    mutating func refresh(_ load: (_ element: Datum) -> [Cell]) {
      changed.sort()
      var rest = changed[...]
      while let lowest = rest.first {
        // A chunk that loses its first element joins the one before it.
        let start = max(0, chunks.partition { $0.first >= lowest } - 1)
        let end = max(min(1, chunks.count), chunks.partition { $0.first > lowest })
        var cells: [Cell] = []
        cells.reserveCapacity((start..<end).reduce(8) { $0 + chunks[$1].cells.count })
        for place in start..<end { cells += chunks[place].cells }
        count -= cells.count
        while let element = rest.first, end == chunks.count || element < chunks[end].first {
          rest = rest.drop { $0 == element }
          let first = cells.partition { $0.name.element >= element }
          cells.replaceSubrange(
            first..<cells.partition { $0.name.element > element }, with: load(element))
        }
        count += cells.count
        chunks.replaceSubrange(start..<end, with: CellChunk.chunks(of: cells, length: chunkLength))
      }
      changed = []
    }

    /// A write copies one chunk and a read visits all of them, so chunks grow with the set.
    static func chunkLength(for count: Int) -> UInt64 {
      count < 2_048 ? 16 : count < 16_384 ? 64 : 128
    }
  }

  private var sets: [Key: ChunkedSet] = [:]
  private var answers: [Key: LastAnswer] = [:]

  /// All cells of a set.
  func cells(of key: Key, _ table: CellTable, in store: any Store) -> CellList {
    if var set = sets.removeValue(forKey: key) {
      set.refresh { table.cells(.element, key, $0, in: store) }
      if ChunkedSet.chunkLength(for: set.count) <= set.chunkLength {
        sets[key] = set
        return CellList(chunks: set.chunks)
      }
    }
    let cells = table.cells(.element, key, nil, in: store)
    guard cells.count >= 32 else { return CellList(cells) }
    let set = ChunkedSet(cells)
    sets[key] = set
    return CellList(chunks: set.chunks)
  }

  func update(_: Table, _ row: Row, _: Row?, in store: any Store) {
    guard row[0] == CellType.element.rawValue,
      let place = sets.index(forKey: Key(truncatingIfNeeded: row[1]))
    else { return }
    sets.values[place].changed.append(row[datum: 2])
    if sets.values[place].changed.count > sets.values[place].count { sets.remove(at: place) }
  }

  /// The elements that a read of a set has found, in ascending order.
  func elements(of key: Key, _ gathering: Gathering) -> [Datum] {
    guard !gathering.agreed.isEmpty else { return Self.elements(gathering.cells) }
    var answer = answers.removeValue(forKey: key) ?? LastAnswer()
    let (_, gone, new) = CellChunk.compare(answer.agreed, gathering.agreed)
    let before = (Self.elements(gone) + Self.elements(answer.others)).sorted()
    let after = (Self.elements(new) + Self.elements(gathering.cells)).sorted()
    var (left, right) = (0, 0)
    while left < before.count || right < after.count {
      if left < before.count, right < after.count, before[left] == after[right] {
        (left, right) = (left + 1, right + 1)
      } else if right == after.count || left < before.count && before[left] < after[right] {
        answer.elements.set(before[left], isPresent: false)
        left += 1
      } else {
        answer.elements.set(after[right], isPresent: true)
        right += 1
      }
    }
    (answer.agreed, answer.others) = (gathering.agreed, gathering.cells)
    defer { answers[key] = answer }
    return answer.elements.snapshot()
  }

  /// Of siblings, one that says that an element is in the set is enough.
  private static func elements(_ cells: [Cell]) -> [Datum] {
    var elements: [Datum] = []
    elements.reserveCapacity(cells.count)
    for index in cells.indices
    where cells[index].value == 1 && elements.last != cells[index].name.element {
      elements.append(cells[index].name.element)
    }
    return elements
  }
}
