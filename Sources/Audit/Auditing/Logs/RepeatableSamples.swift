// Chooses the logged transactions that a workload can send again and again.
//
// Their inserts get new values in each unique key, and the rest must find the rows that it found in the log.

import SQLExecution
import SQLTypes
import StatementLogs

/// The samples of a variant that have the same statements, and that run on one version of the rows.
struct RepeatableSamples {
  /// The values that a slot has in the samples, with the column that they belong to.
  struct Series: Hashable {
    let root: ColumnPlace?
    let values: [String?]
  }

  let type: TypeProfile
  let version: Int
  /// If none runs on that version, these are all samples with the most frequent statements.
  private(set) var traces: [Trace]
  /// Whether they run on that version.
  private(set) var fit: Bool = false
  private var statements: LogStatements { type.statements }

  init?(_ type: TypeProfile, at version: Int) {
    let groups: [[ObjectIdentifier]: [Trace]] = Dictionary(grouping: type.samples) {
      $0.steps.map { ObjectIdentifier($0.statement.template) }
    }
    guard
      let alike = groups.values.max(by: {
        ($0.count, $1[0].entry.transaction.line) < ($1.count, $0[0].entry.transaction.line)
      })
    else { return nil }
    self.type = type
    self.version = version
    traces = alike
    let renewed: Set<Series> = renewed
    let fitting: [Trace] = alike.indices.filter { runs($0, renewed) }.map { alike[$0] }
    (traces, fit) = fitting.isEmpty ? (alike, false) : (fitting, true)
  }

  func series(of slot: Int, in step: Int) -> Series {
    Series(
      root: statements[traces[0].steps[step].statement.template].columns[slot].map(statements.root),
      values: traces.map { $0.steps[step].statement.values[slot] })
  }

  /// The series of random keys and tokens.
  var fresh: Set<Series> {
    var all: Set<Series> = []
    for (index, step) in traces[0].steps.enumerated() {
      for case (let slot, let place?) in statements[step.statement.template].columns.enumerated()
      where [.inserted, .assigned].contains(step.statement.template.slots[slot].use)
        && type.freshColumns.contains(place)
        && statements.isOwnKey(place)
      {
        all.insert(series(of: slot, in: index))
      }
    }
    return all
  }

  /// The series that must be new in every call, so that no insert repeats a unique key.
  var renewed: Set<Series> {
    var all: Set<Series> = fresh
    for (index, step) in traces[0].steps.enumerated()
    where step.statement.template.verb == "insert" && !step.shape.contains(" on conflict") {
      let template: StatementTemplate = step.statement.template
      let slots = statements.values(of: step.statement).filter { $0.use == .inserted }
      guard let table = slots.first?.place.table else { continue }
      let layout: AuditTable = statements.schema.tables[table]
      func isGenerated(_ column: Int) -> Bool {
        (layout.isCounted(column) || layout.isRandom(column))
          && !slots.contains { $0.place.column == column }
      }
      for key in layout.distinctColumns where !key.contains(where: isGenerated) {
        let own = slots.filter { key.contains($0.place.column) }
        let isNew: Bool = own.contains {
          all.contains(series(of: $0.slot, in: index))
            || type.freshColumns.contains($0.place) && statements.root(of: $0.place) != $0.place
        }
        let free: [ColumnPlace] = own.filter { slot, _, place, _ in
          let kind: SQLType.Kind = statements.type(of: place).kind
          return statements.root(of: place) == place
            && type.dependences.byRole[SlotRole(template, slot)] == nil
            && (kind.isString && statements.type(of: place).precision ?? 8 >= 8 || kind == .uuid
              || [.integer, .bigint].contains(kind))
        }.map(\.place)
        // A value that varies in the log is a name or a number. A constant one can be a state, which a CHECK restricts.
        func variety(_ place: ColumnPlace) -> Int {
          Set(own.filter { $0.place == place }.flatMap { series(of: $0.slot, in: index).values })
            .count
        }
        guard !isNew,
          let chosen = free.first(where: type.freshColumns.contains)
            ?? free.reversed().max(by: { variety($0) < variety($1) })
        else { continue }
        all.formUnion(own.filter { $0.place == chosen }.map { series(of: $0.slot, in: index) })
      }
    }
    return all
  }

  private func runs(_ sample: Int, _ renewed: Set<Series>) -> Bool {
    let logged: Trace = traces[sample]
    var new: [Series: String] = [:]
    let all: [LoggedStatement] = logged.steps.enumerated().map { index, step in
      var statement: LoggedStatement = step.statement
      for slot in statement.values.indices where !renewed.isEmpty {
        guard case let own = series(of: slot, in: index), renewed.contains(own), let root = own.root
        else { continue }
        let number: String = "\(90_000_000 + new.count)"
        new[own] =
          new[own]
          ?? (statements.type(of: root).kind == .uuid
            ? "\(number)-0000-4000-8000-000000000000" : number)
        statement.values[slot] = new[own]
      }
      return statement
    }
    let snapshot: RowSnapshot = type.replay.snapshot(at: version)
    (snapshot.now, snapshot.sequences) = (logged.entry.time, type.replay.finalSequences)
    let trace: Trace? = try? Trace(logged.entry, all, statements, in: snapshot.openSession()) {
      type.dependences.adapt(&$0, after: $1, logged: logged)
    }
    return trace.map {
      zip($0.steps, logged.steps).allSatisfy { $1.rows.count != 1 || !$0.rows.isEmpty }
        && ($0.changes.isEmpty == logged.changes.isEmpty)
    } ?? false
  }
}
