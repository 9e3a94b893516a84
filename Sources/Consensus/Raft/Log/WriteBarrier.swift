import Base

/// Holds back messages until the state that they depend on is durable.
///
/// Writes of one instance complete in order. A new leader may replace entries while their write is
/// in flight. If a write has entries 5 to 8, and 7 and 8 are replaced meanwhile, its completion
/// makes the log durable only through 6.
struct WriteBarrier: Sendable {
    enum Held: Sendable {
        case message(RaftMessage, to: RaftMember)
        /// This node's vote for itself in this term, and the vote requests that follow it.
        case candidacy(Term)
    }

    private struct Write: Sendable {
        let token: WriteToken
        /// The last entry that this write makes durable; zero if none.
        var last: LogIndex
        let issuedAt: Instant
        /// On a leader: how long the other voters took to commit this write's entries without the
        /// leader's disk.
        var othersTook: Duration?
    }

    /// The token of the newest write. Tokens number the writes in the order in which they are
    /// issued.
    private(set) var issued = WriteToken(0)
    /// The token of the newest write that is durable.
    private(set) var persisted = WriteToken(0)
    /// The writes in flight, oldest first.
    private var writes: [Write] = []
    private var held: [(token: WriteToken, item: Held)] = []

    var hasWritesInFlight: Bool { issued != persisted }
    var heldCount: Int { held.count }
    /// When the oldest incomplete write was issued.
    var waitingSince: Instant? { writes.first?.issuedAt }

    /// How long the other voters took to commit the entries of the oldest incomplete write; nil if
    /// they have not.
    var othersTook: Duration? { writes.first?.othersTook }

    /// The entries up to `index` were committed before this leader's writes of them completed.
    mutating func othersDidCommit(_ index: LogIndex, at now: Instant) {
        var position = writes.indices.lowerBound { writes[$0].othersTook != nil }
        while position < writes.count, writes[position].last <= index {
            writes[position].othersTook = now - writes[position].issuedAt
            position += 1
        }
    }

    /// Issues the token of the next write.
    mutating func issue(last: LogIndex, at now: Instant) -> WriteToken {
        issued = issued.next
        writes.append(Write(token: issued, last: last, issuedAt: now))
        return issued
    }

    /// Holds `item` until the write `token` is durable.
    mutating func hold(_ item: Held, until token: WriteToken) {
        if let previous = held.last, previous.token == token,
            let merged = Self.merge(previous.item, item)
        {
            held[held.count - 1].item = merged
        } else {
            held.append((token, item))
        }
    }

    /// The entries from `index` on were replaced before their writes completed.
    mutating func entriesWereTruncated(from index: LogIndex) {
        for position in writes.indices {
            writes[position].last = min(writes[position].last, index.previous)
        }
    }

    /// All writes up to `token` are durable. Returns the index of the last entry that these writes
    /// contain.
    mutating func complete(_ token: WriteToken) -> LogIndex {
        var last = LogIndex.zero
        var count = 0
        while count < writes.count, writes[count].token <= token {
            last = max(last, writes[count].last)
            count += 1
        }
        writes.removeFirst(count)
        persisted = token
        return last
    }

    /// Removes and returns the next item that need not wait any longer.
    mutating func takeReleased() -> Held? {
        guard !held.isEmpty, held[0].token <= persisted else { return nil }
        var (released, count) = (held[0].item, 1)
        while count < held.count, held[count].token <= persisted,
            let merged = Self.merge(released, held[count].item)
        {
            released = merged
            count += 1
        }
        held.removeFirst(count)
        return released
    }

    /// A vote is being written, for another candidate or for this node itself.
    var holdsVote: Bool {
        held.contains { held in
            switch held.item {
            case .candidacy: true
            case .message(.voteResponse(let response), to: _): response.isGranted
            case .message: false
            }
        }
    }

    /// Merges two acknowledgements to the same leader into one; nil for any other pair.
    private static func merge(_ first: Held, _ second: Held) -> Held? {
        guard case .message(.appendResponse(let early), to: let node) = first,
            case .message(.appendResponse(let late), to: node) = second,
            case .matched(let earlyIndex) = early.outcome,
            case .matched(let lateIndex) = late.outcome,
            early.term == late.term
        else { return nil }
        return .message(
            .appendResponse(
                RaftMessage.AppendResponse(
                    term: late.term, round: max(early.round, late.round),
                    outcome: .matched(max(earlyIndex, lateIndex)))),
            to: node)
    }
}
