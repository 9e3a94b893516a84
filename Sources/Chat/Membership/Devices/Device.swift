internal import Base
internal import MembershipWire

/// One installation of an app in which a user has logged in.
struct Device: Sendable {
    /// The refresh tokens of one log-in from before format 4, once the first one was used.
    struct RefreshChain: Sendable {
        let id: UInt64
        /// When the token of the log-in was issued.
        let issued: WallTime
        /// Of the token that is valid now.
        var serial: UInt32
        /// When the one before was used.
        var usedAt: WallTime
    }

    enum Refresh: Hashable, Sendable {
        /// The serial number of the next token.
        case renewed(UInt32)
        /// Nothing is known of the token any more.
        case unknown
        /// Somebody else has used it.
        case reused
    }

    let id: DeviceID
    /// A name given by an operator, or empty.
    var label: String
    /// The log-ins from before format 4 share it. Tokens of earlier generations are revoked.
    private(set) var generation: UInt32 = 0
    /// Days since 1970, of the last log-in or refresh. 0 if it is not known.
    var lastSeenDay: UInt32 = 0
    var client: ClientDescription?
    private(set) var push: PushTarget?
    /// The other device of the user that has registered `push`, if one did.
    private(set) var registrar: DeviceID?
    /// The log index at which `push` was registered, in a group that has some of the partitions.
    var pushTicket = LogIndex.zero
    /// The one that was refreshed last is the last.
    private(set) var chains: [RefreshChain] = []
    /// First tokens that were issued up to then are unknown, unless their log-in is in `chains`.
    private(set) var forgottenThrough = WallTime(milliseconds: 0)

    /// Nil until the device has had a log-in or a refresh of format 4.
    var logIns: LogInList?

    init(id: DeviceID, label: String) {
        self.id = id
        self.label = label
    }

    mutating func setPush(_ target: PushTarget?, by registrar: DeviceID?) {
        push = target
        self.registrar = registrar
    }

    /// Whether all refresh tokens of the device have expired. Server keys have none.
    func isExpired(at now: WallTime) -> Bool {
        lastSeenDay > 0
            && now.milliseconds / 86_400_000 > Int64(lastSeenDay) + MembershipBounds.logInDays
    }

    /// Whether the log-ins from before format 4 live.
    var hasSharedLogIns: Bool { logIns?.hasShared ?? true }

    /// Those of the living log-ins. The one that was not used for the longest time is the first.
    var generations: [UInt32] {
        (hasSharedLogIns ? [generation] : []) + (logIns?.all.map(\.generation) ?? [])
    }

    /// Whether the log-in with this generation has not ended.
    func accepts(_ generation: UInt32) -> Bool {
        guard let logIns else { return generation >= self.generation }
        return logIns.index(of: generation) != nil
            || generation == self.generation && logIns.hasShared
    }

    /// The list of log-ins, which a device from before format 4 gets at its first use.
    var listedLogIns: LogInList {
        get { logIns ?? LogInList(from: min(generation, .max - 1) + 1, hasShared: true) }
        set { logIns = newValue }
    }

    /// For the shared generation. A token works once. The one used last is accepted again, because
    /// its answer may have been lost. Before format 3 that holds only for a while.
    mutating func refresh(_ use: RefreshUse, at now: WallTime, in format: ClusterFormat) -> Refresh
    {
        guard use.generation == generation, hasSharedLogIns else { return .unknown }
        guard let place = chains.firstIndex(where: { $0.id == use.logIn }) else {
            guard use.serial == 0, use.issued > forgottenThrough else { return .unknown }
            remember(RefreshChain(id: use.logIn, issued: use.issued, serial: 1, usedAt: now))
            return .renewed(1)
        }
        var chain = chains[place]
        if use.serial == chain.serial, chain.serial < .max {
            chain.serial += 1
            chain.usedAt = now
            chains.remove(at: place)
            chains.append(chain)
            return .renewed(chain.serial)
        }
        // A recovered group may have lost the latest use.
        guard use.serial < chain.serial else { return .unknown }
        let (age, overflows) = now.milliseconds.subtractingReportingOverflow(
            chain.usedAt.milliseconds)
        let isRecent = !overflows && age <= MembershipBounds.repeatedRefreshMilliseconds
        guard use.serial == chain.serial - 1, isRecent || format.has(.lateRefreshRetries) else {
            return .reused
        }
        return .renewed(chain.serial)
    }

    private mutating func remember(_ chain: RefreshChain) {
        if chains.count == MembershipBounds.logInsMaximum {
            forgottenThrough = max(forgottenThrough, chains.removeFirst().issued)
        }
        chains.append(chain)
    }

    /// A `LogIn` continues this chain. After that has ended, the chain's tokens count as reused.
    ///
    /// - Returns: when the chain began.
    mutating func retire(chain id: UInt64) -> WallTime? {
        guard let place = chains.firstIndex(where: { $0.id == id }) else { return nil }
        chains[place].serial = .max
        return chains[place].issued
    }

    /// Revokes the tokens from before format 4.
    mutating func endSharedLogIns() {
        if logIns == nil { generation = generation == .max ? .max : generation + 1 }
        logIns?.hasShared = false
        chains = []
    }
}

extension Device {
    /// The part that format 1 has.
    func encodeFirst(into writer: inout ByteWriter) { writer.write(id, label) }

    func encodeRest(into writer: inout ByteWriter) {
        writer.write(generation, lastSeenDay)
        writer.write(addition: registrar)
        writer.write(optional: client)
        writer.write(addition: logIns)
        writer.write(push, forgottenThrough)
        writer.writeList(chains) { $0.write($1.id, $1.issued, $1.serial, $1.usedAt) }
    }

    mutating func readRest(from reader: inout ByteReader) throws(DecodeFailure) {
        (generation, lastSeenDay) = try reader.readFields()
        registrar = try reader.readAddition()
        client = try reader.readOptional()
        logIns = try reader.readAddition()
        (push, forgottenThrough) = try reader.readFields()
        chains = try reader.readList { (reader) throws(DecodeFailure) in
            RefreshChain(
                id: try reader.read(), issued: try reader.read(), serial: try reader.read(),
                usedAt: try reader.read())
        }
        try reader.expect(
            chains.count <= MembershipBounds.logInsMaximum, "log-ins of \(id)")
    }
}
