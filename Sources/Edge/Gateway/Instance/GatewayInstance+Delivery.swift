import Base
import ChatWire
import ClusterRequests
import MessageWire

// Delivers committed entries and positions to the sessions of the members. A *push* is a numbered
// frame that a session gets without a request. `gaps` knows who may have missed earlier entries.
extension GatewayInstance {
    mutating func deliver(_ delivery: Delivery) {
        switch delivery.event {
        case .appended(let chat, let entry, let readers, let removed):
            if !gaps.isEmpty {
                pushGaps(before: entry, of: chat, in: delivery.group, to: readers, removed)
            }
            if entry.kind == .join {
                for user in entry.users { push(.added(to: chat), to: user) }
            }
            if entry.kind == .edit || entry.kind == .delete {
                // Take the message's old text out of the pushes that clients have not received yet.
                let texts = OutdatedTexts(chat: chat, message: entry.message)
                for user in readers { withdraw(texts, from: user) }
            }
            push(entry, of: chat, to: readers)
            // The entry may bring the chat back from a reader's archive.
            if !archives.isEmpty, entry.kind == .message || entry.kind == .join {
                for user in readers { archives.recordActivity(in: chat, for: user, at: now) }
            }
            if let removed { push(.removed(from: chat), to: removed) }
        case .marked(let mark, let left, let others, let membersCount):
            if !others.isEmpty {
                let (readers, count) = (others + [mark.user], Int(membersCount))
                receipts.add(
                    [mark], for: readers, writers: readers, membersCount: count, at: now.monotonic)
            }
            guard let position = mark.read ?? mark.threadRead else { return }
            // A mark that has moved the read position shows that a person is using its session.
            recordMove(of: mark.user, in: mark.chat, to: position)
            // A query for what the user has missed may bring an older read position, which must not
            // be pushed after this one.
            gaps.recordMark(of: mark.user, in: mark.chat, of: delivery.group)
            guard let read = mark.read else { return }
            let threadRead = mark.threads == .likeRead ? read : nil
            push(.read(mark.chat, through: read, threadRead: threadRead, left: left), to: mark.user)
        case .receipts(let marks, let readers, let writers, let membersCount):
            receipts.add(
                marks, for: readers, writers: writers ?? readers, membersCount: Int(membersCount),
                at: now.monotonic)
        case .threadChanged(let update):
            for member in update.members {
                push(.thread(update, for: member, left: member.left), to: member.user)
            }
        case .threadChangedEarlier(let update):
            for member in update.members {
                push(.thread(update, for: member, left: nil), to: member.user)
            }
        case .deleted(let chat, let members):
            for user in members {
                if !gaps.isEmpty { gaps.recordRemoval(of: user, from: chat, in: delivery.group) }
                withdraw(OutdatedTexts(chat: chat, message: nil), from: user)
                push(.removed(from: chat), to: user)
            }
        }
    }

    /// Sends a `gap` to the readers who may have missed earlier entries of the chat, before they
    /// get this entry.
    private mutating func pushGaps(
        before entry: ChatEntry, of chat: ChatID, in group: ReplicaGroupID, to readers: [UserID],
        _ removed: UserID?
    ) {
        if let removed { gaps.recordRemoval(of: removed, from: chat, in: group) }
        for user in readers {
            if let gap = gaps.gap(before: entry.seq, of: chat, in: group, for: user) {
                push(gap, to: user)
            }
        }
    }

    /// Encodes the entry once, and only if one of the readers has a session here.
    private mutating func push(_ entry: ChatEntry, of chat: ChatID, to readers: [UserID]) {
        var encoded: ClientSession.Push?
        for user in readers {
            let connections = sessions.connections(of: user)
            let isAlone = readers.count == 1 && connections.count == 1
            for connection in connections {
                let push =
                    encoded ?? sessions.encode(entry, of: chat, onlyFor: isAlone ? connection : nil)
                encoded = push
                offer(push, to: connection)
            }
        }
    }

    mutating func push(_ push: ClientSession.Push, to user: UserID) {
        // The missed entries may have edited or deleted any message, so take all the chat's texts
        // out of the pushes that clients have not received yet.
        if case .gap(let chat, _) = push {
            withdraw(OutdatedTexts(chat: chat, message: nil), from: user)
        }
        if sessions.isPresent(user) { archives.record(push, to: user, at: now) }
        for connection in sessions.connections(of: user) { offer(push, to: connection) }
    }
}
