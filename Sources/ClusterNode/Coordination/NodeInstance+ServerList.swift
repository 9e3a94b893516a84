import Base
import Coordination
import CoordinationService
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// The servers of the coordination service, as ZooKeeper's clients see and change them.
extension NodeInstance {
    private static let path: ZnodePath = "/zookeeper/config"

    var listedServers: ServerList? {
        guard let machine = replicas.coordination?.machine else { return nil }
        do throws(ZooKeeperError) {
            return ServerList(try machine.data(at: Self.path, for: []).data ?? Bytes())
        } catch {
            return nil
        }
    }

    // MARK: Publishing

    /// The leader writes the members into the tree whenever they differ from it.
    mutating func publishServers(at moment: Moment) {
        guard case .own(let term) = coordination?.leadership,
            let raft = replicas.coordination?.raft, raft.commitIndex == raft.lastIndex,
            let old = listedServers
        else { return }
        var list = members(in: raft.configuration, keeping: old)
        guard list.servers != old.servers else { return }
        list.version = max(old.version + 1, raft.configurationIndex.rawValue)
        let command = CoordinationCommand.publishConfiguration(list.text, requester: nil)
        propose(command.encoded(), of: .housekeeping(term), at: moment)
    }

    /// The members of the group, and the servers of `old` that are not nodes.
    private func members(
        in configuration: RaftConfiguration, keeping old: ServerList
    ) -> ServerList {
        var list = ServerList(version: old.version)
        for server in old.servers where node(of: server.number) == nil { list.set(server) }
        for member in configuration.members {
            guard let node = node(of: UInt32(member.node.rawValue)) else { continue }
            let role: ServerList.Role = configuration.isVoter(member) ? .participant : .observer
            // ZooKeeper's parser demands two different ports. Elections have none of their own.
            let address = node.peerAddress.isEmpty ? "\(node.id):1" : node.peerAddress
            let clientAddress = node.coordinationAddress.map { ";\($0)" } ?? ""
            let number = UInt32(member.node.rawValue)
            list.set(
                ServerList.Server(
                    number: number, role: role,
                    line: "server.\(number)=\(address):0:\(role.rawValue)\(clientAddress)"))
        }
        return list
    }

    private func node(of number: UInt32) -> NodeDescription? {
        plan.nodes.first { UInt32($0.id.rawValue) == number }
    }

    // MARK: Changing

    /// A client of this node wants to change the members. The leader decides.
    mutating func reconfigure(_ wanted: CoordinationReconfiguration, at moment: Moment) {
        guard wanted.identities.contains(where: { $0.scheme == "super" }) else {
            // As in ZooKeeper, wrong arguments are reported before the missing permission.
            do throws(ZooKeeperError) {
                _ = try changedList(by: wanted.request)
                throw .noAuth
            } catch {
                return refuseReconfiguration(wanted.requester, error)
            }
        }
        guard case .other(let leader, _) = coordination?.leadership,
            peers.format(of: leader) != .first
        else { return reconfigure(wanted.request, for: wanted.requester, at: moment) }
        var writer = ByteWriter(reserving: 256)
        writer.write(wanted.requester)
        writer.write(wanted.request)
        sendCoordination(.reconfiguration, writer.take(), to: leader)
    }

    mutating func handleReconfiguration(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let requester: CoordinationRequester = try reader.read()
        let request: ReconfigRequest = try reader.read()
        try reader.expect(requester.owner.node == node, "a client of another node")
        try reader.expectEnd()
        reconfigure(request, for: requester, at: moment)
    }

    private mutating func reconfigure(
        _ request: ReconfigRequest, for requester: CoordinationRequester, at moment: Moment
    ) {
        let proposer = CoordinationServer.Proposer(
            node: requester.owner.node, stream: .connection(requester.owner.connection))
        do throws(ZooKeeperError) {
            let list = try changedList(by: request)
            guard try changeVoters(to: list, at: moment) else {
                return fail(proposer, .noLeader, at: moment)
            }
            let command = CoordinationCommand.publishConfiguration(list.text, requester: requester)
            if proposer.node == plan.node {
                propose(command.encoded(), of: proposer.stream, at: moment)
            } else {
                handleProposal(command.encoded(), of: proposer, in: nil, at: moment)
            }
        } catch {
            refuseReconfiguration(requester, error)
        }
    }

    private mutating func refuseReconfiguration(
        _ requester: CoordinationRequester, _ error: ZooKeeperError
    ) {
        guard requester.owner.node != plan.node else {
            return callCoordination { service, machine, directives in
                service.reconfigurationRefused(
                    requester, error, machine: machine, into: &directives)
            }
        }
        var writer = ByteWriter(reserving: 64)
        writer.write(requester)
        writer.write(error.rawValue)
        sendCoordination(.reconfigurationRefused, writer.take(), to: requester.owner.node)
    }

    mutating func handleRefusedReconfiguration(
        _ section: PeerSection, at moment: Moment
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let requester: CoordinationRequester = try reader.read()
        let error = ZooKeeperError(rawValue: try reader.read()) ?? .systemError
        try reader.expect(requester.owner.node == plan.node, "a client of another node")
        try reader.expectEnd()
        // Reads may wait behind the refusal, and must not see entries before their watch events.
        followCoordination(at: moment)
        refuseReconfiguration(requester, error)
    }

    private func changedList(by request: ReconfigRequest) throws(ZooKeeperError) -> ServerList {
        guard var list = listedServers else { throw .systemError }
        // Some clients cannot send null, and send an empty text instead.
        var request = request
        if request.joining?.isEmpty == true { request.joining = nil }
        if request.leaving?.isEmpty == true { request.leaving = nil }
        if request.newMembers?.isEmpty == true { request.newMembers = nil }
        let texts = [request.joining, request.leaving, request.newMembers].compactMap { $0 }
        guard texts.allSatisfy({ $0.count <= Self.requestTextBytesMaximum }) else {
            throw .badArguments
        }
        var joining: [ServerList.Server] = []
        var leaving: [UInt32] = []
        if let text = request.newMembers {
            guard let servers = ServerList.servers(text), request.joining == nil,
                request.leaving == nil
            else { throw .badArguments }
            joining = servers
            leaving = list.servers.map(\.number).filter { number in
                !servers.contains { $0.number == number }
            }
        }
        if let text = request.joining {
            guard let servers = ServerList.servers(text) else { throw .badArguments }
            joining = servers
        }
        if let text = request.leaving {
            guard let numbers = ServerList.numbers(text) else { throw .badArguments }
            leaving = numbers
        }
        guard request.currentConfigID == -1 || request.currentConfigID == Int64(list.version)
        else { throw .badVersion }
        for number in leaving { list.remove(number) }
        for server in joining {
            // A server that is not a node may be listed, and never votes.
            guard node(of: server.number) != nil || server.role == .observer else {
                throw .newConfigNoQuorum
            }
            list.set(server)
        }
        list.version += 1
        guard list.text.count <= Self.listBytesMaximum else { throw .badArguments }
        return list
    }

    /// Servers that are no nodes have lines as clients write them.
    private static let listBytesMaximum = 1 << 20
    /// Room for 255 servers. Anybody can have a request checked, at a step for each pair of them.
    private static let requestTextBytesMaximum = 32 << 10

    /// Makes the listed participants the voters, by joint consensus. Returns false if another node
    /// leads the group and has to do it.
    private mutating func changeVoters(
        to list: ServerList, at moment: Moment
    ) throws(ZooKeeperError) -> Bool {
        let group = GroupNumbers.coordination
        guard let configuration = replicas.raft(of: group)?.configuration else {
            throw .systemError
        }
        let wanted = plan.nodes.map(\.id).filter {
            list.server(UInt32($0.rawValue))?.role == .participant
        }
        guard wanted != configuration.voters.map(\.node) else { return true }
        guard replicas.isLeader(of: group) else { return false }
        switch change(group, .setVoters(wanted), at: moment) {
        case .accepted:
            orderPresentVoters(of: group, at: moment)
            return true
        case .unchanged: return true
        case .refused(let refusal): throw ZooKeeperError(refusal)
        }
    }
}

extension ZooKeeperError {
    fileprivate init(_ refusal: ConfigurationChangeRefusal) {
        switch refusal {
        case .changeRunning, .transferRunning: self = .reconfigInProgress
        case .unknownMember, .notALearner, .tooManyVoters, .tooManyLearners: self = .badArguments
        case .lagging, .quorumAtRisk, .noVoters: self = .newConfigNoQuorum
        case .notLeader, .nothingCommittedInTerm: self = .operationTimeout
        }
    }
}
