import Base
import SystemIO

/// A thread that writes to clients' sockets, or computes their TLS handshakes. It owns a
/// connection's transport for one task, and then gives it back to the node's thread.
final class ConnectionWorker: ThreadBody {
    /// Continue the handshake with `received`, if that is given, and write what waits.
    struct Task: Sendable {
        let connection: ConnectionID
        let transport: Transport
        var received: Bytes?
    }

    struct Outcome: Sendable {
        let connection: ConnectionID
        let wasHandshake: Bool
        /// What the client sent behind its handshake.
        var plain: Bytes?
        var failure: (any Error)?
    }

    /// The outcomes of one batch come back in one message.
    let batches: Mailbox<[Task]>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        batches = try Mailbox()
        self.results = results
    }

    func run() {
        let buffer = ReadBuffer()
        var received = ContiguousArray<[Task]>()
        while true {
            batches.receive(into: &received)
            received.reverse()
            while !received.isEmpty {
                // The batch is released first: a reference to a transport keeps its socket open.
                let outcomes = received.removeLast().map { Self.carryOut($0, using: buffer) }
                results.post(.connectionsReturned(outcomes))
            }
        }
    }

    private static func carryOut(_ task: Task, using buffer: borrowing ReadBuffer) -> Outcome {
        var outcome = Outcome(connection: task.connection, wasHandshake: task.received != nil)
        do {
            if let received = task.received {
                outcome.plain = try task.transport.decrypt(received, using: buffer)
            }
            try task.transport.flush(using: buffer)
        } catch {
            outcome.failure = error
        }
        return outcome
    }
}
