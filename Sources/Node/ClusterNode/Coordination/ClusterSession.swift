import AdminWire
import Base
import Controller
import Coordination
import Placement
import Raft
import ZooKeeperWire

/// What a change of the cluster's tables is for, and so who gets its result. A group's *assignment*
/// is the table of the voters and the leader that it should have.
package enum TableChange: Hashable, Sendable {
    case controller(ControllerChangeID)
    /// A write about a group, such as its leader's record of the voters. After a failure, the
    /// periodic check of all groups tries again.
    case assignment(ReplicaGroupID)
    /// The assignment that an operator's change needs before Raft begins it.
    case groupChange(GroupChangeRequest, ConfigurationChange)
    /// The assignment that ZooKeeper's `reconfig` needs before Raft begins the change. `toPublish`
    /// is the new content of `/zookeeper/config`.
    case reconfiguration([NodeID], toPublish: ServerList, for: CoordinationRequester)
    /// The recovery of a group from this node's replica, for an operator who waits on this
    /// connection.
    case recovery(ReplicaGroupID, for: ConnectionID)
    /// Raises the cluster format, for an operator who waits on this connection.
    case format(ClusterFormat, for: ConnectionID)
    /// Raises the cluster format to the oldest that this program serves. Nobody waits, because the
    /// periodic check tries again.
    case automaticUpgrade
    /// Changes a limit that all groups follow, for an operator who waits on this connection.
    case setting(SettingsStatus.Setting, for: ConnectionID)
    /// The node-list record of a node that has asked to join. Nobody waits, because that node asks
    /// again.
    case record
    /// Writes a longer retention of messages again, which a group has adopted and the tree has lost
    /// in a recovery: see `RecoveredTree`. Nobody waits, because the periodic check tries again.
    case keptRetention
    /// A change of the node list or the assignments, for an operator who waits on this connection.
    case order(for: ConnectionID)
    /// The first attempt at a backup. Nobody waits, because the next attempt tries again.
    case backupAttempt
    /// The time of the last backup, for an operator who waits on this connection.
    case backup(for: ConnectionID)
}

/// This node as a client of the coordination service: its session, its registration and its changes
/// of the cluster's tables.
///
/// The registration is the ephemeral znode `/rookery/nodes/<id>`, with the node's addresses and its
/// incarnation. The session uses this node's own service like a client with a socket. So the node
/// stays registered exactly as long as it can reach the leader of the coordination group: every
/// request is a write or a linearizable read, and an answer proves that a leader existed after the
/// request.
///
///     away ──connect──▶ greeting ──session──▶ registering ──znode exists──▶ registered
///      ▲                   │                       │                             │    │
///      └───────────────────┴─────── connection lost, or no answer in time ───────┘    ▼
///                                                                      left ◀── leaving
///
/// Every second the node reads its own znode behind a barrier, and may serve until `fenceDelay`
/// after that request, by its own clock. The clock is checked before any event is handled. A node
/// is also fenced until it is registered, and once it closes its session.
package struct ClusterSession: Sendable {
    /// What the session wants done, in array order.
    package enum Directive: Sendable {
        case connect(ConnectionID)
        case send(Bytes)
        case disconnect(ConnectionID)
        /// Tell the leader at once that the session is active. The service would batch this, and
        /// the answer to a read would then not prove that the leader has restarted the session's
        /// timeout.
        case touch(CoordinationSessionID)
        /// Ask the leader for a read index, and report that to `renewalAnswered`. Such a *renewal*
        /// confirms the registration without waiting behind the session's unanswered requests.
        case renew
        /// The tree accepted or refused a change. With `connectionLoss`, the outcome is unknown.
        case finished(TableChange, ZooKeeperError?)
    }

    enum Stage: Hashable, Sendable {
        /// Not connected to the service.
        case away
        /// Waits for the answer to ZooKeeper's handshake.
        case greeting
        case registering
        case registered
        /// The node stops and is closing the session.
        case leaving
        /// The session is closed, and the node opens no other.
        case left
    }

    /// A request of the session itself. Its answer proves that a leader existed after `sentAt`.
    private struct PendingRequest {
        /// An inspection reads the registration's znode, and a creation creates it. An announcement
        /// writes a changed registration into it, such as that the node is about to stop.
        enum Kind { case inspection, creation, announcement, closing }
        var xid: Xid
        var kind: Kind
        var sentAt: Instant
        /// The registration's `revision` at that time.
        var revision: Int
    }

    /// The ZooKeeper identity that owns the cluster's tables.
    static let identity = AccessIdentity(scheme: "rookery", id: "cluster")
    static let timeout: Duration = .seconds(6)
    /// Without an answer for this long the node fences itself. That is early enough: its session
    /// expires a whole timeout after the leader last received something from it.
    static let fenceDelay: Duration = timeout * 2 / 3
    private static let requestInterval: Duration = timeout / 6
    private static let retryInterval: Duration = .milliseconds(500)
    /// The pause between two attempts to announce a change of the registration.
    private static let announcementInterval: Duration = .milliseconds(100)
    private static let persistentPaths: [ZnodePath] = ["/rookery", "/rookery/nodes"]

    private let path: ZnodePath
    private var registration: Boxed<NodeRegistration>
    /// Counts the changes of `registration`.
    private var revision = 0
    /// The revision that others can see.
    private var announcedRevision = 0
    private(set) var stage = Stage.away
    private(set) var connection: ConnectionID?
    private var session: ConnectResponse?
    private var decoder = ZooKeeperReplyDecoder()
    private var lastXid: Int32 = 0
    private var pending: PendingRequest?
    /// The leader's answers to `renew`. They confirm the registration while `pending` is delayed.
    private var renewals = SessionRenewals()
    /// When this connection asked for the session. The leader's timeout began later.
    private var connectedAt: Instant?
    /// Changes without an answer, by xid.
    private var changes: SortedMap<Int32, TableChange> = SortedMap()
    /// The registration is certain until this time; nil if it is not confirmed at all.
    package private(set) var confirmedUntil: Instant?
    /// When the service last sent something on this connection.
    private var lastReceivedAt: Instant
    private var nextRequest: Instant
    private var retryAt: Instant
    private var connectionsCount: UInt64 = 0

    package init(node: NodeID, registration: NodeRegistration, at now: Instant) {
        path = ZnodePath(Bytes("/rookery/nodes/\(node.rawValue)"))
        self.registration = Boxed(registration)
        lastReceivedAt = now
        nextRequest = now
        retryAt = now
    }

    /// This bit in a connection id marks a node's own session. All nodes use the same bit.
    private static let ownConnectionBit: UInt64 = 1 << 62

    static func isOwn(_ connection: ConnectionID) -> Bool {
        connection.rawValue & ownConnectionBit != 0
    }

    var nextDeadline: Instant? {
        switch stage {
        case .left: nil
        case .away: retryAt
        case .greeting, .registering, .registered, .leaving:
            min(nextRequest, lastReceivedAt + Self.timeout)
        }
    }

    package mutating func timeDidAdvance(to now: Instant) -> [Directive] {
        switch stage {
        case .left: return []
        case .away: return now >= retryAt ? connect(at: now) : []
        case .greeting, .registering, .registered, .leaving:
            // The service has lost the leader if it answers nothing for this long.
            if now - lastReceivedAt >= Self.timeout {
                let last = connection.map { [Directive.disconnect($0)] } ?? []
                return last + closed(at: now)
            }
            guard now >= nextRequest else { return [] }
            nextRequest = now + Self.requestInterval
            guard stage == .registered || stage == .registering, let session else { return [] }
            guard pending != nil else {
                // Only an inspection confirms the registration, so a node that goes on serving
                // announces after that.
                let isUrgent = mustAnnounce && registration.value.isDraining
                return [.touch(session.session), isUrgent ? announce(at: now) : inspect(at: now)]
            }
            return [.touch(session.session), .renew]
        }
    }

    mutating func renewalAnswered(sentAt: Instant, in term: Term, index: LogIndex, at now: Instant)
    {
        guard let connectedAt, connectedAt <= sentAt else { return }
        renewals.answered(sentAt: sentAt, in: term, index: index, at: now)
    }

    var hasRenewals: Bool { !renewals.isEmpty }

    /// Extends the confirmation by the renewals, if the tree still has this session's registration.
    mutating func countRenewals(
        in tree: CoordinationMachine, applied: (index: LogIndex, term: Term), at now: Instant
    ) {
        guard stage == .registered else { return }
        do throws(ZooKeeperError) {
            guard try tree.stat(at: path, for: [Self.identity]).ephemeralOwner == session?.session
            else { return }
        } catch {
            // The registration is gone. The next inspection creates it again.
            return
        }
        confirmedUntil = renewals.extend(confirmedUntil, applied: applied, at: now)
    }

    // MARK: What the node wants

    /// Changes the cluster's tables, all or nothing; nil while there is no session.
    mutating func change(_ operations: [MultiOperation], for change: TableChange) -> Directive? {
        guard stage == .registered || stage == .registering else { return nil }
        let bytes = encode(.multi(operations))
        changes[lastXid] = change
        return .send(bytes)
    }

    /// Whether this change was sent and has no answer yet.
    func isChanging(_ change: TableChange) -> Bool { changes.values.contains(change) }

    /// Announces that the node is about to stop, so that the controller gives its ranges of the
    /// ring to other nodes.
    ///
    /// If there is no leader now, the session announces it again to the next one.
    mutating func drain(at now: Instant) -> [Directive] {
        if !registration.value.isDraining { revision += 1 }
        registration.value.isDraining = true
        return mustAnnounce ? [announce(at: now)] : []
    }

    /// Changes the registration, which the session announces after its next inspection.
    mutating func report(_ accounts: AccountRules) {
        guard accounts != registration.value.accounts else { return }
        registration.value.accounts = accounts
        revision += 1
    }

    private var mustAnnounce: Bool { announcedRevision != revision && stage == .registered }

    /// Closes the session, and with it the registration.
    mutating func leave(at now: Instant) -> [Directive] {
        switch stage {
        case .registering, .registered:
            stage = .leaving
            // The node is fenced from now on, however long the closing takes.
            confirmedUntil = nil
            return [ask(.closeSession, .closing, at: now)]
        case .away, .greeting:
            stage = .left
            return connection.map { [.disconnect($0)] } ?? []
        case .leaving, .left: return []
        }
    }

    private mutating func connect(at now: Instant) -> [Directive] {
        connectionsCount += 1
        // The bit keeps the id above those of all sockets.
        let id = ConnectionID(Self.ownConnectionBit | connectionsCount)
        (connection, connectedAt) = (id, now)
        stage = .greeting
        decoder = ZooKeeperReplyDecoder()
        nextRequest = now + Self.requestInterval
        lastReceivedAt = now
        var writer = ByteWriter(reserving: 64)
        writer.write(
            connect: ConnectRequest(
                timeoutMilliseconds: Int32(clamping: Self.timeout.nanoseconds / 1_000_000),
                session: session?.session ?? .none,
                password: session?.password ?? ConnectResponse.noPassword))
        return [.connect(id), .send(writer.take())]
    }

    // MARK: What the service sends

    /// The service has closed the connection. Changes without an answer have an unknown outcome.
    mutating func closed(at now: Instant) -> [Directive] {
        connection = nil
        pending = nil
        (renewals, connectedAt) = (SessionRenewals(), nil)
        stage = stage == .leaving || stage == .left ? .left : .away
        retryAt = now + Self.retryInterval
        let lost = changes.values
        changes = SortedMap()
        return lost.map { .finished($0, .connectionLoss) }
    }

    /// Handles bytes from the service. Anything that does not decode ends the connection and the
    /// session.
    package mutating func received(_ bytes: Bytes, at now: Instant) -> [Directive] {
        guard let last = connection else { return [] }
        decoder.append(bytes)
        var directives: [Directive] = []
        do throws(ZooKeeperStreamFailure) {
            while let output = try decoder.next() {
                lastReceivedAt = now
                handle(output, at: now, into: &directives)
            }
            return directives
        } catch {
            return startOver(directives, last, at: now)
        }
    }

    /// Opens a new session after a message that does not decode.
    private mutating func startOver(
        _ directives: [Directive], _ last: ConnectionID, at now: Instant
    ) -> [Directive] {
        session = nil
        confirmedUntil = nil
        return directives + [.disconnect(last)] + closed(at: now)
    }

    private mutating func handle(
        _ output: ZooKeeperOutput, at now: Instant, into directives: inout [Directive]
    ) {
        switch output {
        case .connected(let response) where response.timeoutMilliseconds <= 0:
            // The session has expired, and its znode is deleted. The next session is a new one.
            session = nil
            confirmedUntil = nil
        case .connected(let response):
            session = response
            stage = .registering
            directives += [.touch(response.session), inspect(at: now)]
        case .event: break
        case .reply(let reply):
            let xid = reply.header.xid
            if let change = changes.removeValue(forKey: xid.rawValue) {
                directives.append(.finished(change, Self.error(of: reply)))
            } else if let pending, pending.xid == xid {
                self.pending = nil
                handle(reply, to: pending, at: now, into: &directives)
            }
        }
    }

    private mutating func handle(
        _ reply: ZooKeeperReply, to request: PendingRequest, at now: Instant,
        into directives: inout [Directive]
    ) {
        switch (request.kind, reply.header.error) {
        case (.closing, _):
            stage = .left
            confirmedUntil = nil
        case (.creation, nil):
            announcedRevision = request.revision
            confirm(request)
        case (.announcement, nil): announcedRevision = request.revision
        case (.announcement, _?): nextRequest = now + Self.announcementInterval
        case (.inspection, nil) where isOwn(reply) && mayBeExpiring(at: now):
            directives += connection.map { [.disconnect($0)] } ?? []
            directives += closed(at: now)
            retryAt = now
        case (.inspection, nil) where isOwn(reply):
            confirm(request)
            if mustAnnounce { directives.append(announce(at: now)) }
        case (.inspection, nil):
            // The znode belongs to an earlier incarnation, whose session has not expired yet.
            directives.append(.send(encode(.delete(DeleteRequest(path: path)))))
            directives.append(create(at: now))
        case (.inspection, .noNode?):
            // The znode has never existed, or was deleted. After a deletion the controller takes
            // this node for lost.
            stage = .registering
            confirmedUntil = nil
            for path in Self.persistentPaths {
                let create = CreateRequest(path: path, data: nil, mode: .persistent)
                directives.append(.send(encode(.create(create))))
            }
            directives.append(create(at: now))
        // The next request tries again.
        case (.creation, _?), (.inspection, _?): break
        }
    }

    /// Whether the leader may have proposed the session's expiry. A read does not show that before
    /// it is committed, which takes seconds on slow disks. So the node reconnects with the same
    /// session: that is a write, and the log orders it with the expiry.
    private func mayBeExpiring(at now: Instant) -> Bool {
        guard let connectedAt else { return false }
        let known = max(connectedAt + Self.fenceDelay, confirmedUntil ?? connectedAt)
        return now > known + Self.requestInterval
    }

    private mutating func confirm(_ request: PendingRequest) {
        if stage == .registering { stage = .registered }
        // Count from the sending of the request, because the time of its execution is unknown.
        let until = request.sentAt + Self.fenceDelay
        confirmedUntil = max(until, confirmedUntil ?? until)
    }

    /// Whether the znode in the reply to an inspection belongs to this session.
    private func isOwn(_ reply: ZooKeeperReply) -> Bool {
        do throws(DecodeFailure) {
            guard case .stat(let stat) = try reply.body(answering: .exists) else { return false }
            return stat.ephemeralOwner == session?.session
        } catch {
            // An unreadable znode is treated as that of another session, and is created anew.
            return false
        }
    }

    /// Why a multi was refused: the error of the first operation that failed.
    private static func error(of reply: ZooKeeperReply) -> ZooKeeperError? {
        if let error = reply.header.error { return error }
        do throws(DecodeFailure) {
            guard case .results(let results) = try reply.body(answering: .multi) else {
                return .marshallingError
            }
            // The operations after the one that failed report `runtimeInconsistency`.
            for case .failed(let error) in results where error != .runtimeInconsistency {
                return error
            }
            return nil
        } catch {
            return .marshallingError
        }
    }

    // MARK: Requests

    private mutating func inspect(at now: Instant) -> Directive {
        ask(.exists(ReadRequest(path: path)), .inspection, at: now)
    }

    private mutating func announce(at now: Instant) -> Directive {
        let data = registration.value.encoded()
        return ask(.setData(SetDataRequest(path: path, data: data)), .announcement, at: now)
    }

    private mutating func create(at now: Instant) -> Directive {
        let create = CreateRequest(path: path, data: registration.value.encoded(), mode: .ephemeral)
        return ask(.create(create), .creation, at: now)
    }

    private mutating func ask(
        _ request: ZooKeeperRequest, _ kind: PendingRequest.Kind, at now: Instant
    ) -> Directive {
        let bytes = encode(request)
        pending = PendingRequest(xid: Xid(lastXid), kind: kind, sentAt: now, revision: revision)
        return .send(bytes)
    }

    private mutating func encode(_ request: ZooKeeperRequest) -> Bytes {
        lastXid += 1
        var writer = ByteWriter(reserving: 256)
        writer.write(request: RequestFrame(request, xid: Xid(lastXid)))
        return writer.take()
    }
}
