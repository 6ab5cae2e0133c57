// Copying a struct retains each of its references. The compiler repeats that code in every type
// that contains the struct, so large structs make the program larger and its build slower.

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
