// The tables of a results file: what people may ask for in SQL. `splitbrain results --schema` prints this.

import ScenarioFile

/// The tables, with what their columns mean.
package enum ResultsSchema {
  /// The format version, stored as SQLite's `user_version`. Files of splitbrain 0.1.0 have version 0.
  ///
  /// A new table or nullable column, such as a metric, needs no new version. Any other change needs a new version and a step
  /// in `ResultsMigration`.
  package static let version = 1

  package static let text = """
    PRAGMA user_version = \(version);        -- the format version

    -- The sweep's parameters, in one row.
    CREATE TABLE sweep (
      scenario TEXT NOT NULL, file TEXT NOT NULL,
      text TEXT NOT NULL,           -- the whole scenario file
      settings TEXT NOT NULL,       -- the --set arguments, one per line
      search TEXT NOT NULL,         -- plain, swarm or guided (the last two vary the scenario per seed)
      tool TEXT NOT NULL,           -- the build that ran the sweep, as --version prints it
      sample TEXT NOT NULL,         -- the digest of one run of each variant, one per line (version 0: first variant only)
      first_seed INTEGER NOT NULL, seeds INTEGER NOT NULL);

    -- The SQL files that the scenario names.
    CREATE TABLE files (path TEXT NOT NULL PRIMARY KEY, text TEXT NOT NULL);

    -- The scenario's variants, in order. A scenario without variants has one with an empty name.
    CREATE TABLE designs (
      variant TEXT NOT NULL PRIMARY KEY, strategy TEXT NOT NULL, workload TEXT NOT NULL,
      marks TEXT NOT NULL);         -- the strategy's coverage marks, one per line

    -- Every run, with its metrics as `splitbrain explain NAME` defines them, in seconds, ratios and dollars.
    -- NULL means no data. Inf means never, as in a run that did not recover.
    CREATE TABLE runs (
      variant TEXT NOT NULL, seed INTEGER NOT NULL,
      run_seed INTEGER NOT NULL,    -- the value for --seed (with --guided, the seed of the parent run)
      digest TEXT NOT NULL,
      outcome TEXT NOT NULL,        -- holds (as promised and expected), violated or unknown
      operations INTEGER NOT NULL,
      complaints TEXT NOT NULL,     -- bugs in splitbrain or in the strategy's code
      drawn TEXT NOT NULL,          -- the --set arguments that --swarm drew for this seed, one per line
      unjudged TEXT NOT NULL,       -- promised guarantees that the workload does not test
      overloaded INTEGER NOT NULL,  -- 1 if the metrics exclude many unsent or unanswered requests
      service TEXT,                 -- who lost service and for how long, in JSON
      setting TEXT,                 -- the length, regions and faults, in words
      faults INTEGER, acknowledged_writes INTEGER, clients INTEGER, clients_never_recovered INTEGER,
      assumptions TEXT,             -- what the simulation takes for granted, one per line
      remarks TEXT,                 -- what else the scorecard says, one per line
      gaps TEXT,                    -- input that was not modeled as written, in JSON
      requirements TEXT,            -- the verdict on each requirement, in JSON
    \(Measure.standard.map { "  \(column($0)) REAL" }.joined(separator: ",\n")),
      PRIMARY KEY (variant, seed)) WITHOUT ROWID;

    -- Custom metrics from an extended catalog. A metric without data has no row.
    CREATE TABLE figures (
      variant TEXT NOT NULL, seed INTEGER NOT NULL, name TEXT NOT NULL, value REAL NOT NULL,
      PRIMARY KEY (variant, seed, name)) WITHOUT ROWID;

    -- The result of each check in each run.
    CREATE TABLE checks (
      variant TEXT NOT NULL, seed INTEGER NOT NULL, number INTEGER NOT NULL,
      name TEXT NOT NULL,
      subject TEXT NOT NULL,        -- guarantee, figure or evidence
      basis TEXT NOT NULL,          -- promised by the strategy, expected by the scenario, or observed (also if a fault excused it)
      expectation TEXT NOT NULL,
      verdict TEXT NOT NULL,        -- holds, violated or unknown
      outcome TEXT NOT NULL,        -- holds: as promised or expected
      anomaly TEXT,                 -- the name of the first anomaly
      cause TEXT,                   -- kinds of faults between its first and last operation; for assumptions, 'settings' if no fault broke one
      explanation TEXT,             -- NULL if the check passed
      -- The next six columns are for guarantees and invariants, since release 0.6.0.
      role TEXT,                    -- invariant, workload, named (by the scenario), schema, promised or other
      result TEXT,                  -- an invariant's value or number of rows, in its worst region
      distance REAL,                -- how far that is from its limit
      message TEXT,                 -- what was found, or why the verdict is unknown
      course TEXT,                  -- with SQL: held, sampled (not every state was checked), healed, unmet-at-start or conflict (broken by a search)
      seconds REAL,                 -- how long a rule that healed was broken
      counts_rows INTEGER,          -- 1 if result is a number of rows, 0 if it is a value
      PRIMARY KEY (variant, seed, number)) WITHOUT ROWID;

    -- The coverage that --guided recorded for each run in which the strategy's assumptions held.
    CREATE TABLE coverage (
      variant TEXT NOT NULL, seed INTEGER NOT NULL,
      features TEXT NOT NULL,       -- the event count, then each feature's hash, time in ms and two regions
      PRIMARY KEY (variant, seed));

    -- The events of each run, in seconds from the first operation.
    CREATE TABLE events (
      variant TEXT NOT NULL, seed INTEGER NOT NULL, number INTEGER NOT NULL,
      at REAL NOT NULL, until REAL NOT NULL,
      kind TEXT NOT NULL,           -- fault, promote, step-down, mark or anomaly
      name TEXT NOT NULL,           -- the fault's kind, the mark, or the anomaly's name
      about TEXT NOT NULL,          -- the region whose role changed, or the check that found the anomaly
      PRIMARY KEY (variant, seed, number)) WITHOUT ROWID;

    """

  /// The tables with a row for each run or several.
  static let ofRuns = ["runs", "figures", "checks", "coverage", "events"]

  /// The columns of the standard metrics, in their order.
  static let metricColumns = Measure.standard.map(column)

  /// A figure's column.
  static func column(_ measure: Measure) -> String {
    measure.name.replacing("-", with: "_")
  }
}
