// Explored states are compared. What cannot differ between two states of a replica costs time there and says nothing.

/// Marks a property that is the same in every state of a replica, such as its options. Model checking ignores it when
/// it compares states.
@propertyWrapper public struct Constant<Value: Sendable>: Hashable, Sendable {
  /// The value with which the replica was created.
  public let wrappedValue: Value

  @inlinable public init(wrappedValue: Value) { self.wrappedValue = wrappedValue }

  @inlinable public static func == (left: Constant, right: Constant) -> Bool { true }
  @inlinable public func hash(into hasher: inout Hasher) {}
}
