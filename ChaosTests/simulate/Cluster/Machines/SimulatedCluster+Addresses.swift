import Base
import ClusterNode
import FaultTesting
import Peering
import Settings

/// Which node listens at each peer address, and which addresses the seeds' host name has.
struct AddressBook: Sendable {
    /// The only seed in a plan with `addresses`.
    static let seedsName = "seeds:7081"

    /// The node that listens at each address. Never iterate over it: its order is random.
    var owners: [String: Int] = [:]
    /// Addresses at which a dial gets no answer. Any other address without an owner refuses it.
    var hanging: Set<String> = ["hanging:7081"]
    /// The addresses of `seedsName`: those of all nodes, a dead one and a hanging one.
    var seeds: [String] = []
    var movesCount = 0

    init(_ plans: [NodePlan], random: SeededRandom) {
        var random = random
        for (node, plan) in plans.enumerated() { owners[plan.own.peerAddress] = node }
        seeds = random.shuffled(plans.map(\.own.peerAddress) + ["dead:7081", "hanging:7081"])
    }
}

extension NodePlan {
    /// The entry for this node in its own configuration file.
    var own: NodeDescription {
        guard let own = nodes.first(where: { $0.id == node }) else {
            unreachable("the file of \(node) does not name it")
        }
        return own
    }
}

/// Does what the shell of a node does with addresses.
extension SimulatedCluster {
    /// As in the shell, an address in the node's configuration file takes precedence over the one
    /// in the cluster's node list.
    mutating func dial(
        _ peer: NodeID, _ channel: PeerChannel, from node: Int, _ connection: ConnectionID
    ) {
        guard
            let address = plans[node].nodes.first(where: { $0.id == peer })?.peerAddress
                ?? nodes[node].locatedPeers[peer]
        else { return notify(node, .peerDialFailed(connection, wasRefused: false)) }
        dial(address: address, channel, from: node, connection)
    }

    mutating func dial(seed: String, index: Int, from node: Int, _ connection: ConnectionID) {
        let address = seed == AddressBook.seedsName ? addresses.seeds[index] : seed
        aim.seeds[node] = addresses.owners[address]
        dial(address: address, .bulk, from: node, connection)
    }

    private mutating func dial(
        address: String, _ channel: PeerChannel, from node: Int, _ connection: ConnectionID
    ) {
        if let owner = addresses.owners[address] {
            network.dial(
                from: endpoint(node, connection), to: owner, port: .peer(channel), at: now,
                into: &events)
        } else if !addresses.hanging.contains(address) {
            notify(node, .peerDialFailed(connection, wasRefused: true))
        }
    }

    mutating func resolveSeeds(for node: Int) {
        guard plans[node].seeds.contains(AddressBook.seedsName) else { return }
        notify(node, .seedResolved(AddressBook.seedsName, addressesCount: addresses.seeds.count))
    }

    /// Ends the node's process, so that its next process runs at another address. Like an operator,
    /// it corrects the addresses of the seeds' host name and each configuration file that names the
    /// node. Running nodes see the corrections at once.
    mutating func relocate(_ moved: NodeDescription) {
        let (node, old) = (moved.id.index, plans[moved.id.index].own.peerAddress)
        end(node, by: .kill)
        transcript.record(
            now, "\(moved.id) moves to \(moved.peerAddress) on \(moved.host) \(moved.zone)")
        if addresses.owners[old] == node { addresses.owners[old] = nil }
        addresses.owners[moved.peerAddress] = node
        addresses.seeds = addresses.seeds.map { $0 == old ? moved.peerAddress : $0 }
        for other in nodes.indices {
            _ = correctPlan(of: other)
            plans[other].nodes = plans[other].nodes.map { $0.id == moved.id ? moved : $0 }
            resolveSeeds(for: other)
        }
    }
}
