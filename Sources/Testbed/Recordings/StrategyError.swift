// A strategy bug that prevents a run from starting, or its databases from being read.

/// A strategy bug that prevents a run from starting, such as an invalid schema.
public struct StrategyError: Error, Sendable, CustomStringConvertible {
  /// The kind of strategy.
  public let strategy: String
  /// A description of the bug.
  public let what: String
  public var description: String { "bug in strategy \(strategy): \(what)" }

  package init(strategy: String, what: String) { (self.strategy, self.what) = (strategy, what) }
}
