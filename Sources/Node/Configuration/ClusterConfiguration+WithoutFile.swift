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

    /// Makes a tool use TLS on the admin ports.
    ///
    /// - Parameter authority: the path of the trusted certificate authority. It replaces that of
    ///   the configuration file. With neither, the system's authorities are trusted.
    public mutating func requireAdminTLS(trusting authority: String?) {
        var changed = tls ?? TLSConfiguration()
        changed.required.insert(.admin)
        changed.authority = authority ?? changed.authority
        tls = changed
    }
}

extension TLSConfiguration {
    /// A configuration without a certificate, for a tool.
    fileprivate init() { (certificate, key) = ("", "") }
}
