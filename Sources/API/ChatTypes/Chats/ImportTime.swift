public import Base

// An import of old chats can give a change of members or settings its original time. That time is
// encoded in front of the change, after this tag, which no kind of change uses. So changes without
// such a time keep their encoding.

private let importTimeTag: UInt8 = 200

extension ByteWriter {
    public mutating func write(importTime: WallTime?) {
        if let importTime { write(tag: importTimeTag, importTime) }
    }
}

extension ByteReader {
    /// Reads nothing unless such a time follows.
    public mutating func readImportTime() throws(DecodeFailure) -> WallTime? {
        var ahead = self
        guard try ahead.read(UInt8.self) == importTimeTag else { return nil }
        self = ahead
        return try WallTime(from: &self)
    }
}
