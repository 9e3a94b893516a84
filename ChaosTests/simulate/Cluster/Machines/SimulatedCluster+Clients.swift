public import Base
public import ClientCore
import FaultTesting
import Placement
import Raft

/// Connects the chat clients to the cluster. A client has no process number, so that field of its
/// `Endpoint` holds the channel of the connection.
extension SimulatedCluster: ClientWorld {
    public var nodesCount: Int { nodes.count }
    public var adminToken: String { ClusterBlueprint.adminToken }

    static func address(ofNode node: Int) -> ServerAddress {
        ServerAddress(host: "n\(node + 1)", port: 80)
    }

    public func address(ofNode node: Int) -> ServerAddress { Self.address(ofNode: node) }

    public mutating func recordLine(_ text: @autoclosure () -> String) {
        transcript.record(now, text())
    }

    public mutating func mix(_ first: UInt64, _ second: UInt64) { transcript.mix(first, second) }

    public mutating func wake(_ client: Int, at time: WorldTime) {
        events.schedule(.client(client), at: time)
    }

    public mutating func dial(_ connection: ClientConnection, to node: Int) {
        network.dial(from: Endpoint(connection), to: node, port: .chat, at: now, into: &events)
    }

    public mutating func dialAdminPort(_ connection: ClientConnection, of node: Int) {
        network.dial(from: Endpoint(connection), to: node, port: .admin, at: now, into: &events)
    }

    public mutating func send(_ bytes: Bytes, over connection: ClientConnection) {
        sendFromClient(bytes, Endpoint(connection))
    }

    public mutating func close(_ connection: ClientConnection) {
        network.close(Endpoint(connection), at: now, into: &events)
    }

    /// Records the present commit indexes of the membership groups. Returns the latest recorded
    /// time whose commits all running replicas of those groups have applied.
    private mutating func accountsApplied() -> WorldTime {
        var commits = SortedMap<ReplicaGroupID, LogIndex>()
        for (group, commit) in raft.commits where GroupNumbers.storesAccounts(group) {
            commits[group] = commit
        }
        accountCommits.append((now, commits))
        var applied: [(group: ReplicaGroupID, index: LogIndex)] = []
        for node in nodes.indices {
            nodes[node].forEachReplica { applied.append(($0.group, $0.appliedIndex)) }
        }
        return accountCommits.last { _, commits in
            applied.allSatisfy { commits[$0.group] ?? .zero <= $0.index }
        }?.at ?? .start
    }

    /// Passes on what the network has delivered to chat clients, and what the hook has got.
    mutating func deliver(to workload: inout Workload, and stage: inout Stage) {
        while !clientDeliveries.isEmpty {
            let deliveries = clientDeliveries
            clientDeliveries.removeAll(keepingCapacity: true)
            for delivery in deliveries.compactMap(ClientDelivery.init) {
                if delivery.connection.client == stage.client {
                    if case .connected = delivery.event {
                        stage.accountsApplied = accountsApplied()
                    }
                    stage.take(delivery, &self)
                } else {
                    workload.take(delivery, &self)
                }
            }
        }
        while let body = hook.unseenBodies.popLast() { stage.record(body) }
    }
}

extension FaultPlan {
    /// The index of the privacy scenes' client in the network. It follows the chat clients, the
    /// ZooKeeper clients and the place of a `SecondProcess`.
    var stageClient: Int { clients + coordinationClients + 1 }
}

extension Endpoint {
    init(_ connection: ClientConnection) {
        self.init(
            place: .client(connection.client), processNumber: connection.channel.rawValue,
            connection: connection.id)
    }
}

extension ClientDelivery {
    fileprivate init?(_ delivery: Delivery) {
        guard case .client(let client) = delivery.endpoint.place,
            let channel = ClientConnection.Channel(rawValue: delivery.endpoint.processNumber)
        else { return nil }
        let connection = ClientConnection(client, channel, delivery.endpoint.connection)
        switch delivery.what {
        case .connected: self.init(.connected, of: connection)
        case .received(let bytes): self.init(.received(bytes), of: connection)
        case .closed, .failed: self.init(.closed, of: connection)
        case .accepted, .backlog: return nil
        }
    }
}
