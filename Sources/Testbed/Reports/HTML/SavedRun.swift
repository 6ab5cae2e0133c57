// The JSON report of one run, as `run --out` writes it. A report from another version can lack any field.

import Checking
import Foundation

/// The fields of a saved report that `serve` shows.
struct SavedRun: Decodable, Sendable {
  struct Check: Decodable {
    let name: String
    let verdict: String
    let basis: String?
    let expected: String?
    let outcome: String?
    let explanation: String?
    let anomalies: [Anomaly]?
  }

  struct Anomaly: Decodable {
    let name: String
    let rows: [Int]?
    let explanation: [String]?
  }

  struct Requirement: Decodable {
    let requirement: String
    let verdict: String
  }

  struct Latency: Decodable {
    let count: Int
    let p50: Double
    let p95: Double
    let p99: Double
    let max: Double
  }

  struct Fault: Decodable {
    let text: String
    let at: Double?
    let until: Double?
  }

  struct Role: Decodable {
    let region: String
    let at: Double
    let isPrimary: Bool
  }

  struct Recovery: Decodable {
    let rtoSeconds: Double?
  }

  /// A number, or infinity for the text "never".
  struct Metric: Decodable {
    let value: Double

    init(from decoder: any Decoder) throws {
      value = (try? decoder.singleValueContainer().decode(Double.self)) ?? .infinity
    }
  }

  let kind: String
  let scenario: String?
  let variant: String?
  let strategy: String?
  let workload: String?
  let seed: UInt64?
  let outcome: String?
  let checks: [Check]?
  let requirements: [Requirement]?
  let figures: [String: Metric?]?
  let latency: [String: Latency]?
  let faults: [Fault]?
  let roles: [Role]?
  let lostAcknowledgedWrites: Double?
  let availability: Double?
  let recovery: Recovery?

  /// Returns nil if the file is not the report of a run.
  static func read(_ file: URL) -> SavedRun? {
    let run = try? JSONDecoder().decode(SavedRun.self, from: Data(contentsOf: file))
    return run?.kind == "run" ? run : nil
  }

  var verdict: Validity {
    outcome == "as-expected" ? .holds : outcome == "not-as-expected" ? .violated : .unknown
  }

  var fullOutcome: RunOutcome {
    var outcome = RunOutcome(
      verdict,
      requirements: (requirements ?? []).map {
        ($0.requirement, Validity(rawValue: $0.verdict) ?? .unknown)
      })
    outcome.harm =
      lostAcknowledgedWrites ?? 0 > 0 ? .lostWrites : violatedChecks.isEmpty ? nil : .violations
    return outcome
  }

  var violatedChecks: [Check] { (checks ?? []).filter { $0.verdict == "violated" } }
}
