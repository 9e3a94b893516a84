import AdminWire
import Base
import Configuration
import SystemIO

/// The nodes that a command may query, and the token to do so.
struct AdminEndpoints {
    /// The cluster's configuration. With `--address`, its nodes come from the first node list that
    /// was read.
    private(set) var configuration: ClusterConfiguration
    /// The nodes to query: all, or the one chosen with `--node`. The node that gave the node list
    /// comes first, because it has just answered. Any other node might hang, and then accept a
    /// change without ever reporting the result.
    private(set) var nodes: [NodeConfiguration]
    /// The nodes of the cluster that were not removed, ascending.
    private(set) var allNodes: [NodeConfiguration]
    /// The cluster's node list; nil if no node has given it, and then the configuration's nodes are
    /// used.
    private(set) var roster: RosterStatus?
    /// The cluster id of the node that gave the node list. Nodes with another cluster id count as
    /// not answering.
    private(set) var clusterID = ClusterID.unknown
    /// The path of the configuration file; nil if `--address` is used instead.
    let file: String?
    private let addressCheck = AddressCheck()
    /// Default time for a request that a node answers on its own.
    static let nodeTimeout = Duration.seconds(5)
    /// Default time for a request that a node forwards to a group. It is longer than the 10 s that
    /// the node gives the group, so that the node's own error arrives when the group does not
    /// answer.
    private static let groupTimeout = Duration.seconds(12)

    /// The node of `--node`; nil without that option.
    private let chosen: NodeID?
    private let token: String
    /// The pre-shared key for TLS, which is derived from `token`.
    let key: TLSKey
    /// If set, it replaces both `nodeTimeout` and `groupTimeout`.
    private var timeout: Duration?

    /// - Parameter timeout: how long a node may take to answer; nil for the defaults.
    init(_ access: ClusterAccess, only node: NodeID?, timeout: Duration?) throws(ControlFailure) {
        (configuration, token) = (access.configuration, try access.token())
        do throws(TLSFailure) {
            key = try TLSKey(.admin, secret: Bytes(token), OpenSSL())
        } catch { throw .usage("\(error)") }
        (chosen, allNodes, self.timeout) = (node, configuration.nodes, timeout)
        file = access.hasFile ? access.file : nil
        let named = configuration.nodes.filter { $0.id == node }
        nodes = named.isEmpty ? configuration.nodes : named
        guard let addresses = access.addresses else {
            try followRoster()
            return
        }
        let client = AdminClient(token: token, key: key, timeout: timeout ?? Self.nodeTimeout)
        let found = try addresses.findNodes(like: configuration.nodes[0], with: client)
        (configuration.nodes, roster, clusterID) = (found.nodes, found.roster, found.id)
        try chooseNodes()
        if !access.hasFile {
            configuration.cluster = try widened.read(AdminRoutes.status()).cluster
        }
    }

    /// Reads the node list, and queries its nodes from now on.
    mutating func followRoster() throws(ControlFailure) {
        if let found = try readRoster() {
            roster = found.roster
            clusterID = clusterID.completed(by: found.clusterID ?? .unknown)
        }
        try chooseNodes()
    }

    private mutating func chooseNodes() throws(ControlFailure) {
        allNodes = Self.nodes(of: roster, file: configuration.nodes)
        nodes = nodesInOrderOfAsking.filter { chosen == nil || $0.id == chosen }
        guard nodes.isEmpty else { return }
        let known = allNodes.map(\.id.digits).joined(separator: ", ")
        let source = roster == nil ? "configuration" : "cluster"
        throw .usage("the \(source) has no such node; it has: \(known)")
    }

    /// Nil if the cluster has no such node, or if the node was removed.
    func node(_ id: NodeID) -> NodeConfiguration? { allNodes.first { $0.id == id } }

    /// These endpoints with all nodes, as if `--node` had not been given.
    var widened: AdminEndpoints {
        var endpoints = self
        endpoints.nodes = nodesInOrderOfAsking
        return endpoints
    }

    private var nodesInOrderOfAsking: [NodeConfiguration] {
        allNodes.filter { $0.id == roster?.node } + allNodes.filter { $0.id != roster?.node }
    }

    /// The same nodes with the timeout for a single node, or `limit` if that is shorter.
    func limited(to limit: Duration?) -> AdminEndpoints {
        var endpoints = self
        let usual: Duration = timeout ?? Self.nodeTimeout
        endpoints.timeout = min(usual, limit ?? usual)
        return endpoints
    }

    /// Sends a request to all of `nodes` at once.
    func askAll<Answer>(_ call: AdminCall<Answer>) throws(ControlFailure) -> [NodeAnswer] {
        try send(call.request, to: nodes, timeout: timeout ?? Self.nodeTimeout)
    }

    /// Sends a request to these nodes at once. They may have to forward it to a group.
    func ask<Answer>(
        all nodes: [NodeConfiguration], _ call: AdminCall<Answer>
    ) throws(ControlFailure) -> [NodeAnswer] {
        try send(call.request, to: nodes, timeout: timeout ?? Self.groupTimeout)
    }

    /// Sends one node a request that it may have to forward to a group.
    func ask<Answer>(
        _ node: NodeConfiguration, _ call: AdminCall<Answer>
    ) throws(ControlFailure) -> NodeAnswer? {
        try ask(all: [node], call).first
    }

    /// Sends one node several requests at once. Unlike the other methods, this one does not call
    /// `requireOneCluster`, so the caller must do that before requests that change something.
    func ask<Answer>(
        _ node: NodeConfiguration, each calls: [AdminCall<Answer>]
    ) throws(ControlFailure) -> [NodeAnswer] {
        let client = AdminClient(token: token, key: key, timeout: timeout ?? Self.groupTimeout)
        return try client.ask(node, each: calls.map(\.request)).map {
            $0.checked(against: clusterID)
        }
    }

    private func send(
        _ request: AdminRequest, to nodes: [NodeConfiguration], timeout: Duration
    ) throws(ControlFailure) -> [NodeAnswer] {
        let wrongNodes = request.method == .get ? [] : try requireOneCluster()
        let client = AdminClient(token: token, key: key, timeout: timeout)
        let answers = try client.ask(
            nodes.filter { !wrongNodes.map(\.node.id).contains($0.id) }, request)
        let skipped = wrongNodes.filter { nodes.map(\.id).contains($0.node.id) }
        return (answers.map { $0.checked(against: clusterID) } + skipped)
            .sorted { $0.node.id < $1.node.id }
    }

    /// Throws if the nodes' addresses lead to two clusters, since a change could then reach the
    /// wrong cluster. Call it before a change, and before giving advice on a change.
    ///
    /// - Returns: a failure for each address at which the wrong node of this cluster answers.
    @discardableResult func requireOneCluster() throws(ControlFailure) -> [NodeAnswer] {
        let client = AdminClient(token: token, key: key, timeout: Self.rosterTimeout)
        return try addressCheck.run(client, on: allNodes)
    }

    /// Sends a request that any node can answer. Tries the nodes in order until one succeeds.
    ///
    /// Tries the next node only if the request has certainly not been carried out.
    func askAny<Shape: AdminShape>(
        _ call: AdminCall<Shape>
    ) throws(ControlFailure) -> Result<Shape, AdminCallFailure> {
        var worst = AdminCallFailure.notReached("there is no node to ask")
        for node in nodes {
            guard let answer = try ask(node, call) else { continue }
            do throws(AdminCallFailure) {
                return .success(try answer.shape())
            } catch {
                // Keep the most informative failure: a refusal says more than a node that is down.
                if error.weight >= worst.weight { worst = error }
                let mayContinue =
                    error.canTryAnotherNode
                    || error.isUnreachable && call.request.method == .get
                guard mayContinue else { return .failure(error) }
            }
        }
        return .failure(worst)
    }

    /// Sends a read that any node can answer, with the timeout for a single node. Throws if no node
    /// answers it.
    func read<Shape: AdminShape>(_ call: AdminCall<Shape>) throws(ControlFailure) -> Shape {
        var quick = self
        quick.timeout = timeout ?? Self.nodeTimeout
        switch try quick.askAny(call) {
        case .success(let shape): return shape
        case .failure(let failure): throw failure.asControlFailure()
        }
    }

    /// Signs a token for the operator's web page with the admin token.
    func sign(_ page: PageToken) -> String { page.text(signedWith: Bytes(token)) }
}

/// Blocks this thread for `duration`.
func pause(_ duration: Duration) throws(ControlFailure) {
    do throws(SystemCallFailure) {
        var poll = try EventPoll(eventsMaximum: 1)
        var ready: [EventPoll.Ready] = []
        try poll.wait(timeout: duration, into: &ready)
    } catch {
        throw .unreachable("cannot wait on a timer: \(error)")
    }
}
