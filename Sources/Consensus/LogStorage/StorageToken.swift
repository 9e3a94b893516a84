/// Identifies a sequence of storage directives, and is reported when all of them are done.
///
/// The write-ahead log's tokens of one purpose complete in ascending order. Tokens of different
/// purposes can be compared, but that says nothing about when they complete.
public struct StorageToken: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// What the token's directives are for. A *lane* is one of the node's two queues of disk
    /// operations: the log lane for the write-ahead log, and the bulk lane for slow work.
    public enum Purpose: UInt8, Comparable, Sendable, CaseIterable {
        /// A batch of the write-ahead log: carried out on the log lane.
        case log = 0
        /// Creating spare segments and recycling old ones: carried out on the bulk lane.
        case maintenance = 1
        /// A snapshot's file: carried out on the bulk lane, numbered by the component that saves
        /// snapshots.
        case snapshot = 2
        /// A piece of a history file: carried out on the bulk lane, numbered by `HistoryStorage`.
        case history = 3

        public static func < (left: Purpose, right: Purpose) -> Bool {
            left.rawValue < right.rawValue
        }
    }

    public let purpose: Purpose
    public let number: UInt64

    public init(_ purpose: Purpose, number: UInt64) {
        self.purpose = purpose
        self.number = number
    }

    public static func < (left: StorageToken, right: StorageToken) -> Bool {
        (left.purpose, left.number) < (right.purpose, right.number)
    }

    public var description: String { "\(purpose)\(number)" }
}
