public import Base
import ChatWire
import ClientOperations
import ClusterRequests
public import MembershipWire
import Settings

// Carries out what `LogIns` decides: runs password jobs, and closes the sockets of revoked tokens.
extension GatewayInstance {
    /// From now on no token that these revoke gives access, and the sockets opened with one are
    /// closed. The node may tell the membership group so.
    public mutating func revoke(
        _ revocations: [Revocation], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        for revocation in revocations where logIns.revoke(revocation, at: now) {
            for connection in sessions.connections(of: revocation.user) {
                guard let identity = sessions[connection]?.identity, !logIns.accepts(identity)
                else { continue }
                if revocation.isDisabled {
                    closeSocket(connection, .accountDisabled)
                } else {
                    closeSocket(connection, .authenticationFailed, after: .tokenRevoked)
                }
            }
        }
        end(&directives)
    }

    /// Holds back the final refusal of a call that revokes tokens, and returns whether it does.
    ///
    /// The call may be the repeat of one that has ended with `timeout`, and is refused because that
    /// one has taken effect: the device is gone, the password is another, the caller's own token is
    /// revoked. The client concludes that the tokens work no more, so all nodes must know that.
    mutating func holdBack(_ report: ErrorReport, for context: RequestContext) -> Bool {
        guard let scope = context.revokes, report.code.retry == .no else { return false }
        var context = context
        context.revokes = nil
        ask(.lookUp(.awaitRevocations(scope)), .refusal(report, context))
        return true
    }

    /// Sends the refusal that `holdBack` has kept, or an error that asks for another attempt.
    mutating func release(
        _ report: ErrorReport, after answer: ClusterResponse, for context: RequestContext
    ) {
        let isKnown = if case .found = answer { true } else { false }
        finish(context, .refused(isKnown ? report : ErrorReport(answer)))
    }

    /// Starts or queues `work`, or returns an error if too much waits.
    mutating func start(
        _ work: GatewayWork, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        // Nobody waits for the answer any more.
        guard let client = clients[context.connection] else { return nil }
        let request = pending.add(.operation(operation, context))
        let job = PasswordQueue.Job(
            request: request, work: work, connection: context.connection, network: client.network)
        if let dropped = logIns.queue(job, maximum: settings.passwordJobsMaximum) {
            counters.limited += 1
            if dropped == request {
                pending.take(request)
                return .refused(GatewayLimit.passwordJobs.report(settings))
            }
        }
        startPasswords()
        return nil
    }

    /// Gives `task` to the worker of its issuer, or returns an error if too much waits.
    mutating func start(
        _ task: IssuerTask, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        // Nobody waits for the answer any more.
        if case .code = task, clients[context.connection] == nil { return nil }
        if let report = clients.begin(task, on: context.connection, settings, at: now.monotonic) {
            counters.limited += 1
            return .refused(report)
        }
        directives.append(.work(pending.add(.signature(operation, context)), .check(task)))
        return nil
    }

    mutating func startPasswords() {
        let skipped = logIns.startJobs(of: clients, into: &directives)
        for request in skipped { pending.take(request) }
    }

    /// Answers those whose jobs had to make room. Their next requests may do the same to others.
    mutating func refuseDroppedJobs() {
        while let request = logIns.takeDroppedJob() {
            if case .operation(_, let context)? = pending.take(request) {
                finish(context, .refused(GatewayLimit.passwordJobs.report(settings)))
            }
        }
    }

    mutating func forgiveGuesses(at name: String, on connection: ConnectionID) {
        guard let client = clients[connection] else { return }
        logIns.loggedIn(to: name, from: client, at: now.monotonic)
    }
}
