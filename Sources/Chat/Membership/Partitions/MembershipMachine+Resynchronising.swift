public import Base
internal import MembershipWire

// Resynchronises two membership groups after a recovery.
//
// A recovered group has forgotten cross-partition commands that it had applied, and their senders
// have removed them. It has also forgotten decisions of which it had told others. Neither side
// knows which ones. So each side sends again everything that it decides for the other, such as that
// a user is in one of its chats. It also asks whether everything that it has learned from the other
// still holds. A command that says nothing new changes nothing.
extension MembershipMachine {
    /// What a resynchronisation reads, in this order. A pointer says which user or chat of another
    /// group owns a unique key, such as a name.
    private enum Table: UInt64 { case users = 1, chats, pointers }

    /// One step stops when it has queued this many cross-partition commands or read this many rows.
    /// It does nothing while this many commands wait for the receivers.
    private static let resynchronisedMaximum = 4_096

    /// Whether this group must resynchronise another membership group, which is in the timeline
    /// `other`. Only a recovery calls for that, because a restore takes all groups from one
    /// consistent backup. If both groups have the same timeline, it began before the split that
    /// separated them, so they still agree.
    public func mustResynchronise(to group: ReplicaGroupID, in other: Timeline) -> Bool {
        guard let own = restores.timeline, own.id != other.id,
            own.cause == .recovery || other.cause == .recovery
        else { return false }
        return mustReconcile(with: group, in: other)
    }

    /// Does one step, and returns the next position; nil at the end. A position names a `Table`,
    /// and the number of its rows that are left, in its upper and lower 32 bits. Rows are read
    /// backwards, because removing a pointer moves the last row into the gap, where a forward scan
    /// would miss it.
    mutating func resynchronise(towards receivers: PartitionRange, from position: UInt64) -> UInt64?
    {
        let waiting = crossPartitionQueue.queues.reduce(0) {
            $0 + (receivers.contains($1.key) ? $1.value.count : 0)
        }
        guard waiting < Self.resynchronisedMaximum else { return position }
        if position == 0 { crossPartitionQueue.forgetRemoved(for: receivers) }
        let table = position == 0 ? .users : Table(rawValue: position >> 32)
        guard let table else { return nil }
        let count =
            table == .users ? users.count : table == .chats ? chats.count : pointers.rows.count
        var left = position == 0 ? count : min(count, Int(UInt32(truncatingIfNeeded: position)))
        let (end, full) = (
            max(0, left - Self.resynchronisedMaximum),
            crossPartitionQueue.count + Self.resynchronisedMaximum
        )
        while left > end, crossPartitionQueue.count < full {
            left -= 1
            for command in statements(of: table, at: left) {
                if receivers.contains(command.ends.receiver) {
                    enqueue(command)
                } else if case .right(let right) = command, format.has(.resentBlocks) {
                    resend(right, ofUser: left, ifChatIsIn: receivers)
                }
            }
        }
        guard left == 0 else { return table.rawValue << 32 | UInt64(left) }
        return table == .pointers ? nil : (table.rawValue + 1) << 32 | UInt64(UInt32.max)
    }

    /// A `WritingRight` says whether a user lets the other write in their direct chat. A block
    /// withdraws it. It travels to the chat through the partition that decides about these two
    /// users. A chat from before a split need not be in that partition's group. So the right must
    /// also be sent if only the chat is among the receivers, or the chat would lose a block.
    private mutating func resend(
        _ right: WritingRight, ofUser index: Int, ifChatIsIn receivers: PartitionRange
    ) {
        guard let chat = directChat(of: index, with: right.writer),
            receivers.contains(.inAccounts(chat))
        else { return }
        enqueue(partitions.contains(right.pair.partition) ? .mayWrite(chat, right) : .right(right))
    }

    /// The commands that tell other partitions what this row decides, or ask them whether what it
    /// has learned from them still holds.
    private mutating func statements(of table: Table, at place: Int) -> [CrossPartitionCommand] {
        switch table {
        case .users: return statements(ofUser: place)
        case .chats:
            guard !chats.isFreed(at: place) else { return [] }
            let record = chats[place]
            let host: UserID? = record.owner
            var found = record.members.map {
                CrossPartitionCommand.list(
                    record.chat, for: $0.user, peer: record.peer(of: $0.user),
                    sender: presumedSender(of: record, to: $0.user, host: host))
            }
            let external = apps.externalChats[record.chat]
            if !external.isEmpty {
                let key = UniqueKey(.externalChat, external)
                found.append(.point(key, Pointer(to: record.chat.rawValue)))
            }
            return found
        case .pointers:
            let (key, pointer) = pointers.rows[place]
            guard pointer == .claim else { return [.checkKey(key, of: pointer.id, rival: nil)] }
            // A claim reserves the key while another group creates its owner. The command that
            // would end the reservation may be lost, so the key is freed. If that command still
            // arrives, it can set the pointer.
            pointers[key] = nil
            return []
        }
    }

    /// Who counts as asking a member whose account has lost the chat; nil if it is no chat request.
    ///
    /// Only the account knew whether its user had accepted the chat. So the chat returns as a chat
    /// request, unless the user owns it. Otherwise a stranger's lost request would give that
    /// stranger the user's profile and presence.
    ///
    /// - Parameter host: the chat's owner, if it has one.
    private func presumedSender(of record: ChatRecord, to user: UserID, host: UserID?) -> UserID? {
        guard format.has(.endedCredentials) else { return nil }
        if let peer = record.peer(of: user) { return peer }
        if let host { return host == user ? nil : host }
        return record.members.first { $0.user != user }?.user
    }

    private func statements(ofUser index: Int) -> [CrossPartitionCommand] {
        let (user, state) = (user(at: index), users[index])
        var found: [CrossPartitionCommand] = []
        forEachKey(of: index) { found.append(.point($0, $1)) }
        found += state.chats.map { .listed($0, by: user, marks(of: index)) }
        for other in state.friends.relations.keys {
            found.append(
                user < other
                    ? statement(to: other, about: user) : .checkRelation(of: user, with: other))
        }
        found += state.friends.blocked.map { .endRelation(of: user, with: $0, .removed) }
        found += partners(of: index).map { .right(right(of: $0, inChatWith: index, isNew: false)) }
        return found
    }
}
