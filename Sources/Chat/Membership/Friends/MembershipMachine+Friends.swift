internal import Base
internal import ChatTypes
internal import MembershipWire

// Friendships. For each pair of users, the partition of the user with the smaller id decides, in
// that user's account. Cross-partition commands tell both users.
//
// `facts` reads what a user's account says about another user, such as a block or a reached limit.
// Its `marks` are yes-or-no flags. For a user of another membership group, the call has read these
// facts beforehand, and the command carries them.
extension MembershipMachine {
    mutating func change(
        _ change: AccountCommand.Change, of user: UserID, with other: UserID,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard isLiving(user), exists(other) else { return .refused(.notFound) }
        if case .removeFriend = change {
            endRelation(of: user, with: other, as: .removed, into: &effects)
            return .recorded
        }
        guard other != user, isLiving(other) else { return .refused(.notFound) }
        switch (change, relation(of: user, with: other)) {
        case (.requestFriend, .friend): return .refused(.alreadyFriends)
        case (.requestFriend, .incoming), (.acceptFriend, .incoming):
            return accept(other, by: user, into: &effects)
        case (.requestFriend, nil): return request(other, by: user, into: &effects)
        case (.acceptFriend, nil), (.acceptFriend, .outgoing): return .refused(.notFound)
        case (.declineFriend, .incoming):
            endRelation(of: user, with: other, as: .declined, into: &effects)
            return .recorded
        case (.declineFriend, .some): return .refused(.notAllowed)
        default: return .recorded
        }
    }

    private func relation(of user: UserID, with other: UserID) -> FriendRelation? {
        let pair = DirectPair(user, other)
        let decided = index(of: pair.smaller).flatMap { users[$0].friends.relations[pair.larger] }
        return user == pair.smaller ? decided : decided?.mirrored
    }

    private mutating func request(
        _ other: UserID, by user: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        // If a block may have come since the facts were read, the call must read them again.
        guard !mayMissBlock(in: DirectPair(user, other)) else { return .partition(.again) }
        let recipient = facts(of: other, about: user)
        let (own, theirs) = (facts(of: user, about: other).marks, recipient.marks)
        guard own.union(theirs).isDisjoint(with: .blocking),
            !recipient.hasDeclined(at: applied.time)
        else { return .refused(.notAllowed) }
        if !format.has(.separateFriendRequestLimit),
            isFullOfRelations(user) || isFullOfRelations(other)
        {
            return .refused(.limitReached)
        }
        guard !own.contains(.fullOfFriends) else { return .refused(.limitReached) }
        guard !theirs.contains(.fullOfFriendRequests) else {
            return .refused(.tooManyRequests(to: other, .friendships))
        }
        setRelation(of: user, with: other, to: .outgoing, as: .sent, into: &effects)
        return .recorded
    }

    private mutating func accept(
        _ other: UserID, by user: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !facts(of: user, about: other).marks.contains(.fullOfFriends) else {
            return .refused(.limitReached)
        }
        let direct = index(of: DirectPair(user, other))
        let version = direct.map { chats[$0].version }
        setRelation(of: user, with: other, to: .friend, as: .accepted, into: &effects)
        // A friendship also accepts their direct chat if that was declined. The call then waits
        // until both can write in it.
        guard let direct, chats[direct].version != version else { return .recorded }
        return chats[direct].reply(version: chats[direct].version, isNew: false)
    }

    /// Ends a friendship or a friend request, if there is one. Only a friend request can be
    /// declined.
    mutating func endRelation(
        of user: UserID, with other: UserID, as change: FriendChange,
        into effects: inout [MembershipEffect]
    ) {
        guard let relation = relation(of: user, with: other),
            change != .declined || relation == .incoming
        else { return }
        setRelation(of: user, with: other, to: nil, as: change, into: &effects)
        if change == .declined, format.has(.rememberedDeclines) {
            send(.declined(by: user, sender: other), into: &effects)
        }
    }

    private mutating func setRelation(
        of user: UserID, with other: UserID, to relation: FriendRelation?, as change: FriendChange,
        into effects: inout [MembershipEffect]
    ) {
        send(.relation(of: user, with: other, relation, change), into: &effects)
        let told = change == .sent ? .requested : change
        send(.relation(of: other, with: user, relation?.mirrored, told), into: &effects)
    }

    /// The command that tells a user's account the relation as the pair's partition has it.
    func statement(to user: UserID, about other: UserID) -> CrossPartitionCommand {
        let relation = relation(of: user, with: other)
        let change: FriendChange =
            switch relation {
            case .friend: .accepted
            case .incoming: .requested
            case .outgoing: .sent
            case nil: .removed
            }
        return .relation(of: user, with: other, relation, change)
    }

    /// Stores in a user's account what the pair's partition has decided.
    mutating func store(
        _ relation: FriendRelation?, of user: UserID, with other: UserID, as change: FriendChange,
        into effects: inout [MembershipEffect]
    ) {
        let index = living(user)
        let present = index.flatMap { users[$0].friends.relations[other] }
        guard relation != present else { return }
        guard let index, present != nil || !users[index].friends.isOverfull,
            relation == nil || !users[index].friends.hasBlocked(other)
        else {
            // Since the call checked the account, it was deleted, has filled its list, or has
            // blocked the other user. So the decision is undone.
            enqueue(.endRelation(of: user, with: other, .removed))
            return
        }
        users[index].friends.relations[other] = relation
        tell(index, .friend(other, change), into: &effects)
        if relation == .friend, format.has(.friendshipAcceptsRequests) {
            acceptAll(of: other, to: index, into: &effects)
        }
        guard relation == .incoming, format.has(.requestNotifications) else { return }
        if users[index].privacy.takeFriendRequest(from: other, at: applied.time) {
            effects.append(.friendRequested(FriendRequest(from: other, to: user, at: applied.time)))
        }
    }
}
