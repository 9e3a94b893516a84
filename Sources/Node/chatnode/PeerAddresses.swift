package import Base
package import Configuration
import Peering
package import SystemIO

/// Where the other nodes are. Their names are looked up again whenever they are dialled.
///
/// An address in this node's configuration file wins over that in the cluster's node list, so that
/// a peer can be reached through a tunnel or a proxy. A host name may have several addresses: dials
/// try them one after the other, and stay with the one that works.
package struct PeerAddresses {
    /// One attempt to reach an endpoint.
    package struct Dial {
        let endpoint: PeerEndpoint
        package let address: SocketAddress
    }

    /// What is known about one host name or IP address, with its port.
    private struct Name {
        var addresses: [SocketAddress]
        /// The place of the address that the next dial takes.
        var current = 0
        /// The address that accepted the last connection, unless its handshake has failed.
        var answering: SocketAddress?
        /// When the name may be looked up again. Nil for an IP address, and during a look-up.
        var nextLookUp: Instant?
    }

    /// The names that wait for `takeLookUps`.
    private var lookUps: [PeerEndpoint] = []
    /// The seeds: the addresses through which this node joins its cluster. A node that was started
    /// without seeds learns one when a node of its cluster connects to it.
    private var seeds: [PeerEndpoint]
    /// The addresses in the configuration file, and those in the cluster's node list.
    private var inFile = SortedMap<NodeID, PeerEndpoint>()
    private var inRoster = SortedMap<NodeID, PeerEndpoint>()
    /// By the text of their endpoints.
    private var names = SortedMap<String, Name>()
    /// The last dial for each of the two connections (channels) to a peer.
    var lastDials = SortedMap<NodeID, [PeerChannel: Dial]>()

    package init(seeds: [PeerEndpoint], nodes: [NodeConfiguration]) {
        self.seeds = seeds
        update(nodes)
    }

    /// The number of nodes in the configuration file and the node list together, including this
    /// one.
    var nodesCount: Int { Set(inFile.keys + inRoster.keys).count }

    mutating func update(_ nodes: [NodeConfiguration]) {
        inFile = SortedMap()
        for node in nodes { inFile[node.id] = PeerEndpoint(of: node) }
        lookUpNewNames()
    }

    /// Takes the addresses of the node list. A node with an invalid address cannot be dialled, and
    /// the dial is reported as failed.
    package mutating func follow(_ roster: SortedMap<NodeID, String>) {
        inRoster = SortedMap()
        for (node, text) in roster { inRoster[node] = PeerEndpoint(text) }
        lookUpNewNames()
    }

    func endpoint(of node: NodeID) -> PeerEndpoint? { inFile[node] ?? inRoster[node] }

    /// The node at `endpoint`; nil for a seed that is no known node.
    func node(at endpoint: PeerEndpoint) -> NodeID? {
        (inFile.keys + inRoster.keys).first { self.endpoint(of: $0) == endpoint }
    }

    private mutating func lookUpNewNames() {
        let before = names
        names = SortedMap()
        for endpoint in seeds + (inFile.keys + inRoster.keys).compactMap(endpoint(of:))
        where names["\(endpoint)"] == nil {
            let number = SocketAddress(host: endpoint.host, port: endpoint.port)
            names["\(endpoint)"] =
                before["\(endpoint)"] ?? Name(addresses: number.map { [$0] } ?? [])
            if number == nil, before["\(endpoint)"] == nil { lookUps.append(endpoint) }
        }
    }

    /// The names to look up. `lookedUp` takes the results.
    package mutating func takeLookUps() -> [PeerEndpoint] {
        defer { lookUps = [] }
        return lookUps
    }

    /// Returns whether the name has other addresses now.
    ///
    /// - Parameter addresses: nil after a failure, which keeps the old ones.
    package mutating func lookedUp(
        _ endpoint: PeerEndpoint, _ addresses: [SocketAddress]?, at now: Instant
    ) -> Bool {
        guard var name = names["\(endpoint)"] else { return false }
        defer { names["\(endpoint)"] = name }
        name.nextLookUp = now + .seconds(1)
        // Many resolvers rotate their answers. Keep the order if the set is the same, so that dials
        // try each address.
        guard let addresses, Set(addresses) != Set(name.addresses) else { return false }
        name.addresses = addresses
        name.current = name.answering.flatMap(addresses.firstIndex) ?? 0
        return true
    }

    // MARK: Dials

    /// Nil while the node has no known address.
    package mutating func dial(_ node: NodeID, at now: Instant) -> Dial? {
        endpoint(of: node).flatMap { dial($0, index: nil, at: now) }
    }

    /// - Parameter index: the place of an address among those of the seed's name.
    package mutating func dial(seed: String, index: Int, at now: Instant) -> Dial? {
        guard let endpoint = PeerEndpoint(seed) else { return nil }
        if !seeds.contains(endpoint) {
            seeds.append(endpoint)
            lookUpNewNames()
        }
        return dial(endpoint, index: index, at: now)
    }

    private mutating func dial(_ endpoint: PeerEndpoint, index: Int?, at now: Instant) -> Dial? {
        guard let name = names["\(endpoint)"] else { return nil }
        if let due = name.nextLookUp, due <= now {
            names["\(endpoint)"]?.nextLookUp = nil
            lookUps.append(endpoint)
        }
        guard !name.addresses.isEmpty else { return nil }
        let address = name.addresses[(index ?? name.current) % name.addresses.count]
        return Dial(endpoint: endpoint, address: address)
    }

    package mutating func connected(_ dial: Dial) {
        names["\(dial.endpoint)"]?.answering = dial.address
    }

    /// Moves on to the name's next address, unless another failure has already done so.
    package mutating func failed(_ dial: Dial) {
        guard let name = names["\(dial.endpoint)"],
            name.addresses.firstIndex(of: dial.address) == name.current
        else { return }
        names["\(dial.endpoint)"]?.current = (name.current + 1) % name.addresses.count
    }

    /// A connection was accepted, but its handshake failed. Another program may listen at that
    /// address, so a later refusal there no longer proves that the peer is gone (`isConclusive`).
    /// The price: if the peer itself died during the handshake, its groups elect new leaders only
    /// after their election timeouts.
    package mutating func failedGreeting(_ dial: Dial) {
        failed(dial)
        guard names["\(dial.endpoint)"]?.answering == dial.address else { return }
        names["\(dial.endpoint)"]?.answering = nil
    }

    /// Whether a refused dial shows that the peer's process is gone, which starts elections. It
    /// shows nothing at an address on which the peer may never have listened.
    package func isConclusive(_ dial: Dial) -> Bool {
        guard let name = names["\(dial.endpoint)"] else { return false }
        return name.addresses.count == 1 || name.answering == dial.address
    }
}
