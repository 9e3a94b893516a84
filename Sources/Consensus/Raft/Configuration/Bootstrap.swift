import Base

/// The state of the node that creates a new replica group. That node is the first of the initial
/// voters. It first probes the others, to make sure that none has data of the group and to learn
/// their replica ids.
struct Bootstrap: Sendable {
    /// The initial voters, ascending.
    let nodes: [NodeID]
    /// The replica id of each node in `nodes`; `.none` until that node has responded.
    private(set) var replicas: [ReplicaID]

    /// Nil unless `own` is the first of `initialVoters`.
    init?(_ initialVoters: [NodeID], own: NodeID) {
        guard initialVoters.first == own else { return nil }
        var nodes: [NodeID] = []
        for node in initialVoters.sorted() where node != nodes.last { nodes.append(node) }
        invariant(
            nodes.count <= Limits.votersMaximum,
            "\(nodes.count) initial voters, at most \(Limits.votersMaximum)")
        self.nodes = nodes
        replicas = nodes.map { _ in .none }
    }

    /// Records the replica id with which a node has answered the probe.
    mutating func record(_ member: RaftMember) {
        guard let position = nodes.firstIndex(of: member.node) else { return }
        replicas[position] = member.replica
    }

    var unanswered: [NodeID] { nodes.indices.filter { replicas[$0] == .none }.map { nodes[$0] } }

    /// All initial voters, once each node has responded; otherwise nil.
    var members: [RaftMember]? {
        guard unanswered.isEmpty else { return nil }
        return nodes.indices.map { RaftMember(node: nodes[$0], replica: replicas[$0]) }
    }
}
