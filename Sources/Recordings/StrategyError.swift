// A strategy bug that prevents a run from starting, or its databases from being read.

/// A slip of a strategy because of which no run could begin.
public struct StrategyError: Error, Sendable, CustomStringConvertible {
  /// The kind of strategy.
  public let strategy: String
  /// What its code did.
  public let what: String
  public var description: String { "bug in strategy \(strategy): \(what)" }

  package init(strategy: String, what: String) { (self.strategy, self.what) = (strategy, what) }
}
