import Base

extension ClusterConfiguration {
    /// The defaults, for a tool that has no file and asks the cluster for its name and its nodes.
    ///
    /// It has one node with the ports of `clusterctl cluster create`, and no directories.
    public static var withoutFile: ClusterConfiguration {
        let node = NodeConfiguration(
            id: NodeID(1), host: "127.0.0.1", zone: "", peerPort: 7081, clientPort: 8081,
            adminPort: 9081, adminHost: "127.0.0.1", dataDirectory: "", roles: NodeRole.allCases)
        return ClusterConfiguration(
            cluster: "", stateDirectory: "", secretDirectory: "", nodes: [node], shardsCount: 1,
            replicas: 3, settings: ClusterSettings())
    }
}
