public import Base

/// Why the cluster refuses this node. The node stops, and a restart alone would not help. A seed is
/// an address from the configuration file, which a node calls to join its cluster.
public enum NodeRefusal: Hashable, Sendable, CustomStringConvertible {
    case removed(NodeID)
    /// Another process with this node id is running in the cluster.
    case alive(NodeID, at: String)
    case otherCluster(seed: String)
    /// All seeds have shown, in authenticated answers, another cluster id than this node's disk
    /// has.
    case otherClusterID(seed: String, ClusterID, own: ClusterID)
    case otherSecret(seed: String)
    /// The cluster writes this format, and must be upgraded before it takes this node.
    case oldFormat(ClusterFormat)
    /// The cluster writes this format, which this program does not read.
    case otherFormat(ClusterFormat)
    /// The names of the settings or secrets in which this node differs from a node of the cluster.
    case otherFiles([String])
    /// The cluster has as many nodes as it can have.
    case full
    /// Each seed takes connections and closes them without an answer.
    case seedsHangUp

    public var description: String {
        switch self {
        case .removed(let node):
            "\(node) was removed from the cluster: to join again, give this machine a new id and an"
                + " empty data directory"
        case .alive(let node, let address):
            "\(node) is alive at \(address): stop that process, or give this node another id"
        case .otherCluster(let seed):
            "the seed \(seed) belongs to a cluster with another name: correct cluster or seeds in"
                + " the configuration"
        case .otherClusterID(let seed, let id, let own):
            "the seed \(seed) has the cluster id \(id), and this node's data has \(own), so it is from"
                + " another cluster or from before a restore: correct the seeds. The seed's"
                + " cluster may lack this node's data. To join it without that data, move the data"
                + " directory away, and keep it"
        case .otherSecret(let seed):
            "the seed \(seed) has another cluster secret: copy the secrets of a running node here,"
                + " or correct the seeds if that is another cluster"
        case .oldFormat(let format):
            "the cluster writes format \(format.digits), in which this node cannot join it: upgrade"
                + " the cluster first, and check that with \"clusterctl upgrade\""
        case .otherFormat(let format):
            "the cluster writes format \(format.digits), which this program does not read: install"
                + " the program that the other nodes run"
        case .otherFiles(let names):
            "this node differs from the cluster in \(names.joined(separator: ", ")): copy that from"
                + " a running node"
        case .full:
            "the cluster takes no more nodes: remove one first. It can have \(Limits.nodesMaximum),"
                + " but fewer while it waits for its upgrade"
        case .seedsHangUp:
            "the seeds close each connection without an answer: they must be peer ports of"
                + " nodes that run this release"
        }
    }
}
