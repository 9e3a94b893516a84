import Base
import ChatWire
import ClientOperations
import Settings

/// The clients' addresses, and the limits that their connections share: those of a network, of a
/// user and of the whole node. A *network* is an IPv4 address, or the first half of an IPv6
/// address.
struct ClientTable: Sendable {
    /// The largest request that a client without a token needs.
    static let anonymousBytesMaximum = 32 << 10
    /// This many connections without a token may exceed `anonymousBytesMaximum` at the same time.
    /// Their requests are read to the end, so that they get the exact error.
    private static let largeAnonymousMaximum = 8
    /// The most log-ins through identity providers (issuers) that wait for a worker thread at a
    /// time, to check a token's signature or to exchange an authorization code. The workers let
    /// fewer tasks than this wait for the providers' servers. So a provider that hangs leaves room
    /// for signature checks with cached keys.
    private static let signatureChecksMaximum = 2_048
    /// The rate of authorization codes from one network. Each code makes the node send a request to
    /// the provider, under this cluster's client id.
    private static let codesPerSecond = 5
    /// A burst may have as many requests as the rate allows in this time.
    private static let burstSeconds = 3

    private let seed: UInt64
    private var addresses = HashTable<ConnectionID, ClientAddress>()
    private var rates = ForgettingTable<RateLimit>(countMaximum: 100_000)
    /// The number of connections of each network, by its hash.
    private var connectionCounts: [UInt64: Int] = [:]
    /// The network's hash of each connection in `connectionCounts`.
    private var networks = HashTable<ConnectionID, UInt64>()
    /// The rate limit for new sessions.
    private var admission: Admission
    /// Connections without a token that had a large unfinished request.
    private var largeAnonymous: [ConnectionID] = []
    private var issuerTasksCount = 0

    /// - Parameter seed: a secret for the hashes, so that clients cannot cause collisions.
    init(_ settings: GatewaySettings, seed: UInt64) {
        (self.seed, admission) = (seed, Admission(settings))
    }

    mutating func change(_ settings: GatewaySettings) { admission = Admission(settings) }

    // MARK: - Connections

    /// The address of a connection's client; nil once the connection is closed.
    subscript(connection: ConnectionID) -> ClientAddress? {
        get { addresses[connection] }
        set { addresses[connection] = newValue }
    }

    /// Counts a connection, unless its network has too many.
    mutating func admit(_ connection: ConnectionID, _ settings: GatewaySettings) -> Bool {
        let maximum = settings.connectionsPerAddressMaximum
        guard maximum > 0, networks[connection] == nil, let client = addresses[connection] else {
            return true
        }
        let network = key(client.network)
        let count = connectionCounts[network] ?? 0
        guard count < maximum else { return false }
        connectionCounts[network] = count + 1
        networks[connection] = network
        return true
    }

    mutating func closed(_ connection: ConnectionID) {
        addresses[connection] = nil
        guard let network = networks.removeValue(forKey: connection),
            let count = connectionCounts[network]
        else { return }
        connectionCounts[network] = count > 1 ? count - 1 : nil
    }

    /// Counts a connection without a token whose unfinished request has over
    /// `anonymousBytesMaximum`, unless too many others have one.
    mutating func admitLargeRequest(
        on connection: ConnectionID, among exchanges: SlotTable<ConnectionID, HTTPSession>
    ) -> Bool {
        largeAnonymous = largeAnonymous.filter {
            $0 != connection && exchanges[$0]?.unfinishedBytes ?? 0 > Self.anonymousBytesMaximum
        }
        guard largeAnonymous.count < Self.largeAnonymousMaximum else { return false }
        largeAnonymous.append(connection)
        return true
    }

    // MARK: - Sessions and log-ins

    /// Counts a new session, or returns after how many milliseconds its client may try again.
    mutating func admitSession(at now: Instant, _ random: inout SeededRandom) -> Int? {
        admission.pass(at: now, &random)
    }

    func sessionWaitMilliseconds(at now: Instant) -> Int { admission.wait(at: now) }

    /// Counts a task until `issuerTaskEnded`, or returns the error if there are too many.
    mutating func begin(
        _ task: IssuerTask, on connection: ConnectionID, _ settings: GatewaySettings,
        at now: Instant
    ) -> ErrorReport? {
        if case .code = task, let client = addresses[connection] {
            let rate = Self.codesPerSecond
            let verdict = pass("codes \(client.network)", perSecond: rate, at: now)
            guard verdict == .passed else {
                var report = verdict.report
                report.message = "an address may send \(rate) codes of providers a second"
                return report
            }
        }
        let maximum = Self.signatureChecksMaximum
        guard issuerTasksCount < maximum else {
            return GatewayLimit.signatureChecks(maximum: maximum).report(settings)
        }
        issuerTasksCount += 1
        return nil
    }

    mutating func issuerTaskEnded() { issuerTasksCount -= 1 }

    // MARK: - Rates

    /// Counts a request against its network's rate. The verdict is never `exhausted`, which follows
    /// many refusals in a row and closes the connection. One client would otherwise be punished for
    /// the requests of others.
    mutating func pass(_ network: String, perSecond: Int, at now: Instant) -> RateLimit.Verdict {
        pass(network, as: .address, perSecond: perSecond, at: now)
    }

    mutating func pass(_ user: UserID, perSecond: Int, at now: Instant) -> RateLimit.Verdict {
        pass("\(user)", as: .user, perSecond: perSecond, at: now)
    }

    /// Counts a user's call that sends a signal: an app's own data for a chat's connected members.
    mutating func passSignal(of user: UserID, at now: Instant) -> RateLimit.Verdict {
        let key = key("signals of \(user)")
        return count(key, against: .ofSignals(.signalCalls), at: now)
    }

    private mutating func pass(
        _ name: String, as subject: RateLimit.Subject, perSecond: Int, at now: Instant
    ) -> RateLimit.Verdict {
        // The rate is part of the key, so a changed setting starts a new count.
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
