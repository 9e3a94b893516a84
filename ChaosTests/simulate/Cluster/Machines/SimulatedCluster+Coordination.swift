import Base
import ClusterNode
import Coordination
import FaultTesting
import Peering
import ZooKeeperWire

/// Input for the checkers of the coordination service.
extension SimulatedCluster {
    /// Inspects a delivery to a node, which may keep a session alive.
    mutating func inspect(_ delivery: Delivery, on node: Int) {
        guard plan.coordinationClients > 0, case .received(let bytes) = delivery.what else {
            return
        }
        switch delivery.port {
        case .coordination:
            coordination.expiries.received(at: delivery.endpoint, on: node, now)
        case .peer(.bulk):
            // A node that relays for two others passes these bytes on without reading them.
            guard peer(of: node, over: delivery.endpoint.connection) != nil else {
                return
            }
            coordination.expiries.received(bytes, on: node)
        case .peer(.consensus), .chat, .admin: break
        }
    }

    /// Associates the client's connection with a session.
    mutating func attach(_ session: CoordinationSessionID, at endpoint: Endpoint) {
        guard let end = network.otherEnd(than: endpoint) else { return }
        coordination.expiries.attach(session, at: end)
    }

    /// Tells the checker that a client is about to send a wrong password over this connection.
    mutating func expectWrongPassword(at endpoint: Endpoint) {
        guard let end = network.otherEnd(than: endpoint), case .node(let node) = end.place,
            nodes[node].processNumber == end.processNumber
        else { return }
        coordination.wrongPasswords.expect(
            CoordinationOwner(
                node: plans[node].node, incarnation: nodes[node].incarnation,
                connection: end.connection))
    }

    /// Checks that no data of closed sessions remains, after all clients have closed theirs.
    mutating func checkCoordinationEnd() {
        for node in nodes.indices {
            guard let instance = nodes[node].process.first else { continue }
            coordination.checkEnd(instance, on: node, into: &violations)
            tally.count("RefusalsAreForgotten")
            guard instance.refusedProposersCount > 0 else { continue }
            violations.append(
                Violation("RefusalsAreForgotten", "n\(node + 1) remembers closed connections"))
        }
    }
}
