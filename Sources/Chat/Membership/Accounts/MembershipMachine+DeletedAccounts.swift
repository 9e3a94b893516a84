public import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Lists deleted accounts, and goes through their chats in pages.
//
// A bot can have 250,000 chats, and leaving or closing all in one command would stall the node. So
// the first command marks the account as deleted, and `unfinishedDeletions` records where the next
// page begins. The caller repeats its command until the last page. If the caller gives up, the
// leader goes on (`AbandonedDeletions`).
extension MembershipMachine {
    static let everyChat: Range<ChatID> = ChatID(0)..<ChatID(.max)
    /// Begins the optional prefix of a snapshot that has `unfinishedDeletions`. It differs from
    /// every version byte, and from the tags of the other prefixes.
    private static let deletionsTag: UInt8 = 99

    /// The account's position in `users`; nil if the change does not apply to the account. A
    /// deleted account takes only an erasure, and the rest of its deletion.
    func index(of user: UserID, for change: AccountCommand.Change) -> Int? {
        let continues: Bool = change == .delete && unfinishedDeletions[user] != nil
        return continues || change == .erase ? index(of: user) : living(user)
    }

    /// The ids of the chats that the next command of a deletion leaves or closes. The last page
    /// ends where `everyChat` ends. It is empty if the deletion has finished already.
    func nextDeletionPage(of index: Int) -> Range<ChatID> {
        let end: ChatID = Self.everyChat.upperBound
        let start: ChatID =
            users[index].isDeleted
            ? unfinishedDeletions[user(at: index)] ?? end : Self.everyChat.lowerBound
        var groupsCount: Int = 0
        for (count, chat) in users[index].listedChats(in: start..<end).enumerated() {
            if let place = self.index(of: chat), chats.read(at: place, { $0.kind == .group }) {
                groupsCount += 1
            }
            guard count < MembershipBounds.deletionPageChatsMaximum,
                groupsCount <= MembershipBounds.groupsLeftMaximum
            else { return start..<chat }
        }
        return start..<end
    }

    /// Puts `unfinishedDeletions` before the snapshot, if there are any.
    func prefixingDeletions(_ state: any MachineSnapshot) -> any MachineSnapshot {
        guard !unfinishedDeletions.isEmpty else { return state }
        var writer = ByteWriter()
        writer.write(Self.deletionsTag, UInt32(unfinishedDeletions.count))
        for (user, next) in unfinishedDeletions { writer.write(user, next) }
        return PrefixedSnapshot(prefix: writer.take(), state: state)
    }

    mutating func restoreDeletions(from reader: inout ByteReader) throws(DecodeFailure) {
        var rest: ByteReader = reader
        guard try rest.read(UInt8.self) == Self.deletionsTag else { return }
        let count: UInt32 = try rest.read(UInt32.self)
        try rest.expect(count > 0, "number of unfinished deletions")
        for _ in 0..<count {
            let user: UserID = try rest.read()
            let next: ChatID = try rest.read()
            let isInOrder: Bool = unfinishedDeletions.last.map { $0.key < user } ?? true
            try rest.expect(isInOrder, "order of unfinished deletions")
            unfinishedDeletions[user] = next
        }
        reader = rest
    }

    /// Whether each unfinished deletion is that of a deleted account of this group.
    var areDeletionsValid: Bool {
        unfinishedDeletions.keys.allSatisfy { index(of: $0) != nil && living($0) == nil }
    }

    /// The deleted accounts among the next `limit` accounts, ascending. A deleted account keeps its
    /// record for ever.
    ///
    /// - Parameter position: 0, or the `next` of an earlier page.
    public func deletedAccounts(from position: Int, limit: Int) -> (found: [UserID], next: Int?) {
        let start = min(position, users.count)
        let end = start + min(limit, users.count - start)
        let found = (start..<end).filter { users[$0].isDeleted }.map { user(at: $0) }
        return (found, end < users.count ? end : nil)
    }

    /// Withdraws the other member's right to write in a deleted account's direct chats with these
    /// ids, because nobody would read the messages. `index` is the account's position in `users`.
    mutating func closeDirectChats(
        of index: Int, in page: Range<ChatID>, into effects: inout [MembershipEffect]
    ) {
        if isPlanted(.deletedAccountReceives) { return }
        let deleted: UserID = user(at: index)
        for partner in partners(of: index, in: page) {
            let right = WritingRight(giver: deleted, writer: partner, mayWrite: false, isNew: true)
            send(.right(right), into: &effects)
            // Tell the other member, so that the chat no longer counts towards their limit of
            // chats.
            if format.has(.limitsWithoutDeletedAccounts) {
                send(.peerDeleted(deleted, of: partner), into: &effects)
            }
        }
    }
}
