internal import Base
internal import ChatTypes
internal import Settings

extension ChatState {
    /// The reply to an amendment that adds no entry: a refusal, or that it changes nothing.
    ///
    /// - Parameter sealed: the target as the leader has looked it up.
    func objection(
        to amendment: Amendment, by member: Int, isAdmin: Bool, _ rules: MessageRules,
        sealed: TargetState?
    ) -> MessageReply? {
        guard amendment.target >= lowestReadable(by: member), amendment.target <= head else {
            return .refused(.targetMissing)
        }
        let user = members[member].user
        guard let target = state(of: amendment.target, for: user, sealed) else {
            return .refused(.unreadable)
        }
        guard let author = target.author else { return .refused(.targetMissing) }
        let isAllowed =
            switch amendment.action {
            case .edit: author == user || isPlanted(.anybodyEdits)
            case .delete: author == user || isAdmin
            case .react: true
            case .pin: kind == .direct || isAdmin
            }
        guard isAllowed else { return .refused(.notAllowed) }
        if target.isDeleted {
            return amendment.action == .delete ? unchanged : .refused(.targetMissing)
        }
        switch amendment.action {
        case .edit, .delete: return nil
        case .react(let emoji, let isOn):
            guard target.emojis.contains(emoji) != isOn else { return unchanged }
            return isOn && target.emojis.count >= Amendment.reactionsMaximum
                ? .refused(.tooManyReactions) : nil
        case .pin(let isOn):
            guard pins.contains(amendment.target) != isOn else { return unchanged }
            return isOn && pins.count >= Amendment.pinsMaximum ? .refused(.tooManyPins) : nil
        }
    }

    private var unchanged: MessageReply {
        .posted(
            Posted(
                seq: head, ord: entries.ord, time: entries.end.time, isDuplicate: true,
                recipients: []))
    }

    /// Nil only if the leader has failed to look it up.
    private func state(
        of target: SequenceNumber, for user: UserID, _ sealed: TargetState?
    ) -> TargetState? {
        let known = entries.contains(target) ? TargetState(entries.entry(at: target)) : nil
        guard var state = known ?? sealed else { return nil }
        let count = entries.amendments.count
        let first = (0..<count).lowerBound { entries.amendments[$0].seq <= target }
        for index in first..<count where entries.amendments[index].amendment.target == target {
            state.follow(entries.amendments[index], for: user)
        }
        return state
    }

    /// The last amendment of a message decides, so it does no harm to take some of them again.
    mutating func notePins(in amendment: Amendment) {
        switch amendment.action {
        case .edit, .react: return
        case .delete, .pin: pins.removeAll { $0 == amendment.target }
        }
        guard amendment.action == .pin(isOn: true) else { return }
        let place = pins.indices.lowerBound { pins[$0] < amendment.target }
        pins.insert(amendment.target, at: place)
    }
}
