// The traits that the built-in strategies share.

import Simulation

// A register that a run has not written stands for a row with its initial contents, so its first update is conditional too.
extension AsyncPrimary: ComparesInitialValues, ReportsAllPendingWork {}
extension Certification: ComparesInitialValues, ReportsAllPendingWork {}
extension Chain: ComparesInitialValues, ReportsAllPendingWork {}
extension CommitWait: ComparesInitialValues, ReportsAllPendingWork {}
extension CRDT: ComparesInitialValues, ReportsAllPendingWork {}
extension Quorum: ComparesInitialValues, ReportsAllPendingWork {}
extension Raft: ComparesInitialValues, ReportsAllPendingWork {}
extension MultiWriter: ReportsAllPendingWork {}

extension AsyncPrimary: TimedRecovery {
  package var recoveryDelay: Duration {
    let election: Duration = failover == .automatic || reads == .leased ? lease : .zero
    let newStandby: Duration = copies > 0 ? fallback ?? lease : .zero
    return max(election, newStandby, heartbeat)
  }
}

extension Raft: TimedRecovery {
  package var recoveryDelay: Duration {
    electionTimeout + electionJitter + sourceTimeout + (heartbeatThread?.limit ?? .zero)
  }
}

extension Certification: TimedRecovery {
  package var recoveryDelay: Duration { order.recoveryDelay }
}

extension CommitWait: TimedRecovery {
  package var recoveryDelay: Duration { common.recoveryDelay + uncertainty }
}

extension Chain: TimedRecovery {
  package var recoveryDelay: Duration { (failoverAfter ?? .zero) + retryEvery }
}

extension Quorum: TimedRecovery {
  package var recoveryDelay: Duration { retryEvery }
}

extension CRDT: TimedRecovery {
  /// The Raft group of `coordinated` has the default timers, for which every run allows.
  package var recoveryDelay: Duration { .zero }
}

extension MultiWriter: TimedRecovery {
  package var recoveryDelay: Duration { .zero }
}
