import Base
import Coordination
import CoordinationService
import Peering
import Placement
import ZooKeeperWire

/// What the coordination servers of two nodes tell each other.
enum CoordinationMessage: Sendable {
    /// A client's command for the leader, and the one term in which it may reach the log (nil for
    /// any). The stream stands for the client's connection, whose commands must reach the log in
    /// order.
    case proposal(Bytes, CoordinationStream, Term?)
    /// The receiver's command has failed. The sender now refuses all later commands of that stream
    /// too, because they would reach the log without the failed one.
    case proposalFailed(CoordinationStream, CommandFailure)
    /// The answer to `proposalFailed`: the sender has stopped sending that stream's commands, so
    /// the receiver no longer needs to remember to refuse them.
    case proposalsEnded(CoordinationStream)
    /// A client's ZooKeeper request `reconfig`, which changes the voters, for the leader.
    case reconfiguration(ReconfigRequest, for: CoordinationRequester)
    case reconfigurationRefused(CoordinationRequester, ZooKeeperError)
    /// Tells the leader which ZooKeeper sessions are alive.
    case touches([CoordinationSessionID])
    /// After a leadership transfer, tells the new leader from which sessions the old one has heard
    /// nothing in its term, so that the transfer does not restart their timeouts.
    case silentSessions(SilentSessions)

    /// The message as it travels between nodes: one section of a frame.
    var section: PeerSection {
        switch self {
        case .proposal(let command, let stream, let term):
            Self.section(term == nil ? .proposal : .proposalInTerm, bytes: 16 + command.count) {
                $0.write(stream.request.rawValue)
                if let term { $0.write(term.rawValue) }
                $0.writeRaw(command)
            }
        case .proposalFailed(let stream, let failure):
            Self.section(.proposalFailed, bytes: 9) {
                $0.write(stream.request.rawValue)
                $0.write(failure.code)
            }
        case .proposalsEnded(let stream):
            Self.section(.proposalsEnded, bytes: 8) { $0.write(stream.request.rawValue) }
        case .reconfiguration(let request, let requester):
            Self.section(.reconfiguration, bytes: 256) {
                $0.write(requester)
                $0.write(request)
            }
        case .reconfigurationRefused(let requester, let error):
            Self.section(.reconfigurationRefused, bytes: 64) {
                $0.write(requester)
                $0.write(error.rawValue)
            }
        case .touches(let sessions):
            Self.section(.touches, bytes: 4 + 8 * sessions.count) {
                $0.writeList(sessions) { writer, session in writer.write(session.rawValue) }
            }
        case .silentSessions(let silent):
            PeerSection(
                kind: .silentSessions, group: GroupNumbers.coordination, body: silent.encoded())
        }
    }

    private static func section(
        _ kind: PeerSection.Kind, bytes: Int, _ write: (inout ByteWriter) -> Void
    ) -> PeerSection {
        var writer = ByteWriter(reserving: bytes)
        write(&writer)
        return PeerSection(kind: kind, group: GroupNumbers.coordination, body: writer.take())
    }

    init(_ section: PeerSection, from sender: NodeID, to receiver: NodeID) throws(DecodeFailure) {
        var reader = ByteReader(section.body)
        switch section.kind {
        case .proposal, .proposalInTerm:
            let stream = CoordinationStream(RequestID(try reader.read()))
            let term = section.kind == .proposalInTerm ? Term(try reader.read(UInt64.self)) : nil
            self = .proposal(try reader.readRaw(reader.left), stream, term)
        case .proposalFailed:
            let stream = CoordinationStream(RequestID(try reader.read()))
            let code = try reader.read(UInt8.self)
            guard let failure = CommandFailure(code: code) else {
                throw .invalid(what: "failure \(code)", offset: reader.offset - 1)
            }
            self = .proposalFailed(stream, failure)
        case .proposalsEnded:
            self = .proposalsEnded(CoordinationStream(RequestID(try reader.read())))
        case .reconfiguration:
            let requester: CoordinationRequester = try reader.read()
            self = .reconfiguration(try reader.read(), for: requester)
            try reader.expect(requester.owner.node == sender, "a client of another node")
        case .reconfigurationRefused:
            let requester: CoordinationRequester = try reader.read()
            let error = ZooKeeperError(rawValue: try reader.read()) ?? .systemError
            try reader.expect(requester.owner.node == receiver, "a client of another node")
            self = .reconfigurationRefused(requester, error)
        case .touches:
            self = .touches(
                try reader.readList { (reader) throws(DecodeFailure) in
                    CoordinationSessionID(try reader.read())
                })
        case .silentSessions: self = .silentSessions(try reader.read())
        case .consensus, .request, .reply, .subscribe, .connectedUsers, .delivery,
            .revocationsKnown, .snapshot, .snapshotResult, .history, .createReplica,
            .replicaCreated, .whoLeads, .leads, .claim, .noSpace, .streamEnd, .offer, .logReport:
            throw .invalid(what: "not a message of the coordination service", offset: 0)
        }
        try reader.expectEnd()
    }
}

extension CommandFailure {
    /// The number that stands for the failure in messages between nodes.
    fileprivate var code: UInt8 {
        switch self {
        case .noLeader: 1
        case .overloaded: 2
        case .unknown: 3
        }
    }

    fileprivate init?(code: UInt8) {
        switch code {
        case 1: self = .noLeader
        case 2: self = .overloaded
        case 3: self = .unknown
        default: return nil
        }
    }
}
