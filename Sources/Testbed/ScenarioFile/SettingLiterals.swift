// Settings as Swift literals, in the same shape as in a scenario file.

import Simulation

extension Setting: ExpressibleByStringInterpolation, ExpressibleByIntegerLiteral,
  ExpressibleByFloatLiteral, ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral,
  ExpressibleByDictionaryLiteral
{
  public init(stringLiteral text: String) { self = .word(text) }

  public init(integerLiteral number: Int) { self = .word("\(number)") }

  public init(floatLiteral number: Double) { self = .word("\(number)") }

  public init(booleanLiteral value: Bool) { self = .word("\(value)") }

  public init(arrayLiteral elements: Setting...) { self.init(list: elements) }

  public init(dictionaryLiteral entries: (String, Setting)...) {
    self.init(.map(entries.map { Entry(name: $0.0, value: $0.1) }))
  }

  /// Creates a list from computed elements, such as `regions.map { "\($0)" }`.
  public init(list elements: [Setting]) { self.init(.list(elements)) }
}
