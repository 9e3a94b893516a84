internal import Base

/// Which chats of this group users have left, so that devices that were offline can be told.
///
/// Snapshots do not contain it. Loading a snapshot rebuilds it from each chat's former members, and
/// gives each departure the log index of the chat's newest entry. That index may be too high, which
/// at worst tells a device of a departure twice.
struct Departures: Sendable {
    private struct Departure: Sendable {
        let chat: ChatID
        let index: LogIndex
    }

    /// The most departures that are kept for one user. Older ones are forgotten.
    static let chatsMaximum = 256

    /// The oldest first.
    private var byUser = HashTable<UserID, [Departure]>()

    mutating func add(_ chat: ChatID, of user: UserID, at index: LogIndex) {
        remove(chat, of: user)
        byUser[user, default: []].append(Departure(chat: chat, index: index))
        if byUser[user]?.count ?? 0 > Self.chatsMaximum { byUser[user]?.removeFirst() }
    }

    /// Call it when the user is a member again.
    mutating func remove(_ chat: ChatID, of user: UserID) {
        guard let known = byUser[user], known.contains(where: { $0.chat == chat }) else { return }
        let left = known.filter { $0.chat != chat }
        byUser[user] = left.isEmpty ? nil : left
    }

    /// The chats that `user` has left after `index`, ascending.
    func chats(leftBy user: UserID, after index: LogIndex) -> [ChatID] {
        (byUser[user] ?? []).filter { $0.index > index }.map(\.chat).sorted()
    }
}
