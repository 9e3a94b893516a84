internal import Base
internal import MembershipWire

/// One log-in since format 4. Its tokens have a generation of their own, so it can end alone.
struct LogIn: Sendable {
    let generation: UInt32
    let began: WallTime
    /// When the user showed who they are. A provider may have asked them long before `began`.
    var authenticated: WallTime
    /// When it began or was refreshed last, and from where.
    private(set) var used: WallTime
    private(set) var ip = ""
    /// When it reaches the age limit; nil without one.
    private(set) var ends: WallTime?
    /// Of the refresh token that is valid now. 0 until the first refresh.
    var serial: UInt32 = 0
    /// The `RefreshChain` that it continues, if it began before format 4.
    var chain: UInt64?

    init(generation: UInt32, began: WallTime) {
        (self.generation, self.began, used) = (generation, began, began)
        authenticated = began
    }

    /// Whether the user has only just shown who they are. Log time can step back a little.
    func isFresh(at now: WallTime) -> Bool {
        serial == 0
            && now.milliseconds(since: authenticated).magnitude < AccessBounds.freshMilliseconds
    }

    func hasEnded(at now: WallTime) -> Bool { ends.map { $0 <= now } ?? false }

    /// - Parameter terms: nil for a command of an earlier format, which leaves them as they are.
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
/// A `Revocation` names the living generations, and one from which on all are valid, because nodes
/// do not hear of new log-ins. So a generation must never be given twice, and each revocation must
/// be above all that were given, even those that a recovered group has lost. A counter alone would
/// go back with such a loss. Therefore generations also keep up with the clock, in seconds.
struct LogInList: Sendable {
    /// The one that was not used for the longest time is the first.
    var all: [LogIn] = []
    /// The next log-in gets this generation or a later one.
    private(set) var next: UInt32
    /// Whether the log-ins from before format 4 live, which share `Device.generation`.
    var hasShared: Bool
    /// The log-in that has registered the device's push token, on the device of its registrar.
    /// Nil for the shared generation.
    var pushGeneration: UInt32?
    /// The log-in that has stored all of the device's key packages; nil if several may have.
    var packagesGeneration: UInt32?

    init(from next: UInt32, hasShared: Bool) { (self.next, self.hasShared) = (next, hasShared) }

    func index(of generation: UInt32) -> Int? { all.firstIndex { $0.generation == generation } }

    /// Returns whether the least recently used log-in had to make room. Its push token and key
    /// packages stay until a log-in of the device is ended: some released apps log in at each
    /// start, and register their push token only once.
    mutating func add(_ logIn: LogIn) -> Bool {
        invariant(logIn.generation >= next, "generation \(logIn.generation) was given before")
        next = logIn.generation + 1
        all.append(logIn)
        guard all.count > MembershipBounds.logInsMaximum else { return false }
        all.removeFirst()
        return true
    }

    /// Skips the generations that a lost timeline may have given until now.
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
