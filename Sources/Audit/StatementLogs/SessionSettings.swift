// The settings of a connection that decide what its statements do.

import SQLSyntax

/// What `SET` has changed.
struct SessionSettings {
  /// The settings that change neither the rows that a statement touches nor its locks. Those of the planner start with `enable_`.
  private static let harmless: Set<String> = [
    "application_name", "authorization", "bytea_output", "check_function_bodies", "client_encoding",
    "client_min_messages", "datestyle", "default_table_access_method", "default_tablespace",
    "default_text_search_config", "default_transaction_deferrable", "default_transaction_read_only",
    "escape_string_warning", "extra_float_digits", "idle_in_transaction_session_timeout",
    "idle_session_timeout", "intervalstyle", "jit", "join_collapse_limit", "lc_messages",
    "lock_timeout", "log_min_duration_statement", "maintenance_work_mem",
    "max_parallel_workers_per_gather", "names", "plan_cache_mode", "random_page_cost", "role",
    "row_security", "standard_conforming_strings", "statement_timeout", "synchronous_commit",
    "tcp_keepalives_count", "tcp_keepalives_idle", "tcp_keepalives_interval", "temp_buffers",
    "time",
    "timezone", "transaction_read_only", "transaction_timeout", "work_mem", "xmloption",
  ]

  /// The default of its transactions.
  private(set) var isolation: IsolationLevel?
  /// Empty for the default.
  private(set) var searchPath: [String] = []
  /// The application's own settings, such as `app.tenant`.
  private(set) var own: [String: String] = [:]

  static func level(in words: String) -> IsolationLevel {
    let text: String = words.lowercased()
    return text.contains("serializable")
      ? .serializable : text.contains("repeatable") ? .repeatableRead : .readCommitted
  }

  /// Changes a setting. No values stand for its default. Returns false if its effect is not modeled.
  mutating func set(_ name: String, to values: [String]) -> Bool {
    switch name {
    case "all": self = SessionSettings()
    case "search_path", "schema": searchPath = values
    case "default_transaction_isolation":
      isolation = values.isEmpty ? nil : Self.level(in: values.joined())
    case "session_replication_role": return values.allSatisfy { ["origin", "local"].contains($0) }
    case _ where name.contains("."): own[name] = values.first
    default: return Self.harmless.contains(name) || name.hasPrefix("enable_")
    }
    return true
  }
}

/// A `SET`, a `RESET`, or a call of `set_config` for the search path.
struct SettingChange {
  let name: String
  let values: [String]
  /// Whether it lasts only until the end of the transaction.
  let isLocal: Bool

  init?(_ tokens: [Lexeme], values lifted: [String?]) {
    var rest: ArraySlice<Lexeme> = tokens.dropFirst()
    if tokens[0].key == "select" {
      guard tokens.prefix(4).contains(where: { $0.key == "set_config" }), lifted.count >= 2,
        lifted[0] == "search_path", tokens.count < 15
      else { return nil }
      (name, values) = (
        "search_path",
        Lexeme.all(in: lifted[1] ?? "", dialect: .postgres).filter(\.isName).map(\.text)
      )
      isLocal = tokens.contains { $0.key == "true" } || lifted.dropFirst(2).first??.first == "t"
      return
    }
    guard ["set", "reset", "discard"].contains(tokens[0].key) else { return nil }
    isLocal = rest.first?.key == "local"
    if ["local", "session"].contains(rest.first?.key) { rest.removeFirst() }
    var path: String = rest.popFirst()?.text ?? ""
    while rest.first?.key == "." {
      path += "." + (rest.dropFirst().first?.text ?? "")
      rest = rest.dropFirst(2)
    }
    if ["=", "to"].contains(rest.first?.key) { rest.removeFirst() }
    let words: [String] = rest.filter { $0.key != "," && $0.key != "default" }.map(\.text)
    // DISCARD ALL resets the settings too. Its other forms concern caches.
    guard tokens[0].key != "discard" || path == "all" else { return nil }
    guard path != "characteristics" || words.contains("isolation") else { return nil }
    (name, values) = (
      path == "characteristics" ? "default_transaction_isolation" : path.lowercased(), words
    )
  }
}
