public import Base

/// A read that a node answers for the whole cluster. A `PageToken` permits these and no others.
public enum MonitorRequest: Hashable, Sendable {
    case problems
    case overview
    case history(spanSeconds: Int)
    case events(EventFilter)

    /// The newest `limit` events of at least `level`. The times are exclusive.
    public struct EventFilter: Hashable, Sendable {
        public static let limitRange = 1...1_000

        public var after = WallTime(milliseconds: 0)
        public var before = WallTime(milliseconds: .max)
        public var level = LogLevel.info
        public var limit = 100

        public init() {}
    }

    private static let spanSecondsRange = 1...7 * 86_400

    var target: String {
        switch self {
        case .problems: "/admin/v1/problems"
        case .overview: "/admin/v1/overview"
        case .history(let span): "/admin/v1/history?span=\(span)"
        case .events(let filter):
            "/admin/v1/events?after=\(filter.after)&before=\(filter.before)"
                + "&level=\(filter.level.name)&limit=\(filter.limit)"
        }
    }

    /// Nil for the path of another request.
    static func read(path: String, query: String) throws(AdminFailure) -> MonitorRequest? {
        let given = PercentText.parameters(in: query)
        func number(_ name: String, in range: ClosedRange<Int>) throws(AdminFailure) -> Int? {
            guard let text = given[name], !text.isEmpty else { return nil }
            guard let number = Int(text), range.contains(number) else {
                throw .invalidField(
                    name, expected: "an integer from \(range.lowerBound) to \(range.upperBound)")
            }
            return number
        }
        func time(_ name: String) throws(AdminFailure) -> WallTime? {
            try number(name, in: 0...Int.max).map { WallTime(milliseconds: Int64($0)) }
        }
        switch path {
        case "/admin/v1/problems": return .problems
        case "/admin/v1/overview": return .overview
        case "/admin/v1/history":
            return .history(spanSeconds: try number("span", in: spanSecondsRange) ?? 3_600)
        case "/admin/v1/events":
            var filter = EventFilter()
            guard let level = LogLevel(name: given["level"] ?? filter.level.name) else {
                throw .invalidField("level", expected: "debug, info, warn or error")
            }
            filter.level = level
            filter.after = try time("after") ?? filter.after
            filter.before = try time("before") ?? filter.before
            filter.limit = try number("limit", in: EventFilter.limitRange) ?? filter.limit
            return .events(filter)
        default: return nil
        }
    }
}
