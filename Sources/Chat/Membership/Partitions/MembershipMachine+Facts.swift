internal import Base
internal import MembershipWire

// A command reads the users of this group from the state, and the others from its facts. A user
// without facts counts as missing, so the command is refused. `apply` then asks for the facts.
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

    func isLiving(_ user: UserID) -> Bool { living(user) != nil || isTold(.living, of: user) }

    /// Whether the command says this of a user of another group.
    func isTold(_ mark: UserFacts.Marks, of user: UserID) -> Bool {
        context.facts(of: user)?.marks.contains(mark) == true && !holds(user)
    }

    /// Whether the pair's larger user may have blocked the smaller one since the facts were read.
    ///
    /// Each block sends a note to the pair. If that note arrives after a direct chat was created,
    /// it finds the chat and ends the right to write. If it arrives between the reading of the
    /// facts and the command, it finds no chat, and the facts do not show the block. So the facts
    /// are read again whenever a newer note from the larger user's partition has been applied here.
    /// That needs no copy of the block in this group.
    func mayMissBlock(in pair: DirectPair) -> Bool {
        guard !holds(pair.larger), let facts = context.facts(of: pair.larger) else { return false }
        return crossPartitionQueue.applied[.inAccounts(pair.larger)] ?? 0 > facts.lastCommandNumber
    }
}
