import AdminWire
import Base
import Configuration
import SystemIO

/// The nodes that a command may query, and the token to do so.
struct AdminEndpoints {
    /// With `--address`, its nodes are those of the first roster.
    private(set) var configuration: ClusterConfiguration
    /// All nodes, or the one chosen with `--node`. The node that gave the roster comes first,
    /// because it has just answered: a frozen node would take a change and never say what became
    /// of it.
    private(set) var nodes: [NodeConfiguration]
    /// The nodes of the cluster that are not gone, ascending.
    private(set) var allNodes: [NodeConfiguration]
    /// Nil if no node has given one. Then the configuration counts.
    private(set) var roster: RosterStatus?
    /// The id of the node that has given the roster. Nodes whose id does not fit count as silent.
    private(set) var clusterID = ClusterID.unknown
    /// The path of the configuration; nil if an address stands in for it.
    let file: String?
    private let addressCheck = AddressCheck()
    /// Default time for a request that a node answers on its own.
    static let nodeTimeout = Duration.seconds(5)
    /// Default time for a request that a node forwards to a group. It is longer than the 10 s that
    /// the node gives the group, so that the node's own error arrives when the group does not
    /// answer.
    private static let groupTimeout = Duration.seconds(12)

    private let chosen: NodeID?
    private let token: String
    private let trust: TLSTrust?
    /// Replaces both defaults.
    private var timeout: Duration?

    /// - Parameter timeout: how long a node may take to answer; nil for the defaults.
    init(_ access: ClusterAccess, only node: NodeID?, timeout: Duration?) throws(ControlFailure) {
        (configuration, token, trust) = (access.configuration, try access.token(), access.trust)
        (chosen, allNodes, self.timeout) = (node, configuration.nodes, timeout)
        file = access.hasFile ? access.file : nil
        let named = configuration.nodes.filter { $0.id == node }
        nodes = named.isEmpty ? configuration.nodes : named
        guard let addresses = access.addresses else {
            try followRoster()
            return
        }
        let client = AdminClient(token: token, trust: trust, timeout: timeout ?? Self.nodeTimeout)
        let found = try addresses.findNodes(like: configuration.nodes[0], with: client)
        (configuration.nodes, roster, clusterID) = (found.nodes, found.roster, found.id)
        try chooseNodes()
        if !access.hasFile {
            configuration.cluster = try widened.read(AdminRoutes.status()).cluster
        }
    }

    /// Reads the roster, and queries its nodes from now on.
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

    /// Nil if the cluster has no such node, or if it is gone.
    func node(_ id: NodeID) -> NodeConfiguration? { allNodes.first { $0.id == id } }

    /// These endpoints as if `--node` had chosen none.
    var widened: AdminEndpoints {
        var endpoints = self
        endpoints.nodes = nodesInOrderOfAsking
        return endpoints
    }

    private var nodesInOrderOfAsking: [NodeConfiguration] {
        allNodes.filter { $0.id == roster?.node } + allNodes.filter { $0.id != roster?.node }
    }

    /// The same nodes with a timeout of at most `limit`.
    func limited(to limit: Duration) -> AdminEndpoints {
        var endpoints = self
        endpoints.timeout = min(timeout ?? Self.nodeTimeout, limit)
        return endpoints
    }

    /// Sends a request to all of `nodes` at once.
    func askAll<Answer>(_ call: AdminCall<Answer>) throws(ControlFailure) -> [NodeAnswer] {
        try send(call.request, to: nodes, timeout: timeout ?? Self.nodeTimeout)
    }

    /// Sends some nodes at once a request that they may have to forward to a group.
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

    /// Sends one node several requests at once. Before changes, call `requireOneCluster`.
    func ask<Answer>(
        _ node: NodeConfiguration, each calls: [AdminCall<Answer>]
    ) throws(ControlFailure) -> [NodeAnswer] {
        let client = AdminClient(token: token, trust: trust, timeout: timeout ?? Self.groupTimeout)
        return try client.ask(node, each: calls.map(\.request)).map {
            $0.checked(against: clusterID)
        }
    }

    private func send(
        _ request: AdminRequest, to nodes: [NodeConfiguration], timeout: Duration
    ) throws(ControlFailure) -> [NodeAnswer] {
        let misled = request.method == .get ? [] : try requireOneCluster()
        let client = AdminClient(token: token, trust: trust, timeout: timeout)
        let answers = try client.ask(
            nodes.filter { !misled.map(\.node.id).contains($0.id) }, request)
        let skipped = misled.filter { nodes.map(\.id).contains($0.node.id) }
        return (answers.map { $0.checked(against: clusterID) } + skipped)
            .sorted { $0.node.id < $1.node.id }
    }

    /// Call it before a change, and before advice on one. It throws if the nodes' addresses lead
    /// to two clusters, since the change could then reach the wrong one.
    ///
    /// - Returns: a failure for each address at which another node of this cluster answers.
    @discardableResult func requireOneCluster() throws(ControlFailure) -> [NodeAnswer] {
        let client = AdminClient(token: token, trust: trust, timeout: Self.rosterTimeout)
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
                // Show the most informative failure. That a node is down says least.
                if error.weight >= worst.weight { worst = error }
                let mayContinue =
                    error.canTryAnotherNode
                    || error.isUnreachable && call.request.method == .get
                guard mayContinue else { return .failure(error) }
            }
        }
        return .failure(worst)
    }

    /// What the first node that can answer has collected from all.
    func read<Shape: AdminShape>(_ call: AdminCall<Shape>) throws(ControlFailure) -> Shape {
        var quick = self
        quick.timeout = timeout ?? Self.nodeTimeout
        switch try quick.askAny(call) {
        case .success(let shape): return shape
        case .failure(let failure): throw failure.asControlFailure()
        }
    }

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
