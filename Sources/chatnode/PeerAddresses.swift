import Base
import Configuration
import SystemIO

/// Where the other nodes are. A thread looks their names up, again whenever they are dialled.
///
/// An address in this node's file wins over the roster's, so that tunnels and relays work.
struct PeerAddresses {
    private struct Name {
        var address: SocketAddress?
        /// Nil for a number, and during a look-up.
        var nextLookUp: Instant?
    }

    let worker: NameWorker
    private let seeds: [PeerEndpoint]
    private var inFile = SortedMap<NodeID, PeerEndpoint>()
    private var inRoster = SortedMap<NodeID, PeerEndpoint>()
    /// By the text of their endpoints.
    private var names = SortedMap<String, Name>()

    init(
        of configuration: ClusterConfiguration, results: Mailbox<ShellMessage>
    ) throws(SystemCallFailure) {
        worker = try NameWorker(results: results)
        seeds = configuration.seeds
        update(configuration.nodes)
    }

    /// Of the file and the roster, with this node.
    var nodesCount: Int { Set(inFile.keys + inRoster.keys).count }

    mutating func update(_ nodes: [NodeConfiguration]) {
        inFile = SortedMap()
        for node in nodes { inFile[node.id] = PeerEndpoint(of: node) }
        lookUpNewNames()
    }

    /// A node whose address is none cannot be dialled, which the node then reports.
    mutating func follow(_ roster: SortedMap<NodeID, String>) {
        inRoster = SortedMap()
        for (node, text) in roster { inRoster[node] = PeerEndpoint(text) }
        lookUpNewNames()
    }

    func endpoint(of node: NodeID) -> PeerEndpoint? { inFile[node] ?? inRoster[node] }

    private mutating func lookUpNewNames() {
        let before = names
        names = SortedMap()
        for endpoint in seeds + (inFile.keys + inRoster.keys).compactMap(endpoint(of:))
        where names["\(endpoint)"] == nil {
            let address = SocketAddress(host: endpoint.host, port: endpoint.port)
            names["\(endpoint)"] = before["\(endpoint)"] ?? Name(address: address)
            if address == nil, before["\(endpoint)"] == nil { worker.tasks.post(endpoint) }
        }
    }

    /// The last known address; nil if there is none yet.
    mutating func address(of endpoint: PeerEndpoint, at now: Instant) -> SocketAddress? {
        guard let name = names["\(endpoint)"] else { return nil }
        if let due = name.nextLookUp, due <= now {
            names["\(endpoint)"]?.nextLookUp = nil
            worker.tasks.post(endpoint)
        }
        return name.address
    }

    /// - Parameter address: nil after a failure, which keeps the old one.
    mutating func lookedUp(_ endpoint: PeerEndpoint, _ address: SocketAddress?, at now: Instant) {
        guard let name = names["\(endpoint)"] else { return }
        names["\(endpoint)"] = Name(address: address ?? name.address, nextLookUp: now + .seconds(1))
    }

    /// The node at `endpoint`; nil for a seed that is no known node.
    func node(at endpoint: PeerEndpoint) -> NodeID? {
        (inFile.keys + inRoster.keys).first { self.endpoint(of: $0) == endpoint }
    }
}

/// The thread that waits for the system's resolver.
final class NameWorker: ThreadBody {
    let tasks: Mailbox<PeerEndpoint>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        self.results = results
    }

    func run() {
        var endpoints = ContiguousArray<PeerEndpoint>()
        while true {
            tasks.receive(into: &endpoints)
            for endpoint in endpoints {
                let address = Result { () throws(NameFailure) in
                    try SocketAddress(resolving: endpoint.host, port: endpoint.port)
                }
                results.post(.lookedUp(endpoint, address))
            }
            endpoints.removeAll()
        }
    }
}
