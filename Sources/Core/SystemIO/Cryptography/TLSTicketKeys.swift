public import Base

/// The keys with which servers protect the tickets that resume TLS sessions. Each day has its own,
/// derived from one secret. So servers with that secret accept each other's tickets.
///
/// Source: RFC 5077 §4 — a ticket names its keys, and is encrypted and then authenticated.
public final class TLSTicketKeys: Sendable {
    /// The keys of one day.
    public struct Day: Hashable, Sendable {
        public let name: Bytes
        let encryption: Bytes
        let authentication: Bytes
    }

    /// How long a ticket is valid, and how long its keys make new ones. It is this long because
    /// connections stay open for hours, and a client uses its ticket only when it reconnects.
    static let lifetimeSeconds = 24 * 60 * 60
    static let nameBytes = 16

    /// Keys from a random secret that no other process has.
    public static let ofThisProcess = TLSTicketKeys(secret: Bytes(SystemRandom.bytes(32)))

    private let secret: HMAC

    public init(secret: Bytes) { self.secret = HMAC(key: secret) }

    /// The keys for new tickets.
    public func current(at time: WallTime) -> Day { keys(of: Self.day(of: time)) }

    /// The keys with this name, if they are yesterday's, today's or tomorrow's. Tomorrow's are
    /// accepted because the servers' clocks differ.
    public func find(_ name: Bytes, at time: WallTime) -> Day? {
        let today = Self.day(of: time)
        return [today, today - 1, today + 1].first { self.name(of: $0) == name }.map(keys)
    }

    private static func day(of time: WallTime) -> Int64 {
        time.milliseconds / 1_000 / Int64(lifetimeSeconds)
    }

    private func keys(of day: Int64) -> Day {
        Day(
            name: name(of: day), encryption: derive("encryption", for: day),
            authentication: derive("authentication", for: day))
    }

    private func name(of day: Int64) -> Bytes { derive("name", for: day).slice(0..<Self.nameBytes) }

    private func derive(_ purpose: String, for day: Int64) -> Bytes {
        secret.code(for: Bytes("rookery tls ticket \(purpose) \(day)"))
    }
}
