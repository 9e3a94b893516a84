internal import Base
internal import MembershipWire

extension MembershipMachine {
    /// Without `Feature.separateFriendRequestLimit`, the requests of others take the user's room.
    func isFullOfRelations(_ user: UserID) -> Bool {
        guard let index: Int = index(of: user) else { return false }
        return users[index].friends.relations.count >= MembershipBounds.friendsMaximum
    }
}
