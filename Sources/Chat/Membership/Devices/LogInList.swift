internal import Base
internal import MembershipWire

/// One log-in of a device, as cluster format 4 and later store it. Its tokens carry the log-in's
/// number, its *generation*, so it can be revoked without the device's other log-ins.
struct LogIn: Sendable {
    let generation: UInt32
    let began: WallTime
    /// When the user authenticated. With an identity provider, that can be long before `began`.
    var authenticated: WallTime
    /// When the log-in began or was refreshed last. `ip` is the client's address at that time.
    private(set) var used: WallTime
    private(set) var ip = ""
    /// When the log-in reaches the age `accounts.logInSecondsMaximum`; nil if there is no limit.
    private(set) var ends: WallTime?
    /// The serial number of the refresh token that is valid now. 0 until the first refresh.
    var serial: UInt32 = 0
    /// The id of the series of refresh tokens (`RefreshChain`) that this log-in continues, if it
    /// began before format 4.
    var chain: UInt64?

    init(generation: UInt32, began: WallTime) {
        (self.generation, self.began, used) = (generation, began, began)
        authenticated = began
    }

    /// Whether the user has only just authenticated, and the log-in was never refreshed. It may
    /// then make sensitive changes without the password. The difference of the times counts in both
    /// directions, because log time can step back a little.
    func isFresh(at now: WallTime) -> Bool {
        serial == 0
            && now.milliseconds(since: authenticated).magnitude < AccessBounds.freshMilliseconds
    }

    func hasEnded(at now: WallTime) -> Bool { ends.map { $0 <= now } ?? false }

    /// Records a log-in or a refresh.
    ///
    /// - Parameter terms: the client's address and the age limit; nil for a command of an earlier
    ///   format, which changes neither `ip` nor `ends`.
    mutating func use(on terms: LogInTerms?, at now: WallTime) {
        used = now
        guard let terms else { return }
        ip = terms.ip.utf8.count <= AccessBounds.labelBytesMaximum ? terms.ip : ""
        let lifetime = Int64(terms.secondsMaximum) * 1_000
        let end = min(began.milliseconds, .max - lifetime) + lifetime
        ends = lifetime > 0 ? WallTime(milliseconds: end) : nil
    }
}

/// The log-ins of a device since format 4.
///
/// Nodes do not hear of new log-ins. So a `Revocation` lists the generations that are still valid,
/// and a bound from which on all generations are valid. A generation must therefore never be given
/// twice, and the bound must be above all that were given, even those that a recovery has lost. A
/// plain counter would go back with such a loss. So generations also keep up with the clock, in
/// seconds.
///
/// The age limit comes with each log-in and refresh, in `LogInTerms`, since it is a setting of the
/// node. No access token outlasts it, so the end needs no revocation.
struct LogInList: Sendable {
    /// The least recently used log-in is the first.
    var all: [LogIn] = []
    /// The next log-in gets this generation or a later one.
    private(set) var next: UInt32
    /// Whether the log-ins from before format 4, which share `Device.generation`, are still valid.
    var hasShared: Bool
    /// The generation of the log-in that has registered this device's push token. That log-in is on
    /// this device or, if `Device.registrar` is set, on that other device. Nil for a log-in from
    /// before format 4.
    var pushGeneration: UInt32?
    /// The generation of the log-in that has stored all of the device's MLS key packages; nil if
    /// several may have.
    var packagesGeneration: UInt32?

    init(from next: UInt32, hasShared: Bool) { (self.next, self.hasShared) = (next, hasShared) }

    func index(of generation: UInt32) -> Int? { all.firstIndex { $0.generation == generation } }

    /// Returns whether the least recently used log-in was evicted. Its push token and key packages
    /// stay until a log-in of the device is ended: some apps log in at each start, and register
    /// their push token only once.
    mutating func add(_ logIn: LogIn) -> Bool {
        invariant(logIn.generation >= next, "generation \(logIn.generation) was given before")
        next = logIn.generation + 1
        all.append(logIn)
        guard all.count > MembershipBounds.logInsMaximum else { return false }
        all.removeFirst()
        return true
    }

    /// Moves `next` up to the clock, past the generations that a recovery may have lost.
    mutating func catchUp(with now: WallTime) {
        // Seconds since 2020, up to the year 2122. That leaves a billion numbers for the counter.
        let seconds = now.milliseconds / 1_000 - 1_577_836_800
        next = max(next, UInt32(min(max(seconds, 0), 3 << 30)))
    }
}

extension WallTime {
    /// Negative for a later `other`. The result saturates instead of overflowing.
    func milliseconds(since other: WallTime) -> Int64 {
        let (difference, overflows) = milliseconds.subtractingReportingOverflow(other.milliseconds)
        return overflows ? (self < other ? .min : .max) : difference
    }
}

extension LogIn: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(generation, began, used, ip)
        writer.write(ends, serial, chain, authenticated)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (generation, began, used, ip) = try reader.readFields()
        (ends, serial, chain, authenticated) = try reader.readFields()
    }
}

extension LogInList: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(all, next, hasShared, pushGeneration, packagesGeneration)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (all, next, hasShared, pushGeneration, packagesGeneration) = try reader.readFields()
        try reader.expect(all.count <= MembershipBounds.logInsMaximum, "log-ins of a device")
    }
}
