public import Base

/// A user's report of a message or of another user. Reports are numbered from 1.
public struct ReportID: Identifier, ByteCodable {
    public static let symbol = "report"
    public let rawValue: UInt64
    @inlinable public init(rawValue: UInt64) { self.rawValue = rawValue }
}
