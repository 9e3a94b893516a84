public import Base
import ChatWire
import ClientOperations
import ClusterRequests
public import MembershipWire
import Settings

// Carries out what `LogIns` decides: runs password jobs, and closes the sockets of revoked tokens.
extension GatewayInstance {
    /// Refuses the revoked tokens from now on, and closes the sockets that were opened with them.
    /// After this call, the node may confirm the revocations to the membership group.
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

    /// Delays the final refusal of a call that revokes tokens, until all nodes know of the earlier
    /// revocations. Returns whether it has delayed the refusal.
    ///
    /// Suppose that a client removes a device, gets `timeout`, and retries. The first attempt has
    /// taken effect, so the retry is refused with `not_found`. The client concludes that the
    /// device's tokens no longer work, and that must then be true on every node.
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

    /// Starts or queues the hashing or check of a password, or returns an error if too much waits.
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

    /// Gives `task` to the worker thread of its identity provider (its issuer), or returns an error
    /// if too much waits.
    mutating func start(
        _ task: IssuerTask, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        // Do not redeem an authorization code at the provider for a client that has gone.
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

    /// Refuses the requests whose password jobs were dropped from the full queue. Answering one can
    /// start its connection's next request, which can drop another job.
    mutating func refuseDroppedJobs() {
        while let request = logIns.takeDroppedJob() {
            if case .operation(_, let context)? = pending.take(request) {
                finish(context, .refused(GatewayLimit.passwordJobs.report(settings)))
            }
        }
    }

    /// Forgets this client's wrong passwords for the account, as a log-in does.
    mutating func forgiveGuesses(at name: String, on connection: ConnectionID) {
        guard let client = clients[connection] else { return }
        logIns.loggedIn(to: name, from: client, at: now.monotonic)
    }
}
