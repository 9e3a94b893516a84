public import Base

/// The content of `/rookery/groups/<id>/recovered`, such as `{"era":65539,"node":3}`. It says that
/// the group lost its majority for good, and that the replica on `node` continues alone, with terms
/// in `era`.
public struct GroupRecovery: Hashable, Sendable {
    public var era: Era
    public var node: NodeID

    public init(era: Era, node: NodeID) {
        self.era = era
        self.node = node
    }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 32)
        json.beginObject()
        json.member("era", UInt64(era.rawValue))
        json.member("node", UInt64(node.rawValue))
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let value = try JSONValue.parsed(bytes)
        guard let era = value["era"]?.integer.flatMap({ UInt32(exactly: $0) }), era > 0,
            let node = value["node"]?.integer.flatMap({ UInt16(exactly: $0) })
        else { throw .invalid(what: "the recovery of a group", offset: 0) }
        self.init(era: Era(era), node: NodeID(node))
    }
}
