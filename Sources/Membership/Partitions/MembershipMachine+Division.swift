public import Base
internal import ChatTypes

// Makes the state of a successor, and stores what a group with all partitions derives.
extension MembershipMachine {
    public func snapshot(of partitions: PartitionRange) -> any MachineSnapshot {
        SuccessorSnapshot(parent: self, partitions: partitions)
    }

    /// Only good for a snapshot: it lacks the tables that a restore builds.
    fileprivate func successor(with range: PartitionRange) -> MembershipMachine {
        var next = self
        next.partitions = range
        (next.version, next.apps) = (MembershipSnapshot.accountsVersion, apps.kept(by: range))
        (next.notes, next.trails) = (notes.kept(by: range, of: partitions), trails.kept(by: range))
        (next.users, next.chats, next.pointers) = (ChunkedArray(), ChunkedArray(), PointerTable())
        for place in 0..<pointers.rows.count
        where range.contains(pointers.rows[place].key.partition) {
            next.pointers[pointers.rows[place].key] = pointers.rows[place].pointer
        }
        next.restores.users = Numbering(in: range, from: user(at: users.count).rawValue)
        next.restores.chats = Numbering(in: range, from: nextChat.rawValue)
        for index in 0..<users.count { pass(user: index, to: &next) }
        for index in 0..<chats.count { pass(chat: index, to: &next) }
        return next
    }

    private func pass(user index: Int, to next: inout MembershipMachine) {
        let user = user(at: index)
        guard next.holds(user) else {
            return forEachKey(of: index) { if next.decides($0) { next.pointers[$0] = $1 } }
        }
        var state = users[index]
        for chat in state.chats where !next.holds(chat) {
            guard let peer = self.index(of: chat).flatMap({ chats[$0].peer(of: user) }) else {
                continue
            }
            state.directsElsewhere[peer] = chat
        }
        next.restores.users.keep(user.rawValue)
        next.users.append(state)
    }

    private func pass(chat index: Int, to next: inout MembershipMachine) {
        let chat = chats[index].chat
        guard next.holds(chat) else {
            let key = UniqueKey(.externalChat, apps.externalChats[chat])
            if !key.bytes.isEmpty, next.decides(key) {
                next.pointers[key] = Pointer(to: chat.rawValue)
            }
            return
        }
        var record = chats[index]
        for place in record.members.indices {
            let marks = self.marks(of: record.members[place], in: record)
            if marks != record.members[place].marks { record.setMarks(marks, at: place) }
        }
        next.restores.chats.keep(chat.rawValue)
        next.chats.append(record)
    }

    // MARK: Snapshots

    /// No version of a snapshot has this number.
    fileprivate static let dividedTag: UInt8 = 98

    /// Reads what stands before the state of a divided group, and returns the ids of its users and
    /// chats. Nil for a group with all partitions.
    mutating func restoreDivision(
        from reader: inout ByteReader
    ) throws(DecodeFailure) -> (users: Numbering, chats: Numbering)? {
        var rest = reader
        guard try rest.read(UInt8.self) == Self.dividedTag else { return nil }
        partitions = try rest.readPartitions()
        try rest.expect(isDivided, "a successor with all partitions")
        let ids = (try Numbering(&rest, in: partitions), try Numbering(&rest, in: partitions))
        (pointers, notes, trails, knowsOfErasure) = try rest.readFields()
        erasuresCount = knowsOfErasure ? 1 : 0
        reader = rest
        return ids
    }

    /// Reads what stands after it: what follows from chats and users that other groups may have.
    mutating func restoreCopies(from reader: inout ByteReader) throws(DecodeFailure) {
        try reader.expect(
            restores.users.hasIDs(for: users.count) && restores.chats.hasIDs(for: chats.count),
            "number of ids")
        for index in 0..<users.count { try users[index].readCopies(from: &reader) }
        for index in 0..<chats.count {
            for place in 0..<chats[index].members.count {
                chats[index].setMarks(try reader.read(), at: place)
            }
        }
    }
}

private struct SuccessorSnapshot: MachineSnapshot {
    let parent: MembershipMachine
    let partitions: PartitionRange

    func encode() -> Bytes {
        // The rules of format 3 need the whole state, and no command may have applied them yet.
        var (upgraded, effects) = (parent, [MembershipEffect]())
        upgraded.upgradeIfDue(into: &effects)
        return upgraded.successor(with: partitions).snapshot.encode()
    }
}

/// The state of a group that has some of the partitions.
struct DividedSnapshot: MachineSnapshot {
    private let partitions: PartitionRange
    private let ids: (users: Numbering, chats: Numbering)
    private let pointers: ChunkedArray<(key: UniqueKey, pointer: Pointer)>
    private let notes: NoteQueue
    private let trails: Trails
    private let hasErased: Bool
    private let users: ChunkedArray<UserState>
    private let chats: ChunkedArray<ChatRecord>
    private let state: any MachineSnapshot

    init(_ machine: MembershipMachine, around state: any MachineSnapshot) {
        (partitions, ids) = (machine.partitions, (machine.restores.users, machine.restores.chats))
        (pointers, notes, trails) = (machine.pointers.rows, machine.notes, machine.trails)
        (hasErased, users, chats) = (machine.knowsOfErasure, machine.users, machine.chats)
        self.state = state
    }

    func encode() -> Bytes {
        let middle = state.encode()
        var writer = ByteWriter(reserving: middle.count + middle.count / 2)
        writer.write(MembershipMachine.dividedTag, partitions.lowerBound, partitions.upperBound)
        ids.users.encodeTable(into: &writer)
        ids.chats.encodeTable(into: &writer)
        PointerTable.encode(pointers, into: &writer)
        writer.write(notes, trails, hasErased)
        writer.writeRaw(middle)
        for index in 0..<users.count { users[index].encodeCopies(into: &writer) }
        for index in 0..<chats.count {
            for member in chats[index].members { writer.write(member.marks) }
        }
        return writer.take()
    }
}
