internal import Base

// When users were seen last, and who may know.
extension MembershipMachine {
    /// The latest command counts, not the latest time: a clock may have been ahead.
    mutating func record(_ list: [LastSeen]) -> MembershipReply {
        guard list.count <= LastSeen.usersMaximum else { return .refused(.limitReached) }
        for seen in list {
            guard let index = index(of: seen.user), !users[index].isDeleted else { continue }
            users[index].lastSeenMinute = seen.minute
        }
        return .recorded
    }

    /// Those of `wanted` who are friends or direct chat partners of `watcher`, and have not blocked
    /// this user.
    func visible(_ wanted: [UserID], to watcher: UserID) -> [LastSeen] {
        wanted.prefix(LastSeen.usersMaximum).compactMap { user in
            guard let index = index(of: user), !users[index].isDeleted,
                !users[index].friends.hasBlocked(watcher)
            else { return nil }
            let isKnown =
                users[index].friends.relations[watcher] == .friend
                || self.index(of: DirectPair(user, watcher)) != nil
            return isKnown ? LastSeen(user, minute: users[index].lastSeenMinute) : nil
        }
    }
}
