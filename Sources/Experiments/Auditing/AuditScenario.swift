// Writes the self-contained scenario of one case of an audit.

extension AuditPlan {
  static let invariantName: String = "the trigger's rule"

  /// Both transactions commit before either region has received the other's.
  func scenario(name: String, about: String, preset: String) -> String {
    var lines: [String] = [
      "name: \(YAMLText.quoted(name))", "about: \(YAMLText.quoted(YAMLText.line(about)))",
      "seed: 2",
      "regions: [a, b]", "network: {latency: 40ms}", "strategy: {preset: \(preset)}", "workload:",
      "  kind: sql", "  clients-per-region: 1", "  schema: \(YAMLText.block(schema, indent: 4))",
    ]
    if !data.isEmpty {
      lines.append("  data: \(YAMLText.block(data.map { $0 + ";\n" }.joined(), indent: 4))")
    }
    lines += ["duration: 6s", "settle: 10s", "script:"]
    for (sql, (time, region)) in zip(transactions, [("5s", "a"), ("5001ms", "b")]) {
      lines += [
        "  - at: \(time)", "    client: \(region)/0", "    sql: \(YAMLText.block(sql, indent: 6))",
      ]
    }
    if let invariant {
      lines += [
        "invariants:", "  - name: \(Self.invariantName)",
        "    sql: \(YAMLText.block(invariant, indent: 6))",
      ]
    }
    return (lines + ["expect: {no-lost-updates: holds, discarded-writes: \"== 0\"}", ""]).joined(
      separator: "\n")
  }
}

/// Users' text as YAML scalars.
enum YAMLText {
  /// A literal block, or a quoted scalar if a block cannot hold the text.
  static func block(_ text: String, indent: Int) -> String {
    guard !text.unicodeScalars.contains(where: { $0 != "\n" && $0 != "\t" && needsEscape($0) })
    else { return quoted(text) }
    let lines: [Substring] = text.split(separator: "\n", omittingEmptySubsequences: false)
    let margin: String = String(repeating: " ", count: indent)
    return "|" + lines.dropLast(text.hasSuffix("\n") ? 1 : 0).map { "\n" + margin + $0 }.joined()
  }

  /// The text on one line without control characters, which `about` refuses.
  static func line(_ text: String) -> String {
    text.unicodeScalars.split {
      $0.properties.isWhitespace || [.control, .format].contains($0.properties.generalCategory)
    }.map { String($0) }.joined(separator: " ")
  }

  static func quoted(_ text: String) -> String {
    var result: String = "\""
    for scalar in text.unicodeScalars {
      if needsEscape(scalar) {
        result += "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
      } else {
        result += (scalar == "\"" || scalar == "\\" ? "\\" : "") + String(scalar)
      }
    }
    return result + "\""
  }

  private static func needsEscape(_ scalar: Unicode.Scalar) -> Bool {
    scalar.value < 0x20 || (0x7f...0x9f).contains(scalar.value)
      || [0x2028, 0x2029, 0xfeff, 0xfffe, 0xffff].contains(scalar.value)
  }
}
