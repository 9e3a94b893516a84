internal import Base
internal import ChatTypes
internal import MembershipWire

// Only the blocker's account records a block. A cross-partition command withdraws the blocked
// user's right to write. It goes first to the partition of the pair, which is that of the user with
// the smaller id, and from there to their direct chat. The pair's partition also creates direct
// chats. So a block and a new chat are ordered by one log, and the later of the two sees the
// earlier.
//
// An `index` is a user's position in `users`. `send` applies a cross-partition command at once, or
// queues it for another membership group. `tell` sends an update to the user's devices, and
// `recount` has the unread counts on their app icons corrected. A group `isDivided` if other
// membership groups have some of the partitions.
extension MembershipMachine {
    /// Blocks `other`, who can then no longer write in the direct chat of the two. That takes
    /// effect when the chat's message group has applied the change.
    mutating func block(
        _ index: Int, _ other: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let user = user(at: index)
        guard other != user, isLiving(other) else { return .refused(.notFound) }
        let isNew = !users[index].friends.hasBlocked(other)
        if isNew {
            guard users[index].friends.blocked.count < MembershipBounds.blockedMaximum else {
                return .refused(.limitReached)
            }
            let isUnknown: Bool = format.has(.privateProfiles) && isStranger(other, to: index)
            send(.endRelation(of: user, with: other, .removed), into: &effects)
            // Remove the friendship from the blocker's account now, so that the devices hear of
            // that before the block. An unblocking is also sent as `removed`, so after the block
            // they would take this update for one.
            store(nil, of: user, with: other, as: .removed, into: &effects)
            users[index].friends.block(other, asStranger: isUnknown)
            tell(index, .friend(other, .blocked), into: &effects)
            recount(.sender(other), for: index, into: &effects)
        }
        return passOnRight(of: other, inChatWith: index, isNew: isNew, into: &effects)
    }

    /// Whether `other` is no friend of the user at `index`, and has sent the user no request. A
    /// block ends the friendship or goes with a decline, and the list of blocks still needs a name.
    private func isStranger(_ other: UserID, to index: Int) -> Bool {
        let relation: FriendRelation? = users[index].friends.relations[other]
        return relation != .friend && relation != .incoming
            && !users[index].settings.values.contains { $0.request?.from == other }
    }

    mutating func unblock(
        _ index: Int, _ other: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let wasBlocked = users[index].friends.hasBlocked(other)
        guard wasBlocked || exists(other) else { return .refused(.notFound) }
        if wasBlocked {
            users[index].friends.unblock(other)
            tell(index, .friend(other, .removed), into: &effects)
            recount(.sender(other), for: index, into: &effects)
        }
        return passOnRight(of: other, inChatWith: index, isNew: wasBlocked, into: &effects)
    }

    /// Whether one of `users` has blocked `actor`.
    func isBlocked(_ actor: UserID, byAnyOf users: some Sequence<UserID>) -> Bool {
        users.contains { has(UserBlock(by: $0, user: actor)) }
    }

    /// Whether the user at `index` accepts messages from `sender` in their direct chat.
    /// - Parameter chat: nil if this group knows of no direct chat of the two.
    func takesMessages(_ index: Int, of sender: UserID, in chat: ChatID?) -> Bool {
        !users[index].friends.hasBlocked(sender)
            && chat.flatMap { users[index].settings[$0]?.request?.isDeclined } != true
            && !(users[index].isDeleted
                && (format.has(.closedChatsOfDeletedAccounts) || restores.isUpgraded))
    }

    /// Whether `writer` may write in the direct chat with the user at `index`.
    func right(of writer: UserID, inChatWith index: Int, isNew: Bool) -> WritingRight {
        let mayWrite = takesMessages(index, of: writer, in: directChat(of: index, with: writer))
        return WritingRight(
            giver: user(at: index), writer: writer, mayWrite: mayWrite, isNew: isNew)
    }

    /// Tells the direct chat of two users whether `user` may write in it.
    /// - Parameter isNew: false for a retry, which waits for the change of the first attempt.
    mutating func passOnRight(
        of user: UserID, inChatWith index: Int, isNew: Bool = true,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        send(.right(right(of: user, inChatWith: index, isNew: isNew)), into: &effects)
    }

    /// Runs in the pair's partition: forwards the right to the pair's direct chat, if there is one.
    mutating func passOn(
        _ right: WritingRight, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let pair = right.pair
        guard let chat = index(of: pair.smaller).flatMap({ directChat(of: $0, with: pair.larger) })
        else { return .recorded }
        return send(.mayWrite(chat, right), into: &effects)
    }

    /// Runs in the chat's partition: puts a changed right into the chat's outbox.
    mutating func enforce(
        _ right: WritingRight, in chat: ChatID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let place = index(of: chat), chats.read(at: place, { $0.kind == .direct }),
            let member = chats.read(at: place, { $0.memberIndex(of: right.writer) })
        else { return .recorded }
        // The flag `unheard` records that the member may not write.
        let marks: MemberMarks = right.mayWrite ? [] : .unheard
        if right.isNew || isDivided && chats[place].members[member].marks != marks {
            chats[place].setMarks(marks, at: member)
            // Roles in direct chats never change. `setRole` only stores this change's version in
            // `roleVersion`, so that a retry can wait for the same change.
            chats[place].setRole(.member, at: member)
            _ = decide(
                .mayWrite(right.writer, right.mayWrite), by: right.giver, in: place, into: &effects)
        }
        return chats.read(at: place) { record in
            record.reply(version: record.members[member].roleVersion, isNew: false)
        }
    }
}

extension MembershipMachine {
    /// Whether the block exists. For a blocker in another membership group, this relies on the
    /// `UserFacts` that the caller has read from that group and put into the command.
    func has(_ block: UserBlock) -> Bool {
        guard let index = index(of: block.by) else { return isTold(.blocking, of: block.by) }
        return users[index].friends.hasBlocked(block.user)
    }
}
