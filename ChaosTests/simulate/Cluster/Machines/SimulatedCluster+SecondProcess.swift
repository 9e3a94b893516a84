import Base
import ClusterNode
import FaultTesting
import LogStorage
import Peering

/// A process on another machine that uses the id of a running node. No node knows its address, so
/// it has only the connections that it dials. Its disk completes each write at once.
struct SecondProcess: Sendable {
    var machine: SimulatedNode
    /// The process number of the node's legitimate process.
    let first: UInt32
    /// Whether it has logged why it is turned away.
    var hasSaidWhy = false
}

/// Runs a node twice under one id, as an operator might by mistake. While the first process lives,
/// no node that takes part in the cluster may send Raft messages to the second.
extension SimulatedCluster {
    /// The second machine's place in the network, which follows those of the clients.
    var secondPlace: Place { .client(plan.clients + plan.coordinationClients) }

    /// Whether all nodes know each other's processes, and no fault is about to end one.
    var canStartSecondProcess: Bool {
        second == nil && triggeredFaults.isEmpty && nodes.count >= 3
            && nodes.allSatisfy { node in
                node.status == .running && node.killAfterDirectives == nil && !node.failsNextSync
                    && node.startedAt.advanced(by: 3 * Nanoseconds.second) < now
                    && node.process.first?.isReadyForClients == true
            }
    }

    mutating func startSecondProcess(of node: Int, on disk: VirtualDisk) {
        transcript.record(now, "n\(node + 1) starts on a second machine")
        var machine = SimulatedNode(index: node, clock: nodes[node].clock, syncMean: 0)
        var directives: [NodeDirective] = []
        let seed = processRandom.next()
        do throws(NodeStartFailure) {
            machine.process = [
                try NodeInstance.start(
                    plans[node], files: StoredFiles(disk.contents),
                    incarnation: Incarnation(seed >> 8), seed: seed,
                    at: machine.clock.moment(at: now), into: &directives)
            ]
        } catch {
            return violations.append(Violation("NodeStarts", "a copy of n\(node + 1): \(error)"))
        }
        machine.processNumber = UInt32(truncatingIfNeeded: seed)
        second = SecondProcess(machine: machine, first: nodes[node].processNumber)
        performForSecond(directives)
    }

    /// Stops the second process, as an operator would who notices the mistake. By then the process
    /// must have logged why it is turned away.
    mutating func endSecondProcess() {
        if second != nil { tally.count("OneProcessTakesPart") }
        if second?.hasSaidWhy == false { reportSecond("has not said why it is turned away") }
        removeSecondProcess()
    }

    private mutating func removeSecondProcess() {
        second = nil
        network.breakConnections(of: secondPlace, at: now, into: &events)
    }

    mutating func deliverToSecond(_ delivery: Delivery) {
        guard delivery.endpoint.processNumber == second?.machine.processNumber,
            let event = event(of: delivery, port: delivery.port)
        else { return }
        second?.machine.inbox.append(event)
        guard delivery.port == .peer(.consensus), case .received(let frame) = delivery.what,
            case .node(let peer)? = network.otherPlace(than: delivery.endpoint),
            nodes[peer].process.first?.takesPart == true
        else {
            return
        }
        tally.count("OneProcessTakesPart")
        if sections(in: frame).contains(where: { $0.kind == .consensus }) {
            reportSecond("takes part beside the first")
        }
    }

    /// Lets the second process take a turn, which it does every few milliseconds.
    mutating func takeSecondTurn() {
        guard let node = second?.machine.index, let inbox = second?.machine.inbox else { return }
        guard nodes[node].status == .running, nodes[node].processNumber == second?.first else {
            return removeSecondProcess()
        }
        second?.machine.inbox = []
        var directives: [NodeDirective] = []
        let moment = nodes[node].clock.moment(at: now)
        second?.machine.takeTurn(inbox, at: moment, into: &directives)
        performForSecond(directives)
    }

    private mutating func performForSecond(_ directives: [NodeDirective]) {
        let (place, number) = (secondPlace, second?.machine.processNumber ?? 0)
        func end(_ connection: ConnectionID) -> Endpoint {
            Endpoint(place: place, processNumber: number, connection: connection)
        }
        for directive in directives {
            switch directive {
            case .dial(let connection, let peer, let channel):
                network.dial(
                    from: end(connection), to: Int(peer.rawValue) - 1, port: .peer(channel),
                    at: now, into: &events)
            case .sendToPeer(let connection, let bytes): sendFromClient(bytes, end(connection))
            case .closePeer(let connection): network.close(end(connection), at: now, into: &events)
            case .storage(_, let list):
                for case .complete(let token) in list {
                    second?.machine.inbox.append(.storageCompleted(token))
                }
            case .observe(let observation):
                transcript.record(now, "second process: \(observation)")
                if case .peering(.rejected(_, .alreadyRunning)) = observation {
                    second?.hasSaidWhy = true
                }
            case .refuse:
                second?.hasSaidWhy = true
                return removeSecondProcess()
            case .restart, .halt, .finished: return removeSecondProcess()
            case .sendToClient, .closeClient, .pauseClient, .resumeClient, .work, .dialSeed,
                .locatePeers, .tryNextAddress:
                break
            }
        }
        events.schedule(.secondTurn, at: now.advanced(by: 3 * Nanoseconds.millisecond))
    }

    private mutating func reportSecond(_ what: String) {
        guard let node = second?.machine.index else { return }
        violations.append(
            Violation("OneProcessTakesPart", "the second process of n\(node + 1) \(what)"))
    }
}
