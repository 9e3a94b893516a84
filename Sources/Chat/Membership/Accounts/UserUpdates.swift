internal import Base
internal import MembershipWire

/// The latest changes that are private to one user, such as muting a chat. They are kept so that
/// the user's devices can fetch them after being offline.
struct UserUpdates: Sendable {
    private(set) var all: [(index: LogIndex, update: UserUpdate)] = []
    /// Updates up to this log index may have been dropped.
    private(set) var forgottenThrough = LogIndex.zero

    /// The update replaces an earlier one about the same thing. Otherwise a full list drops its
    /// oldest.
    mutating func add(_ update: UserUpdate, at index: LogIndex) {
        if let present = place(of: update.subject) {
            all.remove(at: present)
        } else if all.count == MembershipBounds.updatesMaximum {
            let oldest: LogIndex = all.removeFirst().index
            forget(through: oldest)
        }
        all.reserveOneMore()
        all.append((index, update))
    }

    /// Each kind has its own search, because building and comparing the subject of every stored
    /// update costs several times as much. One command can add updates for thousands of users.
    private func place(of subject: UserUpdate.Subject) -> Int? {
        switch subject {
        case .membership(let chat):
            return firstPlace { if case .left(chat) = $0 { true } else { false } }
        case .friend(let user):
            return firstPlace { if case .friend(user, _) = $0 { true } else { false } }
        case .muted(let chat):
            return firstPlace { if case .muted(chat, _) = $0 { true } else { false } }
        case .settings(let chat):
            return firstPlace { if case .settings(chat, _) = $0 { true } else { false } }
        case .data(let key):
            return firstPlace { if case .data(key, _) = $0 { true } else { false } }
        case .clearing(let chat):
            return firstPlace { if case .uncleared(chat) = $0 { true } else { false } }
        }
    }

    @inline(__always)
    private func firstPlace(where matches: (UserUpdate) -> Bool) -> Int? {
        for place in all.indices where matches(all[place].update) { return place }
        return nil
    }

    /// The updates that say that the user has left one of these chats.
    func departures(from chats: Set<ChatID>) -> [(index: LogIndex, chat: ChatID)] {
        var found: [(index: LogIndex, chat: ChatID)] = []
        for one in all {
            if case .left(let chat) = one.update, chats.contains(chat) {
                found.append((one.index, chat))
            }
        }
        return found
    }

    mutating func removeDepartures(from chats: Set<ChatID>) {
        // Unlike `removeAll`, this gives the memory back.
        all = all.filter { one in
            guard case .left(let chat) = one.update else { return true }
            return !chats.contains(chat)
        }
    }

    /// Records that an update with this index was dropped.
    mutating func forget(through index: LogIndex) {
        forgottenThrough = max(forgottenThrough, index)
    }

    /// The updates and departures after `index`, in order; nil if some may be missing, or if they
    /// are too many for one answer.
    func after(_ index: LogIndex, with freed: FreedDepartures) -> [UserUpdate]? {
        guard index >= forgottenThrough else { return nil }
        var next: Int = all.indices.lowerBound { all[$0].index <= index }
        guard !freed.isEmpty else { return all[next...].map(\.update) }
        var found: [UserUpdate] = []
        for departure in freed.all where departure.index > index {
            while next < all.count, all[next].index <= departure.index {
                found.append(all[next].update)
                next += 1
            }
            found.append(.left(departure.chat))
        }
        for place in next..<all.count { found.append(all[place].update) }
        return found.count <= MembershipBounds.updatesMaximum ? found : nil
    }
}

extension UserUpdates: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(forgottenThrough)
        writer.writeList(all) { $0.write($1.index, $1.update) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        forgottenThrough = try reader.read()
        all = try reader.readList { (reader) throws(DecodeFailure) in
            (index: try reader.read(), update: try reader.read())
        }
        try reader.expect(all.count <= MembershipBounds.updatesMaximum, "updates of a user")
    }
}
