internal import Base
internal import ChatTypes
internal import MessageWire

// Keeps each member's list of unread mentions up to date when messages are added, edited or
// deleted. A `member` of type `Int` is an index into `members`.

extension ChatState {
    /// Records the message as an unread mention for each member whom `body` mentions.
    ///
    /// - Parameter blockers: the users who have blocked the sender. Mentions of them do not count.
    mutating func recordMentions(
        in body: MessageBody, of message: RecentMessage, except blockers: [UserID],
        under rules: MessageRules
    ) {
        // Used only for lookups, so its order does not matter.
        let excluded = Set(blockers + [message.author])
        let mentioned =
            body.mentionsAll
            ? Array(members.indices) : body.mentions.compactMap { memberIndex(of: $0) }
        for member in mentioned where !excluded.contains(members[member].user) {
            if message.thread == nil {
                // `authors` has the senders of unread mentions. The rules before format 4, under
                // which `recent` is nil, do not use it here.
                members[member].main.recordMention(
                    in: message, among: recent == nil ? nil : authors)
            } else {
                let isByName = body.mentions.contains(members[member].user)
                recordMention(of: member, in: message, isByName: isByName, under: rules)
            }
        }
    }

    /// Applies an edit of a message's mentions: it removes the mentions that the message no longer
    /// has, and records the new ones. An edit may change only the list of users, or only
    /// `mentionsAll`. The unchanged field then comes from memory, or from what the leader has read
    /// in history files (`flushed`).
    ///
    /// - Parameter state: the state of the message after the edit.
    mutating func followMentions(
        inEdit edit: ChatEntry, as amending: Amending, to state: AmendedState,
        except blockers: [UserID], under rules: MessageRules
    ) {
        guard !edit.editedFields.isDisjoint(with: .anyMentions), let body = edit.body else {
            return
        }
        let (target, flushed) = (amending.amendment.target, amending.flushed.index)
        let all = openBody(at: state.mentionsAllEdit ?? target)?.mentionsAll ?? flushed?.mentionsAll
        let users = openBody(at: state.mentionsEdit ?? target)?.mentions ?? flushed?.mentions
        let message = message(amendedBy: amending)
        if all != true {
            if let message { recordEndOfMentions(in: message, except: users ?? [], under: rules) }
            forgetMentions(at: target, except: users ?? [])
        }
        guard body.hasMentions, let message else { return }
        recordMentions(in: body, of: message, except: blockers, under: rules)
        // A mention in a thread can add a read position for it, and their number is limited.
        if message.thread != nil { limitThreads() }
        authors.record(target, by: edit.from)
    }

    /// The body of an entry since the last flush; nil if the entry is flushed.
    func openBody(at seq: SequenceNumber) -> MessageBody? {
        entries.contains(seq) ? entries.entry(at: seq).body : nil
    }

    mutating func forgetMentions(at seq: SequenceNumber, except users: [UserID] = []) {
        for member in members.indices
        where members[member].hasMention(at: seq) && !users.contains(members[member].user) {
            members[member].forgetMentions { $0 == seq }
        }
    }
}
