public import Base
public import ChatTypes

// `Membership` stores the kind of a chat and its history setting as booleans, so `direct` and `all`
// are the byte 1. Commands of `Messages` store the enums' raw values, where both are 0. Both forms
// are on disk, so neither can change.
extension ByteWriter {
    public mutating func writeFlag(_ kind: ChatKind) { write(kind == .direct) }
    public mutating func writeFlag(_ history: HistoryAccess) { write(history == .all) }

    mutating func writeStored(_ change: MembershipChange) {
        write(change.chat)
        write(change.version)
        write(change.actor)
        write(importTime: change.importTime)
        writeStored(change.action)
    }

    /// Writes an action as `Membership` stores it. Only a creation with none of the fields that
    /// came after format 1 uses the booleans.
    public mutating func writeStored(_ action: MembershipChange.Action) {
        guard case .create(let kind, let history, let title, let members, nil, false, nil) = action
        else {
            return write(action)
        }
        write(MembershipChange.Action.Tag.create)
        writeFlag(kind)
        writeFlag(history)
        writeCounted(title)
        write(list: members)
    }
}

extension ByteReader {
    public mutating func readKindFlag() throws(DecodeFailure) -> ChatKind {
        try readBool() ? .direct : .group
    }

    public mutating func readHistoryFlag() throws(DecodeFailure) -> HistoryAccess {
        try readBool() ? .all : .joined
    }

    mutating func readStoredChange() throws(DecodeFailure) -> MembershipChange {
        MembershipChange(
            chat: try read(), version: try read(), actor: try read(),
            importTime: try readImportTime(), action: try readStoredAction())
    }

    public mutating func readStoredAction() throws(DecodeFailure) -> MembershipChange.Action {
        var ahead = self
        guard try ahead.read(UInt8.self) == MembershipChange.Action.Tag.create else {
            return try read()
        }
        self = ahead
        return .create(
            kind: try readKindFlag(), history: try readHistoryFlag(),
            title: try readCountedText(), members: try readList())
    }
}
