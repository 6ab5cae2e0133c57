// YAML text to a tree of settings in which everything knows its place.
//
// It reads libyaml's events, not Yams's node tree: that tree is built by recursion (deep nesting
// overflows the stack), hashes whole nodes as keys (an alias as a key can take forever), and tells
// only the first of two equal keys. Here nesting, size and what aliases expand to are bounded, and
// nothing recurses.

internal import CYaml
import Histories
import Simulation
import Support

/// Parses the YAML that scenarios need: maps, lists, scalars, anchors, aliases and merge keys.
package enum SettingParser {
  fileprivate static let tooDeep = "the nesting exceeds the limit of \(Limits.nesting) levels"

  /// The file's tree; nil, and a problem reported, if there is none.
  package static func parse(_ bytes: some Collection<UInt8>, _ problems: Problems) -> Setting? {
    let start = Mark(line: 1, column: 1)
    guard bytes.count <= Limits.fileBytes else {
      problems.report(start, "the file exceeds the limit of \(Limits.fileBytes / 1_000_000) MB")
      return nil
    }
    let bytes = Array(bytes)
    if let compression = Compression(of: bytes) {
      problems.report(start, compression.advice)
      return nil
    }
    var text = UTF16Text.decoded(bytes) ?? bytes
    if text.starts(with: [0xef, 0xbb, 0xbf]) { text.removeFirst(3) }
    var composer = Composer(problems: problems, mostValues: max(Limits.values, text.count / 8))
    let isWhole = Events.forEach(in: SurrogateEscapes.hidden(in: text), problems) {
      composer.take($0)
    }
    guard isWhole, !composer.hasFailed else { return nil }
    if composer.root == nil { problems.report(start, "the file is empty") }
    return composer.root
  }
}

/// One step of a YAML stream, its strings copied out of C.
private enum YAMLEvent {
  case scalar(String, quoted: Bool, anchor: String?, tag: String?)
  case alias(String)
  case beginList(anchor: String?, tag: String?)
  case beginMap(anchor: String?, tag: String?)
  case end
  case document
}

/// Builds the tree from events with a stack of its own.
private struct Composer {
  let problems: Problems
  let mostValues: Int
  private(set) var root: Setting?
  private(set) var hasFailed = false
  private var open: [Frame] = []
  private var anchors: [String: (setting: Setting, values: Int)] = [:]
  private var values = 0
  private var documentMark = Mark(line: 1, column: 1)

  init(problems: Problems, mostValues: Int) {
    (self.problems, self.mostValues) = (problems, mostValues)
  }

  private struct Frame {
    let mark: Mark
    let isMap: Bool
    let anchor: String?
    /// How many values there were before it.
    let before: Int
    var elements: [Setting] = []
    var entries: [Setting.Entry] = []
    /// Where each key stands; looked up only.
    var keys: [String: Mark] = [:]
    /// The key whose value comes next; unusable ones have no name.
    var key: (name: String?, mark: Mark)?
  }

  /// Takes the next event; false to stop.
  mutating func take(_ event: (YAMLEvent, Mark)) -> Bool {
    let (event, mark) = event
    values += 1
    if values > mostValues {
      return fail(mark, "the file exceeds the limit of \(grouped(mostValues)) values")
    }
    if open.isEmpty {
      switch event {
      // A document marker at the end of the file starts an empty document.
      case .scalar("", quoted: false, _, nil): return true
      case .document: break
      case _ where root != nil:
        return fail(
          documentMark,
          "a second YAML document begins here; use variants:, or one file for each scenario")
      default: break
      }
    }
    switch event {
    case .document: documentMark = mark
    case .scalar(let text, let quoted, let anchor, let tag):
      guard accepts(tag, mark) else { return false }
      if expectsKey {
        if text.hasPrefix("\u{a0}") { return fail(mark, YAMLSyntaxError.noBreakSpace) }
        takeKey(text, mark)
      } else {
        let quoted = quoted || tag == Self.standardTag + "str"
        let isNull = !quoted && ["~", "Null", "NULL"].contains(text)
        let scalar = Setting(.scalar(isNull ? "null" : text, quoted: quoted), mark: mark)
        add(scalar, anchor: anchor, values: 1)
      }
    case .alias(let name):
      guard let (setting, size) = anchors[name] else {
        return fail(mark, "the anchor '&\(name)' is not defined before this alias")
      }
      if expectsKey {
        refuseKey(mark, "an alias")
      } else {
        values += size
        if values > mostValues {
          return fail(
            mark, "the expanded aliases exceed the limit of \(grouped(mostValues)) values")
        }
        add(setting, anchor: nil, values: size)
      }
    case .beginList(let anchor, let tag), .beginMap(let anchor, let tag):
      guard accepts(tag, mark) else { return false }
      let isMap = if case .beginMap = event { true } else { false }
      if expectsKey { return fail(mark, "a key must be a word, not \(isMap ? "a map" : "a list")") }
      guard open.count < Limits.nesting else {
        return fail(mark, SettingParser.tooDeep)
      }
      open.append(Frame(mark: mark, isMap: isMap, anchor: anchor, before: values))
    case .end:
      guard let frame = open.popLast() else { return true }
      let content: Setting.Content = frame.isMap ? .map(merged(frame)) : .list(frame.elements)
      add(
        Setting(content, mark: frame.mark), anchor: frame.anchor, values: values - frame.before)
    }
    return true
  }

  private var expectsKey: Bool { open.last.map { $0.isMap && $0.key == nil } ?? false }

  private mutating func fail(_ mark: Mark, _ message: String) -> Bool {
    problems.report(mark, message)
    hasFailed = true
    return false
  }

  private static let standardTag = "tag:yaml.org,2002:"

  /// Accepts the tags of YAML's own types, and reports any other.
  private mutating func accepts(_ tag: String?, _ mark: Mark) -> Bool {
    let types = ["str", "int", "float", "bool", "null", "map", "seq", "merge"]
    guard let tag, !types.contains(where: { tag == Self.standardTag + $0 }) else { return true }
    return fail(
      mark,
      tag.hasPrefix("!=")
        ? YAMLSyntaxError.needsQuotes("!")
        : "the tag '\(tag)' is not supported; remove it, or put the value in quotes")
  }

  /// Returns a map's entries with its `<<` key expanded. The map's own keys take precedence, then earlier aliases.
  private func merged(_ frame: Frame) -> [Setting.Entry] {
    guard let index = frame.entries.firstIndex(where: { $0.name == "<<" }) else {
      return frame.entries
    }
    let value = frame.entries[index].value
    var names = Set(frame.entries.map(\.name))
    var inherited: [Setting.Entry] = []
    for source in value.elements.isEmpty ? [value] : value.elements {
      guard case .map(let entries) = source.content else {
        problems.report(
          frame.entries[index].mark,
          "<<: expected an alias of a map, such as *defaults, found \(source.kind)")
        continue
      }
      inherited += entries.filter { names.insert($0.name).inserted }
    }
    var entries = frame.entries
    entries.replaceSubrange(index...index, with: inherited)
    return entries
  }

  private mutating func refuseKey(_ mark: Mark, _ what: String) {
    problems.report(mark, "a key must be a word, not \(what)")
    open[open.count - 1].key = (nil, mark)
  }

  private mutating func takeKey(_ name: String, _ mark: Mark) {
    let last = open.count - 1
    if let first = open[last].keys[name] {
      let remedy = name == "<<" ? "; merge several maps with <<: [*a, *b]" : ""
      problems.report(mark, "'\(name)' is already set at \(first.line):\(first.column)\(remedy)")
      open[last].key = (nil, mark)
    } else {
      open[last].keys[name] = mark
      open[last].key = (name, mark)
    }
  }

  private mutating func add(_ setting: Setting, anchor: String?, values: Int) {
    if let anchor { anchors[anchor] = (setting, values) }
    guard let last = open.indices.last else {
      root = setting
      return
    }
    guard open[last].isMap else {
      open[last].elements.append(setting)
      return
    }
    if let key = open[last].key, let name = key.name {
      open[last].entries.append(Setting.Entry(name: name, mark: key.mark, value: setting))
    }
    open[last].key = nil
  }
}

/// libyaml's events.
private enum Events {
  /// Calls `body` with each event until it says false; true if the text is well-formed so far.
  static func forEach(
    in text: [UInt8], _ problems: Problems, _ body: ((YAMLEvent, Mark)) -> Bool
  ) -> Bool {
    var parser = yaml_parser_t()
    guard yaml_parser_initialize(&parser) == 1 else { return false }
    defer { yaml_parser_delete(&parser) }
    return text.withUnsafeBufferPointer { buffer in
      yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING)
      yaml_parser_set_input_string(&parser, buffer.baseAddress, buffer.count)
      while true {
        var event = yaml_event_t()
        guard yaml_parser_parse(&parser, &event) == 1 else {
          report(parser, in: text, problems)
          return false
        }
        defer { yaml_event_delete(&event) }
        if event.type == YAML_STREAM_END_EVENT || event.type == YAML_NO_EVENT { return true }
        let mark = Mark(line: event.start_mark.line + 1, column: event.start_mark.column + 1)
        do throws(SurrogateEscapes.Unpaired) {
          guard let translated = try translate(event) else { continue }
          guard body((translated, mark)) else { return true }
        } catch {
          problems.report(mark, error.message)
          return false
        }
      }
    }
  }

  private static func translate(_ event: yaml_event_t) throws(SurrogateEscapes.Unpaired)
    -> YAMLEvent?
  {
    switch event.type {
    case YAML_DOCUMENT_START_EVENT:
      return .document
    case YAML_SCALAR_EVENT:
      let scalar = event.data.scalar
      let bytes = UnsafeBufferPointer(start: scalar.value, count: scalar.length)
      let value = try SurrogateEscapes.decoded(
        Array(bytes), isDoubleQuoted: scalar.style == YAML_DOUBLE_QUOTED_SCALAR_STYLE)
      return .scalar(
        value, quoted: scalar.style != YAML_PLAIN_SCALAR_STYLE,
        anchor: text(scalar.anchor), tag: text(scalar.tag))
    case YAML_ALIAS_EVENT:
      return .alias(text(event.data.alias.anchor) ?? "")
    case YAML_SEQUENCE_START_EVENT:
      let start = event.data.sequence_start
      return .beginList(anchor: text(start.anchor), tag: text(start.tag))
    case YAML_MAPPING_START_EVENT:
      let start = event.data.mapping_start
      return .beginMap(anchor: text(start.anchor), tag: text(start.tag))
    case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT:
      return .end
    default:
      return nil
    }
  }

  private static func text(_ pointer: UnsafeMutablePointer<yaml_char_t>?) -> String? {
    pointer.map { String(cString: $0) }
  }

  private static func report(_ parser: yaml_parser_t, in text: [UInt8], _ problems: Problems) {
    let problem = parser.problem.map { String(cString: $0) } ?? "cannot be read"
    if parser.error == YAML_READER_ERROR {
      problems.report(
        place(of: parser.problem_offset, in: text),
        problem.contains("control")
          ? "not a text file: \(problem)" : "the file is not valid UTF-8; save it as UTF-8")
      return
    }
    let mark = Mark(line: parser.problem_mark.line + 1, column: parser.problem_mark.column + 1)
    if problem.hasPrefix("Maximum nesting level") {
      // libyaml reads ahead and may find out before the composer does.
      problems.report(mark, SettingParser.tooDeep)
      return
    }
    let begin = Mark(line: parser.context_mark.line + 1, column: parser.context_mark.column + 1)
    let error = YAMLSyntaxError(
      problem: problem, mark: mark, context: parser.context.map { String(cString: $0) } ?? "",
      contextMark: parser.context == nil ? mark : begin, text: text)
    let (place, message) = error.explained
    problems.report(place, message)
  }

  /// The line and column of a byte.
  private static func place(of offset: Int, in text: [UInt8]) -> Mark {
    let before = text.prefix(offset)
    let line = before.reduce(1) { $1 == UInt8(ascii: "\n") ? $0 + 1 : $0 }
    let start = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let column = String(decoding: before[start...], as: UTF8.self).unicodeScalars.count + 1
    return Mark(line: line, column: column)
  }
}
