import Base
import ClusterRequests
import MembershipWire
import MessageWire

/// Reads one group for one hook or push service, and makes events of what it finds. A reader works
/// on many chats at once, so none waits for another.
protocol HookReader: Sendable {
    /// The reader's position in a message group; nil for readers that keep none there.
    var backlog: HookBacklog? { get }

    /// Does what is due.
    ///
    /// - Parameter hasRoom: whether the destination takes more events now. The reader is called
    ///   again when that changes.
    /// - Returns: when more is due; nil if the reader only waits for others.
    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant?

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput)

    /// Tells the reader what has become of an event. It is called once for each of its events.
    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant)

    /// Notices what the group has applied.
    ///
    /// - Returns: when the reader wants to go on because of that.
    mutating func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant?

    /// Records which chats of the group were counted in some users' badges.
    mutating func record(_ badges: [BadgeShare])

    /// Takes the news, if this is the reader for its kind.
    mutating func add(_ news: AccountNews, at now: Instant)
}

extension HookReader {
    mutating func record(_ badges: [BadgeShare]) {}
    mutating func add(_ news: AccountNews, at now: Instant) {}
}

/// What a reader's request to the cluster is for.
enum HookQuestion: Sendable {
    case backlog
    case move
    /// The entries or the unread members of these spans.
    case contents([ChatSpan])
    /// A step of the `NotificationBatch` or of the `AccountNews` with this number.
    case batch(UInt64)
}

/// What a reader wants done.
struct HookOutput: Sendable {
    /// The pause before a retry, after a replica group has failed to answer.
    static let retryDelay: Duration = .milliseconds(500)

    /// See `HookDispatcher.queryDeferral`.
    let queryDeferral: Duration
    var requests: [(question: HookQuestion, request: ClusterRequest, isDeferrable: Bool)] = []
    var events: [HookEvent] = []
    /// The users whose presence the reader will soon need: see `PresenceProbe`.
    var probed: [UserID] = []
    var observations: [HookObservation] = []

    mutating func ask(
        _ request: ClusterRequest, for question: HookQuestion, isDeferrable: Bool = false
    ) {
        requests.append((question, request, isDeferrable))
    }
}
