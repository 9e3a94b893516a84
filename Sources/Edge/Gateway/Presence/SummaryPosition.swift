import Base
import ChatTypes
import MessageWire

/// One of the values of a chat whose highest a summary tells.
struct SummaryPosition: Sendable {
    enum Kind: Comparable, Sendable {
        case read
        /// In the thread of this first message; `.zero` stands for all threads.
        case threadRead(SequenceNumber)
        case delivered
    }

    let chat: ChatID
    let kind: Kind
    let seq: SequenceNumber

    /// The position that one of `Mark.parts` stands for.
    init(_ part: Mark) {
        chat = part.chat
        if let read = part.read {
            (kind, seq) = (.read, read)
        } else if let read = part.threadRead {
            (kind, seq) = (.threadRead(part.thread ?? .zero), read)
        } else {
            (kind, seq) = (.delivered, part.delivered ?? .zero)
        }
    }

    /// By kind, and the highest first.
    func precedes(_ other: SummaryPosition) -> Bool {
        kind == other.kind ? seq > other.seq : kind < other.kind
    }
}

extension Mark {
    /// One mark for each position that has moved. The one for `read` also has the position in all
    /// threads if that is the same, which saves a frame.
    ///
    /// `delivered` stays apart, so that hidden reads have no influence on whom a summary names.
    var parts: [Mark] {
        var parts: [Mark] = []
        if read != nil {
            let readScopes: ThreadFilter = threads == .likeRead ? .everything : .withoutReplies
            parts.append(Mark(chat: chat, user: user, read: read, in: readScopes))
        }
        if let threadRead {
            var part = Mark(chat: chat, user: user)
            part.threads = thread == nil ? .all(through: threadRead) : threads
            parts.append(part)
        }
        if delivered != nil { parts.append(Mark(chat: chat, user: user, delivered: delivered)) }
        return parts
    }
}
