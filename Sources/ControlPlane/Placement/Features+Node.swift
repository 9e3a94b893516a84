public import Base

extension Feature {
    /// Limits and the version of the rules stand in the tables and in each group's log. Before, each
    /// replica followed its own configuration file.
    public static let loggedRules: Feature = Feature(since: .rules)
    /// Every node has a replica of the tree. Before, a group had at most seven learners.
    public static let learnersOnAllNodes: Feature = Feature(since: .rules)
    /// The tables list the nodes and the number of replicas. Before, only the configuration files
    /// did.
    public static let roster: Feature = Feature(since: .third)
    /// Logs, handshakes and the tables carry the id of the cluster. Before, only its name told
    /// clusters apart.
    public static let clusterID: Feature = Feature(since: .fourth)
    /// Assignments list their former voters. An earlier leader would never empty that list, and an
    /// earlier controller would lose it.
    public static let formerVoters: Feature = Feature(since: .seventh)
    /// The leader of a successor stores a recovery that it has inherited from its parent. Before,
    /// the controller copied it to all successors, also to one that had lost no majority.
    public static let successorsStoreRecoveries: Feature = Feature(since: .seventh)
}
