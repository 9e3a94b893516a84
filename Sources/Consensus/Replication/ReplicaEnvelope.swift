import Raft
public import Base

/// A message between replicas of a group, with the ids of both.
///
/// A node that has lost its disk gets a new replica id. A message names the replica that it is for,
/// so that the new replica does not answer in place of the old one.
public struct ReplicaEnvelope<Content: ByteCodable>: ByteCodable {
    public var from: ReplicaID
    /// `.none` for any replica on that node.
    public var to: ReplicaID
    public var content: Content

    public init(from: ReplicaID, to: ReplicaID, content: Content) {
        self.from = from
        self.to = to
        self.content = content
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(from.rawValue)
        writer.write(to.rawValue)
        writer.write(content)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        from = ReplicaID(try reader.read())
        to = ReplicaID(try reader.read())
        content = try reader.read()
    }
}

extension ReplicaEnvelope<RaftMessage> {
    /// Messages of up to 1 KiB share the memory of `arena`, which saves an allocation for each.
    static func encode(
        _ message: RaftMessage, from sender: ReplicaID, to receiver: ReplicaID,
        in arena: inout ByteArena
    ) -> Bytes {
        let envelope = ReplicaEnvelope(from: sender, to: receiver, content: message)
        let bytes = 16 + message.encodedBytesEstimate
        guard bytes > 1 << 10 else { return arena.encode(envelope) }
        var writer = ByteWriter(reserving: bytes)
        envelope.encode(into: &writer)
        return writer.take()
    }
}
