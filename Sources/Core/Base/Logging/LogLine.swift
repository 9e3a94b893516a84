/// A typed event for operators. The shell, and nothing else, prints its line.
public protocol Loggable: Sendable, CustomStringConvertible {
    var logLine: LogLine { get }
}

extension Loggable {
    public var description: String { logLine.text }
}

/// One line of the log, without time and node.
///
/// Programs read the level, the event and the fields, whose names never change. People read the
/// text. No line holds the text of a message, a token or a password. Text that another program has
/// sent must first be shortened and cleaned with `LogLine.foreign`.
public struct LogLine: Hashable, Sendable {
    public private(set) var level: LogLevel
    /// The event's name: a module, a dot and what has happened, such as `raft.became_leader`. It
    /// stays the same in all releases.
    public let event: String
    public private(set) var text: String
    public private(set) var fields: [LogField]
    /// Whether `RepeatedLogLines` may leave out repetitions of this line. Never true for a change
    /// of state.
    public private(set) var isLimited = false

    public init(_ level: LogLevel, _ event: String, _ text: String, _ fields: [LogField] = []) {
        self.level = level
        self.event = event
        self.text = text
        self.fields = fields
    }

    public static func debug(_ event: String, _ text: String, _ fields: LogField...) -> LogLine {
        LogLine(.debug, event, text, fields)
    }

    public static func info(_ event: String, _ text: String, _ fields: LogField...) -> LogLine {
        LogLine(.info, event, text, fields)
    }

    public static func warn(_ event: String, _ text: String, _ fields: LogField...) -> LogLine {
        LogLine(.warn, event, text, fields)
    }

    public static func error(_ event: String, _ text: String, _ fields: LogField...) -> LogLine {
        LogLine(.error, event, text, fields)
    }

    /// This line, limited to one a minute for each peer and group.
    public var oncePerMinute: LogLine {
        var line = self
        line.isLimited = true
        return line
    }

    /// This line, with a replica group as its subject.
    public func of(_ group: ReplicaGroupID) -> LogLine {
        var line = self
        line.text = "\(group) \(text)"
        line.fields.insert(.group(group), at: 0)
        return line
    }

    /// This line, with a component as its subject: `controller: creating 12 missing znodes`.
    public func of(_ part: String) -> LogLine {
        var line = self
        line.text = "\(part): \(text)"
        return line
    }

    /// This line as the summary of `count` lines that were left out. It names the age of the last
    /// one, because the cause may have ended since.
    func repeated(_ count: Int, age: Duration) -> LogLine {
        var line = self
        let seconds = age.components.seconds
        line.text += " (\(count) more in the last minute, most recently \(seconds) s ago)"
        line.fields.append(.count(count))
        return line
    }
}
