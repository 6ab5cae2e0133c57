// Prints the steps of an action on links as shell commands.

import Histories
import ScenarioFile
import Simulation
import Traffic

extension RunbookCommands {
  func linkInstruction(_ order: RunbookOrder) -> Instruction {
    guard let links else {
      return Instruction(
        text: "Use your product's command for: \(order.text(in: topology)).", isCommand: false)
    }
    let text =
      order.link.map { shell(links.steps($0)) }
      ?? shell(links.removing(order.region), mayBeDown: topology.name(of: order.region))
    return Instruction(text: text)
  }

  func linkCheck(_ condition: RunbookCondition) -> Look {
    guard let links else {
      return Look(shows: "the subscriptions and replication slots of each region")
    }
    guard condition.what == .stopped, let link = condition.link else {
      return Look(
        command: shell(links.steps(awaiting: condition)),
        shows: "`DO` from each command, which returns only when its condition holds")
    }
    let query = "SELECT active, wal_status \(links.slotEntry(link))"
    return Look(
      command: shell([ProcedureStep("", in: topology.name(of: link.from), [query])]),
      shows: "`f`, `lost` or no row. The subscriber's log has the error")
  }

  /// - Parameter absent: A region whose commands may fail to connect, for which psql exits with 2.
  private func shell(_ steps: [ProcedureStep], mayBeDown absent: String? = nil) -> String {
    steps.flatMap { step -> [String] in
      let comment = step.text.isEmpty ? [] : ["# " + step.text.oneLine]
      guard let region = step.region, !step.statements.isEmpty else { return comment }
      let arguments = step.statements.map { sql in
        " \\\n  -c \"\(sql.replacingScalars { "\"$`\\".unicodeScalars.contains($0) ? "\\\($0)" : nil })\""
      }
      let command =
        "psql \"\(LinkCommands.database(in: region))\" -v ON_ERROR_STOP=1" + arguments.joined()
      return comment + [
        region == absent ? "PGCONNECT_TIMEOUT=10 \(command) || [ $? = 2 ]" : command
      ]
    }.joined(separator: "\n")
  }
}
