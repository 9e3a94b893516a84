import Coordination
import FaultTesting

/// A client that knows a session's id but not its password cannot attach the session.
struct WrongPasswordsAreRejected: Sendable {
    /// The connections over which clients send wrong passwords.
    private var wrongPasswords: Set<CoordinationOwner> = []

    /// Records that a client is about to send a wrong password over this connection.
    mutating func expect(_ owner: CoordinationOwner) { wrongPasswords.insert(owner) }

    func record(_ command: CoordinationCommand, into violations: inout [Violation]) {
        guard case .attachSession(let session, _, let owner) = command,
            wrongPasswords.contains(owner)
        else { return }
        violations.append(
            Violation("WrongPasswordsAreRejected", "\(session) was attached with a wrong password"))
    }
}
