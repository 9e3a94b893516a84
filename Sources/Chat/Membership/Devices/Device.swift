internal import Base
internal import MembershipWire

/// One installation of an app in which a user has logged in.
///
/// Tokens name their log-in by a number, its *generation*. From format 4 on, each log-in has its
/// own generation, and is a `LogIn` in `logIns`. All older log-ins of the device have the same
/// generation, and are called *shared*.
struct Device: Sendable {
    /// The series of refresh tokens of one shared log-in: each token is exchanged for the next. The
    /// record is created when the first token is used.
    struct RefreshChain: Sendable {
        let id: UInt64
        /// When the log-in's first refresh token was issued.
        let issued: WallTime
        /// The serial number of the refresh token that is valid now.
        var serial: UInt32
        /// When the previous refresh token was used.
        var usedAt: WallTime
    }

    enum Refresh: Hashable, Sendable {
        /// The serial number of the next token.
        case renewed(UInt32)
        /// The device has no record of the token.
        case unknown
        /// The token was used before, so it may be stolen.
        case reused
    }

    let id: DeviceID
    /// A name given by an operator, or empty.
    var label: String
    /// The generation of the shared log-ins. Tokens of earlier generations are revoked.
    private(set) var generation: UInt32 = 0
    /// The day of the last log-in or refresh, in days since 1970; 0 if it is not known.
    var lastSeenDay: UInt32 = 0
    var client: ClientDescription?
    private(set) var push: PushTarget?
    /// Set if another device of the user has registered `push` for this device.
    private(set) var registrar: DeviceID?
    /// The log index at which `push` was registered. It keeps a late cross-partition command from
    /// removing a newer registration. With only one membership group, it is not needed and not set.
    var pushTicket = LogIndex.zero
    /// The most recently refreshed chain is the last.
    private(set) var chains: [RefreshChain] = []
    /// Chains that began up to this time may have been dropped from `chains`. So a first refresh
    /// token that old is refused unless its chain is still there.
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

    /// Whether the log-ins from before format 4 are still valid.
    var hasSharedLogIns: Bool { logIns?.hasShared ?? true }

    /// The generations of the log-ins that have not ended, the least recently used first.
    var generations: [UInt32] {
        (hasSharedLogIns ? [generation] : []) + (logIns?.all.map(\.generation) ?? [])
    }

    /// Whether the log-in with this generation has not ended.
    func accepts(_ generation: UInt32) -> Bool {
        guard let logIns else { return generation >= self.generation }
        return logIns.index(of: generation) != nil
            || generation == self.generation && logIns.hasShared
    }

    /// `logIns`, or if that is nil, a new empty list in which the shared log-ins are still valid.
    var listedLogIns: LogInList {
        get { logIns ?? LogInList(from: min(generation, .max - 1) + 1, hasShared: true) }
        set { logIns = newValue }
    }

    /// Refreshes a token of the shared generation. A token works once. The token that was used last
    /// is accepted again, because its answer may have been lost. Before format 3 that holds only
    /// for ten minutes.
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
        // A serial number can be ahead of the state if a recovery has lost the latest refresh. That
        // is no sign of theft.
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

    /// Closes the chain of a shared log-in that becomes a `LogIn` with its own generation. If that
    /// `LogIn` ends later, the chain's tokens count as reused.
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
    /// Writes the fields that format 1 has. `encodeRest` writes the others.
    func encodeFirst(into writer: inout ByteWriter) { writer.write(id, label) }

    func encodeRest(into writer: inout ByteWriter) {
        writer.write(generation, lastSeenDay)
        // An addition is a field of a later format. It takes no bytes if it is nil.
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
