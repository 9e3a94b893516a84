/// Names a field that a later format has added to a stored value.
///
/// Stored bytes never change, so a value without the field must keep its older bytes. The field
/// cannot go at the value's end, because nested values have no length. So it stands directly before
/// an existing field, its *anchor*. If it is set, it is written as a marker of four bytes and its
/// value. Otherwise it takes no bytes. No anchor begins like a marker, so a reader can tell which
/// of the two comes next.
///
/// For example, a `Bool` with the number 1 is added before the string "a":
///
///     not set:                  01 00 00 00 61
///     true:     FF 01 00 FF 01  01 00 00 00 61
///
/// A program that does not know the field refuses these bytes. So set the field only if the format
/// has its `Feature`. As in Protocol Buffers, a number is never changed or reused.
public enum AddedField: UInt16, CaseIterable, Sendable {
    /// For tests. No stored value has it.
    case example = 0
    /// In a chat's row: the last entry whose digest covers its content.
    case digestBoundary = 1
    /// In a query between nodes: that the sender's replica follows the receiver.
    case leaderConfirmation = 3
    /// In a query for profiles: whom the viewer may see by id.
    case viewerScope = 5
    /// In an account: the group chats that the user had accepted and is no longer in.
    case formerChats = 6
    /// In an account: the blocked users who had nothing to do with it.
    case blockedStrangers = 7
    /// In a server key: that it waits for the operator's confirmation.
    case suspendedKey = 8
    /// In the settings of a group chat: whether it is frozen.
    case frozenChat = 20
    /// In a message group's erasures: the deleted chats of which it has kept only the ids.
    case freedChats = 30
    /// In an account: the user's departures from freed chats.
    case freedDepartures = 31
    /// In a chat's row: that its list of former members is complete.
    case completeFormerMembers = 40
    /// In the answer about a user's chat list: that it leaves out the settings.
    case sameSettings = 41
    /// In the event with a large chat's receipts: the readers who have written in the chat.
    case receiptWriters = 46
    /// In a bucket's ledger: the attachment at which the listing of the local parts goes on.
    case firstUnlisted = 50

    /// The first byte, FF, is no boolean. As a length or a count, the marker is over four billion.
    @inlinable var marker: UInt32 { 0xFF00_00FF | UInt32(rawValue) << 8 }
}

/// A field whose bytes cannot begin like the marker of an `AddedField`: they begin with a boolean,
/// a length or a count. A number can have any bytes, so it is no anchor.
public protocol FieldAnchor: ByteField {}

extension Bool: FieldAnchor {}
extension Bytes: FieldAnchor {}
extension String: FieldAnchor {}
extension Array: FieldAnchor where Element: ByteField {}
extension Optional: FieldAnchor where Wrapped: ByteField {}

extension ByteWriter {
    /// Writes the added field unless `value` is nil, and then its anchor.
    @inlinable
    public mutating func write(
        added field: AddedField, _ value: (some ByteField)?, before anchor: some FieldAnchor
    ) {
        if let value { write(field.marker, value) }
        anchor.encode(into: &self)
    }
}

extension ByteReader {
    /// Reads the added field, which is nil if it was not written, and then its anchor.
    @inlinable
    public mutating func read<Value: ByteField, Anchor: FieldAnchor>(
        added field: AddedField
    ) throws(DecodeFailure) -> (Value?, Anchor) {
        let value: Value? = try skip(field.marker) ? .some(try Value(from: &self)) : .none
        return (value, try Anchor(from: &self))
    }

    /// Skips the marker and returns true if it comes next. Otherwise it reads nothing.
    @inlinable
    mutating func skip(_ marker: UInt32) throws(DecodeFailure) -> Bool {
        let start: Int = position
        if left >= MemoryLayout<UInt32>.size, try read(UInt32.self) == marker { return true }
        position = start
        return false
    }
}
