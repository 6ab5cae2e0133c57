// The syntax tree of triggers and their bodies.

extension Syntax {
  /// A row trigger.
  package struct Trigger: Sendable {
    package enum Timing: String, Sendable {
      case before, after
      case insteadOf = "instead of"
    }

    /// Whether it fires for local writes (`origin`), for replicated ones, for both, or never.
    package enum Mode: String, Sendable { case origin, replica, always, disabled }

    package let name: Name
    package var timing: Timing = .before
    package var events: [Write.Kind] = []
    /// The columns of `UPDATE OF`.
    package var columns: [Name] = []
    package var isDeferrable: Bool = false
    package var isDeferred: Bool = false
    package var condition: Expression?
    /// Only a trigger of PostgreSQL has a function, and only the others have a body.
    package var function: Name?
    package var arguments: [String] = []
    package var body: Instruction?
    /// MySQL's `FOLLOWS` or `PRECEDES`.
    package var order: (other: String, isBefore: Bool)?
    package var mode: Mode = .origin
    /// Why its definition could not be parsed. Later statements can still drop it.
    package var failure: SQLFailure?

    package var isBefore: Bool { timing == .before }
  }

  package struct Function: Sendable {
    package var language: String = "sql"
    /// It is parsed only if a trigger uses the function.
    package var body: Lexeme?
    package var returnsTrigger: Bool = false
  }

  /// A statement in the body of a trigger.
  package indirect enum Instruction: Sendable {
    case block([Declaration], [Instruction])
    case assign(Name, Expression)
    /// The conditions with their statements, and the statements of `ELSE`.
    case branch([(condition: Expression, body: [Instruction])], [Instruction])
    case query(Query, into: [Name], isStrict: Bool, discardsRows: Bool)
    case loop(over: Query, into: [Name], [Instruction])
    /// `WHILE`, and `LOOP` without a condition.
    case repeating(while: Expression, [Instruction])
    /// `EXIT` or `CONTINUE`.
    case leave(continues: Bool, offset: Int)
    /// Statements with an `EXCEPTION` clause. A handler without conditions takes every error.
    case attempt(
      [Instruction], handlers: [(conditions: [SQLFailure.Condition], body: [Instruction])])
    case raise(format: String, [Expression], isError: Bool, offset: Int)
    case result(Expression)
  }

  package struct Declaration: Sendable {
    package enum Kind: Sendable {
      case type(TypeName)
      /// `table.column%TYPE`.
      case column(Name)
      /// `table%ROWTYPE`.
      case row(Name)
    }

    package let name: Name
    package let kind: Kind
    package let initialValue: Expression?
  }
}
