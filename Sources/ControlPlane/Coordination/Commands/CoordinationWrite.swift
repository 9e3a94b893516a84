public import Base
public import ZooKeeperWire

/// A client's write as it is stored in the log, with its requester.
public struct CoordinationWrite: Hashable, Sendable {
    public var requester: CoordinationRequester
    /// The identities that the connection has proved, including its address but not `world`. Scheme
    /// `super` has all permissions that clients can have; scheme `rookery` may write under
    /// `/rookery`.
    public var identities: [AccessIdentity]
    public var operation: CoordinationOperation
    /// Whether hard quotas may refuse this write. It is encoded in the command's tag. It is false
    /// in writes from before quotas were enforced, so they keep their results when an old log is
    /// replayed.
    public var obeysQuotas = false

    public init(
        _ operation: CoordinationOperation, by requester: CoordinationRequester,
        as identities: [AccessIdentity]
    ) {
        self.requester = requester
        self.identities = identities
        self.operation = operation
    }
}

extension CoordinationWrite: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(requester)
        writer.write(list: identities)
        writer.write(operation)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        requester = try reader.read()
        identities = try reader.readList()
        operation = try reader.read()
    }
}
