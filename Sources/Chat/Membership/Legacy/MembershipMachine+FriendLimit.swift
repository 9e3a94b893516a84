internal import Base
internal import MembershipWire

extension MembershipMachine {
    /// The rule before `Feature.separateFriendRequestLimit`: incoming friend requests count towards
    /// the user's limit of friends.
    func isFullOfRelations(_ user: UserID) -> Bool {
        guard let index: Int = index(of: user) else { return false }
        return users[index].friends.relations.count >= MembershipBounds.friendsMaximum
    }
}
