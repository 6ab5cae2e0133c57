// Replicas are compared where they are explored, and what a protocol stands for cannot be.

/// A part of a replica that is one of several types of one protocol, all of them `Hashable`: compared as what it is.
@propertyWrapper struct OneOfSeveral<Value: Sendable>: Hashable, Sendable {
  var wrappedValue: Value

  private var whole: AnyHashable {
    guard let whole = wrappedValue as? AnyHashable else {
      preconditionFailure("\(type(of: wrappedValue)) is not Hashable")
    }
    return whole
  }

  static func == (left: OneOfSeveral, right: OneOfSeveral) -> Bool { left.whole == right.whole }
  func hash(into hasher: inout Hasher) { hasher.combine(whole) }
}
