// `kind: sql`: clients run the user's own transactions on the user's own schema.

import Checking
import Histories
import SQLSyntax
import SQLTypes
import Simulation
import Storage
import Workloads

/// The user's schema, data and transactions.
package struct SQLWorkload: Workload {
  package static let name = "sql"
  package static let summary =
    "your own transactions on your own schema, with its constraints and triggers"
  package static let guarantees: [Guarantee] =
    Guarantee.ofSchema + [.noLostUpdates, .noLostWrites] + Guarantee.isolation
  /// The name of the transactions of a script.
  package static let scriptName = "script"
  /// The bound on the sum of a script's skips. SQL's clock would overflow after 292 years.
  private static let mostSkipped: Duration = Duration.longest * 200

  /// Nil only if the scenario has an error.
  package var database: UserDatabase?
  private var loaded: LoadedDatabase?
  /// The entries of `transactions` as they are written, and the names of the regions.
  private var declarations: [String] = []
  package private(set) var transactions: [SQLTransaction] = []
  /// Every call so far. Call N is operation N - 1 of the history.
  package private(set) var calls: [Call] = []
  /// For each call, the execution that its client was told of.
  package private(set) var answers: [Int?] = []
  /// The result of each invariant on the initial data, with its name.
  package var initialResults: [(name: String, result: FinalTables.QueryResult)] = []
  /// What the invariants do that their author may not expect, a line each.
  package var invariantWarnings: [String] = []
  /// The schema, and then each data file.
  private(set) var sources: [SQLSource] = []
  /// The entries of `gaps`.
  private(set) var statedGaps: [SQLGap] = []
  /// The name of each client's region.
  package var clientRegions: [String] = []
  /// The scenario's `homes`, and the region of each client of the load.
  package var routing: (homes: HomePlan, clients: [Region.ID])?
  /// Nil if each region runs one transaction at a time.
  package private(set) var isolation: IsolationOptions?
  /// What the options say, before the strategy is known.
  package private(set) var isolationChoice: IsolationChoice = .serial
  private var isolationOptions: IsolationOptions = IsolationOptions()
  /// For a transaction whose script gives each statement its own step, the time of each request.
  private var times: [Int: [Duration]] = [:]
  private var lastCalls: [Int: Int] = [:]
  private(set) var parameters: [[SQLParameter]] = []
  /// The weight of each entry of `transactions`, over all clients.
  private(set) var weights: [Int] = []
  private var mix: ClientMix?
  /// For each transaction, the `bulkBytes` of its trial.
  private var bulkBytes: [Int] = []
  private var serial: Int64 = 0
  /// The time that the script has skipped so far.
  private var skipped: Duration = .zero
  /// For each client, the transactions that its script has left. Nil stands for a drawn one.
  private var script: [Int: ArraySlice<Scripted?>] = [:]
  /// The schemas that the script's DDL can make. Nil in SQLite's dialect.
  package private(set) var schemas: SchemaVersions?
  /// The entries of `transactions`, until `follow` knows those schemas.
  private var unchecked: [Source] = []

  /// A transaction of a script. The call is nil for the script's own SQL.
  private typealias Scripted = (transaction: Int, call: NamedCall?)

  /// A transaction as the scenario has it.
  private typealias Source = (
    name: String, source: SQLSource, parameters: [String], level: IsolationLevel?
  )

  package enum Dialect: String, CaseIterable, Sendable { case sqlite, postgresql }

  package init(_ options: inout Options) {
    let dialect = options.choice(
      "dialect", default: Dialect.sqlite,
      "the language of the data, transactions, script and invariants; postgresql also gives the schema its real types"
    )
    let schema = options.setting(
      "schema", "sql",
      "a file with the schema, relative to the scenario, a list of files, or the DDL itself: SQLite, PostgreSQL or MySQL"
    )
    let data = options.setting(
      "data", "sql",
      "the initial rows: INSERT statements or a file of them, a SQLite database, a CSV file with the name of its table, or a list of files; with dialect: postgresql, also COPY and the output of pg_dump"
    )
    let gaps = options.setting(
      "gaps", "list of values",
      "the input that init could not put into the scenario, each with place, reason and perhaps table; a rule that a gap can touch is unknown"
    )
    let list = options.setting(
      "transactions", "list of transactions",
      "the transactions that clients draw from; not needed with script")
    let start: String? = options.text(
      "start-time", default: nil,
      "with dialect: postgresql, the value of now() when the run starts (default: 2026-01-01 00:00:00+00)"
    )
    let startTime: Int64? = start.flatMap { try? SQLType.Kind.timestamptz.value(from: $0).integer }
      .flatMap { abs($0 / 1_000_000) < 1 << 37 ? $0 : nil }
    if start != nil, startTime == nil {
      options.reject("start-time", "start-time: expected a time such as 2026-03-01 09:00:00+00")
    }
    options.needs("start-time", dialect == .postgresql, "dialect: postgresql")
    isolationChoice = options.choice(
      "isolation", default: IsolationChoice.default,
      "the level at which transactions overlap; the default is read-committed with dialect: postgresql and a PostgreSQL preset, and otherwise serial"
    )
    isolationOptions = IsolationOptions(
      &options, isPostgreSQL: dialect == .postgresql || isolationChoice == .serial)
    let problems = options.problems
    let locations: [Options.LocationMix]? = list == nil ? nil : options.locationMixes.take()
    guard let schema else {
      options.reject("schema", "schema: is missing; add the path of a SQL file")
      return
    }
    guard let schema = SQLSource(schema, named: "schema", problems) else { return }
    statedGaps = gaps.map { SQLGap.all(in: $0, topology: options.topology, problems) } ?? []
    let files: [(SQLSource, DataFile)] = data.map { DataFile.all(in: $0, problems) } ?? []
    self.sources = [schema] + files.map(\.0)
    do {
      loaded = try LoadedDatabase.load(schema.text, files.map(\.1), dialect, startTime)
      database = loaded?.database
    } catch {
      let source: SQLSource = error.file.map { files[$0].0 } ?? schema
      let isDump = dialect == .sqlite && error.isInData && source.text.contains(" FROM stdin;")
      let message =
        error.error.message + (isDump ? "; for the output of pg_dump, set dialect: postgresql" : "")
      source.report(SQLError(line: error.error.line, column: error.error.column, message), problems)
    }
    guard let list else { return }
    guard case .list(let entries) = list.content, !entries.isEmpty else {
      options.reject(
        "transactions", "transactions: expected a list of transactions, found \(list.kind)")
      return
    }
    declarations = [list.flow] + options.topology.regions
    var sources: [Source] = []
    var written: [Weight] = []
    for entry in entries {
      var own = Options(entry, topology: options.topology, problems: problems)
      let (name, weight, declared, sql, level) = Self.read(&own, number: sources.count + 1)
      own.needs("isolation", dialect == .postgresql, "dialect: postgresql")
      if level != nil, isolationChoice == .default { isolationChoice = .readCommitted }
      if name == Self.scriptName || sources.contains(where: { $0.name == name }) {
        own.reject("name", "the name '\(name)' is taken; rename the transaction")
      }
      guard let source = sql.flatMap({ SQLSource($0, named: "sql", problems) }) else { continue }
      written.append(weight)
      let drawn: [SQLParameter] = declared.map {
        parameter($0.value, topology: options.topology, problems)
      }
      parameters.append(drawn)
      sources.append((name, source, declared.map(\.name), level))
    }
    weights = Weight.integers(written)
    if !weights.isEmpty, weights.allSatisfy({ $0 == 0 }) {
      options.reject("transactions", "transactions: at least one needs a weight above 0")
    }
    mix = ClientMix(Mix(names: sources.map(\.name), weights: weights), locations, options)
    weights = mix?.overallWeights ?? []
    if dialect == .postgresql { unchecked = sources } else { add(sources, problems) }
  }

  /// A workload in which each client runs one transaction that is already known to commit.
  package init(_ database: UserDatabase, script sql: [String]) throws {
    self.database = database
    let checker: Connection? =
      database.model == nil ? try Sandbox().open(triggers: true, foreignKeys: false) : nil
    try checker?.restore(database.template)
    for (client, text) in sql.enumerated() {
      let source: SQLSource = SQLSource(text, mark: Mark(line: 1, column: 1))
      if let checker {
        transactions.append(
          try SQLTransaction(
            name: Self.scriptName, source, parameters: [], database.tables, checker))
      } else if let model = database.model {
        transactions.append(
          try SQLTransaction(name: Self.scriptName, source, parameters: [], database.tables, model))
      }
      script[client] = [(client, nil)]
      parameters.append([])
    }
  }

  /// A script whose transactions are already resolved, in the order of time.
  package init(
    _ schemas: SchemaVersions, script turns: [(client: Int, transaction: SQLTransaction)]
  ) {
    (database, self.schemas) = (schemas[0], schemas)
    transactions = turns.map(\.transaction)
    parameters = turns.map { _ in [] }
    for (index, turn) in turns.enumerated() {
      script[turn.client, default: []].append((index, nil))
    }
  }

  /// What the SQL does that its author may not expect, a line each.
  package var advice: [String] {
    let quoted =
      transactions.flatMap(\.quotedStrings) + initialResults.flatMap(\.result.quotedStrings)
    return quoted.distinct.map {
      "\"\($0)\" is not a column, so SQLite reads it as a string. Write strings in single quotes"
    } + invariantWarnings
  }

  /// Reads one entry of `transactions`.
  package static func read(_ options: inout Options, number: Int)
    -> (
      name: String, weight: Weight, parameters: [Setting.Entry], sql: Setting?,
      level: IsolationLevel?
    )
  {
    let name = options.text("name", default: nil, "the transaction's name in reports")
    let weight = options.weight(
      "weight", default: 1, "how often it is drawn, relative to the others")
    let declared = options.setting(
      "params", "parameters", "how each :parameter is drawn: uuid, serial, client, region, or a map"
    )
    let sql = options.setting("sql", "text", "the statements, separated by semicolons")
    let level: OwnIsolation = options.choice(
      "isolation", default: OwnIsolation.workload, "its own isolation level, or the workload's")
    options.finish()
    if sql == nil { options.reject("sql", "sql: is missing; a transaction needs its statements") }
    var parameters: [Setting.Entry] = []
    if case .map(let entries) = declared?.content {
      parameters = entries
    } else if let declared {
      options.reject("params", "params: expected a map, found \(declared.kind)")
    }
    return (
      name ?? "transaction \(number)", weight, parameters, sql,
      IsolationLevel(rawValue: level.rawValue)
    )
  }

  /// The results that earlier workloads derived from `database`. Nil if that has been replaced.
  package var shared: LoadedDatabase? { loaded?.database === database ? loaded : nil }

  /// Reads a parameter. The values of a column are collected once.
  private func parameter(_ setting: Setting, topology: Topology, _ problems: Problems)
    -> SQLParameter
  {
    let key: [String] = [setting.flow] + topology.regions
    if let known = shared?.parameters.value(for: key) { return known }
    let earlier: Int = problems.all.count
    let parameter = SQLParameter(setting, database, topology: topology, problems)
    if problems.all.count == earlier { shared?.parameters.store(parameter, for: key) }
    return parameter
  }

  /// Makes transactions overlap.
  ///
  /// - Parameters:
  ///   - level: The level of those that have none of their own.
  ///   - timeout: How long a client waits for each statement.
  package mutating func interleave(at level: IsolationLevel, timeout: Duration) {
    (isolationOptions.level, isolationOptions.clientTimeout) = (level, timeout)
    isolation = isolationOptions
  }

  /// The levels of its transactions, the weakest first. Empty if they run one at a time.
  package var levels: [IsolationLevel] {
    guard let isolation else { return [] }
    return transactions.isEmpty
      ? [isolation.level] : Set(transactions.map { $0.level ?? isolation.level }).sorted()
  }

  package var forgoes: Set<Guarantee> {
    switch levels.first {
    case .readCommitted:
      Set(Guarantee.isolation + [.noLostUpdates]).subtracting([.readCommitted, .readUncommitted])
    // PostgreSQL's repeatable read is snapshot isolation, which allows the write skew that Adya's level of that name forbids.
    case .repeatableRead:
      [.strictSerializable, .strongSessionSerializable, .serializable, .repeatableRead]
    case .serializable, nil: []
    }
  }

  /// Makes clients run the SQL of a script.
  ///
  /// - Parameters:
  ///   - turns: In the order of time, each with its steps. A turn without any makes its call, or else draws one.
  ///   - problems: Receives the errors.
  package mutating func follow(
    _ turns: [(client: Int, steps: [(at: Duration, sql: SQLSource)], call: (NamedCall, Mark)?)],
    _ problems: Problems
  ) {
    let written = turns.filter { !$0.steps.isEmpty }
    let sources: [SQLSource] = written.map(\.steps).map {
      $0.count == 1 ? $0[0].sql : SQLSource(joining: $0.map(\.sql))
    }
    guard findSchemas(of: sources, problems) else { return }
    add(unchecked, problems)
    unchecked = []
    let first: Int = transactions.count
    var next: Int = first
    for (client, steps, call) in turns {
      let named = call.flatMap { scripted($0, at: $1, problems) }
      script[client, default: []].append(steps.isEmpty ? named : (next, nil))
      if !steps.isEmpty { next += 1 }
    }
    parameters += written.map { _ in [] }
    add(sources.map { (Self.scriptName, $0, [], nil) }, problems)
    guard transactions.count == next else { return }
    for (index, turn) in zip(first..., written) where turn.steps.count > 1 {
      times[index] = transactions[index].stepsOfRequests.map { turn.steps[$0].at }
    }
  }

  /// Returns the workload with a script of these calls in the place of its own.
  package func following(calls: [(client: Int, call: NamedCall)]) -> SQLWorkload {
    var copy = self
    copy.script = [:]
    for (client, call) in calls {
      let index = transactions.firstIndex { $0.name == call.name }
      copy.script[client, default: []].append(index.map { ($0, call) })
    }
    return copy
  }

  /// Checks the SQL of one more turn of the script. Returns nil after an error.
  package func transaction(_ source: SQLSource, _ problems: Problems) -> SQLTransaction? {
    var trial: SQLWorkload = self
    (trial.transactions, trial.parameters) = ([], [[]])
    trial.add([(Self.scriptName, source, [], nil)], problems)
    return trial.transactions.first
  }

  /// Appends a turn that runs such a transaction to a client's script.
  package mutating func append(_ transaction: SQLTransaction, for client: Int) {
    script[client, default: []].append((transactions.count, nil))
    transactions.append(transaction)
    parameters.append([])
  }

  /// Appends a call to a client's script, unless it has an error.
  package mutating func append(_ call: NamedCall, for client: Int, _ problems: Problems) {
    let turn: Scripted? = scripted(call, at: Mark(line: 1, column: 1), problems)
    if problems.all.isEmpty { script[client, default: []].append(turn) }
  }

  /// Returns nil after an error. A transaction that has an error of its own is missing from `transactions`.
  private func scripted(_ call: NamedCall, at mark: Mark, _ problems: Problems) -> Scripted? {
    guard transactions.count >= weights.count else { return nil }
    let named: ArraySlice<SQLTransaction> = transactions.prefix(weights.count)
    guard let index = named.firstIndex(where: { $0.name == call.name }) else {
      problems.report(mark, unknownName(call.name, "transaction", among: named.map(\.name)))
      return nil
    }
    let known = transactions[index].parameters
    for argument in call.arguments where !known.contains(argument.name) {
      problems.report(mark, unknownName(argument.name, "parameter of \(call.name)", among: known))
    }
    if let pause = call.pause, isolation == nil || pause.statements > transactions[index].splits {
      let reason: String =
        isolation == nil
        ? "needs workload.isolation, and async-primary or multi-writer"
        : "\(call.name) sends \(transactions[index].splits) statements before its COMMIT"
      problems.report(mark, "pause-after: \(reason)")
    }
    return (index, call)
  }

  /// Applies the DDL of a script. Returns false after an error.
  private mutating func findSchemas(of sources: [SQLSource], _ problems: Problems) -> Bool {
    guard let initial = database, initial.runsPostgreSQL else { return true }
    var current: SQLSource?
    do {
      let migrations: [(source: SQLSource, parts: [MigrationPart])] = try sources.compactMap {
        source in
        current = source
        let parts: [MigrationPart] = try MigrationPart.all(in: source.text)
        guard source.parts.isEmpty || parts.isEmpty else {
          throw SQLFailure(
            "a transaction with DDL must be one step of the script", at: parts[0].offset)
        }
        return parts.isEmpty ? nil : (source, parts)
      }
      let database: UserDatabase = try initial.reserving(
        migrations.flatMap(\.parts).compactMap(\.definition).flatMap(\.newTables))
      (self.database, schemas) = (database, SchemaVersions(database))
      for (source, parts) in migrations {
        current = source
        try schemas?.add(parts)
      }
      return true
    } catch {
      current?.report(SQLError(error, in: current?.text ?? ""), problems)
      return false
    }
  }

  /// Checks transactions against the schema.
  private mutating func add(_ sources: [Source], _ problems: Problems) {
    guard let database, !sources.isEmpty else { return }
    var checker: Connection?
    for (entry, declared) in zip(sources, parameters.suffix(sources.count)) {
      let (name, source, names, level) = entry
      let fields: [SQLType.Field] =
        schemas == nil ? [] : zip(names, declared).map { SQLType.Field($0, $1.type) }
      let memo: Memo<SQLTransaction>? =
        schemas?.count ?? 1 == 1 && source.parts.isEmpty ? shared?.transactions : nil
      let key: [String] =
        [
          name, source.text, source.file ?? "", "\(source.mark.line):\(source.mark.column)",
          level?.rawValue ?? "",
        ] + names
      if let known = memo?.value(for: key),
        known.program?.parameterTypes ?? [] == fields.map({ $0.type })
      {
        transactions.append(known)
        continue
      }
      do {
        let transaction: SQLTransaction
        if name == Self.scriptName, schemas?.count ?? 0 > 1,
          let parts = try? MigrationPart.all(in: source.text), !parts.isEmpty
        {
          transaction = SQLTransaction(name: name, source, migration: parts)
        } else if let schemas {
          transaction = try schemas.transaction(
            name: name, source, parameters: fields, level: level)
        } else {
          let connection: Connection = try checker ?? Self.checker(of: database)
          checker = connection
          transaction = try SQLTransaction(
            name: name, source, parameters: names, database.tables, connection)
        }
        memo?.store(transaction, for: key)
        transactions.append(transaction)
      } catch let error as SQLError {
        source.report(error, problems)
      } catch {
        return problems.report(sources[0].source.mark, "sql: \(error)")
      }
    }
  }

  /// Opens the connection on which statements in SQLite's dialect are checked.
  private static func checker(of database: UserDatabase) throws -> Connection {
    let checker: Connection = try Sandbox().open(triggers: true, foreignKeys: false)
    if database.model == nil { try checker.restore(database.template) }
    return checker
  }

  /// All that the trial of the transactions depends on, besides the database.
  private var trialKey: [String] {
    let options: String =
      isolation.map {
        "\($0.level.rawValue) \($0.retries) \($0.statementDelay.nanoseconds) \($0.deadlockTimeout.nanoseconds) \($0.clientTimeout.nanoseconds)"
      } ?? ""
    return [options, clientRegions.first ?? "", "\(transactions.count)"]
      + transactions.map { $0.source.text } + declarations
  }

  /// Runs each transaction once on the initial data, to find those that exceed a limit.
  package mutating func tryTransactions(_ problems: Problems) {
    guard let database, problems.all.isEmpty, !transactions.isEmpty else { return }
    // `homes.local` changes the arguments that are drawn.
    let memo: Memo<[Int]>? = routing?.homes.local == nil ? shared?.trials : nil
    let key: [String] = trialKey
    if let known = memo?.value(for: key) {
      bulkBytes = known
      return
    }
    do {
      let run = SQLRun(database, transactions, SQLOptions(), isolation: isolation, seed: 0)
      let region: LoneRegion = try LoneRegion(run)
      var (trial, random) = (self, Random(seed: 0))
      for (index, transaction) in transactions.enumerated() {
        let execution = region.attempt(trial.call(index, client: 0, &random))
        let failure = execution.failure ?? ""
        bulkBytes.append(execution.bulkBytes)
        // A foreign key that SQLite cannot use fails every statement on its table.
        let isSchemaError =
          failure.hasPrefix("foreign key mismatch") || failure.hasPrefix("no such table")
        guard run.exceededLimit != nil || isSchemaError else { continue }
        let offset = isSchemaError ? 0 : transaction.statements[region.engine.lastStatement].offset
        return transaction.source.report(
          SQLError(at: offset, in: transaction.source.text, failure), problems)
      }
      memo?.store(bulkBytes, for: key)
    } catch {
      problems.report(transactions[0].source.mark, "sql: \(error)")
    }
  }

  /// Reports a transaction whose trial, repeated for its share of some calls, would far exceed the limit on bulk changes. Later
  /// calls may change fewer rows than the trial, so a smaller excess is left to the run.
  package func checkBulkChanges(calls: Double, _ problems: Problems) {
    let total = Double(weights.reduce(0, +))
    for (index, (weight, bytes)) in zip(weights, bulkBytes).enumerated()
    where calls * Double(weight) / total * Double(bytes) > 100 * Double(Execution.mostBulkBytes) {
      transactions[index].source.report(SQLError(Execution.bulkLimit), problems)
    }
  }

  private func caller(_ client: Int, after serial: Int64) -> SQLParameter.Caller {
    let region = clientRegions.isEmpty ? "" : clientRegions[client % clientRegions.count]
    return SQLParameter.Caller(client: client, region: region, serial: serial)
  }

  private mutating func draw(
    _ transaction: Int, given: [NamedCall.Argument], client: Int, _ random: inout Random
  ) -> [Datum] {
    var caller = caller(client, after: serial)
    var arguments: [Datum] = parameters[transaction].map { $0.draw(for: &caller, &random) }
    serial = caller.serial
    for argument in given {
      if let place = transactions[transaction].parameters.firstIndex(of: argument.name) {
        arguments[place] = argument.value
      }
    }
    return arguments
  }

  /// Returns the argument that selects a call's home, or nil if `homes` does not route it.
  package func homeKey(of transaction: Int, _ arguments: [Datum]) -> Datum? {
    routing?.homes.parameter(of: transactions[transaction].name).map { name in
      transactions[transaction].parameters.firstIndex(of: name).map { arguments[$0] } ?? .text(name)
    }
  }

  /// Returns the region that runs a call, or nil if `homes` does not route it.
  package func home(of transaction: Int, _ arguments: [Datum]) -> Region.ID? {
    homeKey(of: transaction, arguments).flatMap { routing?.homes.home(of: $0) }
  }

  private mutating func call(
    _ transaction: Int, given: [NamedCall.Argument] = [], randomSeed: Int = 0, client: Int,
    _ random: inout Random
  ) -> Call {
    var arguments: [Datum] = draw(transaction, given: given, client: client, &random)
    if let routing, let share = routing.homes.local, client < routing.clients.count,
      home(of: transaction, arguments) != nil
    {
      let isLocal: Bool = random.chance(share)
      // Some parameters have no value with such a home.
      for _ in 0..<64 * routing.homes.regions.count {
        if (home(of: transaction, arguments) == routing.clients[client]) == isLocal { break }
        arguments = draw(transaction, given: given, client: client, &random)
      }
    }
    var call = Call(
      number: Int64(calls.count + 1), transaction: transaction, arguments: arguments,
      isReadOnly: transactions[transaction].isReadOnly)
    (call.skipped, call.randomSeed) = (skipped.nanoseconds, Int64(randomSeed))
    lastCalls[client] = calls.count
    calls.append(call)
    answers.append(nil)
    return call
  }

  package var facts: Facts { Facts(versionAssumptions: .writesFollowReads) }

  /// The history gets the transaction's real reads and writes after the run.
  package mutating func next(
    for client: Int, _ supports: (Operation) -> Bool, _ random: inout Random
  ) -> Intent {
    let scripted: Scripted? = script.isEmpty ? nil : script[client]?.popFirst() ?? nil
    if let skip = scripted?.call?.skip { skipped = min(skipped + skip, Self.mostSkipped) }
    let call = call(
      scripted?.transaction ?? mix?.position(for: client, &random) ?? 0,
      given: scripted?.call?.arguments ?? [], randomSeed: scripted?.call?.randomSeed ?? 0,
      client: client, &random)
    let steps: [Operation] = call.isReadOnly ? [] : [.write(0, .integer(call.number))]
    var intent: Intent = Intent(
      function: .transaction, key: 0, steps: steps, procedure: Procedure(.single(call.operation)))
    intent.home = home(of: call.transaction, call.arguments)
    guard let isolation else { return intent }
    // A hot standby takes no row locks, and refuses serializable transactions.
    let needsPrimary: Bool =
      transactions[call.transaction].program?.prepared.takesLocks == true
      || transactions[call.transaction].level ?? isolation.level == .serializable
    let requests: Range<Int> = transactions[call.transaction].requests.indices
    let paused: [Duration]? = scripted?.call?.pause.map { pause in
      requests.map { $0 > pause.statements ? pause.until : .zero }
    }
    intent.statements = StatementPlan(
      call, count: requests.count, needsPrimary: needsPrimary, delay: isolation.statementDelay,
      times: paused ?? times[call.transaction] ?? [], retries: isolation.retries)
    return intent
  }

  package mutating func heard(_ answer: Answer, to intent: Intent, by client: Int) {
    if let call = lastCalls[client] { answers[call] = answer.integer.map(Int.init) }
  }

  package func finalReads(_ supports: (Operation) -> Bool) -> [Intent] {
    [
      Intent(
        function: .read, key: Call.finalKey,
        procedure: Procedure(.single(.read(Call.finalKey, .register))))
    ]
  }
}
