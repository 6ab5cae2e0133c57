// Reads a scenario's `procedure`. Its steps join the script and the faults, so the simulator needs nothing else.

import Simulation

/// A step of a scenario's procedure, with its time.
package struct ProcedureEntry: Sendable {
  package let at: Duration
  package let step: ProcedureStep
  fileprivate let sql: Setting?

  init(_ options: inout Options) {
    let topology = options.topology
    at = options.duration(
      "at", default: .zero,
      "start time of the step. On real servers it also waits for the earlier steps and writes")
    let about = options.text("about", default: nil, "the instruction for the operator") ?? ""
    let region = options.region(
      "region", default: Region.ID(0), "the region in which the step runs")
    sql = options.setting(
      "sql", "text", "a transaction, which the region's client 0 sends unchanged")
    let drains = options.flag(
      "drain", default: false, "whether to wait until the other regions have the region's commits")
    let origin = options.region(
      "refresh-from", default: Region.ID(0),
      "adds new tables to the subscription to this region, without a copy")
    let tables = options.setting(
      "tables", "list of values",
      "with refresh-from, the tables that the subscription must then have")
    options.finish()
    options.needs("tables", options.has("refresh-from"), "refresh-from")
    let actions = ["sql", "drain", "refresh-from"].filter(options.has)
    if actions.count > 1 {
      options.reject(
        actions[1], "\(actions[0]) and \(actions[1]) cannot be combined; make two steps")
    } else if let action = actions.first, !options.has("region") {
      options.reject(action, "region: is missing; \(action) needs a region")
    }
    let commands = LinkCommands(.postgreSQL, topology)
    if drains {
      step = commands.draining(region)
    } else if options.has("refresh-from") {
      let names = tables.map { $0.elements.isEmpty ? [$0] : $0.elements } ?? []
      step = commands.refreshing(
        ReplicationLink(from: origin, to: region),
        tables: names.compactMap { if case .scalar(let name, _) = $0.content { name } else { nil } }
      )
    } else {
      step =
        sql == nil
        ? ProcedureStep(about)
        : ProcedureStep(about, in: topology.name(of: region), action: .transaction)
    }
  }

  /// Reads the steps, and moves them into the script and the faults of the tree.
  static func take(from tree: inout Setting, topology: Topology, _ problems: Problems)
    -> [ProcedureEntry]
  {
    guard let section = tree["procedure"], topology.count > 0 else { return [] }
    if section.elements.isEmpty {
      problems.report(section.mark, "procedure: expected a list of steps, found \(section.kind)")
    } else if let mark = tree["workload"]?.mark(of: "transactions") {
      problems.report(mark, "transactions: cannot follow a procedure; put the writes into script")
    }
    var entries: [ProcedureEntry] = []
    var additions: [String: [Setting]] = [:]
    for setting in section.elements {
      var options = Options(setting, topology: topology, problems: problems)
      let entry = ProcedureEntry(&options)
      if let last = entries.last, entry.at <= last.at {
        options.reject("at", "at: must be after the previous step, which is at \(last.at)")
      }
      // The new entry keeps the step's position in the file.
      let timed = setting.without(setting.entries.map(\.name).filter { $0 != "at" })
      if let sql = entry.sql, let region = entry.step.region {
        additions["script", default: []].append(
          timed.with("client", "\(region)/0").with("sql", sql))
      } else if let fault = entry.step.fault(at: entry.at) {
        additions["faults", default: []].append(
          fault.entries.dropFirst().reduce(timed) { $0.with($1.name, $1.value) })
      }
      entries.append(entry)
    }
    for key in ["script", "faults"] {
      guard let more = additions[key], case .list(let own) = tree[key]?.content ?? .list([]) else {
        continue
      }
      tree = tree.with(key, Setting(list: own + more))
    }
    tree = tree.without(["procedure"])
    return entries
  }
}

extension Scenario {
  /// The positions of the procedure's SQL among the workload's transactions.
  package var procedureTransactions: [Int] {
    let marks = Set(procedure.compactMap(\.sql?.mark))
    return (script ?? []).enumerated().filter { marks.contains($1.sqlMark) }.map(\.offset)
  }

  /// Whether a fault stands for a step of the procedure.
  package func isOfProcedure(fault: Int) -> Bool {
    faults.indices.suffix(procedure.count { $0.step.fault(at: $0.at) != nil }).contains(fault)
  }
}
