// The command line of `splitbrain-live wait`.

import ArgumentParser

struct WaitCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "wait",
    abstract: "Return when every reachable region of `exec` has all commits so far.",
    discussion: """
      Call it from the program, or from a shell with the variables that `exec` printed. Changes are \
      not delayed while it waits. It waits out a crash or a pause that ends within 10 s. It does not \
      wait across a partition, or for commits from or to a region that stays down or paused.

      Exit status: 1 if a region cannot catch up, as behind a stopped link. 64 outside `exec`.
      """)

  func run() throws { try ControlChannel.perform(.wait, command: "wait") }
}
