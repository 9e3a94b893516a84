public import Base
internal import ChatTypes
internal import MembershipWire

// Makes the state of a successor in a split (see `GroupEnd`). A group with all partitions can look
// up every user and chat. A successor cannot, so it stores copies of what it needs from other
// groups: the owners of unique keys such as names (`PointerTable`), the other members of direct
// chats, and flags of members such as "bot" (`MemberMarks`). A *divided* group is one that has
// only some of the partitions.
extension MembershipMachine {
    /// The successor shares the records of users and chats with its parent, without copying them.
    /// Only the lookup tables are built anew.
    public func successor(_ share: GroupShare) -> MembershipMachine {
        // The upgrade to format 3 needs the whole state. It runs with the first command of that
        // format, so it may still be due.
        var (upgraded, effects) = (self, [MembershipEffect]())
        upgraded.upgradeIfDue(into: &effects)
        return upgraded.reduced(to: share.partitions, as: share.group)
    }

    private func reduced(to range: PartitionRange, as group: ReplicaGroupID) -> MembershipMachine {
        var next = MembershipMachine(group: group, continuing: self)
        next.partitions = range
        (next.version, next.apps) = (MembershipSnapshot.accountsVersion, apps.kept(by: range))
        (next.crossPartitionQueue, next.trails) = (
            crossPartitionQueue.kept(by: range, of: partitions), trails.kept(by: range)
        )
        next.names.reserve(users.count * range.count / partitions.count)
        for place in 0..<pointers.rows.count
        where range.contains(pointers.rows[place].key.partition) {
            next.pointers[pointers.rows[place].key] = pointers.rows[place].pointer
        }
        // These map indexes in `users` and `chats` to ids. New ids go on from the parent's.
        next.restores.users = Numbering(in: range, from: user(at: users.count).rawValue)
        next.restores.chats = Numbering(in: range, from: nextChat.rawValue)
        // Few accounts are bots or disabled. Collecting them first saves a search among all users
        // for most members of group chats.
        let marked = Set((0..<users.count).filter { !marks(of: $0).isEmpty }.map(user(at:)))
        for index in 0..<users.count { pass(user: index, to: &next) }
        for index in 0..<chats.count { pass(chat: index, marked: marked, to: &next) }
        for (user, chat) in unfinishedDeletions where range.contains(.inAccounts(user)) {
            next.unfinishedDeletions[user] = chat
        }
        next.restoreRevocations()
        return next
    }

    /// Gives the successor this account if it is in its partitions, and otherwise pointers for
    /// those of the account's keys that are.
    private func pass(user index: Int, to next: inout MembershipMachine) {
        let user = user(at: index)
        guard next.partitions.contains(.inAccounts(user)) else {
            return forEachKey(of: index) {
                if next.partitions.contains($0.partition) { next.pointers[$0] = $1 }
            }
        }
        next.restores.users.keep(user.rawValue)
        let hasOwnName = next.enter(users[index])
        invariant(hasOwnName, "\(user) has the name of another account")
    }

    /// Gives the successor this chat if it is in its partitions, and otherwise what it must know
    /// about the chat. `marked` are the users who are bots or disabled.
    private func pass(chat index: Int, marked: Set<UserID>, to next: inout MembershipMachine) {
        let chat = ChatID(restores.chats.id(at: index))
        guard !chats.isFreed(at: index) else {
            if next.partitions.contains(.inAccounts(chat)) {
                next.restores.chats.keep(chat.rawValue)
                next.enterFreedChat()
            }
            return
        }
        guard next.partitions.contains(.inAccounts(chat)) else {
            let key = UniqueKey(.externalChat, apps.externalChats[chat])
            if !key.bytes.isEmpty, next.decides(key) {
                next.pointers[key] = Pointer(to: chat.rawValue)
            }
            if chats[index].kind == .direct { next.recordDirectElsewhere(chats[index]) }
            return
        }
        var record = chats[index]
        for (place, member) in chats[index].members.enumerated()
        where record.kind == .direct || !member.marks.isEmpty || marked.contains(member.user) {
            let marks = self.marks(of: member, in: record)
            if marks != member.marks { record.setMarks(marks, at: place) }
        }
        next.restores.chats.keep(chat.rawValue)
        let isNew = next.enter(record)
        invariant(isNew, "\(chat) is the second direct chat of its members")
    }

    private mutating func recordDirectElsewhere(_ record: ChatRecord) {
        for member in record.members where holds(member.user) {
            guard let index = index(of: member.user), users[index].isListed(record.chat),
                let peer = record.peer(of: member.user)
            else { continue }
            users[index].directsElsewhere[peer] = record.chat
        }
    }

    // MARK: Snapshots

    /// The first byte of a divided group's snapshot. No snapshot version has this number, so a
    /// reader can tell such a snapshot from that of a group with all partitions.
    static let dividedTag: UInt8 = 98

    /// Reads the prefix of a `DividedSnapshot`, and returns the ids of its users and chats. Nil for
    /// a group with all partitions, whose snapshot has no such prefix.
    mutating func restoreDivision(
        from reader: inout ByteReader
    ) throws(DecodeFailure) -> (users: Numbering, chats: Numbering)? {
        var rest = reader
        guard try rest.read(UInt8.self) == Self.dividedTag else { return nil }
        partitions = try rest.readPartitions()
        try rest.expect(isDivided, "a successor with all partitions")
        let ids = (try Numbering(&rest, in: partitions), try Numbering(&rest, in: partitions))
        (pointers, crossPartitionQueue, trails, knowsOfErasure) = try rest.readFields()
        // The snapshot says only whether there was any erasure, and not how many.
        erasuresCount = knowsOfErasure ? 1 : 0
        reader = rest
        return ids
    }

    /// Reads the end of a `DividedSnapshot`: the chat lists and the `MemberMarks`. A divided group
    /// cannot derive these, because the chats and users may be in other groups.
    mutating func restoreCopies(from reader: inout ByteReader) throws(DecodeFailure) {
        try reader.expect(
            restores.users.hasIDs(for: users.count) && restores.chats.hasIDs(for: chats.count),
            "number of ids")
        for index in 0..<users.count { try users[index].readCopies(from: &reader) }
        for index in chats.keptPlaces {
            for place in 0..<chats[index].members.count {
                chats[index].setMarks(try reader.read(), at: place)
            }
        }
    }
}
