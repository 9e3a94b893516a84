import Base

/// A rule that tells the preloaded library (`ChaosPreload`) how to treat a node's system calls.
/// `preload.c` has the same numbers and the same layout.
public struct DiskRule: Sendable {
    public enum Action: Int64, Sendable {
        /// Only counts the calls.
        case count = 1
        /// Each call waits for `value` milliseconds.
        case delay
        /// Each call waits until the rule is withdrawn.
        case hold
        /// Each call fails with EIO.
        case fail
        /// The call with the number `value` fails with EIO. The first call has the number 1.
        case failOnce
        /// The process is killed before the call with the number `value`.
        case die
        /// Syncs report success and do nothing.
        case lie
        /// The data directory has space for `value` bytes. Writes beyond that fail with ENOSPC.
        case fill
        /// Like `fill`, but writes fail with EDQUOT, and the disk still reports free space.
        case quota
        /// The wall clock is `value` seconds ahead.
        case shift
        /// The library keeps the journals that a `PowerCut` needs.
        case journal
        /// The monotonic clock runs fast by `value` parts per million, and keeps what it gains.
        case drift
        /// The monotonic clock skips the next gap of more than `value` milliseconds between two of
        /// its readings. So the node does not notice that it was paused.
        case stand
    }

    public struct Calls: OptionSet, Sendable {
        public let rawValue: Int64

        public init(rawValue: Int64) { self.rawValue = rawValue }

        public static let read = Calls(rawValue: 1)
        public static let write = Calls(rawValue: 2)
        public static let sync = Calls(rawValue: 4)
        /// Creating, renaming and removing.
        public static let name = Calls(rawValue: 8)
        /// A process has loaded the library.
        static let start = Calls(rawValue: 16)
        /// A write of a log line finds its pipe full.
        static let blockedLog = Calls(rawValue: 32)
    }

    static let bytesCount = 128
    static let filesBytesMaximum = 96
    /// The offset in the encoded rule at which the library counts the matching calls.
    static let countOffset = 8

    let action: Action
    let calls: Calls
    let value: Int64
    /// The prefix of the file names to which the rule applies. If empty, it applies to all files
    /// and to the directory itself.
    let files: String

    public init(_ action: Action, _ calls: Calls = [], value: Int64 = 0, files: String = "") {
        invariant(files.utf8.count <= Self.filesBytesMaximum, "\(files) is too long for a rule")
        self.action = action
        self.calls = calls
        self.value = value
        self.files = files
    }

    /// All that follows the action: the count, the calls, the value and the files.
    var body: Bytes {
        var writer = ByteWriter()
        for number in [0, calls.rawValue, value] { writer.write(number) }
        writer.writeRaw(Bytes(files))
        writer.writeRaw([UInt8](repeating: 0, count: Self.filesBytesMaximum - files.utf8.count))
        return writer.take()
    }
}
