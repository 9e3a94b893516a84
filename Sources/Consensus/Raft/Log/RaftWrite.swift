public import Base

/// Identifies one disk write of a `RaftInstance`. Later writes have greater tokens. The caller
/// reports with the token that the write is durable.
public struct WriteToken: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public static func < (left: WriteToken, right: WriteToken) -> Bool {
        left.rawValue < right.rawValue
    }

    public var description: String { "w\(rawValue)" }

    var next: WriteToken { WriteToken(rawValue + 1) }
}

/// Changes that must become durable as one atomic unit, in the order of tokens.
public struct RaftWrite: Hashable, Sendable {
    public let token: WriteToken
    /// Nil if unchanged since the previous write.
    public let hardState: HardState?
    /// Entries with consecutive indexes. If the stored log already has the first of these indexes,
    /// its entries from that index on are replaced. Empty if only the hard state changed.
    public let entries: [LogEntry]

    public init(token: WriteToken, hardState: HardState?, entries: [LogEntry]) {
        self.token = token
        self.hardState = hardState
        self.entries = entries
    }
}
