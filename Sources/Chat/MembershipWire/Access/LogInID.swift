public import Base

/// Names a log-in of a user, as its tokens do.
///
/// The generation is a number that tells the log-ins of one device apart. From format 4 on, each
/// log-in has a generation of its own. Earlier log-ins of a device share a generation.
public struct LogInID: Hashable, Sendable {
    public var device: DeviceID
    public var generation: UInt32

    public init(device: DeviceID, generation: UInt32) {
        self.device = device
        self.generation = generation
    }

    /// As clients see it, such as `17-0`.
    public var text: String { "\(device.digits)-\(generation)" }

    public init?(text: String) {
        let numbers = text.split(separator: "-", omittingEmptySubsequences: false)
        guard numbers.count == 2, let device = DeviceID(digits: String(numbers[0])),
            let generation = UInt32(numbers[1])
        else { return nil }
        self.init(device: device, generation: generation)
    }
}

/// What the node that serves a log-in or a refresh adds to the command.
public struct LogInTerms: Hashable, Sendable {
    /// The client's address, for the user's list of log-ins.
    public var ip: String
    /// The age at which a log-in ends (the setting `accounts.logInSecondsMaximum`), or 0 for no
    /// limit.
    public var secondsMaximum: UInt32
    /// For a log-in through an identity provider or an app's server: when that last authenticated
    /// the user. Nil if its signed token does not say.
    public var authenticated: WallTime?

    public init(ip: String = "", secondsMaximum: UInt32 = 0) {
        self.ip = ip
        self.secondsMaximum = secondsMaximum
    }
}

/// A log-in for which new tokens may be issued.
public struct OpenedLogIn: Hashable, Sendable {
    public var user: UserID
    public var id: LogInID
    /// The serial number of the refresh token.
    public var serial: UInt32 = 0
    /// When the log-in reaches the age limit; nil if there is no limit.
    public var ends: WallTime?
    /// The log index of the revocation, if this log-in has evicted another log-in or device.
    public var revokedAt: LogIndex?

    public init(of user: UserID, _ id: LogInID) {
        self.user = user
        self.id = id
    }
}

/// A row of a user's list of log-ins.
public struct ListedLogIn: Hashable, Sendable {
    public var id: LogInID
    public var client: ClientDescription?
    /// Nil for the row that stands for a device's log-ins from before format 4.
    public var began: WallTime?
    public var refreshed: WallTime?
    public var ends: WallTime?
    /// Empty if it is not known.
    public var ip = ""

    public init(_ id: LogInID, client: ClientDescription?) {
        self.id = id
        self.client = client
    }

    /// Whether the log-in has reached the age limit, or its last refresh token has expired.
    public func hasEnded(at now: WallTime) -> Bool {
        if let ends, ends <= now { return true }
        guard let used = refreshed ?? began else { return false }
        return used.milliseconds <= now.milliseconds - MembershipBounds.logInDays * 86_400_000
    }
}

extension LogInID: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(device, generation) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (device, generation) = try reader.readFields()
    }
}

extension LogInTerms: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(ip, secondsMaximum, authenticated)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (ip, secondsMaximum, authenticated) = try reader.readFields()
    }
}

extension OpenedLogIn: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, id, serial, ends, revokedAt)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, id, serial, ends, revokedAt) = try reader.readFields()
    }
}

extension ListedLogIn: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(id, client, began, refreshed, ends, ip)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (id, client, began, refreshed, ends, ip) = try reader.readFields()
    }
}
