import Base
import Coordination
import CoordinationService
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// The members of the coordination group, as ZooKeeper's clients see them in `/zookeeper/config`
/// and change them with `reconfig`. ZooKeeper calls a voter a participant.
extension CoordinationServer {
    /// The inputs from which the list of servers was last computed. Comparing them is much cheaper
    /// than parsing a list of hundreds of servers each second.
    struct ServerListInputs: Equatable, Sendable {
        let text: Bytes
        let configuration: RaftConfiguration
        let nodes: [NodeDescription]
    }

    /// On the leader, proposes a new `/zookeeper/config` if the group's members differ from that
    /// list.
    mutating func publishServers(nodes: [NodeDescription], replicas: ReplicaSet)
        -> CoordinationDirective?
    {
        guard case .own(let term) = leadership,
            let raft = replicas.readCoordination({ $0.raft }), raft.commitIndex == raft.lastIndex,
            let text = replicas.tree?.serversText
        else { return nil }
        let inputs = ServerListInputs(text: text, configuration: raft.configuration, nodes: nodes)
        guard inputs != unchangedServers.value, let old = ServerList(text) else { return nil }
        var list = old.listing(raft.configuration, of: nodes)
        guard list.servers != old.servers else {
            unchangedServers.value = inputs
            return nil
        }
        list.version = max(old.version + 1, raft.configurationIndex.rawValue)
        let command = CoordinationCommand.publishConfiguration(list.text, requester: nil)
        return propose(command.encoded(), of: .housekeeping(term))
    }

    /// A client of this node wants to change the members. The leader decides.
    mutating func reconfigure(
        _ wanted: CoordinationReconfiguration, nodes: [NodeDescription], replicas: ReplicaSet,
        peers: PeerLinks
    ) -> CoordinationDirective? {
        // Only ZooKeeper's superuser may change the members.
        guard wanted.identities.contains(where: { $0.scheme == "super" }) else {
            let machine = replicas.tree
            // As in ZooKeeper, wrong arguments are reported before the missing permission.
            do throws(ZooKeeperError) {
                guard let old = machine?.listedServers else { throw .systemError }
                _ = try old.changed(by: wanted.request, nodes: nodes)
                throw .noAuth
            } catch {
                return refuseReconfiguration(wanted.requester, error, machine: machine)
            }
        }
        if case .other(let leader, _) = leadership {
            return .send(.reconfiguration(wanted.request, for: wanted.requester), to: leader)
        }
        return reconfigure(wanted.request, for: wanted.requester, nodes: nodes, replicas: replicas)
    }

    /// Decides a permitted request. The listed participants become the voters.
    mutating func reconfigure(
        _ request: ReconfigRequest, for requester: CoordinationRequester, nodes: [NodeDescription],
        replicas: ReplicaSet
    ) -> CoordinationDirective? {
        let machine = replicas.tree
        do throws(ZooKeeperError) {
            guard let old = machine?.listedServers,
                let configuration = replicas.readCoordination({ $0.raft.configuration })
            else { throw .systemError }
            let list = try old.changed(by: request, nodes: nodes)
            let voters = nodes.map(\.id).filter {
                list.server(UInt32($0.rawValue))?.role == .participant
            }
            if voters == configuration.voters.map(\.node) { return publish(list, for: requester) }
            guard replicas.isLeader(of: GroupNumbers.coordination) else {
                return .refuse(Proposer(requester), .noLeader)
            }
            return .changeVoters(voters, toPublish: list, for: requester)
        } catch {
            return refuseReconfiguration(requester, error, machine: machine)
        }
    }

    /// Raft has accepted or refused the change that makes the participants of `list` the voters.
    mutating func votersChanged(
        _ outcome: ConfigurationChangeOutcome, to list: ServerList,
        for requester: CoordinationRequester, machine: CoordinationMachine?
    ) -> CoordinationDirective? {
        switch outcome {
        case .accepted, .unchanged: publish(list, for: requester)
        case .refused(let refusal):
            refuseReconfiguration(requester, ZooKeeperError(refusal), machine: machine)
        }
    }

    /// Proposes the list of servers for `/zookeeper/config`. The client is answered when that entry
    /// is applied.
    func publish(
        _ list: ServerList, for requester: CoordinationRequester
    ) -> CoordinationDirective? {
        let proposer = Proposer(requester)
        let command = CoordinationCommand.publishConfiguration(list.text, requester: requester)
        return proposer.node == ownNode
            ? propose(command.encoded(), of: proposer.stream)
            : .offer(Proposal(command: command.encoded(), proposer: proposer))
    }

    // MARK: Learners

    /// The nodes that this one, as the leader, asks to create a replica of the tree. Every node has
    /// one: as a voter where the controller has assigned that, and otherwise as a learner.
    static func nodesWithoutReplica(
        nodes: [NodeDescription], replicas: ReplicaSet, format: ClusterFormat
    ) -> [NodeID] {
        guard replicas.isLeader(of: GroupNumbers.coordination),
            let configuration = replicas.readCoordination({ $0.raft.configuration }),
            configuration.learners.count < learnersMaximum(in: format)
        else { return [] }
        let members = configuration.members.map(\.node)
        return nodes.map(\.id).filter { !members.contains($0) }
    }

    static func learnersMaximum(in format: ClusterFormat) -> Int {
        format.has(.learnersOnAllNodes)
            ? Limits.nodesMaximum(in: format) - 1 : RaftConfiguration.legacyLearnersMaximum
    }
}

extension Proposer {
    fileprivate init(_ requester: CoordinationRequester) {
        self.init(node: requester.owner.node, stream: .connection(requester.owner.connection))
    }
}

extension ZooKeeperError {
    fileprivate init(_ refusal: ConfigurationChangeRefusal) {
        switch refusal {
        case .changeRunning, .transferRunning: self = .reconfigInProgress
        case .tooManyVoters, .tooManyLearners: self = .badArguments
        // The arguments were checked before, so the node exists and is only not a learner yet.
        case .unknownMember, .notALearner: self = .newConfigNoQuorum
        case .lagging, .quorumAtRisk, .cannotStore, .noVoters: self = .newConfigNoQuorum
        case .notLeader, .nothingCommittedInTerm: self = .operationTimeout
        }
    }
}
