public import Base

/// The devices of a member that the MLS group of a sealed chat should gain and lose.
public struct DeviceChange: Hashable, Sendable, ByteCodable {
    /// Devices that can now be added to the MLS group. Adding a device uses up one of its key
    /// packages, and these devices have stored new ones after having none for a cipher suite.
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
