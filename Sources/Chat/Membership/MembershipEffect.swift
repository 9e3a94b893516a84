public import Base
public import ChatTypes
public import MembershipWire

/// What an applied command means outside the state.
public enum MembershipEffect: Hashable, Sendable {
    /// For the leader, which sends the change to the chat's message group. Only one change of a
    /// chat has this effect at a time; the next one follows when the message group has applied it.
    case outbox(MembershipChange)
    /// `chat` was added to the chat list of `user`, or removed from it.
    case listChanged(user: UserID, chat: ChatID, isAdded: Bool)
    /// Something has changed for one user, such as a chat's muting. All of that user's devices are
    /// told.
    case updated(UserID, UserUpdate)
    /// The recipient's devices should get a notification.
    case friendRequested(FriendRequest)
    /// A user has changed which messages count as unread, for example by muting a chat. So the
    /// badges on that user's app icons may be wrong now.
    case countingChanged(CountingChange)
    /// Something has happened that matters for the account's security, such as a new password. The
    /// user's connected log-ins are told, except the one that has caused it.
    case accountChanged(UserID, AccountEvent, except: LogInID?)
    /// Tokens are invalid. All nodes must know it before the caller is answered.
    case revoked(Revocation)
    /// The tokens of all users are invalid. All nodes must know it before the caller is answered.
    case tokensVoided
    /// The listed users may have gained or lost the right to see the presence of the user `of`.
    case audienceChanged(of: UserID, [UserID])
    /// For the leader: cross-partition commands wait to be sent to this partition of another group.
    case commandQueued(PartitionID)
}
