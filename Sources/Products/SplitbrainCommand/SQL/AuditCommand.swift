// splitbrain audit: is an application ready for active-active replication?

#if SQL
  import ArgumentParser
  import AuditReports
  import Foundation
  import Splitbrain

  struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "audit",
      abstract:
        "Find what breaks in an application or a migration under active-active replication.",
      discussion: """
        For each key, constraint and trigger of the schema, runs two concurrent transactions in two \
        regions. With --log, it also runs the application's own transactions against each other. \
        The verdict is: ready, ready under the stated assumptions, not ready, or incomplete.

        With --migration, it rolls a migration out under writes instead. The verdict is about the way \
        that --rollout states: safe, not safe, or incomplete. The report has a procedure that is safe, if \
        there is one. It covers replication, and not locks.

        Examples:
          splitbrain audit schema.sql
          splitbrain audit schema.sql --preset pglogical --html audit.html --out hazards
          splitbrain audit schema.sql --write-plan plan.yaml
          splitbrain audit schema.sql --plan plan.yaml
          splitbrain audit schema.sql --migration 0042.sql --rollout paused

        Exit status: 0 if it is ready or safe, 1 if it is not, and 2 if the audit is incomplete.
        """)

    static var resultKinds: [SchemaShape] {
      [AuditReport.jsonResult.shape, MigrationReport.jsonResult.shape]
    }

    @Argument(
      help:
        "DDL for PostgreSQL, MySQL or SQLite: files, a folder of migrations, or - for standard input. The folder of `splitbrain-live exec --out` also gives --log and --data.",
      completion: .file())
    var schema: [String]
    @OptionGroup var log: LogOptions
    @Option(
      help: ArgumentHelp(
        "The SQL of a PostgreSQL migration that starts from the schema, or -. Repeat it for several, in their order.",
        valueName: "file"),
      completion: .file())
    var migration: [String] = []
    @Option(
      help: "How your team rolls out migrations. Default: as the plan says, or region-by-region.")
    var rollout: MigrationRollout?
    @Option(
      help: ArgumentHelp(
        "With --migration, your regions, separated by commas. Default: a,b.", valueName: "names"))
    var regions: String?
    @Option(
      help: "A preset to test. Repeat it for several. Default: two that fit the schema's dialect.")
    var preset: [String] = []
    @Option(
      name: .customLong("set"),
      help: "Override an option of the presets: strategy.OPTION=value. May be repeated.")
    var settings: [String] = []
    @OptionGroup(title: "Assumptions, each of which may be repeated") var assumptions: Assumptions
    @Option(
      help: ArgumentHelp("Apply the DDL, settings and assumptions of a plan.", valueName: "file"),
      completion: .file())
    var plan: String?
    @Option(
      help: ArgumentHelp("Propose a plan with remedies, and verify it.", valueName: "file"),
      completion: .file())
    var writePlan: String?
    @Option(
      help: ArgumentHelp(
        "The JSON of an earlier audit. Only what it lacks fails this one.", valueName: "file"),
      completion: .file(extensions: ["json"]))
    var baseline: String?
    @Option(help: "Storage engine of the regions. Both give the same results. Default: memory.")
    var store: RunOptions.StoreKind?
    @OptionGroup var output: ReportOptions
    @Flag(help: "Also print every hazard and everything that was not tested.")
    var details: Bool = false
    @Option(help: ArgumentHelp("Write an HTML report.", valueName: "file"), completion: .file())
    var html: String?
    @Option(
      help: ArgumentHelp(
        "Write the hazards at their lines in the schema as SARIF.", valueName: "file"),
      completion: .file())
    var sarif: String?
    @Option(
      help: ArgumentHelp(
        "Also write the report of --format markdown to this file.", valueName: "file"),
      completion: .file())
    var markdown: String?
    @Option(
      help: ArgumentHelp("Write a scenario for each hazard to this folder.", valueName: "dir"),
      completion: .directory)
    var out: String?
    @OptionGroup var cores: CoreOptions

    struct Assumptions: ParsableArguments {
      @Option(
        help: ArgumentHelp("One region makes all writes to these tables.", valueName: "table"))
      var singleWriter: [String] = []
      @Option(
        help: ArgumentHelp(
          "The rows of this table are never updated or deleted.", valueName: "table"))
      var insertOnly: [String] = []
      @Option(help: ArgumentHelp("The rows of this table are never deleted.", valueName: "table"))
      var noDeletes: [String] = []
      @Option(
        help: ArgumentHelp(
          "The value of this column decides the one region that writes a row.", valueName: "column")
      )
      var homeColumn: [String] = []
      @Option(
        help: ArgumentHelp(
          "Accept discarded writes to this table, but no divergence.", valueName: "table"))
      var lastWriterWins: [String] = []
      @Option(
        help: ArgumentHelp(
          "This transaction type reads the rows that it changes with FOR UPDATE. Give its name, its id, or all.",
          valueName: "type"))
      var lockReads: [String] = []
      @Option(
        help: ArgumentHelp("This transaction type runs at repeatable read.", valueName: "type"))
      var repeatableRead: [String] = []
      @Option(help: ArgumentHelp("This transaction type runs at serializable.", valueName: "type"))
      var serializable: [String] = []
      @Option(
        help: ArgumentHelp(
          "Each row of TABLE is a home, or takes one by 'TABLE.COLUMN -> PARENT' or 'TABLE <- OWNER.COLUMN'.",
          valueName: "rule"))
      var home: [String] = []
      @Option(
        help: ArgumentHelp(
          "This transaction type runs in the home region of its rows.", valueName: "type"))
      var atHome: [String] = []
      @Option(
        help: ArgumentHelp("This transaction type runs in the single writer.", valueName: "type"))
      var atSingleWriter: [String] = []
      @Option(
        help: ArgumentHelp(
          "The queries after the last write of this transaction type decide nothing.",
          valueName: "type"))
      var responseReads: [String] = []
      @Option(
        help: ArgumentHelp(
          "No two transactions write the same value into TABLE.COLUMN.", valueName: "column"))
      var neverRepeats: [String] = []
      @Option(
        help: ArgumentHelp("Updates assign TABLE.COLUMN, but never change it.", valueName: "column")
      )
      var neverChanges: [String] = []
      @Option(
        help: ArgumentHelp(
          "List the races that this type has on one server, and do not count them.",
          valueName: "type"))
      var acceptRaces: [String] = []
    }

    mutating func validate() throws {
      if log.data != nil, log.log == nil { throw ValidationError("--data needs --log") }
      let recording = ["schema.sql", "before.sql", "postgresql.log"].map { name in
        let path = schema[0] + (schema[0].hasSuffix("/") ? "" : "/") + name
        return [path, path + ".gz"].first(where: FileManager.default.fileExists)
      }
      if let ddl = recording[0], recording[2] != nil {
        schema[0] = ddl
        if log.log == nil { (log.data, log.log) = (recording[1] ?? log.data, recording[2]) }
      }
      if let other = settings.first(where: { !$0.hasPrefix("strategy.") }) {
        throw ValidationError("--set \(other): audit can override only strategy.OPTION")
      }
      if log.redact, log.log != nil, out != nil {
        throw ValidationError(
          "--out cannot be combined with --redact, because a scenario needs the logged values")
      }
      if migration.isEmpty, regions != nil { throw ValidationError("--regions needs --migration") }
      if migration.isEmpty, writePlan == nil, rollout != nil {
        throw ValidationError("--rollout needs --migration or --write-plan")
      }
      if !migration.isEmpty, writePlan != nil {
        throw ValidationError("--migration cannot be combined with --write-plan")
      }
      if (schema + migration + [log.log, baseline].compactMap(\.self)).count(where: { $0 == "-" })
        > 1
      {
        throw ValidationError("only one input can come from standard input")
      }
      for name in preset {
        let scenario: Scenario? = EmbeddedPreset.named(name)?.scenario(in: ScenarioInput.catalog)
        guard let scenario, scenario.strategy.capabilities.auditable == nil else { continue }
        throw ValidationError(
          unknownName(
            name, "preset that can be audited", among: AuditDesign.names(in: ScenarioInput.catalog))
        )
      }
    }

    private var options: AuditOptions {
      var options: AuditOptions = AuditOptions()
      (options.presets, options.settings, options.baseline) = (preset.distinct, settings, baseline)
      (options.log, options.data, options.redacts) = (log.log, log.data, log.redact)
      (options.threads, options.store) = (cores.threads, store ?? .memory)
      (options.assumptions.singleWriter, options.assumptions.insertOnly) = (
        assumptions.singleWriter, assumptions.insertOnly
      )
      (options.assumptions.noDeletes, options.assumptions.homeColumns) = (
        assumptions.noDeletes, assumptions.homeColumn
      )
      (options.assumptions.lastWriterWins, options.assumptions.lockReads) = (
        assumptions.lastWriterWins, assumptions.lockReads
      )
      (options.assumptions.repeatableRead, options.assumptions.serializable) = (
        assumptions.repeatableRead, assumptions.serializable
      )
      (options.assumptions.homes, options.assumptions.atHome) = (
        assumptions.home, assumptions.atHome
      )
      (options.assumptions.atSingleWriter, options.assumptions.responseReads) = (
        assumptions.atSingleWriter, assumptions.responseReads
      )
      options.assumptions.neverRepeats = assumptions.neverRepeats
      options.assumptions.neverChanges = assumptions.neverChanges
      options.assumptions.acceptedRaces = assumptions.acceptRaces
      options.rollout = rollout
      options.regions = regions?.split { $0 == "," || $0 == " " }.map(String.init) ?? []
      return options
    }

    func run() throws {
      var paths: OutputPaths = OutputPaths(
        reading: schema + migration + [log.log, log.data, plan, baseline].compactMap(\.self))
      try paths.tryFolders(["--out": out])
      try paths.tryFiles([
        "--html": html, "--sarif": sarif, "--markdown": markdown, "--write-plan": writePlan,
      ])
      let source: SchemaSource = try LogOptions.reading(sarif: sarif) { _ in
        try SchemaSource(paths: schema)
      }
      let start: AuditPlan? = try LogOptions.reading(sarif: sarif) { _ in
        try plan.map(AuditPlan.init)
      }
      var (planned, all): (SchemaSource, AuditOptions) = (source, options)
      start?.apply(to: &planned, &all)
      if let file = migration.last {
        let audit: MigrationAudit = try LogOptions.reading(sarif: sarif) { progress in
          all.progress = progress
          return try MigrationAudit(
            planned, migration: SchemaSource(paths: migration, skipsRows: false), all,
            catalog: ScenarioInput.catalog)
        }
        return try finish(
          MigrationReport(audit, file: file, folder: out),
          presets: audit.products.map(\.design.name), audit.validity, audit.complaints)
      }
      let (audit, proposal) = try LogOptions.reading(sarif: sarif) {
        progress -> (Audit, (plan: AuditPlan, verification: Audit)?) in
        var given: AuditOptions = options
        (given.progress, all.progress) = (progress, progress)
        guard writePlan != nil else {
          return (try Audit(planned, all, catalog: ScenarioInput.catalog), nil)
        }
        let (before, plan, verification) = try AuditPlan.search(
          for: source, given, extending: start, catalog: ScenarioInput.catalog)
        return (before, (plan, verification))
      }
      var report: AuditReport = AuditReport(audit, file: schema[0], folder: out)
      if let writePlan, let proposal {
        try WholeFile.write(proposal.plan.text, to: writePlan)
        report.plan = (writePlan, proposal.verification)
      }
      try finish(report, presets: audit.options.presets, audit.validity, audit.complaints)
    }

    private func finish(
      _ report: some AuditPresentation, presets: [String], _ validity: Validity,
      _ complaints: [String]
    ) throws {
      try write(report, presets: presets)
      output.print(json: report.json.text, markdown: report.markdown) {
        let style = TextStyle(width: 80, isColored: $0.isColored, showsDetails: details)
        return report.text(style) + Conclusion(ofAudit: validity).line(style) + "\n"
      }
      if output.format == .text { Terminal.annotate(report.annotations) }
      for complaint in complaints { Terminal.error(complaint) }
      if !complaints.isEmpty { throw Status.ourBug }
      if validity != .holds { throw Status.of(validity) }
    }

    private func write(_ report: some AuditPresentation, presets: [String]) throws {
      if let folder = out.map(OutputFolder.init) {
        defer { folder.save() }
        let files: [(name: String, bytes: [UInt8])] = report.scenarios.map { ($0, Array($1.utf8)) }
        try folder.requireFree(files.map(\.name))
        try folder.write(files)
        folder.removeOutdated(among: folder.earlierNames().filter { $0.hasSuffix(".yaml") })
      }
      if let html {
        let lists: [(String, [String?])] =
          [
            ("log", [log.log]), ("data", [log.data]), ("plan", [plan]), ("baseline", [baseline]),
            ("migration", migration), ("rollout", [rollout?.rawValue]), ("regions", [regions]),
            ("preset", presets),
          ]
          + AuditAssumptions.lists.map { ($0.name, options.assumptions[keyPath: $0.path]) }
        let words: [String] =
          schema.dropFirst()
          + lists.flatMap { name, values in values.compactMap(\.self).flatMap { ["--\(name)", $0] }
          }
          + (log.redact ? ["--redact"] : []) + ReplayLine.flags(settings, store: store)
        try WholeFile.write(
          report.page(command: ReplayLine.text("audit", schema[0], words)), to: html)
      }
      if sarif != nil { try Repository.write(report.annotations, to: sarif) }
      if let markdown {
        try WholeFile.write(Repository.summary(before: markdown) + report.markdown, to: markdown)
      }
    }
  }

  extension MigrationRollout: ExpressibleByArgument {}
#endif
