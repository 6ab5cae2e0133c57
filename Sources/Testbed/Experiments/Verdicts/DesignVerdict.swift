// Derives the overall verdicts on a design from its `DesignScore`. Each verdict includes the previous one:
//
//   1. `checksVerdict` covers the promises and expectations.
//   2. `overallVerdict` adds the requirements, and the objection of `decide`.
//   3. `severity` adds the harm that the scenario expects.

import Checking

extension DesignScore {
  /// Whether all promises and expectations were met. It sets the exit status.
  package var checksVerdict: Validity {
    let bestPossible: Validity = isSwarmWithoutGuarantee ? .unknown : .holds
    let ofRuns: [Validity] = Array(outcomes.keys)
    // A worse verdict compares as greater.
    return (ofRuns + checks.map(\.outcome)).reduce(bestPossible, max)
  }

  /// Whether this is a swarm in which no guarantee had to hold, so that it could not fail.
  package var isSwarmWithoutGuarantee: Bool {
    let hasEnforcedGuarantee: Bool = checks.contains {
      $0.subject == .guarantee && $0.basis != .observed
    }
    return hasRandomFaults && !hasEnforcedGuarantee
  }

  /// The worst verdict on a requirement. It is `holds` if the scenario has no requirements.
  package var requirementsVerdict: Validity { requirements.map(\.verdict).reduce(.holds, max) }

  /// The worst verdict among the checks, the requirements and the objection of `decide`.
  package var overallVerdict: Validity {
    let ofRuns: Validity = max(checksVerdict, requirementsVerdict)
    guard let objection else { return ofRuns }
    return max(ofRuns, objection.verdict)
  }

  /// The verdict that selects the design's colour in reports. Harm, such as lost writes, counts even if it was expected.
  package var severity: Validity {
    guard let worstHarm = harms.worst else { return overallVerdict }
    return max(overallVerdict, worstHarm.severity)
  }
}
