import Base
import ClusterRequests
import MembershipWire
import MessageWire

/// Reads one replica group, and makes events of what it finds. The events are for one
/// *destination*: a hook (a webhook at the operator's server) or a push service. A reader works on
/// many chats at once, so no chat waits for another.
protocol HookReader: Sendable {
    /// Tracks the reader's position, which says how far it has handled each chat of a message
    /// group. Nil for readers that store no position in a message group.
    var backlog: HookBacklog? { get }

    /// Does what is due.
    ///
    /// - Parameters:
    ///   - hasRoom: whether the destination takes more events now. The reader is called again when
    ///     that changes.
    ///   - present: says which users are using the app, and so need no notification yet.
    /// - Returns: when to call this again; nil if the reader only waits for input.
    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant?

    /// Takes the answer to a request that the reader has made with `HookOutput.ask`.
    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput)

    /// Tells the reader what has become of an event. It is called once for each of its events.
    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant)

    /// Tells the reader what the group has applied.
    ///
    /// - Returns: when to call `advance` because of these changes.
    mutating func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant?

    /// Records which chats of the group were counted in some users' badges, the unread totals on
    /// the app's icon. A badge may need a correction when one of these chats changes.
    mutating func record(_ badges: [BadgeShare])

    /// Tells the reader of a change in an account, such as a friend request. It ignores the kinds
    /// of change that are not its task.
    mutating func add(_ news: AccountNews, at now: Instant)
}

extension HookReader {
    mutating func record(_ badges: [BadgeShare]) {}
    mutating func add(_ news: AccountNews, at now: Instant) {}
}

/// What a reader's request to the cluster is for.
enum HookQuestion: Sendable {
    /// To find what lies after the reader's position.
    case backlog
    /// To advance the position.
    case move
    /// To get the entries of these spans, or the members who have not read them.
    case contents([ChatSpan])
    /// For a step of a `NotificationBatch`, or of the work on `AccountNews`. The reader finds that
    /// work by the number.
    case batch(UInt64)
}

/// What a reader wants done.
struct HookOutput: Sendable {
    /// The pause before a retry, after a replica group has failed to answer.
    static let retryDelay: Duration = .milliseconds(500)

    /// The longest time for which nodes delay a deferrable query, to send it together with other
    /// traffic.
    let queryDeferral: Duration
    /// Whether all registered nodes are known to have the same hooks. It is set for `take`.
    var doNodesAgree = false
    var requests: [(question: HookQuestion, request: ClusterRequest, isDeferrable: Bool)] = []
    var events: [HookEvent] = []
    /// The users of whom the reader will soon need to know whether they are using the app.
    var probed: [UserID] = []
    var observations: [HookObservation] = []

    mutating func ask(
        _ request: ClusterRequest, for question: HookQuestion, isDeferrable: Bool = false
    ) {
        requests.append((question, request, isDeferrable))
    }
}
