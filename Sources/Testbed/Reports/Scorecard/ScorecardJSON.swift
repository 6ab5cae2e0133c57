// The JSON of a scorecard. The command line prints the keys that `Codable` uses, so `JSONDecoder` reads both.

import Checking

extension Scorecard {
  /// The value of a metric. JSON has no infinity, so that is written as "never".
  struct Amount: Sendable, Equatable, Codable {
    let value: Double

    init(value: Double) { self.value = value }

    init(from decoder: any Decoder) throws {
      let container = try decoder.singleValueContainer()
      value =
        try (try? container.decode(String.self)) == "never"
        ? .infinity : container.decode(Double.self)
    }

    func encode(to encoder: any Encoder) throws {
      var container = encoder.singleValueContainer()
      if value.isFinite { try container.encode(value) } else { try container.encode("never") }
    }
  }

  static func declare(_ json: JSONFields<Scorecard>) {
    json.list("designs", \.designs) { json in
      json("name") { $0.name }
      json("runs") { $0.runs }
      json("harms", "A sentence for each harm to the data, and for lost service that did not end.")
      {
        $0.harms
      }
      json.object(
        "outcome", \.outcome,
        "The worst harm or missed limit, or else what is unknown. Its name is a sentence.",
        fields: entry)
      json.list(
        "rules", \.rules,
        "The worst verdict on each rule, limit and requirement. A rule that healed is violated.",
        fields: entry)
      json("metrics", "The values of each metric over the runs, in ascending order.") { design in
        JSONMap(
          design.metrics.sorted { $0.key < $1.key }.map { name, amounts in
            (name, amounts.map { JSONMetric($0.value) })
          })
      }
    }
    json("description", "The scorecard as text.") { $0.description }
  }

  private static func entry(_ json: JSONFields<Entry>) {
    json("name") { $0.name }
    json("verdict") { $0.verdict }
    json("seed", "The first seed with this verdict.") { $0.seed }
  }
}

extension Validity: Codable {}
