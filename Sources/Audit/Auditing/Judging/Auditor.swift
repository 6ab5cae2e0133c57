// Carries out audits of one schema and log. It remembers its runs, because a plan is found by several audits.

import Experiments
import Relational
import Running
import SQLSyntax
import ScenarioFile
import Support

/// Audits a schema under changing settings and assumptions. Used by one thread.
final class Auditor {
  /// The designs under one list of settings, with the results of their runs.
  final class Bench {
    let designs: [AuditDesign]
    /// The tables that the settings name.
    let named: [Int]
    var results: [Experiment: (loaded: LoadedExperiment, observations: [Observation])] = [:]
    /// For the whole log, by the region of each transaction.
    var replays: [[Int]: [Observation]] = [:]

    init(designs: [AuditDesign], named: [Int]) { (self.designs, self.named) = (designs, named) }
  }

  /// How far the tests of a log go.
  enum Depth {
    /// Pairs in two regions.
    case regions
    /// Also pairs on one server, and then the whole log in two regions, if no pair has a hazard there.
    case wholeLog
  }

  let schema: AuditSchema
  private(set) var options: AuditOptions
  let tests: [AuditTest]
  let replay: LogReplay?
  /// The variants of the log's types.
  let types: [TypeProfile]
  let groups: TypeGroups?
  let lines: SchemaLines
  let pairSearch: PairSearch?
  let oneServer: OneServerSearch?
  private let catalog: Catalog
  private var benches: [[String]: Bench] = [:]
  private var knownHomes: [[Int: HomeRule]: Homes] = [:]

  convenience init(_ source: SchemaSource, _ options: AuditOptions, catalog: Catalog)
    throws(AuditError)
  {
    try self.init(
      AuditSchema(
        source,
        reading: options.log != nil ? .postgreSQL : Self.reading(under: options.presets, catalog)),
      options, catalog: catalog)
  }

  /// The presets decide the dialect of a schema that has no syntax of its own.
  private static func reading(under presets: [String], _ catalog: Catalog) -> AuditSchema.Reading {
    let dialects: [SQLDialect?] = presets.map {
      EmbeddedPreset.named($0)?.scenario(in: catalog)?.preset?.rules.dialect
    }
    return presets.isEmpty || dialects.contains(.postgres) ? .postgreSQLIfValid : .detected
  }

  var renderer: EvidenceRenderer { EvidenceRenderer(redacts: options.redacts) }

  /// - Parameter only: The tables to test, if not all.
  init(_ schema: AuditSchema, _ options: AuditOptions, catalog: Catalog, only: [Int]? = nil)
    throws(AuditError)
  {
    self.schema = schema
    (self.options, self.catalog, lines) = (options, catalog, SchemaLines(schema))
    if options.presets.isEmpty {
      self.options.presets =
        schema.dialect == .mysql
        ? ["galera", "mysql-group-replication"] : ["postgres-logical", "pglogical"]
    }
    // Errors in the options come before the work.
    _ = try WriteRules(options.assumptions, schema)
    benches[options.settings] = try Self.bench(
      self.options.presets, options.settings, schema, catalog)
    if let log = options.log {
      replay = try LogReplay(
        schema, log: log, data: options.data, EvidenceRenderer(redacts: options.redacts),
        progress: options.progress)
    } else {
      replay = nil
    }
    let variants: [TypeProfile] = replay.map(TypeProfile.all) ?? []
    (types, groups, pairSearch) = (
      variants, replay.map { TypeGroups(variants, $0.statements) }, replay.map(PairSearch.init)
    )
    oneServer = pairSearch.map(OneServerSearch.init)
    do { tests = try AuditPlanner(schema).tests(only: only) } catch {
      throw schema.source.error(error)
    }
  }

  func bench(for settings: [String]) throws(AuditError) -> Bench {
    if let known = benches[settings] { return known }
    let bench: Bench = try Self.bench(options.presets, settings, schema, catalog)
    benches[settings] = bench
    return bench
  }

  private static func bench(
    _ presets: [String], _ settings: [String], _ schema: AuditSchema, _ catalog: Catalog
  ) throws(AuditError) -> Bench {
    // The other keys make the two transactions concurrent, which the outcomes rely on.
    if let other = settings.first(where: { !$0.hasPrefix("strategy.") }) {
      throw AuditError("\(other): an audit can override only strategy.OPTION")
    }
    let designs: [AuditDesign] = try presets.distinct.map {
      (name: String) throws(AuditError) -> AuditDesign in
      try AuditDesign(name, settings: settings, schema, catalog: catalog)
    }
    return Bench(designs: designs, named: schema.tables(inSettings: settings))
  }

  func homes(_ rules: [Int: HomeRule], _ replay: LogReplay) -> Homes {
    let homes: Homes = knownHomes[rules] ?? Homes(rules, replay)
    knownHomes[rules] = homes
    return homes
  }

  /// Returns nil without a log.
  func routing(_ assumptions: AuditAssumptions, _ bench: Bench) throws(AuditError) -> Routing? {
    let rules = try WriteRules(assumptions, schema)
    return replay.map {
      Routing(
        self, assumptions,
        ConflictRule(
          replay: $0, rules: rules,
          sharesSequences: bench.designs.contains { $0.numbering == .shared },
          mergesRows: bench.designs.contains(where: \.options.mergesRows)))
    }
  }

  /// - Parameter depth: By default the whole log is run if routes name types.
  func audit(_ settings: [String], _ assumptions: AuditAssumptions, _ depth: Depth? = nil)
    throws(AuditError) -> Audit
  {
    let bench: Bench = try bench(for: settings)
    let rules: WriteRules = try WriteRules(assumptions, schema)
    let routing = try routing(assumptions, bench)
    var own: AuditOptions = options
    (own.settings, own.assumptions) = (settings, assumptions)
    var audit: Audit = Audit(own, schema, bench.designs)
    audit.findings = findings(bench, rules, routing)
    audit.writableEverywhere = schema.tables.indices.filter { !rules.singleWriter.contains($0) }.map
    { schema.tables[$0].name }
    if let replay, let routing {
      audit.pairs = pairs(settings, bench, rules, routing)
      if depth != .regions {
        addOneServerRaces(to: &audit.pairs, assumptions, bench, rules, routing)
      }
      for index in audit.pairs.indices { renderer.render(&audit.pairs[index]) }
      if depth == .wholeLog || depth == nil && rules.routesTypes,
        audit.hazards.allSatisfy({ $0.worst.race == .oneServer })
      {
        audit.findings += wholeLog(bench, rules, replay, routing)
      }
    }
    audit.ledger = ledger(of: audit, rules, routing)
    if let replay, let routing, let groups { summarize(&audit, replay, routing, groups) }
    audit.warnings =
      ProductRules(schema).warnings(for: bench.designs, rules)
      + warnings(assumptions, rules, routing)
    audit.complaints =
      (bench.results.values.map(\.observations) + bench.replays.values).joined().flatMap(
        \.complaints
      ).sorted().distinct
    return audit
  }

  /// Runs the experiments that have no result yet, under every design.
  func run(_ experiments: [Experiment], on bench: Bench, stage: String) {
    let new: [Experiment] = experiments.distinct.filter { bench.results[$0] == nil }
    let (schema, designs, named, store) = (schema, bench.designs, bench.named, options.store)
    Workers.run(
      new.count, threads: options.threads, isInterrupted: { false },
      work: { index, _ -> (LoadedExperiment, [Observation]) in
        let loaded: LoadedExperiment = LoadedExperiment(new[index], schema, always: named)
        do {
          let database: UserDatabase = try loaded.narrowed(always: named).database()
          let workload: SQLWorkload = try SQLWorkload(database, script: new[index].transactions)
          return (loaded, designs.map { $0.run(new[index], workload, store: store) })
        } catch {
          let reason: String = UserDatabase.reason(for: error)
          return (
            loaded,
            designs.map { _ in Observation(evidence: ["the test cannot be loaded: \(reason)"]) }
          )
        }
      },
      each: { index, result in
        bench.results[new[index]] = result
        options.progress(stage, Double(index) / Double(new.count))
      })
  }

  /// Gives a trial the result of its run.
  func record(_ observation: Observation, in trial: inout AuditTrial, _ rules: WriteRules) {
    (trial.outcome, trial.mechanism) = (observation.outcome, .run)
    trial.evidence = observation.evidence
    guard trial.outcome == .writeDiscarded else { return }
    let tables: [Int] = observation.discardedIn.compactMap(schema.table(named:))
    if rules.lastWriterWins.isSuperset(of: tables.isEmpty ? trial.tables : tables) {
      trial.status = .accepted
    }
  }

  /// A name for a file.
  static func identifier(_ parts: String...) -> String {
    parts.map { part in
      String(
        part.lowercased().prefix(40).map {
          $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") ? $0 : "_"
        })
    }.joined(separator: "-")
  }
}

/// Finds the file and the line of a byte of the schema.
struct SchemaLines {
  private let source: SchemaSource
  private let ends: [Int]

  init(_ schema: AuditSchema) {
    source = schema.source
    ends = schema.original.source.enumerated().filter { $1 == 10 }.map(\.offset)
  }

  func position(of offset: Int) -> (path: String, line: Int) {
    source.position(ofLine: ends.partition { $0 >= offset } + 1)
  }
}
