import Base
import Coordination
import CoordinationService
import Peering
import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// Commands of coordination clients on their way to the group's leader.
///
/// They go there directly, and at most once in a term. This node learns the result when its own
/// replica applies the command, so only failures are sent back.
extension NodeInstance {
    /// - Parameter only: the one term in which the command may reach the log; nil for any.
    mutating func propose(
        _ command: Bytes, of stream: CoordinationStream, in only: Term? = nil, at moment: Moment
    ) {
        switch coordination?.leadership {
        case .own(let term):
            if case .housekeeping(let wanted) = stream, wanted != term { return }
            handleProposal(
                command, of: CoordinationServer.Proposer(node: plan.node, stream: stream),
                in: only, at: moment)
        case .other(let leader, _):
            // Only the leader itself does this work.
            if case .housekeeping = stream { return }
            var writer = ByteWriter(reserving: 16 + command.count)
            writer.write(CoordinationServer.request(of: stream).rawValue)
            if let only { writer.write(only.rawValue) }
            writer.writeRaw(command)
            sendCoordination(only == nil ? .proposal : .proposalInTerm, writer.take(), to: leader)
        case .unknown, nil:
            fail(
                CoordinationServer.Proposer(node: plan.node, stream: stream), .noLeader, at: moment)
        }
    }

    mutating func sendCoordination(_ kind: PeerSection.Kind, _ body: Bytes, to node: NodeID) {
        let section = PeerSection(kind: kind, group: GroupNumbers.coordination, body: body)
        peers.send(section, to: node, over: .bulk)
    }

    mutating func handleProposal(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let request = RequestID(try reader.read())
        let term = section.kind == .proposalInTerm ? Term(try reader.read(UInt64.self)) : nil
        let command = try reader.readRaw(reader.left)
        handleProposal(
            command,
            of: CoordinationServer.Proposer(
                node: node, stream: CoordinationServer.stream(of: request)),
            in: term, at: moment)
    }

    /// A command arrives at the node that should be the leader.
    mutating func handleProposal(
        _ command: Bytes, of proposer: CoordinationServer.Proposer, in term: Term?,
        at moment: Moment
    ) {
        let group = GroupNumbers.coordination
        let present = replicas.coordination?.term ?? .zero
        // The client's node will learn of the later term, and propose the command again.
        if let term, term < present { return }
        guard isReady, replicas.isLeader(of: group), term ?? present == present,
            !isRefused(proposer)
        else {
            return fail(proposer, .noLeader, at: moment)
        }
        guard stopping == nil else {
            return fail(proposer, canTransferLeadership ? .noLeader : .overloaded, at: moment)
        }
        guard takesCommand(of: proposer.stream) else {
            return fail(proposer, .overloaded, at: moment)
        }
        let request = CoordinationServer.request(of: proposer.stream)
        replicas.propose(
            command, for: Requester(node: proposer.node, request: request), in: group)
    }

    /// Whether this node refused an earlier command of the same client.
    private func isRefused(_ proposer: CoordinationServer.Proposer) -> Bool {
        if isPlanted(.refusedStreamGoesOn) { return false }
        return coordination?.refused.contains(proposer) ?? true
    }

    /// The log has committed a command, or lost or refused it.
    mutating func proposalEnded(
        _ requester: Requester, _ result: RequestResult, at moment: Moment
    ) {
        let failure: CommandFailure
        switch result {
        case .done: return
        case .notLeader: failure = .noLeader
        case .overloaded, .diskFull: failure = .overloaded
        case .lost, .unknown: failure = .unknown
        }
        let stream = CoordinationServer.stream(of: requester.request)
        fail(
            CoordinationServer.Proposer(node: requester.node, stream: stream), failure, at: moment)
    }

    mutating func fail(
        _ proposer: CoordinationServer.Proposer, _ failure: CommandFailure, at moment: Moment
    ) {
        // The leader repeats its own commands. A client's stream stops.
        if case .housekeeping = proposer.stream { return }
        // Without a link, no command of that node is on its way.
        guard reaches(proposer.node) else { return }
        coordination?.refused.insert(proposer)
        guard proposer.node != plan.node else {
            coordination?.ended.append((proposer.stream, proposer.node))
            return proposalFailed(proposer.stream, failure, at: moment)
        }
        var writer = ByteWriter(reserving: 9)
        writer.write(CoordinationServer.request(of: proposer.stream).rawValue)
        writer.write(failure.code)
        sendCoordination(.proposalFailed, writer.take(), to: proposer.node)
    }

    mutating func handleFailedProposal(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let request = RequestID(try reader.read())
        let code = try reader.read(UInt8.self)
        guard let failure = CommandFailure(code: code) else {
            throw .invalid(what: "failure \(code)", offset: reader.offset - 1)
        }
        try reader.expectEnd()
        let stream = CoordinationServer.stream(of: request)
        coordination?.ended.append((stream, node))
        proposalFailed(stream, failure, at: moment)
    }

    /// Lets nodes forget that they refused streams which are stopped now.
    ///
    /// - Precondition: all commands of this turn have left, so none of them arrives later.
    mutating func reportEndedProposals(at moment: Moment) {
        while let (stream, node) = coordination?.ended.popLast() {
            // The stream may have gone on in this turn. Those commands may be refused too, and
            // nothing may follow them once the refusal is forgotten.
            proposalFailed(stream, .unknown, at: moment)
            if node == plan.node {
                coordination?.refused.remove(.init(node: node, stream: stream))
            } else if peers.format(of: node) != .first {
                var writer = ByteWriter(reserving: 8)
                writer.write(CoordinationServer.request(of: stream).rawValue)
                sendCoordination(.proposalsEnded, writer.take(), to: node)
            }
        }
    }

    mutating func handleEndedProposals(
        _ section: PeerSection, from node: NodeID
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let stream = CoordinationServer.stream(of: RequestID(try reader.read()))
        try reader.expectEnd()
        coordination?.refused.remove(.init(node: node, stream: stream))
    }

    /// How many refused connections this node remembers. None once the cluster is quiet.
    package var refusedProposersCount: Int { coordination?.refused.count ?? 0 }

    /// A command of a client here failed, or nobody knows what became of it.
    mutating func proposalFailed(
        _ stream: CoordinationStream, _ failure: CommandFailure, at moment: Moment
    ) {
        callCoordination { service, _, directives in
            service.commandFailed(stream, why: failure, at: moment, into: &directives)
        }
    }

    // MARK: Touches

    /// Tells the leader which sessions are alive.
    mutating func sendTouches(_ sessions: [CoordinationSessionID], to node: NodeID) {
        var writer = ByteWriter(reserving: 4 + 8 * sessions.count)
        writer.writeList(sessions) { writer, session in writer.write(session.rawValue) }
        sendCoordination(.touches, writer.take(), to: node)
    }

    mutating func handleTouches(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        let sessions = try reader.readList { (reader) throws(DecodeFailure) in
            CoordinationSessionID(try reader.read())
        }
        try reader.expectEnd()
        callCoordination { service, _, directives in
            service.touched(sessions, at: moment, into: &directives)
        }
    }

    /// After a transfer, tells the new leader which sessions have had their whole timeout.
    mutating func sendSilentSessions() {
        guard let node = coordination?.successor.take(),
            let silent = coordination?.service.takeSilentSessions(),
            peers.format(of: node) != .first
        else { return }
        sendCoordination(.silentSessions, silent.encoded(), to: node)
    }

    mutating func handleSilentSessions(
        _ section: PeerSection, at moment: Moment
    ) throws(DecodeFailure) {
        let silent = try SilentSessions(decoding: section.body)
        callCoordination { service, _, directives in
            service.inherit(silent, at: moment, into: &directives)
        }
    }
}
