public import Base

extension MessageMachine {
    public func answer(_ query: Bytes) -> Bytes {
        let decoded: MessageQuery
        do throws(DecodeFailure) {
            decoded = try MessageQuery(decoding: query)
        } catch {
            return MessageAnswer.refused(.undecodable).encoded()
        }
        return answer(decoded).encoded()
    }

    public func answer(_ query: MessageQuery) -> MessageAnswer {
        guard isHere(query) else { return .refused(.notHere) }
        switch query {
        case .page, .search, .entries: return reading(for: query)?.answer ?? .refused(.notFound)
        case .row(let chat, let user):
            guard let (state, member) = find(chat, of: user) else { return .refused(.notFound) }
            return .list(index: applied.index, [state.row(for: member)], isDone: true)
        case .start(let chat, let user):
            guard let (state, member) = find(chat, of: user) else { return .refused(.notFound) }
            let before = SequenceNumber(state.lowestReadable(by: member).rawValue - 1)
            return .start(
                before.next, digestBefore: before == .zero ? 0 : state.entries.digest(at: before))
        case .totals(let users): return .totals(users.map { totals(of: $0) { _, _ in } })
        case .backlog(let reader, let last, let except):
            return backlog(of: reader, after: last, except: except)
        case .unread(let spans):
            return .unread(spans.flatMap { find($0.chat)?.unreadMessages(in: $0) ?? [] })
        case .heads(let user, let chats, let since):
            return .heads(index: applied.index, heads(of: user, chats, since: since))
        case .members(let chat, let user):
            guard let (state, _) = find(chat, of: user) else { return .refused(.notFound) }
            return .members(version: state.membersVersion, state.memberList)
        case .positions(let chat, let user):
            guard let (state, _) = find(chat, of: user) else { return .refused(.notFound) }
            return .positions(state.positions(except: user))
        case .describe(let chat):
            guard let state = find(chat) else { return .refused(.notFound) }
            return .description(state.description)
        case .counts: return countsAnswer
        case .list(let user, let since, let before, let limit, let uncounted):
            return list(
                of: CountedChats(user: user, except: uncounted), since: since, before: before,
                limit: limit)
        case .updates(let user, let since, let after):
            return updates(for: user, since: since, after: after)
        case .recipients(let chat, let user, let users):
            guard let (state, member) = find(chat, of: user) else { return .refused(.notFound) }
            guard state.members[member].mayWrite else { return .refused(.notAllowed) }
            guard let users else { return .recipients(state.audience) }
            return .recipients(Set(users).sorted().filter { state.memberIndex(of: $0) != nil })
        }
    }

    private func isHere(_ query: MessageQuery) -> Bool {
        if case .heads(_, let chats, _) = query { return chats.allSatisfy(isHere) }
        return query.chat.map(isHere) ?? true
    }

    private func heads(of user: UserID, _ chats: [ChatID], since: LogIndex) -> [ChatHead] {
        var heads: [ChatHead] = []
        for chat in chats {
            guard let (state, member) = find(chat, of: user),
                max(state.changedAt, state.members[member].changedAt) > since
            else { continue }
            heads.append(state.head(for: member))
        }
        return heads
    }

    /// - Precondition: the entry exists.
    func encodeEntry(of chat: ChatID, at seq: SequenceNumber, into writer: inout ByteWriter) {
        let partition = Int(PartitionID.of(chat: chat).rawValue)
        guard let slot = partitions[partition].slot(of: chat) else {
            unreachable("\(chat) has an entry but is not in this group")
        }
        // Encoded in place, because a copy of the chat would cost more than the entry.
        partitions[partition].chats[slot].entries.encodeEntry(at: seq, into: &writer)
    }

    func find(_ chat: ChatID) -> ChatState? {
        let partition = Int(PartitionID.of(chat: chat).rawValue)
        guard let slot = partitions[partition].slot(of: chat) else { return nil }
        return partitions[partition].chats[slot]
    }

    /// Nil if the chat does not exist or `user` is no member. Users cannot tell these apart.
    func find(_ chat: ChatID, of user: UserID) -> (ChatState, member: Int)? {
        guard let state = find(chat), let member = state.memberIndex(of: user) else { return nil }
        return (state, member)
    }

    /// Like `find`, but lends the chat: a copy costs more than most reads.
    func withChat<Result>(
        _ chat: ChatID, of user: UserID, _ body: (borrowing ChatState, _ member: Int) -> Result?
    ) -> Result? {
        let partition = Int(PartitionID.of(chat: chat).rawValue)
        guard let slot = partitions[partition].slot(of: chat) else { return nil }
        return partitions[partition].chats.withUnsafeBufferPointer { chats in
            guard let state = chats.baseAddress?.advanced(by: slot),
                let member = state.pointee.memberIndex(of: user)
            else { return nil }
            return body(state.pointee, member)
        }
    }
}
