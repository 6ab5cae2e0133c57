// A copy of a struct touches each of its references, and the compiler emits that code for every
// type that contains the struct. For scenarios and runs, it would be much of the build.

/// Stores a large value on the heap, where all copies of its owner share it.
///
/// Each access copies the value, so a loop should read it once, before it starts.
@propertyWrapper package enum Indirect<Value: Sendable>: Sendable {
  indirect case stored(Value)

  @inlinable package init(wrappedValue: Value) { self = .stored(wrappedValue) }

  @inlinable package var wrappedValue: Value {
    get {
      switch self {
      case .stored(let value): value
      }
    }
    set { self = .stored(newValue) }
  }
}
