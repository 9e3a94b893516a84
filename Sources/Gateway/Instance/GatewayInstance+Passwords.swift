import Base
import ChatWire
import Membership
import Settings

// Passwords: delays after wrong guesses, and the queue for the workers that hash.
extension GatewayInstance {
    // MARK: - Wrong guesses

    /// Returns the error for a log-in that has to wait.
    mutating func delayLogIn(to name: String, on connection: ConnectionID) -> ErrorReport? {
        guard let client = clients[connection] else { return nil }
        let attempt = delays.attempt(at: AccountName(name), from: client)
        guard let wait = delays.begin(attempt, at: now.monotonic) else { return nil }
        counters.limited += 1
        var report = ErrorReport(.rateLimited, "too many wrong passwords")
        // Clients that wait for the same moment should not return together.
        report.afterMilliseconds =
            Int(wait.nanoseconds / 1_000_000) + 1 + random.below(Self.spreadMilliseconds)
        return report
    }

    private static let spreadMilliseconds = 250

    mutating func rememberGuess(at name: String, on connection: ConnectionID) {
        // Without a connection there is no answer, so nobody has learned anything.
        guard let client = clients[connection] else { return }
        let account = AccountName(name)
        delays.guessedWrong(delays.attempt(at: account, from: client), at: now.monotonic)
        directives.append(.observe(.logInRejected(account: account?.text, from: client.host)))
    }

    mutating func rememberLogIn(to name: String, on connection: ConnectionID) {
        guard let client = clients[connection] else { return }
        let attempt = delays.attempt(at: AccountName(name), from: client)
        delays.loggedIn(attempt, at: now.monotonic)
    }

    // MARK: - Workers

    /// Starts or queues `work`, or returns an error if too much waits.
    mutating func start(
        _ work: GatewayWork, of operation: any RunningOperation, for context: RequestContext
    ) -> OperationResult? {
        // Nobody waits for the answer any more.
        guard let client = clients[context.connection] else { return nil }
        let request = remember(.operation(operation, context))
        passwords.add(
            PasswordQueue.Job(
                request: request, work: work, connection: context.connection,
                network: client.network))
        if passwords.count > settings.passwordJobsMaximum, let last = passwords.dropLast() {
            counters.limited += 1
            guard last.request != request else {
                pending.removeValue(forKey: request)
                return .refused(ErrorReport(GatewayFailure.overloaded))
            }
            droppedJobs.append(last.request)
        }
        startPasswords()
        return nil
    }

    /// Gives waiting jobs to free workers.
    mutating func startPasswords() {
        while let job = passwords.next() {
            if clients[job.connection] == nil {
                pending.removeValue(forKey: job.request)
                passwords.finished()
            } else {
                directives.append(.work(job.request, job.work))
            }
        }
    }

    /// Answers those whose jobs had to make room. Their next requests may do the same to others.
    mutating func refuseDroppedJobs() {
        while let request = droppedJobs.popLast() {
            if let operation = pending.removeValue(forKey: request) {
                resume(operation, with: .failed)
            }
        }
    }
}
