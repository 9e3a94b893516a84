public import Base

/// The devices of a member that the MLS group of a sealed chat should gain and lose.
public struct DeviceChange: Hashable, Sendable, ByteCodable {
    /// Devices that can now be added: they have stored key packages for a cipher suite in which
    /// they had none left.
    public var added: [DeviceID]
    /// Devices that were removed from the account. Their ids are never reused.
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
