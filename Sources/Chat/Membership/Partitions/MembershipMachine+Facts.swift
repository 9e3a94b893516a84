internal import Base
internal import MembershipWire

// A command cannot ask another membership group while it is applied. So it reads the users of this
// group from the state, and all others from the `UserFacts` that it carries. These *facts* are what
// a user's own group answered before the command was proposed, such as whether the account exists
// or has blocked the sender. A user without facts counts as missing, so the command is refused.
// `apply` turns that refusal into the reply `again`, and the caller then asks for the facts and
// sends the command again.
extension MembershipMachine {
    func facts(for question: UserQuestion) -> UserFacts {
        var facts = UserFacts(question.user, lastCommandNumber: crossPartitionQueue.lastNumber)
        guard let index = index(of: question.user) else { return facts }
        let (sender, friends) = (question.sender, users[index].friends)
        let chat = directChat(of: index, with: sender)
        let found: [(UserFacts.Marks, Bool)] = [
            (.exists, true), (.living, !users[index].isDeleted),
            (.blocking, friends.hasBlocked(sender)),
            (
                .declinedChat,
                chat.flatMap { users[index].settings[$0]?.request?.isDeclined } == true
            ),
            (.fullOfChats, !hasRoom(index)),
            (.fullOfFriends, friends.isFull),
            (.fullOfFriendRequests, friends.incomingCount >= RequestBound.friendships.maximum),
        ]
        for (mark, holds) in found where holds { facts.marks.insert(mark) }
        facts.needsConsent = needsConsent(index, from: sender)
        facts.refusalOfRequest = lastingRefusal(ofRequestTo: index, from: sender)
        facts.declined = users[index].privacy.timeOfDecline(sender)
        return facts
    }

    /// The facts about any user: from the state if the user is in this group, else from the
    /// command.
    func facts(of user: UserID, about sender: UserID) -> UserFacts {
        holds(user)
            ? facts(for: UserQuestion(user, about: sender))
            : context.facts(of: user) ?? UserFacts(user, lastCommandNumber: 0)
    }

    func exists(_ user: UserID) -> Bool { index(of: user) != nil || isTold(.exists, of: user) }

    /// Whether the account exists and is not deleted.
    func isLiving(_ user: UserID) -> Bool { living(user) != nil || isTold(.living, of: user) }

    /// Whether the command's facts have this flag set for a user of another group.
    func isTold(_ mark: UserFacts.Marks, of user: UserID) -> Bool {
        context.facts(of: user)?.marks.contains(mark) == true && !holds(user)
    }

    /// Whether the user with the larger id may have blocked the other user since the facts were
    /// read.
    ///
    /// A pair's direct chat is created by the partition of the user with the smaller id. Each block
    /// sends a cross-partition command there. If that command arrives after a direct chat was
    /// created, it finds the chat and ends the right to write. But if it arrives between the
    /// reading of the facts and the creation, it finds no chat, and the facts do not show the
    /// block. So the facts are read again whenever a newer command from the larger user's partition
    /// has been applied here. That needs no copy of the block in this group.
    func mayMissBlock(in pair: DirectPair) -> Bool {
        guard !holds(pair.larger), let facts = context.facts(of: pair.larger) else { return false }
        return crossPartitionQueue.applied[.inAccounts(pair.larger)] ?? 0 > facts.lastCommandNumber
    }
}
