import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire

/// Checks a reaction that is blank or has several words. A reaction can be any short text, so a
/// member who may not post could use one to show a message to all members. Such a reaction is
/// refused in a group chat where only admins may post.
///
/// The gateway decides this, because a state machine must not depend on a version of Unicode. It
/// does not check against a list of emoji, which would refuse new emoji and an app's custom ones.
struct PostWordedReaction: RunningOperation {
    private let post: Post
    private let emoji: Bytes
    private let target: SequenceNumber

    /// Nil for all other posts, and for those of a server key that may post without being a member.
    /// They need no check.
    init?(_ post: Post) {
        guard let amendment = post.extras?.amendment, !post.isByKey,
            case .react(let emoji, isOn: true) = amendment.action
        else { return nil }
        let text = emoji.text ?? ""
        guard text.isBlank || text.unicodeScalars.contains(where: Self.separatesWords) else {
            return nil
        }
        (self.post, self.emoji, target) = (post, emoji, amendment.target)
    }

    /// Asks for the chat's row in the sender's chat list, which has the sender's role and the
    /// chat's settings. If they allow the reaction, `next` returns `postHeld`, which stores it.
    func start() -> Step { ask(.row(chat: post.chat, user: post.sender)) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .page(.list(_, let rows, _, _)), .page(.listIn(_, _, let rows, _, _)):
            let row = rows.first?.details
            guard row?.role == .member, row?.settings?.posting == .admins else {
                return .postHeld(post, [])
            }
            return ask(.page(chat: post.chat, user: post.sender, anchor: .at(target), limit: 1))
        case .page(.page(let entries, _)):
            // Allow a reaction that the message already shows, because it adds no new words.
            if entries.contains(where: showsReaction) { return .postHeld(post, []) }
            let rule = "must be visible and have no space, control or direction mark"
            return .end(.refused(.invalidField("emoji", "\(rule), since only admins may post")))
        default: return nil
        }
    }

    private func ask(_ query: MessageQuery) -> Step { .ask(.query(query, chat: post.chat)) }

    private func showsReaction(_ entry: EncodedEntry) -> Bool {
        entry.seq == target
            && EntryFrame(entry.decoded, chat: post.chat).reactions.contains { $0.emoji == emoji }
    }

    /// Hangul fillers and the empty Braille pattern look like spaces, although Unicode does not
    /// class them as white space.
    private static func separatesWords(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isWhitespace || properties.isBidiControl || scalar == "\u{2800}"
            || properties.generalCategory == .control
            || properties.generalCategory == .otherLetter && properties.isDefaultIgnorableCodePoint
    }
}
