public import Base

/// The devices of a member that the MLS group of a sealed chat should gain and lose.
public struct DeviceChange: Hashable, Sendable, ByteCodable {
    /// These devices have stored key packages in a suite in which they had none to give.
    public var added: [DeviceID]
    /// They have ended. Their ids are never given again.
    public var removed: [DeviceID]

    public init(added: [DeviceID] = [], removed: [DeviceID] = []) {
        self.added = added
        self.removed = removed
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (added, removed) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(added, removed) }
}
