public import Base
public import ZooKeeperWire

/// Identifies a request, so that the reply can be matched to it: the session, its connection, and
/// the request's number.
public struct CoordinationRequester: Hashable, Sendable {
    /// `none` for writes of the cluster itself, which has no session.
    public var session: CoordinationSessionID
    /// The connection that the session's client uses, with its node.
    public var owner: CoordinationOwner
    public var xid: Xid

    public init(session: CoordinationSessionID, owner: CoordinationOwner, xid: Xid) {
        self.session = session
        self.owner = owner
        self.xid = xid
    }
}

extension CoordinationRequester: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(session.rawValue)
        writer.write(owner)
        writer.write(xid.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        session = CoordinationSessionID(try reader.read(Int64.self))
        owner = try reader.read()
        xid = Xid(try reader.read(Int32.self))
    }
}
