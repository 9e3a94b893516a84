import Base
public import MembershipWire

/// A change in a membership group that may need a push notification: a friend request, or a setting
/// or block that changes the user's unread count (`counting`).
public enum AccountNews: Sendable {
    case friendRequest(FriendRequest)
    case counting(CountingChange)

    var time: WallTime {
        switch self {
        case .friendRequest(let request): request.time
        case .counting(let change): change.time
        }
    }
}
