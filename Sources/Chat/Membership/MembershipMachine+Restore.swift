internal import Base
internal import ChatTypes
internal import MembershipWire

// A snapshot leaves out what can be derived from the rest, and reading the snapshot rebuilds it:
// the indexes of names and of direct chats, the owners of push tokens, addresses and linked
// identities, the chat lists, and the set of chats with pending changes.
extension MembershipMachine {
    /// - Parameter isFirst: whether the snapshot has only the fields of format 1.
    mutating func restoreUser(
        from reader: inout ByteReader, isFirst: Bool
    ) throws(DecodeFailure) {
        let state = try UserState(from: &reader, isFirst: isFirst)
        // Revocations are dated by the clock `accountsAge`, so none can be later.
        try reader.expect(state.revoked?.at ?? 0 <= accountsAge, "time of a revocation")
        for device in state.devices.all {
            try reader.expect(device.id.rawValue <= devicesCreated, "\(device.id)")
        }
        let user = user(at: users.count)
        let hasOwnName = enter(state)
        try reader.expect(hasOwnName, "the name of \(user)")
    }

    /// Appends an account that has its id already. Returns false if its name is invalid or taken.
    mutating func enter(_ state: UserState) -> Bool {
        if let name = AccountName(state.name) {
            guard reserve(name) else { return false }
        } else {
            // The only other valid name is the stand-in name of a nameless account, such as `~17`.
            guard state.name == AppState.name(of: user(at: users.count)) else { return false }
            // A deleted account without a name of its own may have been erased. `erasuresCount`
            // need not be exact, but must be above 0 if there was any erasure.
            if state.isDeleted { erasuresCount += 1 }
        }
        users.append(state)
        restorePushOwner(users.count - 1)
        restoreAccessOwner(users.count - 1)
        return true
    }

    mutating func restoreChat(from reader: inout ByteReader) throws(DecodeFailure) {
        var ahead: ByteReader = reader
        if try ahead.read(UInt8.self) == ChatRecords.freedTag {
            reader = ahead
            return enterFreedChat()
        }
        let id = nextChat
        let chat = try ChatRecord(from: &reader, chat: id)
        // A group with only some of the partitions has its users' chat lists in the snapshot.
        for member in chat.members where !isDivided {
            guard let index = index(of: member.user) else {
                throw .invalid(what: "\(member.user) in \(id)", offset: reader.offset)
            }
            users[index].restoreChat(id)
        }
        try reader.expect(chat.kind != .direct || chat.members.count == 2, "members of \(id)")
        let isNew = enter(chat)
        try reader.expect(isNew, "second direct chat \(id)")
    }

    /// Appends a chat that has its id already. Returns false for the second direct chat of a pair.
    mutating func enter(_ chat: ChatRecord) -> Bool {
        guard chat.kind != .direct || reserve(DirectPair(chat)) else { return false }
        if !chat.pending.isEmpty { pendingChats.insert(chat.chat) }
        outboxCount += chat.pending.count
        if chat.isDeleted { erasuresCount += 1 }
        chats.append(chat)
        return true
    }

    mutating func enterFreedChat() {
        erasuresCount += 1
        chats.appendFreed()
    }

    mutating func restoreRevocations() {
        var all: [(index: LogIndex, user: UserID)] = []
        for index in 0..<users.count {
            if let revoked = users[index].revoked {
                all.append((revoked.index, user(at: index)))
            }
        }
        revocations.restore(all)
        forgetRevocations()
    }

    /// Checks that each idempotency key with which a user has created a chat names an existing
    /// chat, and the number (version) of one of its changes. Freed chats and those of other groups
    /// are skipped.
    func checkCreations(_ reader: ByteReader) throws(DecodeFailure) {
        for index in 0..<users.count {
            for creation in users[index].creations
            where holds(creation.chat) && !hasFreed(creation.chat) {
                guard let chat = self.index(of: creation.chat) else {
                    throw .invalid(what: "creation of \(creation.chat)", offset: reader.offset)
                }
                let versions = 1...chats[chat].version
                try reader.expect(
                    versions.contains(creation.version), "creation of \(creation.chat)")
            }
        }
    }
}
