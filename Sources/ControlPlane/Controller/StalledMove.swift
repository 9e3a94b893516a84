public import Base
import Placement

/// What the node to which a replica is moving writes into `/rookery/groups/<id>/stalled` when it
/// has received nothing for a long time, as `{"node":4,"epoch":7}`.
public struct StalledMove: Hashable, Sendable {
    public let target: NodeID
    /// The version (`GroupAssignment.epoch`) of the choice of voters that has asked for the move,
    /// so that the report is not applied to a later move.
    public let epoch: UInt64

    public init(to target: NodeID, epoch: UInt64) { (self.target, self.epoch) = (target, epoch) }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 32)
        json.beginObject()
        json.member("node", UInt64(target.rawValue))
        json.member("epoch", epoch)
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let fields = try JSONValue.parsed(bytes)
        guard let node = fields["node"]?.integer.flatMap({ UInt16(exactly: $0) }),
            let epoch = fields["epoch"]?.integer.flatMap({ UInt64(exactly: $0) })
        else { throw .invalid(what: "a stalled move", offset: 0) }
        self.init(to: NodeID(node), epoch: epoch)
    }
}
