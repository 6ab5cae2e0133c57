// splitbrain serve: the runs of a folder in a browser.

import ArgumentParser
import Foundation
import Splitbrain

struct ServeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve",
    abstract: "Browse a folder of saved runs in a web browser.",
    discussion: """
      splitbrain run my.yaml --seeds 100 --out results
      splitbrain serve results

      Lists the runs that `run --out` wrote, failures first, with a page for each run. You can search, sort, \
      filter and compare two runs. New runs appear as they finish. The server is read-only and listens on 127.0.0.1 only.
      """)

  @Argument(help: "The folder that `run --out` wrote.", completion: .directory) var folder = "."
  @Option(help: "The port to listen on. 0 selects a free port.") var port: UInt16 = 8_080

  func run() throws {
    var isFolder: ObjCBool = false
    guard FileManager.default.fileExists(atPath: folder, isDirectory: &isFolder), isFolder.boolValue
    else {
      Terminal.error("\(folder):1:1: no such folder")
      throw Status.badInput
    }
    Terminal.catchInterrupt()
    let runs = RunFolder(path: folder)
    do {
      try LocalServer { runs.answer(to: $0) }.run(port: port) {
        Terminal.out("http://127.0.0.1:\($0)/  (press Ctrl-C to stop)\n")
      } isStopped: {
        Terminal.isInterrupted
      }
    } catch let failure as LocalServer.Failure {
      Terminal.error(
        "cannot listen on port \(port): \(failure.reason). Use --port 0 to select a free port")
      throw Status.cannotMake
    }
    throw Status.ended(by: Terminal.interrupts.load(ordering: .relaxed))
  }
}
