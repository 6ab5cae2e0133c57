// Describes fault actions in words, for the expected lists of tests. ScenarioFileTests has a symbolic link to this file.

@testable import Simulation

extension TimedAction {
  /// Returns the action with its time, such as "10.000000s crash us-east-1".
  func text(in topology: Topology) -> String {
    "\(at) \(action.text(in: topology))"
  }
}

extension FaultAction {
  /// The action in words.
  func text(in topology: Topology) -> String {
    switch self {
    case .install(let rule, let wire, let tag):
      "\(words(for: rule)) on \(wire.text(in: topology)) [\(tag)]"
    case .remove(let tag): "remove [\(tag)]"
    case .crash(let target): "crash \(target.text(in: topology))"
    case .restart(let target): "restart \(target.text(in: topology))"
    case .damage(let target, .flippedBit): "flip a bit on the disk of \(target.text(in: topology))"
    case .damage(let target, .misdirectedWrite):
      "misdirect a write on the disk of \(target.text(in: topology))"
    case .spoilDisk(let target, let what): "the disk of \(target.text(in: topology)) \(what.text)"
    case .mendDisk(let target, let what):
      "no longer: the disk of \(target.text(in: topology)) \(what.text)"
    case .pause(let target): "pause \(target.text(in: topology))"
    case .resume(let target): "resume \(target.text(in: topology))"
    case .stepClock(let target, let offset):
      "step clock of \(target.text(in: topology)) by \(offset)"
    case .driftClock(let target, let drift):
      "drift clock of \(target.text(in: topology)) at \(Quantity.text(drift))"
    case .command(let command, let target):
      "order \(target.text(in: topology)) to \(command.text(in: topology))"
    case .link(let order): order.text(in: topology)
    case .scale(let region, let replicas):
      "order \(replicas) replicas for \(topology.name(of: region))"
    case .begin(let disturbance): disturbance.text(in: topology)
    case .end(let disturbance): "no longer: \(disturbance.text(in: topology))"
    }
  }

  private func words(for rule: any PacketRule) -> String {
    switch rule {
    case is Cut: "cut"
    case let rule as Lose: "lose \(Quantity.text(rule.share))"
    case let rule as Duplicate:
      "duplicate \(Quantity.text(rule.share)) within \(rule.within)"
    case let rule as Delay:
      "delay \(Quantity.text(rule.share)) by \(rule.by.lowerBound) to \(rule.by.upperBound)"
    case let rule as CutAfterMessage.Rule:
      "silence the \(rule.fault.end) of \(rule.fault.kind.words) number \(rule.fault.nth)"
        + (rule.fault.repeats ? " and of each later one" : "")
        + (rule.fault.grace > 0 ? ", after up to \(rule.fault.grace) more messages" : "")
    default: String(describing: type(of: rule))
    }
  }
}

extension Disturbance {
  /// The disturbance in words.
  func text(in topology: Topology) -> String {
    switch self {
    case .traffic(.lyingChecks(let region, let healthy)):
      "checks call \(topology.name(of: region)) \(healthy ? "healthy" : "unhealthy")"
    case .traffic(.away(let region)): "\(topology.name(of: region)) is taken out of the records"
    case .traffic(.heldUpPlan): "a plan is held up"
    case .traffic(.deafNameServers): "name servers do not answer"
    case .capacity(.noControlPlane, let region):
      "the control plane of \(topology.name(of: region)) is away"
    case .capacity(.lostZone, let region): "\(topology.name(of: region)) lacks a zone"
    }
  }
}

extension Command {
  /// The command in words.
  func text(in topology: Topology) -> String {
    switch self {
    case .promote: "promote"
    case .switchOver: "switch over"
    case .failOver: "fail over"
    case .addMember(let region): "add member \(topology.name(of: region))"
    case .rebuild(let region): "rebuild \(topology.name(of: region))"
    case .link(let order, _): order.text(in: topology)
    case .moveTablet(let tablet, let further): "move tablet \(tablet), \(further) shards further"
    case .removeMember(let region): "remove member \(topology.name(of: region))"
    }
  }
}

extension Target {
  /// Returns the region's name, or the tag by which the region will be resolved.
  func text(in topology: Topology) -> String {
    switch self {
    case .region(let region): topology.name(of: region)
    case .primary(let number): "the primary (#\(number))"
    case .remembered(let number): "#\(number)"
    }
  }
}

extension Wire {
  /// Returns the links as text, such as "a>b a<>c". `>` is one direction, and `<>` is both.
  func text(in topology: Topology) -> String {
    switch self {
    case .around(let target): return "all links of \(target.text(in: topology))"
    case .clients(let target): return "the clients of \(target.text(in: topology))"
    case .links(let links):
      let count = topology.count
      let present = links.map(\.index)
      var words: [String] = []
      for link in present.sorted() {
        guard link < count * count else {
          words.append("client link \(link - count * count)")
          continue
        }
        let (from, to) = (link / count, link % count)
        let back = present.contains(to * count + from)
        if back, from > to { continue }
        words.append("\(topology.regions[from])\(back ? "<>" : ">")\(topology.regions[to])")
      }
      return words.isEmpty ? "no link" : words.joined(separator: " ")
    }
  }
}
