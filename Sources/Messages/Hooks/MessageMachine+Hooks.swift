internal import Base

// What the readers of hooks ask.
extension MessageMachine {
    private static let spansMaximum = 2_048
    /// A backlog ends with the chat that reaches this many members, since each may be notified.
    private static let spanMembersMaximum = 8_192

    func backlog(of reader: Bytes, after last: ChatID, except: [ChatID]) -> MessageAnswer {
        guard let behind = hooks.chats(of: reader, after: last, limit: Self.spansMaximum) else {
            return .refused(.notFound)
        }
        var spans: [ChatSpan] = []
        var members = 0
        for (chat, done) in behind where members < Self.spanMembersMaximum && !except.contains(chat)
        {
            guard let state = find(chat) else { continue }
            members += state.members.count
            spans.append(ChatSpan(chat: chat, after: done, through: state.head))
        }
        return .backlog(spans)
    }
}

extension ChatState {
    /// One for each member who has not read the span.
    func unreadMessages(in span: ChatSpan) -> [UnreadMessage] {
        let (last, newest) = (lastMessage(upTo: min(span.through, head)), lastMessage(upTo: head))
        return members.compactMap { member in
            guard let inSpan = message(notOf: member, upTo: last),
                inSpan > max(span.after, member.read),
                let seq = message(notOf: member, upTo: newest)
            else { return nil }
            let isMentioned = member.mentions.contains { $0 > span.after && $0 <= inSpan }
            return UnreadMessage(
                chat: chat, user: member.user, seq: seq,
                mention: isMentioned ? member.mentions.last : nil)
        }
    }

    /// Goes back from a message past the member's own ones, as far as they lie after `read`.
    private func message(notOf member: MemberState, upTo last: SequenceNumber?) -> SequenceNumber? {
        var found = last
        for own in member.own.reversed() where own == found {
            found = lastMessage(upTo: SequenceNumber(own.rawValue - 1))
        }
        return found
    }

    /// A message is the first entry with its `ord`.
    private func lastMessage(upTo seq: SequenceNumber) -> SequenceNumber? {
        guard seq > .zero, case let ord = entries.ord(at: seq), ord > 0 else { return nil }
        let first = (Int(ord)..<Int(seq.rawValue)).lowerBound {
            entries.ord(at: SequenceNumber(UInt64($0))) < ord
        }
        return SequenceNumber(UInt64(first))
    }
}
