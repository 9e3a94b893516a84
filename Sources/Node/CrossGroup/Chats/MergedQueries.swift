public import Base
public import ClusterRequests
public import MessageWire
public import Placement

/// Sends a query to each message group that has chats of the query's users, and merges the answers.
/// The first failure becomes the answer. If a group has split meanwhile, the query begins anew.
/// `Purpose` is the caller's own tag for a query, which comes back with its outcome.
public struct MergedQueries<Purpose: Sendable>: Sendable {
    public enum Outcome: Sendable {
        case answer(ClusterResponse, for: Purpose)
        /// A group has split, so the caller must make this request again.
        case again(ClusterRequest, for: Purpose)
    }

    /// The encoded query for one group.
    public typealias Subrequest = (group: ReplicaGroupID, payload: Bytes)

    private struct Pending: Sendable {
        let query: MessageQuery
        let partitions: [[PartitionID]]
        let purpose: Purpose
        /// All message groups when the query began.
        let serving: [ReplicaGroupID]
        /// The groups that have not answered, each with the indexes of its users in the query.
        var unanswered: SortedMap<ReplicaGroupID, [Int]>
        var merged: MessageAnswer?

        mutating func take(
            _ partial: ClusterResponse, from group: ReplicaGroupID, _ map: PartitionMap
        ) -> Outcome? {
            guard let places = unanswered.removeValue(forKey: group) else { return nil }
            switch (merged.take(), partial) {
            // Try again only if the node's map has changed. Otherwise the attempts would never end.
            case (_, .failed(.groupEnded)) where serving != map.messageGroups:
                return .again(.merged(query, partitions: partitions), for: purpose)
            case (_, .page(.refused)): return .answer(partial, for: purpose)
            case (let earlier, .page(.totals(let some))):
                var sums =
                    if case .totals(let known) = earlier { known } else {
                        partitions.map { _ in UnreadTotals() }
                    }
                for (place, totals) in zip(places, some) { sums[place] = sums[place] + totals }
                merged = .totals(sums)
            case (nil, .page(let first)): merged = first
            case (.found(let one), .page(.found(let other))):
                merged = .found(one.merged(with: other))
            case (.threads(let one), .page(.threads(let other))):
                merged = .threads(one.merged(with: other))
            default: return .answer(partial, for: purpose)
            }
            guard unanswered.isEmpty, let merged else { return nil }
            return .answer(.page(merged), for: purpose)
        }
    }

    private var pending = HashTable<RequestID, Pending>()
    private var last: UInt64 = 0

    public init() {}

    /// Returns the query for each group, and the id with which to pass their answers to `received`.
    ///
    /// - Parameter partitions: for each user of the query, in the same order, the partitions that
    ///   have the user's chats.
    public mutating func begin(
        _ query: MessageQuery, in partitions: [[PartitionID]], _ map: PartitionMap,
        for purpose: Purpose
    ) -> (request: RequestID, subrequests: [Subrequest]) {
        var asked = SortedMap<ReplicaGroupID, [Int]>()
        for (place, own) in partitions.enumerated() {
            for group in map.groups(of: own) { asked[group, default: []].append(place) }
        }
        // Without any chat, one group still checks the query and gives the empty answer.
        if asked.isEmpty { asked[map.messageGroups[0]] = Array(partitions.indices) }
        last += 1
        pending[RequestID(last)] = Pending(
            query: query, partitions: partitions, purpose: purpose, serving: map.messageGroups,
            unanswered: asked)
        let whole = query.encoded()
        let subrequests = asked.map { group, places -> Subrequest in
            (group, places.count == partitions.count ? whole : query.part(for: places).encoded())
        }
        return (RequestID(last), subrequests)
    }

    /// Takes one group's answer. Returns the outcome of the whole query when it is known, and only
    /// once.
    public mutating func received(
        _ partial: ClusterResponse, from group: ReplicaGroupID, _ map: PartitionMap,
        for request: RequestID
    ) -> Outcome? {
        let outcome = pending.update(request) { $0.take(partial, from: group, map) } ?? nil
        if outcome != nil { pending[request] = nil }
        return outcome
    }
}

extension MessageQuery {
    /// The same query about the users with these indexes only.
    fileprivate func part(for places: [Int]) -> MessageQuery {
        switch self {
        case .totals(let users): .totals(places.map { users[$0] })
        case .shownTotals(let users): .shownTotals(places.map { users[$0] })
        default: self
        }
    }
}
