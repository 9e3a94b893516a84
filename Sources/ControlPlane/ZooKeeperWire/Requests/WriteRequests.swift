public import Base

/// Deletes a znode that has no children.
public struct DeleteRequest: Hashable, Sendable, ByteCodable {
    public var path: ZnodePath
    /// The expected version of the data; -1 for any.
    public var version: Int32

    public init(path: ZnodePath, version: Int32 = -1) {
        self.path = path
        self.version = version
    }

    public func encode(into writer: inout ByteWriter) {
        path.encode(into: &writer)
        writer.writeBigEndian(version)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        path = try ZnodePath(from: &reader)
        version = try reader.readJuteInt()
    }
}

/// Checks a znode's version within a multi.
public struct CheckRequest: Hashable, Sendable, ByteCodable {
    public var path: ZnodePath
    /// The expected version of the data; -1 for any.
    public var version: Int32

    public init(path: ZnodePath, version: Int32 = -1) {
        self.path = path
        self.version = version
    }

    public func encode(into writer: inout ByteWriter) {
        path.encode(into: &writer)
        writer.writeBigEndian(version)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        path = try ZnodePath(from: &reader)
        version = try reader.readJuteInt()
    }
}

/// Sets the data of a znode.
public struct SetDataRequest: Hashable, Sendable, ByteCodable {
    public var path: ZnodePath
    /// Null and empty data are different.
    public var data: Bytes?
    /// The expected version of the data; -1 for any.
    public var version: Int32

    public init(path: ZnodePath, data: Bytes?, version: Int32 = -1) {
        self.path = path
        self.data = data
        self.version = version
    }

    public func encode(into writer: inout ByteWriter) {
        path.encode(into: &writer)
        writer.writeJute(optional: data)
        writer.writeBigEndian(version)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        path = try ZnodePath(from: &reader)
        data = try reader.readJuteOptional()
        version = try reader.readJuteInt()
    }
}

/// Sets the ACL of a znode.
public struct SetACLRequest: Hashable, Sendable, ByteCodable {
    public var path: ZnodePath
    /// A null list is read as an empty one.
    public var access: [AccessEntry]
    /// The expected version of the ACL (`aversion`); -1 for any.
    public var version: Int32

    public init(path: ZnodePath, access: [AccessEntry], version: Int32 = -1) {
        self.path = path
        self.access = access
        self.version = version
    }

    public func encode(into writer: inout ByteWriter) {
        path.encode(into: &writer)
        writer.writeJute(vector: access)
        writer.writeBigEndian(version)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        path = try ZnodePath(from: &reader)
        access = try reader.readAccessList()
        version = try reader.readJuteInt()
    }
}

/// Changes the servers of the ensemble.
public struct ReconfigRequest: Hashable, Sendable, ByteCodable {
    public var joining: Bytes?
    public var leaving: Bytes?
    public var newMembers: Bytes?
    /// The expected version of the configuration; -1 for any.
    public var currentConfigID: Int64

    public init(
        joining: Bytes?, leaving: Bytes?, newMembers: Bytes?, currentConfigID: Int64 = -1
    ) {
        self.joining = joining
        self.leaving = leaving
        self.newMembers = newMembers
        self.currentConfigID = currentConfigID
    }

    public func encode(into writer: inout ByteWriter) {
        writer.writeJute(optional: joining)
        writer.writeJute(optional: leaving)
        writer.writeJute(optional: newMembers)
        writer.writeBigEndian(currentConfigID)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        joining = try reader.readJuteOptional()
        leaving = try reader.readJuteOptional()
        newMembers = try reader.readJuteOptional()
        currentConfigID = try reader.readJuteLong()
    }
}
