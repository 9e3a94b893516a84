internal import Base
internal import ChatTypes

// The rule before `Feature.amendmentTrees`: the state of a message is calculated from the list of
// its edits, deletions and reactions.
extension TargetState {
    /// Applies the next amendment of this entry. Under these old rules, two spellings of an emoji
    /// are different reactions.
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
