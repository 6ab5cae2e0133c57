// The two halves of a failover runbook: the planned one, which may be refused and should lose nothing, and
// the forced one, whose loss is what a run measures.

/// An operator's order to take over from a primary that hands over.
package struct SwitchOver: OperatorOrder {
  package static let name = "switch-over"
  package static let summary =
    "An operator performs a planned switchover of the primary to a region"
  package static let example = "{at: 15s, switch-over: eu}"
  package static let command = Command.switchOver
  package let order: OrderToRegion
  package init(_ order: OrderToRegion) { self.order = order }
}

/// An operator's order to take over at once.
package struct FailOver: OperatorOrder {
  package static let name = "fail-over"
  package static let summary = "An operator forces a failover to a region, even if writes are lost"
  package static let example = "{at: 15s, fail-over: eu}"
  package static let command = Command.failOver
  package let order: OrderToRegion
  package init(_ order: OrderToRegion) { self.order = order }
}
