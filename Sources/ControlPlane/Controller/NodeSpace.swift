public import Base
import Placement

/// What a node writes into `/rookery/roster/<id>/space`, as
/// `{"free":8000000000,"room":6600000000,"full":false}`.
public struct NodeSpace: Hashable, Sendable {
    /// Smaller changes are not written, and smaller groups do not write their size.
    private static let stepBytesMinimum = 1 << 20

    public let freeBytes: Int
    /// What the disk can take before it counts as low.
    public let roomBytes: Int
    /// Whether the node rejects writes.
    public let isFull: Bool

    public init(freeBytes: Int, roomBytes: Int, isFull: Bool = false) {
        (self.freeBytes, self.roomBytes, self.isFull) = (freeBytes, roomBytes, isFull)
    }

    /// The room that a new replica needs: the group's size, and a quarter more for its growth.
    public static func bytesNeeded(for size: GroupSize?) -> Int {
        // Any client with the right to do so can write a size, so sums of them must not overflow.
        let parts = [size?.stateBytes, size?.historyBytes].map { min($0 ?? 0, 1 << 48) }
        return max(parts[0] + parts[1], stepBytesMinimum) / 4 * 5
    }

    /// Whether it should replace what the tree has: the room has changed by a tenth, or `isFull`.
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
