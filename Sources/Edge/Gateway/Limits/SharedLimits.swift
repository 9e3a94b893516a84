import Base

/// What all connections of one network, or of one user, have used together.
struct SharedLimits: Sendable {
    private static let burstSeconds = 3

    private let seed: UInt64
    private var rates = ForgettingTable<RateLimit>(countMaximum: 100_000)
    /// Only for lookups.
    private var connectionCounts: [UInt64: Int] = [:]
    /// Of the connections that are counted.
    private var networks = HashTable<ConnectionID, UInt64>()

    /// - Parameter seed: a secret, so that clients cannot choose their keys.
    init(seed: UInt64) { self.seed = seed }

    /// Counts a connection, unless its network has `maximum` already.
    mutating func admit(_ connection: ConnectionID, from client: ClientAddress, maximum: Int)
        -> Bool
    {
        let network = key(client.network)
        let count = connectionCounts[network] ?? 0
        guard count < maximum else { return false }
        connectionCounts[network] = count + 1
        networks[connection] = network
        return true
    }

    mutating func closed(_ connection: ConnectionID) {
        guard let network = networks.removeValue(forKey: connection),
            let count = connectionCounts[network]
        else { return }
        connectionCounts[network] = count > 1 ? count - 1 : nil
    }

    /// Counts a request. The verdict is never `exhausted`, since others may have caused it.
    mutating func pass(_ network: String, perSecond: Int, at now: Instant) -> RateLimit.Verdict {
        pass(network, as: .address, perSecond: perSecond, at: now)
    }

    mutating func pass(_ user: UserID, perSecond: Int, at now: Instant) -> RateLimit.Verdict {
        pass("\(user)", as: .user, perSecond: perSecond, at: now)
    }

    mutating func passSignal(of user: UserID, at now: Instant) -> RateLimit.Verdict {
        let key = key("signals of \(user)")
        return count(key, against: .ofSignals(.signalCalls), at: now)
    }

    private mutating func pass(
        _ name: String, as subject: RateLimit.Subject, perSecond: Int, at now: Instant
    ) -> RateLimit.Verdict {
        // A changed limit starts a new count.
        let key = key(name) &+ UInt64(perSecond)
        let limit = RateLimit(
            of: subject, perSecond: perSecond, burst: perSecond * Self.burstSeconds)
        return count(key, against: limit, at: now)
    }

    private mutating func count(_ key: UInt64, against limit: RateLimit, at now: Instant)
        -> RateLimit.Verdict
    {
        var rate = rates[key] ?? limit
        let verdict = rate.pass(at: now)
        if verdict == .passed {
            rates.keep(rate, for: key, until: now + .seconds(Self.burstSeconds), at: now)
        }
        return verdict
    }

    private func key(_ subject: String) -> UInt64 { XXH64.hash(Bytes(subject), seed: seed) }
}
