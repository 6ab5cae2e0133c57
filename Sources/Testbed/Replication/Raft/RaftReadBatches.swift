// `batch-reads`: ReadIndex as in etcd's linearizableReadLoop. A member has one ReadIndex request in flight, for all reads that
// arrived before it was sent. The next request starts when the member has applied the returned index. A read that just misses a
// request therefore waits for two. The leader confirms each request with a round of heartbeats of its own.

import Histories
import Simulation

extension Raft {
  /// The reads that share one ReadIndex request.
  struct ReadBatch: Hashable {
    /// Identifies the request to the leader. No client's request and no other batch has this ID.
    let id: Request.ID
    let reads: [Request.ID]
    let since: Instant
    var sentAt = Raft.longAgo
  }
}

extension Raft.Member {
  /// Adds a read to the next batch.
  mutating func queueRead(_ id: Request.ID, _ node: inout Node<Message>) {
    pending[id]?.isBatched = true
    queuedReads.append(id)
    startReadBatch(&node)
  }

  private mutating func startReadBatch(_ node: inout Node<Message>) {
    guard readBatch == nil, let first = queuedReads.first else { return }
    let now = node.now
    // The time keeps a late response from matching a batch of a later boot, or one that starts with a duplicate.
    let id = Request.ID(
      number: -1 - abs(now.nanoseconds), client: UInt32(truncatingIfNeeded: first.number))
    readBatch = Raft.ReadBatch(id: id, reads: queuedReads, since: now)
    queuedReads = []
    sendReadBatch(&node)
  }

  private mutating func sendReadBatch(_ node: inout Node<Message>) {
    guard let id = readBatch?.id, let leader else { return }
    readBatch?.sentAt = node.now
    if role == .leader {
      admitRead(id, for: me, &node)
    } else {
      node.send(.askReadIndex(id), to: leader)
    }
  }

  /// Serves the batch's reads at an applied index, or fails them if there is none. Then starts the next batch.
  mutating func finishReadBatch(at index: Int64?, _ node: inout Node<Message>) {
    for id in readBatch.take()?.reads ?? [] {
      if let index {
        readIsSafe(id, index, &node)
      } else if pending.removeValue(forKey: id) != nil {
        node.reply(to: id, .fail(.notServing))
      }
    }
    startReadBatch(&node)
  }

  /// There is a new leader.
  mutating func redirectReadBatch(_ node: inout Node<Message>) {
    if plan.resendsRequests { sendReadBatch(&node) } else { finishReadBatch(at: nil, &node) }
  }

  /// Every heartbeat: gives up on the batch, or sends it again, if the response is overdue.
  mutating func retryReadBatch(_ now: Instant, _ node: inout Node<Message>) {
    guard let batch = readBatch else { return }
    if now - batch.since > plan.requestTimeout {
      finishReadBatch(at: nil, &node)
    } else if plan.resendsRequests, now - batch.sentAt > plan.electionTimeout {
      sendReadBatch(&node)
    }
  }
}
