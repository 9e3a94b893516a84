import Base
import ChatTypes
import MessageWire

/// A delivered or read position in a chat. In a large chat a session can get a *summary* in place
/// of each member's receipts. A summary tells only the highest position of each kind.
struct SummaryPosition: Sendable {
    enum Kind: Comparable, Sendable {
        case read
        /// The read position in the thread that begins with this message; `.zero` means all
        /// threads.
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

    /// The order of positions: by kind, and within a kind the highest first.
    func precedes(_ other: SummaryPosition) -> Bool {
        kind == other.kind ? seq > other.seq : kind < other.kind
    }
}

extension Mark {
    /// Splits the mark into one mark for each position that has moved. If all threads were read as
    /// far as the main conversation, one mark covers both, which saves a frame.
    ///
    /// `delivered` always gets its own mark. Otherwise read positions, which a member may hide from
    /// others, would influence which member a summary names for the delivered position.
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
