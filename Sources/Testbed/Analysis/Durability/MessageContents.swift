// Lists the values inside a strategy's message without knowing its type.

import Histories
import Simulation

enum MessageContents {
  /// Every integer and every client value in a message.
  static func values(in message: any Payload) -> Set<Datum> {
    var values: Set<Datum> = []
    // `Codable` is the wire form, so this sees exactly what the message would carry between processes.
    let collector = Collector { values.insert($0) }
    try? collector.encode(message)
    return values
  }
}

/// An encoder that ignores structure and reports each value.
private struct Collector: Encoder, SingleValueEncodingContainer, UnkeyedEncodingContainer {
  let found: (Datum) -> Void
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }
  var count: Int { 0 }

  func encode<Value: Encodable>(_ value: Value) throws {
    if let datum = value as? Datum {
      found(datum)
    } else if let integer = value as? any BinaryInteger {
      found(.integer(Int64(truncatingIfNeeded: integer)))
    } else if let text = value as? String {
      found(.text(text))
    } else if !(value is Bool || value is Double || value is Float) {
      try value.encode(to: self)
    }
  }

  func encodeNil() {}
  func container<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    KeyedEncodingContainer(Keyed(collector: self))
  }
  func nestedContainer<Key>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    container(keyedBy: type)
  }
  func unkeyedContainer() -> any UnkeyedEncodingContainer { self }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { self }
  func singleValueContainer() -> any SingleValueEncodingContainer { self }
  func superEncoder() -> any Encoder { self }

  private struct Keyed<Key: CodingKey>: KeyedEncodingContainerProtocol {
    let collector: Collector
    var codingPath: [any CodingKey] { [] }

    func encode<Value: Encodable>(_ value: Value, forKey key: Key) throws {
      try collector.encode(value)
    }
    func encodeNil(forKey key: Key) {}
    func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key)
      -> KeyedEncodingContainer<Nested>
    { collector.container(keyedBy: type) }
    func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer { collector }
    func superEncoder() -> any Encoder { collector }
    func superEncoder(forKey key: Key) -> any Encoder { collector }
  }
}
