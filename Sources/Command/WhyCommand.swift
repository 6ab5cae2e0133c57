// splitbrain why: which faults a broken guarantee takes, and when it was decided.

import ArgumentParser
import Splitbrain

struct WhyCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "why",
    abstract: "Say which faults made a run break, and from when on it had to.",
    discussion: """
      splitbrain why scenarios/quickstart.yaml --seed 1

      Runs it without each of its faults, with several seeds; and goes on with other chance from many instants of the run: the \
      share of these futures that break in the same way is how certain it was by then. When faults come, and what operators and \
      caches do, stays as it was. The same with all faults ended at each instant says when the harm was done.

      Exit status: 0; 2 if no guarantee broke.
      """)

  @Argument(help: "The scenario file.", completion: .file(extensions: ["yaml", "yml"]))
  var scenario: String
  @OptionGroup var broken: BrokenRunOptions
  @Option(help: "Runs without each fault, with as many seeds.") var seeds = 20
  @Option(help: "Futures from each instant.") var futures = 50
  @OptionGroup var cores: CoreOptions

  func validate() throws {
    if seeds < 1 || futures < 1 {
      throw ValidationError("--seeds and --futures must be at least 1")
    }
  }

  func run() throws {
    var cause = try broken.first(of: scenario) {
      try Cause($0, seed: $1, check: broken.check, threads: cores.threads)
    }
    let most = cause.cost(seeds: seeds, futures: futures)
    var progress = Progress(total: most)
    var finished = 0
    cause.find(seeds: seeds, futures: futures, isInterrupted: { Terminal.isInterrupted }) {
      finished += 1
      progress.advance(isFailure: false)
    }
    progress.end()
    try Terminal.endIfInterrupted(after: finished, of: most)
    Terminal.tell(cause.text(replay: broken.replay(of: scenario, cause.run)))
  }
}
