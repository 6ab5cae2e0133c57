// What remembers a record between the name servers and a client's request: a resolver, then the
// operating system, language run-time or browser, then a connection that is kept. Each layer has its
// own idea of how long. A kind of client is a chain of them with the figures that products ship; a
// scenario says which share of its clients is of which kind.

import Simulation

/// The layers between a client and the name servers.
package struct CacheKind: Sendable, Hashable {
  /// As the scenario has it, for reports.
  package var name: String
  /// What the resolver makes of a record's time to live: times this, ...
  package var factor = 1
  /// ... at least this, ...
  package var floor = Duration.zero
  /// ... at most this.
  package var cap = Duration.longest
  /// How long past its time it hands out a record while the name servers are silent (RFC 8767).
  package var serveStale = Duration.zero
  /// What the operating system, run-time or browser does besides.
  package var own = Own.none
  /// How long a connection may be idle before a new one is made; nil: one for every request.
  package var keepsConnection: Duration?

  /// A cache of the client's own that knows nothing of the record's time to live.
  package enum Own: Sendable, Hashable {
    case none
    case fixed(Duration)
    case forever
  }

  package init(name: String) { self.name = name }

  /// The time to live that a resolver keeps.
  package func kept(_ ttl: Duration) -> Duration {
    let (raised, overflow) = ttl.nanoseconds.multipliedReportingOverflow(by: Int64(factor))
    let scaled = overflow ? Duration.longest : Duration(nanoseconds: raised)
    return min(max(scaled, floor), cap)
  }

  /// Whether it keeps a record for just its time to live.
  package func honours(_ ttl: Duration) -> Bool {
    own == .none && keepsConnection == nil && kept(ttl) == ttl
  }

  /// How often such a client has its resolver look up a record; nil: once.
  package func period(_ ttl: Duration) -> Duration? {
    guard keepsConnection == nil else { return nil }
    switch own {
    case .none: return kept(ttl)
    case .fixed(let time): return max(kept(ttl), time)
    case .forever: return nil
    }
  }
}

/// A kind of client that a scenario names, with what it ships.
package struct CachePreset: Sendable {
  package let name: String
  package let about: String
  /// Where its figures come from.
  package let source: String
  package let kind: CacheKind

  private init(
    _ name: String, _ about: String, _ source: String,
    _ change: (inout CacheKind) -> Void = { _ in }
  ) {
    self.name = name
    self.about = about
    self.source = source
    var kind = CacheKind(name: name)
    change(&kind)
    self.kind = kind
  }

  /// All of them.
  package static let all: [CachePreset] = [
    CachePreset("honours", "caches a DNS record for its TTL", "the standard: RFC 1035, 3.2.1"),
    CachePreset(
      "extends", "the resolver extends the TTL: 5 times, unless floor or factor is set",
      "8.74 % of 8,524 resolvers: Measuring TTL Violation of DNS Resolvers (PAM 2023)"
    ) { $0.factor = 5 },
    CachePreset(
      "cuts", "the resolver caps the TTL: at 60 s, unless cap is set",
      "DNS TTL Violations in the Wild, RIPE Labs 2017 (EC2 resolver, 172800 s cut to 60 s)"
    ) { $0.cap = .seconds(60) },
    CachePreset(
      "fixed", "the client caches an address for a fixed time (for), regardless of the TTL",
      "java.net.InetAddress, networkaddress.cache.ttl"
    ) { $0.own = .fixed(.seconds(30)) },
    CachePreset(
      "jvm", "a JVM: caches for 30 s in addition to the resolver", "OpenJDK, InetAddressCachePolicy"
    ) { $0.own = .fixed(.seconds(30)) },
    CachePreset(
      "forever", "never resolves again, like a JVM with a security manager",
      "OpenJDK, InetAddressCachePolicy (-1 with a SecurityManager)"
    ) { $0.own = .forever },
    CachePreset(
      "browser", "Chrome and Firefox: cache for 60 s in addition to the resolver",
      "Chromium kCacheEntryTTLSeconds; Firefox network.dnsCacheExpiration"
    ) { $0.own = .fixed(.seconds(60)) },
    CachePreset(
      "systemd", "systemd-resolved: honours the TTL, up to 2 h", "systemd, resolved-dns-cache.c"
    ) { $0.cap = .seconds(7_200) },
    CachePreset(
      "kubernetes", "CoreDNS as configured by kubeadm: caches for 5 s to 30 s",
      "kubeadm Corefile: cache 30; CoreDNS plugin cache"
    ) {
      $0.floor = .seconds(5)
      $0.cap = .seconds(30)
    },
    CachePreset(
      "kept-connection", "resolves again only when its connection breaks or has been idle for 90 s",
      "Go net/http DefaultTransport, IdleConnTimeout"
    ) { $0.keepsConnection = .seconds(90) },
  ]

  /// The one of that name.
  package static func named(_ name: String) -> CachePreset? { all.first { $0.name == name } }
}

/// Which share of clients is of which kind.
package struct CacheShare: Sendable, Hashable {
  package let share: Ratio
  package let kind: CacheKind
  package init(share: Ratio, kind: CacheKind) {
    self.share = share
    self.kind = kind
  }

  /// Deals kinds to clients: as many of each as its share says, to one client more or less; who gets
  /// which, and where the rounding falls, is drawn (systematic sampling). Places in `mix`.
  static func deal(_ mix: [CacheShare], to clients: Int, _ random: inout Random) -> [Int] {
    guard clients > 0, !mix.isEmpty else { return [] }
    let whole: Int64 = 1_000_000_000
    let offset = Int64(random.below(Int(whole)))
    var kinds: [Int] = []
    var kind = 0
    var upTo = mix[0].share.partsPerBillion
    for client in 0..<clients {
      let point = (Int64(client) * whole + offset) / Int64(clients)
      while point >= upTo, kind + 1 < mix.count {
        kind += 1
        upTo += mix[kind].share.partsPerBillion
      }
      kinds.append(kind)
    }
    return random.shuffled(kinds)
  }
}
