internal import Base

// Rules that hold between two commands:
//
// - For each member, joined <= read <= delivered <= head, which is the chat's newest entry. The
//   member's messages in `own`, and the unread mentions, lie after `read`. The number of unread
//   messages is not negative.
// - A member has read all threads up to `threadsRead`. No read position in a single thread is
//   behind that, and `threadsRead` is not ahead of `read`.
// - A chat lists its newest unread messages in `RecentMessages`. Of earlier ones, a member has only
//   sums (`OlderMessages`). These lie after the member's read position, and before that list.
// - A chat's list `readers` has exactly its members, and no former member is among them.
// - A deleted chat has no members, title or settings, and is in `unfreed`. A freed one has no row.
// - The chat lists of users have exactly the chats in which they are members.
// - The totals of the group equal what its chats add up to.
// - The sizes and indexes of attachments agree with their records.
// - No part of an existing attachment is pending deletion, and only flushed parts are copied to the
//   S3 bucket or cold.
extension MessageMachine {
    /// Stops the process if one of the rules above is broken. Slow; for simulations and tests.
    public func checkInvariants() {
        var counted = Totals()
        var membersCount = 0
        for chat in chats.allIDs {
            guard let state = chats.withChat(chat, { state, _ in state }) else {
                unreachable("\(chat) is listed but not found")
            }
            state.checkInvariants(appliedThrough: applied.index)
            invariant(!hasFreed(chat), "the freed chat \(chat) has a row")
            invariant(unfreed.contains(chat) == state.isDeleted, "\(chat) and `unfreed` disagree")
            for user in state.readers {
                invariant(userChats[user].contains(chat), "\(user) does not list \(chat)")
            }
            membersCount += state.members.count
            counted.add(state, isOpen: chats.isOpen(chat))
        }
        invariant(
            userChats.count == membersCount,
            "users list \(userChats.count) chats, and chats have \(membersCount) members")
        invariant(totals == counted, "\(group) counts \(totals) and has \(counted)")
        attachments.checkInvariants()
        uses.checkInvariants()
        checkBucket()
    }
}

extension ChatState {
    fileprivate func checkInvariants(appliedThrough applied: LogIndex) {
        invariant(readers == members.map(\.user), "the readers of \(chat) are not its members")
        invariant(readers.isAscending, "the members of \(chat) are not in order")
        invariant(
            formerMembers.allSatisfy { memberIndex(of: $0) == nil },
            "a member of \(chat) counts as a former one")
        invariant(
            !isDeleted || members.isEmpty && title.isEmpty && groupRules == nil,
            "the deleted chat \(chat) has members, a title or settings")
        invariant(entries.ord <= head.rawValue, "\(chat) has more messages than entries")
        invariant(changedAt <= applied, "\(chat) has changed at \(changedAt), after \(applied)")
        invariant(pins.isAscending && pins.last ?? .zero <= head, "\(chat) has the pins \(pins)")
        invariant(
            changes.count <= membersVersion && changes.last.map { $0 <= head } == true,
            "version \(membersVersion) of \(chat) has the changes \(changes)")
        storedRare?.read { $0.commits.checkInvariants() }
        for member in members { check(member) }
        for member in members { checkThreads(of: member) }
        guard let recent else { return }
        invariant(
            ([recent.completeAfter.seq] + recent.messages.map(\.seq) + [head.next]).isAscending,
            "\(chat) ends at \(head) and has \(recent)")
    }

    private func checkThreads(of member: MemberState) {
        let lowest = recent == nil ? member.read : member.joined
        invariant(
            (lowest...member.read).contains(member.threadsRead)
                && member.threads.map(\.first).isAscending,
            "\(chat) has \(member)")
        for position in [member.main] + member.threads.map(\.position) {
            invariant(
                position.read >= member.threadsRead
                    && ([position.read] + position.mentions + [head.next]).isAscending,
                "\(chat) ends at \(head) and has \(member)")
            guard let older = position.older else { continue }
            invariant(
                position.read < older.last && older.last <= recent?.completeAfter.seq ?? .zero,
                "\(chat) has \(member) and \(String(describing: recent))")
        }
    }

    private func check(_ member: MemberState) {
        invariant(
            .zero < member.joined && member.joined <= member.read
                && member.read <= member.delivered && member.delivered <= head,
            "\(chat) ends at \(head) and has \(member)")
        invariant(
            ([member.read] + member.own.map(\.seq) + [head.next]).isAscending,
            "\(chat) ends at \(head) and has \(member)")
        invariant(
            member.readOrd + UInt64(member.own.count) <= entries.ord,
            "\(chat) has \(entries.ord) messages and \(member)")
    }
}
