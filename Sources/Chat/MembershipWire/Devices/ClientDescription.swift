public import Base

/// The app that runs on a device, as it describes itself.
public struct ClientDescription: Hashable, Sendable {
    public var name: String
    public var version: String

    public init(name: String, version: String) {
        self.name = name
        self.version = version
    }

    public var isValid: Bool {
        name.utf8.count <= MembershipBounds.clientBytesMaximum
            && version.utf8.count <= MembershipBounds.clientBytesMaximum
    }
}

extension ClientDescription: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(name, version) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (name, version) = try reader.readFields()
    }
}
