internal import Base
internal import ChatTypes
internal import MessageWire

// The queries with which webhooks and push services read the entries of chats. Each webhook or push
// service is a "reader" with a name, and `hooks` records how far it has processed each chat. A span
// is a range of one chat's entries.
extension MessageMachine {
    /// A backlog ends once its chats have this many members in total, since each member may be
    /// notified.
    private static let spanMembersMaximum = 8_192

    /// The entries that the reader has not processed yet, beginning with the chat ids above `last`.
    func backlog(of reader: Bytes, after last: ChatID, except: [ChatID]) -> MessageAnswer {
        let behind = hooks.chats(
            of: reader, after: last, except: except, limit: ChatSpan.countMaximum)
        guard let behind else { return .refused(.notFound) }
        var spans: [ChatSpan] = []
        var members = 0
        for (chat, done) in behind where members < Self.spanMembersMaximum {
            let found = chats.withChat(chat) { state, _ in (state.members.count, state.head) }
            guard let (count, head) = found else { continue }
            members += count
            spans.append(ChatSpan(chat: chat, after: done, through: head))
        }
        return .backlog(spans)
    }

    func entries(in spans: [ChatSpan]) -> SpanReading {
        SpanReading(
            sources: spans.compactMap { span in
                chats.withChat(span.chat) { state, _ in (span, chats.history(of: state)) }
            })
    }

    /// Finds the message that each of these notifications should show.
    func notices(_ wanted: [WantedNotice]) -> NoticeReading {
        NoticeReading(
            sources: wanted.map { notice in
                withChat(notice.chat, of: notice.user) { state, member in
                    var unread = notice
                    unread.after = max(notice.after, state.members[member].unreadAfter)
                    let hidden = HiddenMessages(from: notice.blocked)
                    // Notify of being added to a group chat only if the reader has not passed the
                    // join, and the member has neither written nor read there.
                    unread.wantsJoin =
                        notice.wantsJoin && state.kind == .group && !state.hasAnswered(member)
                        && notice.after < state.members[member].joined
                    return NoticeReading.Source(
                        wanted: unread,
                        concerns: chats.concerns(of: state.summary(for: member), without: hidden),
                        isDirect: state.kind == .direct,
                        title: state.title, history: chats.history(of: state),
                        request: UnansweredRequest(notice, in: state, to: member))
                }
            })
    }

    /// Finds the members who have not read the spans. If the reader has postponed the notifications
    /// of some members, it has already dealt with the others up to some entry. Those others are
    /// checked only after that entry.
    func unreadMessages(in spans: [ChatSpan], for reader: Bytes?) -> UnreadReading {
        UnreadReading(
            sources: spans.flatMap { span -> [UnreadReading.Source] in
                let whole = chats.withChat(span.chat) { state, _ in
                    UnreadReading.Source(
                        span: span, isDirect: state.kind == .direct, members: state.members,
                        recent: state.recent,
                        history: chats.history(of: state))
                }
                let postponement = reader.flatMap { hooks.postponement(of: $0, in: span.chat) }
                return whole?.parts(leftBy: postponement) ?? []
            })
    }
}
