internal import Base
internal import ZooKeeperWire

/// The size of a subtree: the number of its znodes, including its root, and the bytes of their
/// data.
struct SubtreeSize: Equatable, Sendable {
    var count: Int
    var bytes: Int

    static let unlimited = SubtreeSize(count: .max, bytes: .max)

    /// The data of a znode `zookeeper_stats`.
    var text: Bytes { Bytes("count=\(count),bytes=\(bytes)") }
}

/// The limits of a subtree, as ZooKeeper's `setquota` writes them into
/// `/zookeeper/quota/<path>/zookeeper_limits`.
struct SubtreeQuota: Sendable {
    static let limitsName: Bytes = "zookeeper_limits"
    static let statisticsName: Bytes = "zookeeper_stats"
    /// Enough for all four limits. A longer text sets no limit.
    private static let textBytesMaximum = 256

    /// The limits beyond which the leader logs a warning.
    private(set) var soft = SubtreeSize.unlimited
    /// The limits beyond which writes are refused.
    private(set) var hard = SubtreeSize.unlimited

    /// Reads a text such as `count=5,bytes=-1=;byteHardLimit=100;countHardLimit=-1`, whose extra
    /// `=` is ignored. A field that is missing, negative or malformed sets no limit.
    init(_ text: Bytes?) {
        guard let text, text.count <= Self.textBytesMaximum else { return }
        for field in text.array.split(whereSeparator: ",;".utf8.contains) {
            let sides = field.split(separator: UInt8(ascii: "="))
            guard sides.count == 2, let value = Int(String(decoding: sides[1], as: UTF8.self)),
                value >= 0
            else { continue }
            switch Bytes(Array(sides[0])) {
            case "count": soft.count = value
            case "bytes": soft.bytes = value
            case "countHardLimit": hard.count = value
            case "byteHardLimit": hard.bytes = value
            default: break
            }
        }
    }

    /// Returns `/a/b` for `/zookeeper/quota/a/b/<name>`, and nil for other paths. The root, the
    /// quotas themselves and the cluster's znodes have no quota.
    static func subject(of path: ZnodePath, named name: Bytes) -> ZnodePath? {
        // A fast check: most paths differ from `/zookeeper` in their second byte.
        guard path.bytes.count > 1, path.bytes[1] == UInt8(ascii: "z"), path.name == name,
            let parent = path.parent, parent.isDescendant(of: ReservedPaths.quotas)
        else { return nil }
        let subject = ZnodePath(parent.bytes.suffix(from: ReservedPaths.quotas.bytes.count))
        let isReserved =
            ReservedPaths.isPermanent(subject) || subject.isDescendant(of: ReservedPaths.quotas)
            || ReservedPaths.isReservedForCluster(subject)
        return isReserved ? nil : subject
    }
}
