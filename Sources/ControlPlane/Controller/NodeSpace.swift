public import Base
import Placement

/// What a node writes into `/rookery/roster/<id>/space`, as
/// `{"free":8000000000,"room":6600000000,"full":false}`.
public struct NodeSpace: Hashable, Sendable {
    /// The smallest change of space that is written to the tree. It is also the size assumed for a
    /// group that is too small to report its size.
    private static let stepBytesMinimum = 1 << 20

    public let freeBytes: Int
    /// The bytes that can still be written before the disk counts as low on space, so that replicas
    /// move away from it.
    public let roomBytes: Int
    /// Whether the node rejects writes.
    public let isFull: Bool

    public init(freeBytes: Int, roomBytes: Int, isFull: Bool = false) {
        (self.freeBytes, self.roomBytes, self.isFull) = (freeBytes, roomBytes, isFull)
    }

    /// The room that a new replica needs: the group's size, and a quarter more for its growth.
    public static func bytesNeeded(for size: GroupSize?) -> Int {
        // A ZooKeeper client with the permission can write any size, so each is capped to keep sums
        // from overflowing.
        let parts = [size?.stateBytes, size?.historyBytes].map { min($0 ?? 0, 1 << 48) }
        return max(parts[0] + parts[1], stepBytesMinimum) / 4 * 5
    }

    /// Whether this value should replace `written` in the tree: `isFull` has changed, or
    /// `roomBytes` has changed by a tenth and by at least `stepBytesMinimum`.
    public func supersedes(_ written: NodeSpace) -> Bool {
        isFull != written.isFull
            || abs(roomBytes - written.roomBytes)
                >= max(written.roomBytes / 10, Self.stepBytesMinimum)
    }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 64)
        json.beginObject()
        json.member("free", Int64(freeBytes))
        json.member("room", Int64(roomBytes))
        json.member("full", isFull)
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let fields = try JSONValue.parsed(bytes)
        guard let free = fields["free"]?.integer, let room = fields["room"]?.integer,
            let isFull = fields["full"]?.bool, free >= 0, room >= 0
        else { throw .invalid(what: "the space of a node", offset: 0) }
        self.init(freeBytes: Int(free), roomBytes: Int(room), isFull: isFull)
    }
}
