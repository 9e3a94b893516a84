public import Base
public import MembershipWire
public import MessageWire

extension ShownChats {
    /// What message groups must know of the user's account to count unread messages.
    ///
    /// - Parameter uncounted: the chats that the totals leave out, ascending.
    public init(_ account: UserChatList, of user: UserID, except uncounted: [ChatID] = []) {
        self.init(
            CountedChats(user: user, except: uncounted), cleared: account.cleared,
            blocked: account.blocked)
    }
}
