// The steps of a runbook's document. Each stands for itself, since whoever reads it has no time to turn
// pages: when it may be done, what to type, what is then seen, what to do if it is not.

import Simulation
import Support
import Traffic

extension RunbookDocument {
  /// A part's steps under its title.
  func steps(of part: Int, _ title: String) -> [String] {
    let way = plan.runbook.parts[part]
    let first = part == 0 ? 0 : plan.runbook.failOver.steps.count
    var lines = ["## \(title)", ""]
    var known: [RunbookCondition] = []
    if case .seen(let conditions) = way.trigger {
      known = conditions
      if part > 0 {
        lines += ["Failback is not urgent. Begin only when all of these conditions hold:", ""]
        lines += conditions.flatMap(sight) + [""]
      }
    }
    for number in way.steps.indices {
      lines += step(first + number, survey.rows[first + number], known)
      known += way.steps[number].then
    }
    return lines
  }

  /// - Parameter known: What has been looked at before, so that how to look need not be said again.
  private func step(
    _ number: Int, _ row: RunbookSurvey.Row, _ known: [RunbookCondition]
  ) -> [String] {
    let step = row.step
    let level = RunbookLevel.allCases.firstIndex(of: step.level) ?? 0
    var lines = [
      "### \(number + 1). \(Escape.markdown(row.words.name))", "",
      "\(mark(row)). p50 \(clock(row.time.median)), p95 \(clock(row.time.quantile(0.95))). "
        + "Level \(level), \(step.level.rawValue).", "",
    ]
    if row.blind > 0 {
      lines += [
        "In \(row.blind) of \(survey.runs) runs the test write failed only because the region was down, so "
          + "the fence is untested. Check again when the region is up.", "",
      ]
    }
    if !step.require.isEmpty {
      lines += ["**Only if** (if not met within \(step.within), STOP and escalate)", ""]
      lines += step.require.flatMap { known.contains($0) ? [plain($0)] : sight($0) } + [""]
    }
    lines += doing(row)
    if !step.then.isEmpty {
      let isOurs = row.words.see == nil
      lines += ["**Expected result**\(isOurs ? "†" : "") within \(step.within):", ""]
      lines += row.words.see.map { [Markdown.prose($0), ""] } ?? []
      lines += step.then.flatMap { isOurs ? sight($0) : [plain($0)] } + [""]
      lines += otherwise(row)
    }
    return lines
  }

  private func doing(_ row: RunbookSurvey.Row) -> [String] {
    let action = row.step.order.action
    if action == .wait { return ["**Wait** \(row.step.takes.base).", ""] }
    let verb =
      switch row.step.level {
      case .tribal, .documented: "Run"
      case .scripted: "Run the script for"
      case .oneButton: "Press the button for"
      case .automatic: "This step is automated. If it does not start, run"
      }
    if let type = row.words.type {
      return ["**\(verb):**", ""]
        + Markdown.fenced(
          type.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
        + [""]
    }
    if action == .verify { return ["**This step is only a check.**", ""] }
    let instruction = commands.instruction(row.step.order)
    var lines =
      instruction.isCommand
      ? ["**\(verb)**†:", ""]
        + Markdown.fenced([instruction.text], "sh") + [""]
      : ["**\(verb)**†: \(instruction.text)", ""]
    let region = scenario.topology.name(of: row.step.order.region)
    if action == .failOver {
      lines += [
        "†After this step, writes that only the old primary has are missing, possibly permanently. See What to expect.",
        "",
      ]
    } else if action == .skipTransaction || action == .resync {
      lines += [
        action == .resync
          ? "†This discards the rows that only \(region) has in that table. Save them first."
          : "†\(region) never gets any row of the skipped transaction. Note what it wrote, and repair those rows.",
        "",
      ]
    } else if action == .removeMember, commands.links != nil {
      lines += [
        "†A last change of \(region) may have reached only some regions, and none forwards it. Compare their tables, and resync those that differ.",
        "",
      ]
    } else if action == .fence {
      lines += [
        "†The simulated fence can be set while the region is down. If you cannot set it in \(region), continue if the "
          + "check below passes. Set the fence as soon as possible, before clients can reach the region.",
        "",
      ]
    }
    return lines
  }

  /// What to do if it is not seen.
  private func otherwise(_ row: RunbookSurvey.Row) -> [String] {
    let step = row.step
    let anew =
      step.order.action.acts
      ? "Repeat this step, up to \(step.attempts) attempts in total. \"Already done\" is not an error"
      : "Check again, up to \(step.attempts) attempts in total"
    let again = step.attempts > 1 ? "\(anew). Then " : ""
    let stop = "**STOP and escalate.** Do not continue to the next step."
    guard let rollback = step.rollback else {
      return [
        row.words.otherwise.map { "**If the check fails:** \(Markdown.prose($0))" }
          ?? "**If the check fails**†: \(again)\(stop)",
        "",
      ]
    }
    let instruction = commands.instruction(rollback.order)
    let tried =
      row.rollbacks == 0
      ? "no run needed this, so it is **not verified**"
      : "verified in \(row.verifiedRollbacks) of the \(row.rollbacks) runs that needed it"
    let opening: String =
      row.words.otherwise.map { "**If the check fails:** \(Markdown.prose($0)) Roll back†:" }
      ?? "**If the check fails**†: \(again)roll back:"
    var lines: [String] = [opening, ""]
    lines += instruction.isCommand ? Markdown.fenced([instruction.text], "sh") : [instruction.text]
    lines += ["", "Expected result (\(tried)):", ""]
    lines += rollback.then.map(plain)
    return lines + ["", stop, ""]
  }

  // MARK: Small things

  /// In how many runs it was verified.
  func mark(_ row: RunbookSurvey.Row) -> String {
    if row.verified == survey.runs { return "✔ verified in \(row.verified) of \(survey.runs)" }
    return row.verified == 0
      ? "✘ **NOT VERIFIED** in any run (0 of \(survey.runs))"
      : "✘ **NOT VERIFIED** in some runs (verified in \(row.verified) of \(survey.runs))"
  }

  /// A condition, and how to look.
  func sight(_ condition: RunbookCondition) -> [String] {
    let look = commands.look(condition)
    guard let command = look.command else { return [plain(condition) + ". Check† \(look.shows)"] }
    return [plain(condition) + ". Check†:", ""]
      + Markdown.fenced(command.split(separator: "\n").map(String.init), "sh").map { "  \($0)" }
      + ["", "  Expected output: \(look.shows)"]
  }

  func plain(_ condition: RunbookCondition) -> String {
    "- \(condition.text(in: scenario.topology))"
  }
}
