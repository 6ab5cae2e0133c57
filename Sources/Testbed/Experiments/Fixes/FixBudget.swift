// Counts the work of a search for a fix in steps, so that its end does not depend on the machine.

import Analysis
import ScenarioFile

/// The work of the searches for the fixes of one file's designs.
final class FixBudget {
  /// In the units of the search for conflicts. That is about 2 CPU seconds, and about 30 for each design.
  private static let shortWork: Int = 400_000
  private static let usualWork: Int = 6_000_000
  /// A fix and its alternative need this many whole searches, however large the application is.
  private static let leastSearches: Int = 4
  /// For a call's own work, and for the checks of the states that it leaves in the regions.
  private static let workPerCall: Int = 20

  /// The changes of the present design that have been tested.
  private(set) var tried: [[DesignChange]] = []
  private(set) var isExhausted: Bool = false
  /// The work of one run of the present design.
  private var workOfRun: Int = 0
  private var mostWork: Int = FixBudget.usualWork
  private var spent: Int = 0
  private var spentEarlier: Int = 0
  private var isLong: Bool = false
  private let whenLong: ((_ tried: Int) -> Void)?

  /// - Parameter whenLong: Is called when the searches are no longer short, and then before each run.
  init(whenLong: ((_ tried: Int) -> Void)?) { self.whenLong = whenLong }

  /// A short search has one thread, so that the same work ends it on every machine.
  var allowsParallelWork: Bool { (isLong || whenLong == nil) && spent <= mostWork }

  /// Gives the next design its own budget. Its harmed run shows what each further run will cost.
  func startDesign(after run: Run, _ workload: any TableWorkload) {
    spentEarlier += spent
    spent = 0
    tried = []
    isExhausted = false
    workOfRun = run.events + workload.workOfLoading + run.history.count * Self.workPerCall
  }

  /// Pays for the run of a changed design. Returns false if the budget is used up.
  func allows(_ changes: [DesignChange]) -> Bool {
    isExhausted = isExhausted || spent > mostWork
    guard !isExhausted else { return false }
    if isLong { whenLong?(tried.count) }
    spend(workOfRun)
    noteTried(changes)
    return true
  }

  func noteTried(_ changes: [DesignChange]) {
    if !tried.contains(changes) { tried.append(changes) }
  }

  func spend(onSearch work: Int) {
    mostWork = max(mostWork, Self.leastSearches * work)
    spend(work)
  }

  private func spend(_ work: Int) {
    expect(work)
    spent += work
  }

  /// Notes the work of a search that has not ended yet.
  func expect(_ work: Int) {
    guard !isLong, spentEarlier + spent + work > Self.shortWork else { return }
    isLong = true
    whenLong?(tried.count)
  }
}
