internal import Base
internal import MembershipWire

/// The outside identities of accounts that were deleted lately, as hashes. An outside identity is a
/// user's id at an app or an identity provider, which vouches for the user with a signed token, an
/// assertion.
///
/// An identity without an account creates one at its next log-in. A stolen assertion from before
/// the deletion must not do that: the thief would already be logged in to the account that the user
/// gets next.
struct EndedIdentities: Sendable {
    private struct Row: Sendable {
        let partition: PartitionID
        let hash: UInt64
        let time: WallTime
    }

    /// How long a row is kept. No assertion is valid for longer than a day and a minute.
    private static let keptMilliseconds: Int64 = 25 * 3_600_000
    private static let countMaximum = 65_536

    /// The oldest first.
    private var rows: [Row] = []

    init() {}

    var isEmpty: Bool { rows.isEmpty }

    /// When the last account with this identity was deleted; nil if that is not recorded.
    func end(of key: UniqueKey) -> WallTime? {
        let hash = XXH64.hash(key.bytes)
        return rows.last { $0.hash == hash }?.time
    }

    mutating func add(_ key: UniqueKey, at now: WallTime) {
        let expired = rows.prefix { now.milliseconds(since: $0.time) > Self.keptMilliseconds }
        rows.removeFirst(max(expired.count, rows.count + 1 - Self.countMaximum))
        rows.append(Row(partition: key.partition, hash: XXH64.hash(key.bytes), time: now))
    }

    /// What a successor with these partitions takes over in a split.
    func kept(by partitions: PartitionRange) -> EndedIdentities {
        var kept = self
        kept.rows.removeAll { !partitions.contains($0.partition) }
        return kept
    }
}

extension EndedIdentities: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeList(rows) { $0.write($1.partition, $1.hash, $1.time) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        rows = try reader.readList { (reader) throws(DecodeFailure) in
            Row(
                partition: try reader.readPartition(), hash: try reader.read(),
                time: try reader.read())
        }
    }
}
