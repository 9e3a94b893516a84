internal import Base
internal import MembershipWire

// Answers the queries that a call needs if there are several membership groups.
extension MembershipMachine {
    /// All chats of a bot may not fit into an answer, so it has only as many as a person can have.
    private func chatsForAnswer(of index: Int) -> [ChatID] {
        let all: [ChatID] = users[index].boundedChats
        return hasBotLimits(index) ? Array(all.suffix(MembershipBounds.chatSettingsMaximum)) : all
    }

    func answer(partition query: PartitionQuery) -> MembershipAnswer {
        switch query {
        case .timeline: .timeline(restores.timeline)
        case .facts(let questions): .partition(.facts(questions.map(facts(for:))))
        case .progress(let consequences): .partition(progress(of: consequences))
        case .chats(let user):
            .partition(.chats(index(of: user).map(chatsForAnswer(of:)) ?? []))
        case .group(let candidates, let members, let isSealed):
            .partition(.group(group(among: candidates, of: members, isSealed: isSealed).map(found)))
        case .blockers(let user, let others):
            .users(others.filter { has(UserBlock(by: $0, user: user)) })
        case .subject(let user, let key): .app(.key(key, subject(user)))
        case .fullList(let lists): .partition(firstFullList(among: lists))
        case .deleted(let wanted):
            .users(wanted.filter { user in index(of: user).map { users[$0].isDeleted } == true })
        case .openChats(let wanted, let user): .partition(answer(openChatsAmong: wanted, to: user))
        }
    }

    private func answer(openChatsAmong wanted: [ChatID], to user: UserID) -> PartitionAnswer {
        let (open, admins): ([ChatID], [UserID]) = openChats(among: wanted, to: user)
        return .openChats(open, admins: admins)
    }

    /// Consequences are the work that a command has started: cross-partition commands, and changes
    /// in the outbox. This returns those that are not done yet, and those of other groups'
    /// partitions. A cross-partition command that was applied here is replaced by the further work
    /// that it has caused. `trails` records that work, and the command's reply.
    private func progress(of consequences: [Consequence]) -> PartitionAnswer {
        var (open, left) = (consequences, [Consequence]())
        var reply: MembershipReply?
        while let next = open.popLast() {
            guard partitions.contains(next.partition) else {
                left.append(next)
                continue
            }
            switch next {
            case .change(let chat, let version):
                guard let index = index(of: chat) else { continue }
                // `delivered` has one element for each version that the message group has applied.
                if UInt64(chats[index].delivered.count) < min(version, chats[index].version) {
                    left.append(next)
                }
            case .crossPartitionCommands(let sender, _, _, let last)
            where crossPartitionQueue.applied[sender] ?? 0 < last:
                left.append(next)
            case .crossPartitionCommands(let sender, let receiver, let first, let last):
                for trail in trails.of(sender, receiver, first: first, last: last) {
                    open += trail.consequences
                    reply = reply ?? trail.reply
                }
            }
        }
        return .progress(left: left, reply: reply)
    }
}
