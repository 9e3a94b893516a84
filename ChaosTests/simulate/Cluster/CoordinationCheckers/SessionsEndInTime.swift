import Base
import Coordination
import FaultTesting
import Peering
import Raft
import Replication
import ZooKeeperWire

/// No ZooKeeper session expires too early. A contact is a sign of life from the session's client.
///
/// - The session's timeout must have passed since the last contact that the leader knows of.
/// - A new leader gives every session a full timeout. It may continue the count of the previous
///   term's leader if that leader never heard from the session.
/// - A leader expires a session only with proof that it still led after the timeout.
///
/// The check runs when an expiry enters a leader's log, whether or not it is committed later.
struct SessionsEndInTime: Sendable {
    /// One node's time as leader of the coordination group.
    private struct LeaderTerm: Sendable {
        let term: Term
        let since: WorldTime
        /// The last checked index of its log.
        var checkedThrough: LogIndex
        /// For each session, the last time at which the leader has certainly read another node's
        /// report of a contact.
        var received: [CoordinationSessionID: WorldTime] = [:]
        /// The sessions whose contacts other nodes have reported since the leader's last turn.
        var arrived: [CoordinationSessionID] = []
        /// The last contacts on the leader's own connections. It records these only once per tick.
        var contacts: [CoordinationSessionID: WorldTime] = [:]
    }

    private var leaderTerms: [LeaderTerm?]
    /// The terms whose leaders have stepped down.
    private var endedTerms: [Term: LeaderTerm] = [:]
    /// When each node resumed after its last pause.
    private var resumedAt: [WorldTime]
    private var elected: [(term: Term, at: WorldTime)] = []
    private var attachedAt: [CoordinationSessionID: WorldTime] = [:]
    private var connections: [Endpoint: CoordinationSessionID] = [:]
    /// The longest tick that any node has had.
    private var tickNanoseconds: Int64
    /// By how much any node's clock may have run fast.
    private var driftPartsPerMillion: Int64 = 5_000
    private(set) var expiriesCount: Int = 0

    init(nodes: Int, tick: Duration) {
        leaderTerms = Array(repeating: nil, count: nodes)
        resumedAt = Array(repeating: .start, count: nodes)
        tickNanoseconds = tick.nanoseconds
    }

    mutating func allow(tick: Duration) { tickNanoseconds = max(tickNanoseconds, tick.nanoseconds) }

    mutating func allow(driftPartsPerMillion drift: Int64) {
        driftPartsPerMillion = max(driftPartsPerMillion, drift)
    }

    /// What a fast clock gains in this time.
    private func gain(in nanoseconds: Int64) -> Int64 {
        nanoseconds / 1_000 * driftPartsPerMillion / 1_000
    }

    mutating func processStarted(node: Int) { leaderTerms[node] = nil }

    mutating func resumed(node: Int, at now: WorldTime) { resumedAt[node] = now }

    // MARK: Contacts

    /// Counts later deliveries to `endpoint` as contacts of `session`.
    mutating func attach(_ session: CoordinationSessionID, at endpoint: Endpoint) {
        connections[endpoint] = session
    }

    /// Called when bytes reach a node over a client's connection.
    mutating func received(at endpoint: Endpoint, on node: Int, _ now: WorldTime) {
        guard leaderTerms[node] != nil, let session = connections[endpoint] else { return }
        leaderTerms[node]?.contacts[session] = now
    }

    /// Called when a frame reaches a node. It may report the contacts that another node has had.
    mutating func received(_ frame: Bytes, on node: Int) {
        guard leaderTerms[node] != nil, frame.count > PeerFrame.headerBytes,
            frame[5] == PeerFrame.Kind.sections.rawValue
        else { return }
        do throws(DecodeFailure) {
            for section in try PeerSection.decode(frame.suffix(from: PeerFrame.headerBytes))
            where section.kind == .touches {
                var reader = ByteReader(section.body)
                let sessions = try reader.readList { (reader) throws(DecodeFailure) in
                    CoordinationSessionID(try reader.read())
                }
                leaderTerms[node]?.arrived += sessions
            }
        } catch {
            // The bytes are only a piece of a frame, which has no complete list of contacts.
            return
        }
    }

    /// Called when the log has attached a session.
    mutating func attached(_ session: CoordinationSessionID, _ now: WorldTime) {
        attachedAt[session] = now
    }

    // MARK: Leaders

    /// A replica after a turn of its node.
    struct Observation {
        let raft: RaftInstance
        let node: Int
        let time: WorldTime
        /// The time of the node's own clock.
        let clock: Instant
    }

    mutating func observe(
        _ observation: Observation, _ model: CoordinationModel, into violations: inout [Violation]
    ) {
        let (raft, node) = (observation.raft, observation.node)
        guard raft.role == .leader else {
            if let ended = leaderTerms[node] { endedTerms[ended.term] = ended }
            leaderTerms[node] = nil
            return
        }
        guard let leaderTerm = leaderTerms[node], leaderTerm.term == raft.term else {
            leaderTerms[node] = LeaderTerm(
                term: raft.term, since: observation.time, checkedThrough: raft.lastIndex)
            elected.append((raft.term, observation.time))
            return
        }
        if raft.lastIndex > leaderTerm.checkedThrough {
            let first = max(leaderTerm.checkedThrough.next, raft.firstIndex)
            leaderTerms[node]?.checkedThrough = raft.lastIndex
            for entry in raft.entries(from: first, through: raft.lastIndex)
            where entry.kind == .command {
                check(entry, leaderTerm, observation, model, into: &violations)
            }
        }
        for session in leaderTerm.arrived {
            leaderTerms[node]?.received[session] = observation.time
        }
        leaderTerms[node]?.arrived.removeAll(keepingCapacity: true)
    }

    private mutating func check(
        _ entry: LogEntry, _ leaderTerm: LeaderTerm, _ observation: Observation,
        _ model: CoordinationModel,
        into violations: inout [Violation]
    ) {
        do throws(DecodeFailure) {
            let command = try CoordinationCommand(
                decoding: CommandEnvelope.unwrap(entry.payload).command)
            guard case .expireSessions(let expiring, _) = command else { return }
            for one in expiring {
                guard let session = model.sessions[one.session], session.end == nil,
                    session.attachment == one.attachment
                else { continue }
                expiriesCount += 1
                check(
                    one.session, session.timeoutMilliseconds, leaderTerm, observation,
                    into: &violations)
            }
        } catch {
            violations.append(Violation("CommandsAreWellFormed", "\(entry.index): \(error)"))
        }
    }

    private func check(
        _ session: CoordinationSessionID, _ timeoutMilliseconds: Int32, _ leaderTerm: LeaderTerm,
        _ observation: Observation, into violations: inout [Violation]
    ) {
        let over = end(of: session, timeoutMilliseconds, leaderTerm, observation)
        let late = observation.time.nanoseconds - over.nanoseconds
        var fault: String?
        if late < 0 { fault = "\(-late / Nanoseconds.millisecond) ms too early" }
        for other in elected where other.term > leaderTerm.term && other.at < over {
            fault = "but \(other.term) had a leader before the timeout"
        }
        // A quorum must have confirmed the leadership after the timeout. The node's clock may run
        // fast.
        let elapsed = max(late, 0)
        let proof = Duration.nanoseconds(elapsed + gain(in: elapsed)) + .milliseconds(20)
        if !observation.raft.isQuorumResponding(within: proof, at: observation.clock) {
            fault = "without proof that it leads: no quorum responded within \(proof)"
        }
        guard let fault else { return }
        violations.append(
            Violation(
                "SessionsEndInTime",
                "n\(observation.node + 1) expires \(session) in \(leaderTerm.term), \(fault)"))
    }

    /// When the session times out, counted from its last known contact.
    private func end(
        of session: CoordinationSessionID, _ timeoutMilliseconds: Int32, _ leaderTerm: LeaderTerm,
        _ observation: Observation
    ) -> WorldTime {
        let timeout = Int64(timeoutMilliseconds) * Nanoseconds.millisecond
        var first = leaderTerm
        while let earlier = endedTerms[Term(first.term.rawValue - 1)],
            earlier.received[session] == nil
        {
            first = earlier
        }
        var since = max(first.since, attachedAt[session] ?? .start)
        since = max(since, leaderTerm.received[session] ?? .start)
        if let contact = leaderTerm.contacts[session], contact > resumedAt[observation.node],
            contact.advanced(by: tickNanoseconds) < observation.time
        {
            since = max(since, contact)
        }
        // Allow for clocks that run fast.
        return since.advanced(by: timeout - gain(in: timeout) - 5 * Nanoseconds.millisecond)
    }
}
