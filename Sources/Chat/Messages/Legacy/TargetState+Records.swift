internal import Base
internal import ChatTypes

// The rule before `Feature.amendmentTrees`: the state of a message is calculated from the list of
// its edits, deletions and reactions.
extension TargetState {
    /// Applies the next edit, deletion, reaction or pin to the state of its target message. Only
    /// the reactions of `user` are tracked. Under these old rules, two emojis that differ only in a
    /// variation selector are different reactions.
    mutating func follow(_ record: AmendmentRecord, for user: UserID) {
        switch record.amendment.action {
        case .delete: isDeleted = true
        case .react(let emoji, let isOn) where record.user == user:
            emojis.removeAll { $0 == emoji }
            if isOn { emojis.append(emoji) }
        case .edit, .react, .pin: break
        }
    }
}
