public import Base
public import ChatTypes
internal import MembershipWire

// After a recovery or a restore, a message group may disagree with this membership group about the
// members or settings of a chat. The membership group's state wins, whichever of the two has lost
// log entries. The exception is a deletion, which holds if either group has it, because the chat's
// texts may be purged already.
extension MembershipMachine {
    /// The result of comparing a chat with its state in the message group.
    public enum Finding: Hashable, Sendable {
        case agrees
        /// The chat differs, or has changes in the outbox. `TimelineCommand.repair` handles both
        /// cases.
        case differs
        /// The message group has the chat, but this membership group has lost it, and will never
        /// assign its id to a new chat.
        case orphan
        /// This membership group has freed the chat, and the message group has lost its deletion.
        case undeleted
    }

    /// Whether one of the two groups has lost log entries since their chats were last reconciled.
    public func mustReconcile(with group: ReplicaGroupID, in other: Timeline) -> Bool {
        guard let own = restores.timeline, own.followsLoss || other.followsLoss else {
            return false
        }
        return restores.agreements[group] != Restores.Agreement(own: own.id, other: other.id)
    }

    /// - Parameter digest: the chat's version and a hash of its members and settings, as its
    ///   message group has them. A version counts the chat's changes.
    public func compare(_ digest: ChatDigest) -> Finding {
        guard let index = index(of: digest.chat) else {
            if hasFreed(digest.chat) { return digest.isDeleted ? .agrees : .undeleted }
            // A chat with an id from `nextChat` on is not lost: this replica may only be behind.
            let isLost = holds(digest.chat) && digest.chat < nextChat
            return isLost && digest.membersCount > 0 ? .orphan : .agrees
        }
        let record = chats[index]
        // The chat is new, and its creation has not reached the message group yet.
        if digest.version == 0, record.delivered.isEmpty { return .agrees }
        let isSame =
            record.pending.isEmpty && digest.version == record.version
            && digest.hash == image(of: record).hash
        return isSame ? .agrees : .differs
    }

    /// The chat at this index among all chats, the oldest first; nil after the last.
    public func chat(at place: Int) -> (id: ChatID, membersCount: Int)? {
        guard place < chats.count else { return nil }
        let membersCount: Int = chats.isFreed(at: place) ? 0 : chats[place].members.count
        return (ChatID(restores.chats.id(at: place)), membersCount)
    }

    /// Puts the whole chat into the outbox, as a repair. The repair gets a version above all that
    /// either group has seen, so no earlier change can undo it.
    mutating func repair(_ digest: ChatDigest, into effects: inout [MembershipEffect]) {
        guard let index = index(of: digest.chat) else { return }
        if digest.isDeleted, !chats[index].isDeleted {
            endChat(at: index, by: UserID(0), into: &effects)
        }
        if digest.isFreed {
            // The message group will not tell of this chat again. It takes any pending change.
            if chats[index].pending.isEmpty { freeChat(at: index) }
            return
        }
        // The versions that the message group can have if neither group has lost entries: from the
        // last change that it has confirmed (`delivered`) to the last one in the outbox.
        let versions = UInt64(chats[index].delivered.count)...chats[index].version
        // How far the message group is ahead. Each skipped version takes memory, hence the limit.
        let skipped = digest.version - min(digest.version, versions.upperBound)
        guard skipped <= ChatImage.skippedVersionsMaximum else { return }
        if !versions.contains(digest.version) {
            // The message group would refuse or ignore the pending changes, so `settle` records
            // them as applied; the repair includes their results. Pending notices about devices are
            // lost. But after a loss, clients are told to load their data anew (`reset`), and then
            // begin a new MLS group.
            let seq = chats[index].delivered.last ?? SequenceNumber(1)
            var told: [MembershipEffect] = []
            for version in versions.dropFirst() {
                _ = settle(digest.chat, version: version, at: seq, into: &told)
            }
            effects += told.filter { if case .outbox = $0 { false } else { true } }
            chats[index].skip(versionsCount: Int(skipped), at: seq)
        }
        let actor = chats[index].owner ?? chats[index].members.first?.user ?? UserID(0)
        _ = decide(.repair(image(of: chats[index])), by: actor, in: index, into: &effects)
    }

    /// The chat's members and settings, in the form in which the two groups compare them.
    func image(of record: ChatRecord) -> ChatImage {
        guard !record.isDeleted else { return .deleted }
        var image = ChatImage(
            kind: record.kind, history: record.history, title: record.title,
            members: record.chatMembers)
        image.settings = record.extras.settings
        image.silences = record.extras.silences
        image.silences.removeAll { user, _ in record.memberIndex(of: user) == nil }
        if record.kind == .direct {
            // `unheard` marks a member whose messages the other member does not accept.
            image.blocked = record.members.filter { marks(of: $0, in: record).contains(.unheard) }
                .map(\.user)
        }
        return image
    }
}
