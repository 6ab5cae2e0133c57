// What a scenario needs beyond its own sections if its workload is SQL.

import Relational
import SQLSyntax
import ScenarioFile
import Simulation
import Support
import Workloads

extension SQLWorkload: TableWorkload {
  package static func inliningFiles(
    in section: Setting, of scenarioFile: String, texts: Memo<String>, _ problems: Problems
  ) -> Setting? {
    SQLFile.inlined(section, file: scenarioFile, texts: texts, problems)
  }

  package static func file(_ path: String, has text: String) -> Bool {
    // Releases before 0.7.0 stored the SQL that loads a CSV file, so there is nothing to compare.
    if RowFiles.isTable(path), text.hasPrefix(SQLSource.originComment(file: path, line: 1)) {
      return true
    }
    return SQLFile.Part.allCases.contains { part in
      DialectName.allCases.contains {
        guard let own = try? SQLFile.statements(in: path, part: part, dialect: $0) else {
          return false
        }
        return own == text || SQLFile.withoutCredentials(own, dialect: $0) == text
      }
    }
  }

  package static func confineFiles(to folder: String) { SQLFile.confine(to: folder) }

  package static func entryFields(in topology: Topology) -> (
    transaction: [OptionField], parameter: [OptionField]
  ) {
    (
      Options.fields(in: topology) { _ = TransactionEntry(&$0, number: 1) },
      Options.fields(in: topology) { _ = SQLParameter(&$0, nil) }
    )
  }

  package func prepare(_ scenario: inout Scenario, _ problems: Problems) {
    scenario.prepare(self, problems)
  }

  package func widen(
    _ scenario: inout Scenario, by findings: FunctionFindings, _ problems: Problems
  ) {
    var sql: SQLWorkload = self
    sql.widen(by: findings, problems)
    let tables: [SQLTable] = database?.tables ?? []
    sql.rowHomes = rowHomes.map { RowHomes($0.plan, sql.transactions, tables, problems) }
    scenario.workload.workload = sql
    // A statement that was not seen before can be a gap too.
    let known: [String] = scenario.gaps.map(\.text)
    scenario.gaps += GapLedger.gaps(of: sql, in: scenario).filter { !known.contains($0.text) }
  }

  /// A strategy's warnings about UNLOGGED tables are gaps.
  package func advice(under capabilities: StrategyCapabilities, preset: String?) -> [String] {
    let tables: [SQLTable] = database?.tables.filter { !$0.isUnlogged } ?? []
    guard let strategy = capabilities.sql else { return advice }
    return advice + adviceOnDialect(under: preset) + strategy.warnings(for: tables)
      + tables.flatMap { $0.inexpressibleConstraints(under: strategy, preset: preset) }
  }

  /// Says so if a preset's product overlaps transactions, and SQLite's dialect runs them whole.
  private func adviceOnDialect(under name: String?) -> [String] {
    guard let preset = name.flatMap(EmbeddedPreset.named)?.preset, preset.isolation != .serial,
      database?.runsPostgreSQL == false, isolationChoice != .serial
    else { return [] }
    return [
      "The SQL runs in SQLite's dialect, so each call is one step. Set dialect: postgresql to run it statement by statement, or isolation: serial to accept that"
    ]
  }

  package func following(_ turns: [ClientTurn]) -> SQLWorkload {
    following(calls: turns.compactMap { turn in turn.call.map { (turn.client, $0) } })
  }

  package var tableVersions: [[SQLTable]] {
    application.schemas.map { all in (0..<all.count).map { all[$0].tables } } ?? database.map {
      [$0.tables]
    }
      ?? []
  }

  package var runsCallsWhole: Bool { levels.isEmpty && !commitsEachStatement }

  package var isolationLevels: [IsolationChoice] { levels.map(IsolationChoice.init) }
}

extension Scenario {
  /// The workload, if it is SQL.
  package var sql: SQLWorkload? { workload.workload as? SQLWorkload }

  /// Returns the scenario with other settings, and with a loaded database in the place of their schema and data.
  /// It has no gaps, because an audit has its own ledger.
  package func changed(to tree: Setting?, by texts: [String] = [], on database: UserDatabase?)
    throws(ScenarioError) -> Scenario
  {
    var scenario: Scenario = try changed(to: tree, by: texts) { workload in
      guard var sql = workload as? SQLWorkload, let database else { return workload }
      sql.application.database = database
      return sql
    }
    scenario.gaps = []
    return scenario
  }

  /// Returns the scenario with another SQL workload, which already has the script's transactions. Its `source` stays as it was.
  package func running(
    _ sql: SQLWorkload, script: [ClientTurn], invariant: (name: String, sql: String)?
  ) -> Scenario {
    var scenario: Scenario = self
    (scenario.workload.workload, scenario.script) = (sql, script)
    scenario.stateBudget = 0
    scenario.invariants =
      invariant.map { [Invariant(name: $0.name, sql: $0.sql, mark: source.mark)] } ?? []
    return scenario
  }

  /// Reports the names in `homes` that the workload does not have.
  private func checkHomes(of sql: SQLWorkload, _ problems: Problems) {
    let named: [SQLTransaction] = sql.transactions.filter { $0.name != SQLWorkload.scriptName }
    if let homes, source["homes"]?["by"] == nil {
      problems.report(
        homes.mark,
        "homes needs by: with a parameter for each transaction, such as by: {transfer: payer}"
      )
    }
    for route in homes?.routes ?? [] {
      guard let entry = named.first(where: { $0.name == route.transaction }) else {
        let error: String = unknownName(
          route.transaction, "transaction", among: named.map(\.name).distinct)
        problems.report(route.transactionMark, "homes: " + error)
        continue
      }
      let known: [String] = entry.keyNames
      let kind: String =
        entry.request?.isPgbench == true
        ? "variable that is set before the first statement" : "parameter"
      guard !known.contains(route.parameter), homes?.isRegion(route.parameter) != true else {
        continue
      }
      let error: String =
        known.isEmpty
        ? "\(route.transaction) has no parameter; add its key to params"
        : unknownName(route.parameter, "\(kind) of \(route.transaction)", among: known)
      problems.report(route.parameterMark, "homes: " + error)
    }
  }

  /// Reports the first DDL that the design cannot run.
  private func checkDDL(of sql: SQLWorkload, _ options: SQLOptions, _ problems: Problems) {
    let design: String = presetUse?.name ?? strategy.name
    for transaction in sql.transactions {
      for part in transaction.migration where part.kind != .statements {
        guard options.ddl == .unknown || part.needsPglogical && !options.logical.hasReplicatedDDL
        else { continue }
        let message: String =
          options.ddl == .unknown
          ? "DDL is refused, because it is not known what \(design) does with it; use postgres-logical, pglogical, async-primary or raft"
          : "\(design) has no replicate_ddl_command and no replication sets; run the DDL in each region"
        return transaction.source.report(
          SQLError(at: part.offset, in: transaction.source.text, message), problems)
      }
    }
  }

  /// Checks that the strategy can run a SQL workload, and gives the workload its script.
  fileprivate mutating func prepare(_ unprepared: SQLWorkload, _ problems: Problems) {
    var sql = unprepared
    let mark = source["strategy"]?.mark ?? source.mark
    guard let options = strategy.capabilities.sqlOptions else {
      let names = catalog.strategies.filter {
        $0.capabilities(in: topology).sqlOptions != nil
      }.map { $0.name }
      return problems.report(
        mark,
        "strategy: \(strategy.name) cannot run SQL; use one of \(names.joined(separator: ", "))"
      )
    }
    guard let database = sql.database else { return }
    if let own = strategy.capabilities.sql {
      for error in own.validationErrors(for: database.tables) { problems.report(mark, error) }
    } else if strategy.strategy.schema(in: topology).tables.first?.name != "registers" {
      problems.report(
        mark, "strategy: to run SQL, the schema of \(strategy.name) must begin with Objects.tables")
    }
    if database.hasPLpgSQLTriggers, options.logical.firesTriggersOnApply {
      problems.report(mark, "triggers-on-apply: is not supported with dialect: postgresql")
    }
    if source["workload"]?["transactions"] == nil, script?.allSatisfy({ $0.sql != nil }) != true {
      problems.report(
        source["workload"]?.mark ?? mark,
        "transactions: is missing; add it, or add a script in which every entry has sql:")
    }
    chooseIsolation(of: &sql, options)
    sql.clients.repeatsRequests = workload.load.retries != nil
    let earlier: Int = problems.all.count
    if database.runsPostgreSQL {
      script = script.map {
        ClientTurn.joiningTransactions($0, isInterleaved: sql.isolation != nil, problems)
      }
    }
    guard problems.all.count == earlier else { return }
    let hasDDL: Bool =
      database.dialectName.supportsDDL
      && script?.contains { $0.source?.changesSchema == true } == true
    if let setting = source["script"], canRunBesideLoad(setting),
      hasDDL || Load.pace.contains(where: { source["workload"]?[$0] != nil })
    {
      (sideScript, script) = (script ?? [], nil)
    }
    let (side, first): ([Int], Int) = (sideClients, clientNames.count)
    let turns = (script ?? sideScript).map { turn in
      (
        side.firstIndex(of: turn.client).map { first + $0 } ?? turn.client,
        ([turn] + turn.laterSteps).compactMap { step in step.source.map { (step.at, $0) } },
        turn.call.map { ($0, turn.sqlMark) }
      )
    }
    let regions = clientRegions.map(topology.name)
    sql.clients.regions = regions + side.map { regions.dropFirst($0).first ?? "" }
    sql.follow(turns, problems)
    for index in invariants.indices { invariants[index].credentials = database.credentials }
    sql.learnFunctions(knowing: catalog.code.findings, problems)
    let names = sql.transactions.map(\.name).distinct
    for (name, mark) in options.coordinated
    where problems.all.count == earlier && !names.contains(name) {
      problems.report(mark, "coordinated: " + unknownName(name, "transaction", among: names))
    }
    for (name, mark, _) in options.levels
    where problems.all.count == earlier && !names.contains(name) {
      problems.report(mark, "levels: " + unknownName(name, "transaction", among: names))
    }
    checkLevels(of: sql, options, problems)
    if problems.all.count == earlier { checkHomes(of: sql, problems) }
    sql.clients.routing = homes.map { ($0, clientRegions) }
    sql.rowHomes = homes.map { RowHomes($0, sql.transactions, database.tables, problems) }
    sql.clients.relaysCalls = !strategy.leadsAtHome
    checkDDL(of: sql, options, problems)
    sql.tryTransactions(problems)
    sql.checkSerialTransactions(under: options, at: mark, problems)
    if script == nil, case .open(let every) = workload.load.arrival {
      sql.checkBulkChanges(calls: duration.seconds / every.seconds, problems)
    }
    for index in invariants.indices {
      invariants[index].sql = sql.applyingVariables(to: invariants[index].sql)
    }
    sql.prepare(invariants, at: source["invariants"]?.elements ?? [], problems)
    for index in invariants.indices {
      invariants[index].columns =
        sql.initialResults.first { $0.name == invariants[index].name }?.result.columns ?? []
    }
    gaps =
      GapLedger.gaps(of: sql, in: self)
      + sql.gapsOfIgnoredConditions(in: invariants)
    workload.workload = sql
  }
}
