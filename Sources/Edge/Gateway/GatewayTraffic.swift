public import Base
import ChatWire
import ClientOperations

/// The metrics of the client port that `GatewayCounters` does not have. Counting a message
/// allocates nothing.
public struct GatewayTraffic: Sendable {
    /// The route that is counted for web pages, health checks, unknown paths, and requests that are
    /// refused before their path is read.
    static let otherRoute = OperationTable.Route.max

    /// The time from proposing a message to its acknowledgement. Duplicates are not counted.
    public internal(set) var sends = Histogram()
    public internal(set) var messagesRefused: UInt64 = 0
    public internal(set) var isOverloaded = false
    /// Messages that were refused, and typing that was dropped, because this node was overloaded.
    public internal(set) var messagesShed: UInt64 = 0
    public internal(set) var typingShed: UInt64 = 0
    /// Messages and other requests to a replica group that have ended with `overloaded`.
    var messagesShedByRouter: UInt64 = 0
    var requestsShedByRouter: UInt64 = 0
    /// The `gap` frames that were sent.
    public internal(set) var gaps: UInt64 = 0
    /// The `hello` frames of clients that had been connected before.
    public internal(set) var reconnects: UInt64 = 0
    /// Open sessions whose home node is another one.
    public internal(set) var sessionsAway = 0
    /// The number of responses. A key has the route in its upper bits and the status in the lower
    /// 16.
    private var responseCounts = SortedMap<Int, UInt64>()
    /// Never iterated, because a dictionary's order is random.
    private var refusalCounts: [ErrorCode: UInt64] = [:]
    /// The open sessions of each user.
    private var sessionCounts = HashTable<UserID, UInt32>()

    /// Users with an open session.
    public var usersCount: Int { sessionCounts.count }

    public var responses: [(route: String, status: Int, count: UInt64)] {
        let routes = OperationTable.endpoints
        return responseCounts.map { key, count in
            (key >> 16 < routes.count ? routes[key >> 16] : "other", key & 0xFFFF, count)
        }
    }

    /// What was refused or dropped because of overload, by kind.
    public var shed: [(String, UInt64)] {
        let messages: UInt64 = messagesShed + messagesShedByRouter
        return [("typing", typingShed), ("message", messages), ("request", requestsShedByRouter)]
    }

    public var shedByGatewayCount: UInt64 { messagesShed + typingShed }
    public var shedByRouterCount: UInt64 { messagesShedByRouter + requestsShedByRouter }

    /// The count of each error code. `isFailure` means that a limit or the cluster has caused the
    /// error, and not a fault in the request.
    public var refusals: [(code: String, isFailure: Bool, count: UInt64)] {
        ErrorCode.allCases.map { ($0.rawValue, $0.status >= 429, refusalCounts[$0] ?? 0) }
    }

    mutating func responded(_ status: Int, on route: OperationTable.Route) {
        responseCounts[Int(route) << 16 | status, default: 0] += 1
    }

    mutating func refused(_ code: ErrorCode) { refusalCounts[code, default: 0] += 1 }

    mutating func sessionOpened(of user: UserID) { sessionCounts[user, default: 0] += 1 }

    mutating func sessionClosed(of user: UserID) {
        sessionCounts[user] = sessionCounts[user].flatMap { $0 > 1 ? $0 - 1 : nil }
    }
}
