// The moments at which a write can fall between the steps of a procedure.

import SQLSchema
import SQLSyntax

extension RolloutPlan {
  /// When and where a write commits.
  struct Moment: Sendable {
    let region: Int
    /// The stage that follows it.
    let stage: Int
    /// The stage until whose end the links from its region are cut.
    var heldThrough: Int?
    /// The region that commits the write's second transaction at the same time.
    var rival: Int?
    /// A third region that gets the write before the replicated DDL of the previous stage.
    var straggler: Int?
  }

  enum Progress: String { case before, during, after }

  /// How far a region's migration is before a stage.
  func progress(of region: Int, before stage: Int) -> Progress {
    func concerns(_ own: Stage) -> Bool {
      own.transaction.map { $0.region == region || $0.isReplicated } ?? false
    }
    return !stages[stage...].contains(where: concerns)
      ? .after : stages[..<stage].contains(where: concerns) ? .during : .before
  }

  /// The transactions after which a write can fare differently. A plain index counts only as its region's last step.
  private var turningPoints: [Int] {
    let lasts = regions.map { region in stages.lastIndex { $0.transaction?.region == region } }
    return stages.indices.filter { stage in
      guard let own = stages[stage].transaction?.statements else { return false }
      return lasts.contains(stage) || own.isEmpty || !own.allSatisfy(\.acceptsEveryRow)
    }
  }

  /// A write commits between any two steps. It is delivered at once, or held past a step of another region.
  func moments(of write: MigrationWrite) -> [Moment] {
    let points = turningPoints
    let isStored = write.experiment.transactions.isEmpty
    var all = isStored ? [Moment(region: 0, stage: 0)] : []
    var seen: Set<[Int?]> = []
    var writers = regions
    var isDeployed = false
    var changes = 0
    for stage in 0...stages.count {
      let next = stage < stages.count ? stages[stage] : nil
      // Without a write, the change in flight is the migration's own.
      let changer = next?.transaction.flatMap {
        $0.statements.contains(where: \.changesRows) ? [$0.region] : nil
      }
      let origins = (isStored ? changer ?? [] : write.isGuarded ? writers : regions).filter {
        !write.isNew
          || (isDeployed || write.isRequired) && progress(of: $0, before: stage) == .after
      }
      for region in origins {
        let drain = (stage..<stages.count).first { drains(region, at: $0) }
        let coming = points.filter { (stage..<(drain ?? stages.count)).contains($0) }
        let holds =
          [nil]
          + coming.filter {
            way == .logged ? $0 == stage : stages[$0].transaction?.region != region
          }.map(Optional.some)
        let rival = write.experiment.transactions.count > 1 ? origins.first { $0 != region } : nil
        // It does not matter where a write began if every region has it before the first step.
        for hold in holds
        where !(isStored && hold == nil)
          && seen.insert([changes, changes == 0 && hold == nil ? 0 : region, hold, rival]).inserted
        {
          all.append(Moment(region: region, stage: stage, heldThrough: hold, rival: rival))
        }
        if way == .replicated, region == 1, regions.count > 2, stage > 0,
          stages[stage - 1].transaction?.isReplicated == true
        {
          all.append(Moment(region: region, stage: stage, straggler: 2))
        }
      }
      switch next?.kind {
      case .allow(let allowed): writers = allowed
      case .deploy: isDeployed = true
      case .run: changes += points.contains(stage) ? 1 : 0
      case .refresh: changes += 1
      case .drain, .instruct, nil: break
      }
    }
    return all
  }
}

extension MigrationStatement {
  fileprivate var acceptsEveryRow: Bool {
    guard case .createIndex(_, let index, _)? = definition else { return isSetting }
    return index.kind == .index && !index.expressions.contains(where: \.canFail)
  }
}
