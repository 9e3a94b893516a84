internal import Base
internal import ChatTypes

// Without `Feature.amendmentTrees`, the state of a message follows from the list of its records.
extension TargetState {
    /// Takes the next amendment of this entry. Spellings of an emoji differ.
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
