// A register that a run has not written stands for a row with its initial contents, so its first update is conditional too.

import Simulation

extension AsyncPrimary: ComparesInitialValues {}
extension Certification: ComparesInitialValues {}
extension Chain: ComparesInitialValues {}
extension CommitWait: ComparesInitialValues {}
extension CRDT: ComparesInitialValues {}
extension Quorum: ComparesInitialValues {}
extension Raft: ComparesInitialValues {}
