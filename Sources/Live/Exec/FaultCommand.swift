// The command line of `splitbrain-live fault`.

import ArgumentParser
import SplitbrainCommand

struct FaultCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "fault",
    abstract: "Inject a fault into the regions of `exec`, and return when it is in effect.",
    discussion: """
      Call it from the program, or from a shell with the variables that `exec` printed. An outage \
      without `for` is permanent. Other faults without `for` last until `heal`.

      Examples:
        splitbrain-live fault 'isolate: eu-west-1'
        splitbrain-live fault 'crash: primary, for: 2s'
        splitbrain-live fault 'promote: eu-west-1'
        splitbrain-live fault heal

      Exit status: 1 if the fault could not take effect, 64 outside `exec`, 65 if it is invalid.
      """)

  @Argument(help: "`heal`, or an entry of a scenario's faults without `at`.") var fault: String

  func run() throws {
    guard let path = LiveCommand.environment[ControlChannel.variable] else {
      throw ValidationError(
        "\(ControlChannel.variable) is not set. Call `fault` from a program that `splitbrain-live exec` runs"
      )
    }
    let reply: ControlChannel.Reply
    do { reply = try ControlChannel.send(fault, to: path) } catch {
      if let interruption = CommandSupport.interruption { throw interruption }
      reply = (.failure, "\(error)")
    }
    guard reply.status != .success else { return }
    CommandSupport.error("splitbrain-live fault: \(reply.message)")
    throw reply.status
  }
}
