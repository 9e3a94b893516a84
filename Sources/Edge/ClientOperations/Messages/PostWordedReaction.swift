import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire

/// A reaction that is blank or has words. It is refused if its sender may not post, and would
/// otherwise get a message in front of all members this way.
///
/// The gateway decides, because `apply` must not depend on a version of Unicode. There is no list
/// of emoji, since it would refuse new ones and the names of an app's own.
struct PostWordedReaction: RunningOperation {
    private let post: Post
    private let emoji: Bytes
    private let target: SequenceNumber

    /// Nil for all other posts, which need no look-up.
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
            // A repeat adds no words, nor does agreeing with a reaction that the message shows.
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

    /// Hangul fillers and the empty Braille pattern look like spaces, and are none for Unicode.
    private static func separatesWords(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return properties.isWhitespace || properties.isBidiControl || scalar == "\u{2800}"
            || properties.generalCategory == .control
            || properties.generalCategory == .otherLetter && properties.isDefaultIgnorableCodePoint
    }
}
