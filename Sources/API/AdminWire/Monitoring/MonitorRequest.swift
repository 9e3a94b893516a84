public import Base

/// A read that a node answers for the whole cluster.
public enum MonitorRequest: Hashable, Sendable {
    case problems
    case overview
    case history(spanSeconds: Int)
    case events(EventFilter)
}

/// How far back the measurements in the answer to `/admin/v1/history` go: up to a week, and an hour
/// by default.
public struct HistorySpan: AdminInput {
    public let seconds: Int

    public init(seconds: Int) { self.seconds = seconds }

    public var parts: AdminParts { AdminParts(query: "span=\(seconds)") }

    public init(parts: AdminParts) throws(AdminFailure) {
        seconds = try parts.number("span", in: 1...7 * 86_400) ?? 3_600
    }
}

/// Selects lines of the nodes' logs: the newest `limit` of those that have at least `level`, and
/// lie strictly between `after` and `before`.
public struct EventFilter: AdminInput {
    public static let limitRange = 1...1_000

    public var after = WallTime(milliseconds: 0)
    public var before = WallTime(milliseconds: .max)
    public var level = LogLevel.info
    public var limit = 100
    /// True for only the routine events of Raft and replication, false for only the others. A node
    /// logs many routine events when it starts. Warnings and errors are never routine.
    public var wantsRaft: Bool?

    public init() {}

    public func admits(_ line: LogLine, at time: WallTime) -> Bool {
        guard line.level >= level, after < time, time < before else { return false }
        guard let wantsRaft else { return true }
        let isOfRaft = line.event.hasPrefix("raft.") || line.event.hasPrefix("replication.")
        return wantsRaft == (isOfRaft && line.level < .warn)
    }

    public var parts: AdminParts {
        let query = "after=\(after)&before=\(before)&level=\(level.name)&limit=\(limit)"
        return AdminParts(query: query + (wantsRaft.map { "&raft=\($0)" } ?? ""))
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        let name = PercentText.parameters(in: parts.query)["level"] ?? level.name
        guard let given = LogLevel(name: name) else {
            throw .invalidField("level", expected: "debug, info, warn or error")
        }
        level = given
        after = try parts.time("after") ?? after
        before = try parts.time("before") ?? before
        limit = try parts.number("limit", in: Self.limitRange) ?? limit
        guard let raft = parts.value(of: "raft"), !raft.isEmpty else { return }
        wantsRaft = Bool(raft)
        if wantsRaft == nil { throw .invalidField("raft", expected: "true or false") }
    }
}

extension AdminParts {
    fileprivate func number(_ name: String, in range: ClosedRange<Int>) throws(AdminFailure) -> Int?
    {
        guard let text = PercentText.parameters(in: query)[name], !text.isEmpty else { return nil }
        guard let number = Int(text), range.contains(number) else {
            throw .invalidField(
                name, expected: "an integer from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    fileprivate func time(_ name: String) throws(AdminFailure) -> WallTime? {
        try number(name, in: 0...Int.max).map { WallTime(milliseconds: Int64($0)) }
    }
}
