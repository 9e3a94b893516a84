import Coordination
import Base
import Settings
import ZooKeeperWire

// The handshake: the first frame of a connection opens a session or attaches the connection to an
// existing one.
//
// A `slot` is a connection's index in `table`. A read barrier is passed when this node has applied
// all that was committed when it asked the leader. A connection's lease is the time in which its
// session is known not to have expired.
extension CoordinationServiceInstance {
    mutating func beginHandshake(
        _ request: ConnectRequest, _ slot: Int, _ machine: CoordinationMachine,
        into directives: inout [CoordinationServiceDirective]
    ) {
        if request.session != .none,
            !passwords.isPassword(request.password, of: request.session)
        {
            directives.append(.observe(.wrongPassword(request.session)))
            if isPlanted(.wrongPasswordKicksOwner) {
                propose(
                    .attachSession(
                        request.session, timeoutMilliseconds: 4_000, owner: owner(of: slot)),
                    slot, into: &directives)
            }
            // Leave the session alone: knowing its id is not enough to disturb it.
            return refuse(request, slot, into: &directives)
        }
        let barrier = hasApplied(request.lastZxidSeen) ? CoordinationBarrier.none : barriers.join()
        table[slot].stage = .waiting(request, since: now.monotonic, barrier: barrier)
        if !tryToOpen(slot, into: &directives) {
            awaitingState.append(table[slot].id)
        }
    }

    /// Retries handshakes that waited for a leader, or for this node to apply the last change that
    /// the client has seen.
    mutating func tryWaitingHandshakes(into directives: inout [CoordinationServiceDirective]) {
        guard !awaitingState.isEmpty else { return }
        let waiting = awaitingState
        awaitingState = []
        for id in waiting {
            guard let slot = table.slot(of: id) else { continue }
            if !tryToOpen(slot, into: &directives) { awaitingState.append(id) }
        }
    }

    /// Returns false if the handshake must wait.
    private mutating func tryToOpen(
        _ slot: Int, into directives: inout [CoordinationServiceDirective]
    ) -> Bool {
        guard case .waiting(let request, let since, let barrier) = table[slot].stage else {
            return true
        }
        guard hasLeader else {
            guard isReadOnlyMode else { return false }
            openReadOnly(request, slot, into: &directives)
            return true
        }
        // Do not show a client an older state than it has already seen.
        guard hasApplied(request.lastZxidSeen) else {
            if barrier != .none, barrier <= barriers.passed {
                // The tree has lost that state. Clients forget their zxid only when their session
                // expires, and would otherwise try for ever.
                refuse(request, slot, into: &directives)
                return true
            }
            guard now.monotonic - since >= settings.catchUpTimeout else { return false }
            drop(slot, into: &directives)
            return true
        }
        guard request.session != .none || admitSession(slot) else {
            directives.append(
                .observe(
                    .hostLimited(host: table[slot].host, setting: "extraSessionsPerHostMaximum")))
            drop(slot, into: &directives)
            return true
        }
        table[slot].stage = .opening(request)
        // The node's own session gets the timeout that it asks for, because the node uses that
        // timeout to decide when to fence itself.
        let timeout: Int32 =
            table[slot].isInternal
            ? request.timeoutMilliseconds : negotiated(request.timeoutMilliseconds)
        if !table[slot].isInternal {
            table[slot].lease = SessionLease(timeout: .milliseconds(timeout), at: now.monotonic)
        }
        let command: CoordinationCommand =
            request.session == .none
            ? .openSession(
                passwords.newSession(for: owner(of: slot), at: now.wall),
                timeoutMilliseconds: timeout, owner: owner(of: slot))
            : .attachSession(
                request.session, timeoutMilliseconds: timeout, owner: owner(of: slot))
        propose(command, slot, into: &directives)
        return true
    }

    /// Counts a new session. Returns false if its host has too many.
    private mutating func admitSession(_ slot: Int) -> Bool {
        guard !table[slot].isInternal, settings.connectionsPerHostMaximum > 0 else { return true }
        let host = table[slot].host
        let maximum = settings.connectionsPerHostMaximum + settings.extraSessionsPerHostMaximum
        guard origins.count(from: host) < maximum else { return false }
        origins.propose(
            on: table[slot].id, from: host, deadline: now.monotonic + settings.handshakeTimeout)
        return true
    }

    /// The requested session timeout, brought within the configured limits.
    private func negotiated(_ milliseconds: Int32) -> Int32 {
        min(
            max(milliseconds, Self.milliseconds(settings.sessionTimeoutMinimum)),
            Self.milliseconds(settings.sessionTimeoutMaximum))
    }

    static func milliseconds(_ duration: Duration) -> Int32 {
        Int32(clamping: duration.nanoseconds / 1_000_000)
    }

    func owner(of slot: Int) -> CoordinationOwner {
        CoordinationOwner(node: node, incarnation: incarnation, connection: table[slot].id)
    }

    /// The command that opens or attaches the session was applied.
    mutating func finishHandshake(
        _ reply: CoordinationReply, answering request: ConnectRequest, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard let session = reply.requester?.session else { return }
        switch reply.outcome {
        case .sessionOpened(let timeout), .sessionAttached(let timeout):
            // An old client that has sent no read-only flag must not get one.
            let response = ConnectResponse(
                timeoutMilliseconds: timeout, session: session,
                password: passwords.password(of: session),
                isReadOnly: request.acceptsReadOnly == nil ? nil : false)
            open(response, slot)
            // After a slow handshake the lease is too old to cover the response. A touch, which
            // tells the leader that the client was active, renews it.
            if table[slot].lease?.covers(now.monotonic) == false { table[slot].isTouched = true }
        case .refused(.sessionExpired): refuse(request, slot, into: &directives)
        case .refused, .sessionClosed, .sessionClosing, .created, .createdWithStat, .deleted,
            .dataSet, .accessSet, .multi, .sessionsExpired, .closingContinued, .reaped:
            drop(slot, into: &directives)
        }
    }

    private mutating func open(_ response: ConnectResponse, _ slot: Int) {
        table[slot].stage = .open
        table[slot].session = response.session
        table[slot].timeoutMilliseconds = response.timeoutMilliseconds
        write(slot) { $0.write(connected: response) }
        ready.append(slot)
    }

    /// Tells a client that its session has expired, and closes the connection.
    private mutating func refuse(
        _ request: ConnectRequest, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        write(slot) { $0.write(connected: .expired(answering: request)) }
        drop(slot, into: &directives)
    }

    /// Opens a read-only session that only this node knows and that ends with its connection.
    private mutating func openReadOnly(
        _ request: ConnectRequest, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        guard request.acceptsReadOnly == true, hasApplied(request.lastZxidSeen) else {
            return drop(slot, into: &directives)
        }
        table[slot].isReadOnly = true
        var session = request.session
        if session == .none {
            readOnlySessions += 1
            session = CoordinationSessionID(
                Self.localMark | Int64(node.rawValue) << 32 | readOnlySessions)
        }
        open(
            ConnectResponse(
                timeoutMilliseconds: negotiated(request.timeoutMilliseconds), session: session,
                password: passwords.password(of: session), isReadOnly: true),
            slot)
    }

    /// The first byte of session ids that only one node knows.
    private static let localMark: Int64 = 0x0200_0000_0000_0000

    static func isLocal(_ session: CoordinationSessionID) -> Bool {
        session.rawValue >> 56 == localMark >> 56
    }
}
