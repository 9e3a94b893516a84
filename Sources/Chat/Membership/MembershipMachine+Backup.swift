public import Base

extension MembershipMachine {
    /// Shows each chat with the versions that its message group can have at this log index.
    public func forEachChat(_ body: (ChatID, _ versions: ClosedRange<UInt64>) -> Void) {
        for place in 0..<chats.count {
            let delivered = UInt64(chats[place].delivered.count)
            body(chats[place].chat, delivered...min(delivered + 1, chats[place].version))
        }
    }
}
