internal import Base
internal import ChatTypes

/// The ranges of entries in which users were members of a chat, so that they can still report an
/// abusive message that they received then.
///
/// A membership stays here even if its user joins again, because the new membership may not allow
/// reading the earlier messages.
struct EndedMemberships: Sendable {
    struct Membership: Sendable {
        let user: UserID
        var joined: SequenceNumber
        let left: SequenceNumber
        /// Whether the user had written in the chat or, in a group chat, had read something. Either
        /// counts as accepting a chat request.
        var hadAnswered: Bool

        var entries: Range<SequenceNumber> { joined..<left }
    }

    /// Beyond this count, a further membership replaces the oldest. Only the deletion of the chat
    /// can add more.
    static let countMaximum = 1_024
    /// If one user has more memberships than this, that user's oldest two memberships are merged.
    /// So an admin who adds and removes a user again and again displaces neither that user's first
    /// membership nor those of others.
    private static let ofOneUserMaximum = 4

    /// Ascending by `left`.
    private(set) var all: [Membership] = []

    init() {}

    var isEmpty: Bool { all.isEmpty }

    mutating func add(_ membership: Membership) {
        all.append(membership)
        let own = all.indices.filter { all[$0].user == membership.user }
        if own.count > Self.ofOneUserMaximum {
            let oldest = all[own[0]]
            all[own[1]].joined = oldest.joined
            if !oldest.hadAnswered { all[own[1]].hadAnswered = false }
            all.remove(at: own[0])
        }
        if all.count > Self.countMaximum { all.removeFirst() }
    }

    /// Adds the memberships that the chat's deletion ends, regardless of `countMaximum`. No further
    /// membership can follow, and the chat had room for these members before.
    mutating func add(atDeletion memberships: [Membership]) { all += memberships }
}

extension EndedMemberships: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: all.count)
        for membership in all {
            writer.writeVarint(membership.user.rawValue)
            writer.writeVarint(membership.joined.rawValue)
            writer.writeVarint(membership.left.rawValue)
            writer.write(membership.hadAnswered)
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.readVarintCount()
        try reader.expect(count > 0, "ended memberships")
        for _ in 0..<count {
            all.append(
                Membership(
                    user: UserID(try reader.readVarint()),
                    joined: SequenceNumber(try reader.readVarint()),
                    left: SequenceNumber(try reader.readVarint()),
                    hadAnswered: try reader.readBool()))
        }
        try reader.expect(
            all.allSatisfy { $0.joined < $0.left }
                && zip(all, all.dropFirst()).allSatisfy { $0.left <= $1.left },
            "ended memberships")
    }
}

extension ChatState {
    /// Records the membership that `change` will end, if it is the chat's next change and removes a
    /// member.
    mutating func recordMembership(endedBy change: MembershipChange) {
        guard change.version == membersVersion + 1, let user = change.action.leaver,
            let member = memberIndex(of: user)
        else { return }
        endedMemberships.add(endingMembership(of: member))
    }

    /// A membership that ends with the next entry.
    func endingMembership(of member: Int) -> EndedMemberships.Membership {
        EndedMemberships.Membership(
            user: members[member].user, joined: members[member].joined, left: head.next,
            hadAnswered: hasAnswered(member))
    }
}
