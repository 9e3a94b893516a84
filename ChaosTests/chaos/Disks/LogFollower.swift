import Base
import SystemIO

/// Reads what nodes add to their logs.
struct LogFollower {
    /// How many bytes of each node's log have been read.
    private var offsets: [NodeID: Int] = [:]

    /// The whole lines since the last call for this node.
    mutating func newLines(of node: ClusterFiles.Node) throws(SystemCallFailure) -> [String] {
        let file = try OpenFile(node.observations, .read)
        let start = offsets[node.id] ?? 0
        let bytes = try file.read(start..<max(start, try file.byteCount)).array
        let end = bytes.lastIndex(of: 0x0A).map { $0 + 1 } ?? 0
        offsets[node.id] = start + end
        return bytes[..<end].split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
    }
}
