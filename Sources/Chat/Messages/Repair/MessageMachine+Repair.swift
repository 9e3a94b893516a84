internal import Base
internal import ChatTypes
internal import MessageWire

// After a recovery or a restore, a repair makes a chat's members and settings equal to those in its
// membership group. It consists of ordinary changes, so clients see ordinary entries. Each change
// of a chat normally has a version of its own, but these together count as one version, that of the
// repair. A `ChatImage` is a chat's members and settings.
extension MessageMachine {
    /// The most changes that one repair command makes, because the effect of each has a list of all
    /// members.
    private static let repairStepsMaximum = 256

    /// A repair with more than `repairStepsMaximum` changes makes that many, and is then refused.
    /// A retry of the repair makes the remaining changes.
    mutating func repair(
        _ change: MembershipChange, to image: ChatImage, into effects: inout [AppliedChange]
    ) -> MessageReply {
        let (chat, before) = (change.chat, membersVersion(of: change.chat))
        // A group whose rules are too old to name a timeline accepts no repair.
        guard timeline != nil, change.version > 0,
            change.version - min(before, change.version) <= ChatImage.skippedVersionsMaximum
        else { return .refused(.invalidField("version")) }
        // If the message group lacks the chat, create it first.
        if before == 0 {
            var creation = change
            creation.version = 1
            creation.action = .create(
                kind: image.kind, history: image.history, title: image.title,
                members: image.members,
                isSealed: image.settings.isSealed)
            _ = carryOut(creation, into: &effects)
        }
        let partition = ChatTable.partition(of: chat)
        guard let slot = chats.openSlot(of: chat, in: partition) else { return .refused(.notFound) }
        // If the chat has this version already, the repair is a retry, and is answered like any
        // retried change.
        guard change.version > before else {
            return chats.open[partition].chats[slot].change(
                change, at: applied, under: rules, into: &effects)
        }
        chats.open[partition].chats[slot].takeKind(of: image)
        let steps = chats.open[partition].chats[slot].steps(to: image)
        for action in steps.prefix(Self.repairStepsMaximum) {
            let step = MembershipChange(
                chat: chat, version: max(1, before) + 1, actor: action.leaver ?? change.actor,
                action: action)
            _ = carryOut(step, into: &effects)
            chats.open[partition].chats[slot].forgetLastVersion()
        }
        guard steps.count <= Self.repairStepsMaximum else {
            return .refused(.outOfOrder(expected: change.version))
        }
        return chats.open[partition].chats[slot].skip(to: change.version)
    }
}

extension ChatState {
    var image: ChatImage {
        guard !isDeleted else { return .deleted }
        var image = ChatImage(
            kind: kind, history: history, title: title,
            members: members.map { ChatMember(user: $0.user, role: $0.role) })
        image.blocked = members.filter { !$0.mayWrite }.map(\.user)
        guard let rules = groupRules?.read({ $0 }) else { return image }
        image.settings = rules.settings
        image.silences = rules.silences
        return image
    }

    /// Takes the image's kind, direct chat or group chat. After a recovery in format 2, a new chat
    /// may have got the id of a lost chat. If the two have no member in common, the new members
    /// must not read the old entries.
    fileprivate mutating func takeKind(of image: ChatImage) {
        guard !image.isDeleted else { return }
        kind = image.kind
        let areStrangers = image.members.allSatisfy { memberIndex(of: $0.user) == nil }
        if areStrangers, !image.members.isEmpty { history = .joined }
    }

    /// The changes that turn the chat into `image`. Members join before others leave, and an
    /// owner's role ends before the next owner's begins.
    fileprivate func steps(to image: ChatImage) -> [MembershipChange.Action] {
        // No repair undoes a deletion, because the texts may be purged.
        guard !isDeleted else { return [] }
        guard !image.isDeleted else { return [.delete(members: readers)] }
        // Used only for lookups, so its order does not matter.
        let staying = Set(image.members.map(\.user))
        let joining = image.members.filter { memberIndex(of: $0.user) == nil }
        var steps: [MembershipChange.Action] = joining.isEmpty ? [] : [.join(joining)]
        steps += readers.filter { !staying.contains($0) }.map { .leave($0) }
        let changed = image.members.filter { wanted in
            memberIndex(of: wanted.user).map { members[$0].role != wanted.role } ?? false
        }
        for member in changed.filter({ $0.role != .owner }) + changed.filter({ $0.role == .owner })
        {
            steps.append(.role(member.user, member.role))
        }
        for user in image.members.map(\.user) { steps += rights(of: user, in: image) }
        if !title.utf8.elementsEqual(image.title.utf8) { steps.append(.title(image.title)) }
        var settings = groupRules?.read { $0.settings } ?? GroupSettings()
        var wanted = GroupSettings(
            avatar: image.settings.avatar ?? "", about: image.settings.about ?? "",
            posting: image.settings.posting ?? .all, slowSeconds: image.settings.slowSeconds ?? 0)
        wanted.expireSeconds = image.settings.expireSeconds ?? 0
        wanted.isSealed = image.settings.isSealed
        wanted.isFrozen = image.settings.isFrozen ?? false
        wanted.data = image.settings.data ?? .empty
        let difference = settings.apply(wanted)
        if difference != GroupSettings() { steps.append(.settings(difference)) }
        return steps
    }

    /// The changes that block, unblock or silence the user as the image says.
    private func rights(of user: UserID, in image: ChatImage) -> [MembershipChange.Action] {
        var steps: [MembershipChange.Action] = []
        let mayWrite = !image.blocked.contains(user)
        if mayWrite != memberIndex(of: user).map({ members[$0].mayWrite }) ?? true {
            steps.append(.mayWrite(user, mayWrite))
        }
        if image.silences[user] != groupRules?.read({ $0.silences[user] }) {
            steps.append(.silence(user, until: image.silences[user] ?? .zero))
        }
        return steps
    }

    /// Takes back the version that a step of a repair has used, so that the next step can use it
    /// again. The step's change stays in force.
    fileprivate mutating func forgetLastVersion() {
        changes.removeLast()
        membersVersion -= 1
    }

    /// Jumps to `version`, as if the versions in between had added no entry. `changes` has a `seq`
    /// for each version, and these all get that of the chat's last entry.
    fileprivate mutating func skip(to version: UInt64) -> MessageReply {
        changes += repeatElement(head, count: Int(version - membersVersion))
        membersVersion = version
        return .changed(seq: head, membersVersion: version)
    }
}
