public import Base

/// What new members of a group chat may read of the time before they joined.
public enum HistoryAccess: UInt8, Hashable, Sendable {
    case all = 0
    /// Only entries from their latest join on.
    case joined = 1
}

extension HistoryAccess: ByteCodable {}

extension HistoryAccess: JSONNamed {
    public var jsonName: String {
        switch self {
        case .all: "all"
        case .joined: "joined"
        }
    }
}
