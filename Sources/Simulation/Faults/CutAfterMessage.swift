// A one-way cut at a moment of the protocol, not of the clock: a leader falls silent in the middle of a broadcast, a region
// hears of a new view and is never heard from. Such moments last microseconds, and faults at random times miss them
// (Leesatapornwongsa et al., "TaxDC", 2016, section 3.1).

/// Nothing leaves a region after the n-th message of a kind.
package struct CutAfterMessage: Fault {
  package static let name = "cut-after"
  package static let summary =
    "After the n-th message whose label begins so, nothing leaves its sender, or its receiver"
  package static let example = "{at: 10s, cut-after: append, nth: 3, silence: sender, lasts: 2s}"

  enum End: String, CaseIterable { case sender, receiver }

  let kind: MessageKind
  let nth: Int
  let end: End
  let lasts: Duration?

  package init(_ options: inout Options) {
    let label = options.text(Self.name, default: nil, Self.summary)
    kind = MessageKind(label: label ?? "")
    if let label, label.isEmpty || kind.words != label {
      options.reject(
        Self.name, "cut-after: expected up to three words that begin a label, without its numbers")
    }
    nth = options.integer(
      "nth", default: 1, in: 1...1_000_000, "which of them; a broadcast is one for each receiver")
    end = options.choice("silence", default: End.sender, "whose packets are lost from then on")
    lasts = options.duration(
      "lasts", in: .microseconds(1)...Duration.longest,
      "for how long; at and for say when it waits for the message, and it ends with them")
    options.needs(2, Self.name)
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    window.install(
      Rule(fault: self, regions: topology.count), on: .links(topology.regionLinks), &tags)
  }

  struct Rule: PacketRule {
    let fault: CutAfterMessage
    let regions: Int
    var seen = 0
    var silenced: (region: Int, since: Instant)?

    /// What is on its way arrives, the n-th message first of all.
    var isCut: Bool { false }

    mutating func judge(_ packet: Packet, _ random: inout Random) -> Fate {
      let (sender, receiver) = packet.link.index.quotientAndRemainder(dividingBy: regions)
      if let silenced {
        let isOver = packet.sentAt - silenced.since >= fault.lasts ?? .longest
        return sender == silenced.region && !isOver ? .drop : .pass
      }
      if MessageKind(label: packet.label).begins(with: fault.kind) { seen += 1 }
      if seen == fault.nth { silenced = (fault.end == .sender ? sender : receiver, packet.sentAt) }
      return .pass
    }
  }
}
