public import Base
public import ZooKeeperWire

/// The operation of a client's write.
///
/// Its encoding is the protocol's own operation code and record, except for a multi, which is
/// stored as a counted list.
public enum CoordinationOperation: Hashable, Sendable {
    /// A single operation. ZooKeeper's `check` of a version is refused outside of a multi.
    case one(MultiOperation)
    case setACL(SetACLRequest)
    case multi([MultiOperation])

    /// Returns nil for requests that do not write to the tree: reads, `closeSession`, `reconfig`.
    public init?(_ request: ZooKeeperRequest) {
        switch request {
        case .create(let create): self = .one(.create(create))
        case .delete(let delete): self = .one(.delete(delete))
        case .setData(let setData): self = .one(.setData(setData))
        case .setACL(let setACL): self = .setACL(setACL)
        case .multi(let operations): self = .multi(operations)
        case .exists, .getData, .getACL, .getChildren, .getChildren2, .sync, .ping, .multiRead,
            .reconfig, .checkWatches, .removeWatches, .auth, .setWatches, .setWatches2,
            .addWatch, .sasl, .getEphemerals, .getAllChildrenNumber, .whoAmI, .closeSession:
            return nil
        }
    }
}

extension CoordinationOperation {
    /// The most bytes that the operation's ACLs can take in the tree if a client with `identities`
    /// requests it.
    public func accessBytes(for identities: [AccessIdentity]) -> Int {
        switch self {
        case .one(let operation): Self.accessBytes(of: operation, for: identities)
        case .setACL(let request): Self.bytes(of: request.access, for: identities)
        case .multi(let operations):
            operations.reduce(0) { $0 + Self.accessBytes(of: $1, for: identities) }
        }
    }

    private static func accessBytes(
        of operation: MultiOperation, for identities: [AccessIdentity]
    ) -> Int {
        guard case .create(let request) = operation else { return 0 }
        return bytes(of: request.access, for: identities)
    }

    private static func bytes(
        of access: [AccessEntry], for identities: [AccessIdentity]
    ) -> Int {
        access.reduce(0) { bytes, entry in
            // An entry of the scheme `auth` is replaced by all of the client's identities.
            guard entry.identity.scheme == AccessScheme.session else {
                return bytes + entry.identity.storedBytes
            }
            return identities.reduce(bytes) { $0 + $1.storedBytes }
        }
    }
}

extension CoordinationOperation: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .one(let operation): operation.encode(into: &writer)
        case .setACL(let request):
            writer.writeBigEndian(OperationCode.setACL.rawValue)
            request.encode(into: &writer)
        case .multi(let operations):
            writer.writeBigEndian(OperationCode.multi.rawValue)
            writer.write(list: operations)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        var ahead = reader
        switch try ahead.readBigEndian(Int32.self) {
        case OperationCode.setACL.rawValue:
            self = .setACL(try SetACLRequest(from: &ahead))
            reader = ahead
        case OperationCode.multi.rawValue:
            self = .multi(try ahead.readList())
            reader = ahead
        default: self = .one(try MultiOperation(from: &reader))
        }
    }
}
