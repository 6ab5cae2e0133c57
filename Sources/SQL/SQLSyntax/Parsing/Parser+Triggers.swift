// CREATE TRIGGER.

extension SQLParser {
  mutating func createTrigger() throws -> Syntax.Definition {
    var trigger = Syntax.Trigger(name: try qualifiedName(allowsReserved: true))
    if accept("instead", "of") { trigger.timing = .insteadOf }
    if accept(anyOf: "before", "after") == "after" { trigger.timing = .after }
    repeat {
      // Only a statement-level trigger can have this event, and that is refused below.
      if accept("truncate") { continue }
      guard let event = Syntax.Write.Kind(rawValue: keyword) else { throw unexpected() }
      advance()
      if !trigger.events.contains(event) { trigger.events.append(event) }
      if accept("of") { trigger.columns = try list { try $0.name() } }
    } while accept("or")
    try expect("on")
    let table = try qualifiedName(allowsReserved: true)
    if case .failure(let failure) = attempt({ try $0.action(of: &trigger) }) {
      trigger.failure = failure
    }
    skipRest()
    return .createTrigger(table: table, trigger)
  }

  private mutating func action(of trigger: inout Syntax.Trigger) throws {
    (trigger.isDeferrable, trigger.isDeferred) = deferral()
    try refuse("referencing", as: "a transition table")
    guard accept("for", "each", "row") || accept("for", "row") || dialect == .sqlite else {
      let name = trigger.name
      throw SQLFailure.unsupported("the statement-level trigger \(name.last)", at: name.offset)
    }
    if dialect == .mysql, let side = accept(anyOf: "follows", "precedes") {
      trigger.order = (try identifier(), side == "precedes")
    }
    if accept("when") { trigger.condition = try expression() }
    if dialect == .postgres {
      try expect("execute")
      advance()
      trigger.function = try qualifiedName()
      trigger.arguments =
        accept("(", ")") ? [] : try parenthesized { try $0.list { $0.advance().text } }
    } else {
      trigger.body = try instruction()
    }
    guard current.kind == .end else { throw unexpected() }
  }
}
