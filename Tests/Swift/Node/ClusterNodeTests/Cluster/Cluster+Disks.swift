import ClusterNode
import LogStorage

/// Disks that hang, or take no more files.
extension Cluster {
    typealias QueuedStorage = (lane: StorageLane, step: StorageDirective)

    mutating func hang(_ kind: DiskWork, on node: Int) { nodes[node].hanging[kind] = [] }

    mutating func resume(_ kind: DiskWork, on node: Int) {
        for event in nodes[node].hanging.removeValue(forKey: kind) ?? [] { tell(node, event) }
    }

    /// Reports the end of work, unless its kind hangs.
    mutating func finish(_ kind: DiskWork, with event: NodeEvent, on node: Int) {
        guard nodes[node].hanging[kind] != nil else { return tell(node, event) }
        nodes[node].hanging[kind]?.append(event)
    }

    /// Whether the steps need an inode that the disk lacks. If so, this tells the node.
    mutating func refuses(_ steps: [StorageDirective], on node: Int) -> Bool {
        guard nodes[node].lacksInodes, case .complete(let token)? = steps.last,
            steps.contains(where: { if case .create = $0 { true } else { false } })
        else { return false }
        tell(node, .storageOutOfSpace(token))
        return true
    }

    func stalls(on node: Int) -> [DiskWork] { nodes[node].instance?.diskStalls.map(\.work) ?? [] }
}
