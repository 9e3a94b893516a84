public import Base
public import ClusterRequests
public import MembershipWire
public import MessageWire
public import Placement

/// Holds back the acknowledgements of sends until the recipients' blocks are checked.
///
/// The sender of a message learns which recipients are offline, but the acknowledgement must leave
/// out those who hide this from the sender, as in a chat request or by a block. A voter of a
/// recipient's membership group looks that up in its own replica. Any other node has no replica or
/// may be far behind, so it has to ask that group. One query to each group is in flight at a time,
/// and covers the acknowledgements that have collected meanwhile.
///
/// Chats must keep working while a membership group is down. So after 100 ms an acknowledgement
/// goes out without the unchecked recipients.
public struct BlockChecks: Sendable {
    /// An acknowledgement that is held back.
    public struct Held: Sendable {
        public let request: RequestID
        public var posted: Posted
        fileprivate let sender: UserID
        fileprivate let chat: ChatID
        fileprivate let since: Instant
        /// The serial number of this acknowledgement among all that were held.
        fileprivate let number: UInt64
        /// The recipients about whom nothing is known yet.
        fileprivate var unchecked: SortedMap<ReplicaGroupID, [UserID]>

        fileprivate func absence(of user: UserID) -> SignOfLife {
            SignOfLife(.absence, of: user, in: chat, to: [sender])
        }

        /// Removes the group's recipients, except those whose absence is in `shown`.
        fileprivate mutating func check(_ group: ReplicaGroupID, keeping shown: Set<SignOfLife>) {
            guard let users = unchecked.removeValue(forKey: group) else { return }
            let hidden = Set(users.filter { !shown.contains(absence(of: $0)) })
            if !hidden.isEmpty { posted.recipients.removeAll(where: hidden.contains) }
        }
    }

    /// A query in flight.
    private struct Question: Sendable {
        /// The `number` of the last acknowledgement that it covers.
        var last: UInt64 = 0
        var absences: [SignOfLife] = []

        func query(in format: ClusterFormat) -> MembershipQuery {
            format.has(.presenceInRequests)
                ? .privacy(.withheld(absences))
                : .privacy(.absencesHidden(among: absences.map(Self.pair)))
        }

        /// The absences that their senders may learn of; none if the query has failed.
        func shown(by response: ClusterResponse) -> Set<SignOfLife> {
            if case .found(.withheld(let lists, _)) = response {
                return Set(zip(absences, lists).filter(\.1.isEmpty).map(\.0))
            }
            guard case .found(.blocks(let pairs)) = response else { return [] }
            let hidden = Set(pairs)
            return Set(absences.filter { !hidden.contains(Self.pair($0)) })
        }

        private static func pair(_ absence: SignOfLife) -> UserBlock {
            UserBlock(by: absence.user, user: absence.audience[0])
        }
    }

    private static let timeout: Duration = .milliseconds(100)
    /// The most acknowledgements that one query covers.
    private static let heldPerQueryMaximum = 256

    /// The oldest first.
    private var held: [Held] = []
    private var lastNumber: UInt64 = 0
    private var asked: SortedMap<ReplicaGroupID, Question> = SortedMap()
    /// Whether an acknowledgement was held or a query has ended since the last `takeQueries`.
    private var mayAsk = false

    public init() {}

    public var nextDeadline: Instant? { held.first.map { $0.since + Self.timeout } }

    /// - Parameter unchecked: the recipients whose blocks are unknown here. It must not be empty.
    public mutating func hold(
        _ posted: Posted, from origin: (sender: UserID, chat: ChatID), for request: RequestID,
        unchecked: [UserID], _ accounts: PartitionMap, at now: Instant
    ) {
        var byGroup: SortedMap<ReplicaGroupID, [UserID]> = SortedMap()
        for user in unchecked {
            byGroup[accounts.accountsGroup(of: user), default: []].append(user)
        }
        (lastNumber, mayAsk) = (lastNumber + 1, true)
        held.append(
            Held(
                request: request, posted: posted, sender: origin.sender, chat: origin.chat,
                since: now,
                number: lastNumber, unchecked: byGroup))
    }

    /// Returns the queries to send. Pass the response to each one to `takeChecked`.
    public mutating func takeQueries(in format: ClusterFormat)
        -> [(group: ReplicaGroupID, query: MembershipQuery)]
    {
        guard mayAsk else { return [] }
        mayAsk = false
        var wanted: SortedMap<ReplicaGroupID, [Int]> = SortedMap()
        for place in held.indices {
            for group in held[place].unchecked.keys where asked[group] == nil {
                wanted[group, default: []].append(place)
            }
        }
        return wanted.map { group, places in
            var question = Question()
            for one in places.prefix(Self.heldPerQueryMaximum).map({ held[$0] }) {
                question.absences += (one.unchecked[group] ?? []).map(one.absence)
                question.last = one.number
            }
            asked[group] = question
            return (group, question.query(in: format))
        }
    }

    /// Takes a group's response, and returns the acknowledgements that are now fully checked.
    public mutating func takeChecked(
        by response: ClusterResponse, of group: ReplicaGroupID
    ) -> [Held] {
        guard let question = asked.removeValue(forKey: group) else { return [] }
        mayAsk = true
        let shown = question.shown(by: response)
        for place in held.indices where held[place].number <= question.last {
            held[place].check(group, keeping: shown)
        }
        defer { held.removeAll { $0.unchecked.isEmpty } }
        return held.filter { $0.unchecked.isEmpty }
    }

    /// Returns the acknowledgements that have waited too long, without their unchecked recipients.
    public mutating func takeLate(at now: Instant) -> [Held] {
        let count = held.prefix { $0.since + Self.timeout <= now }.count
        defer { held.removeFirst(count) }
        return held[..<count].map { one in
            var checked = one
            for group in one.unchecked.keys { checked.check(group, keeping: []) }
            return checked
        }
    }
}
