public import Base

// An import can give a change of a chat an earlier time. The time is written with a
// tag of its own in front of the change's tag, so changes without a time keep their bytes.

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
