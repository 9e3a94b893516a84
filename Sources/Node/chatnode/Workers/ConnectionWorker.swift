import Base
import SystemIO

/// A thread that writes to clients' sockets, or computes their TLS handshakes. It owns a
/// connection's transport, which is its socket and TLS session, for one task, and then gives it
/// back to the node's thread.
final class ConnectionWorker: ThreadBody {
    /// Continue the handshake with `received`, if that is given, and write what waits.
    struct Task: Sendable {
        let connection: ConnectionID
        let transport: Transport
        var received: Bytes?
        /// Whether the server has not answered the client's hello yet, which is the costly step.
        var isFirst = false
    }

    struct Outcome: Sendable {
        let connection: ConnectionID
        let wasHandshake: Bool
        /// The decrypted bytes that the client sent right after its handshake.
        var plain: Bytes?
        var failure: (any Error)?
    }

    /// No batch is empty. The outcomes of one batch come back in one message.
    let batches: Mailbox<[Task]>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        batches = try Mailbox()
        self.results = results
    }

    /// A handshake that has begun comes before new ones. Otherwise, when thousands connect at once,
    /// none would finish until all had begun, and the first would time out meanwhile.
    func run() {
        var received = ContiguousArray<[Task]>()
        // The new handshakes, as a queue of two arrays: `due` is taken from its end, and is then
        // refilled from `later`.
        var (due, later): ([Task], [Task]) = ([], [])
        while true {
            if due.isEmpty, later.isEmpty {
                batches.receive(into: &received)
            } else {
                batches.drain(into: &received)
            }
            received.reverse()
            // No batch is kept after its work: a reference to a transport keeps its socket open.
            while let batch = received.popLast() {
                if batch[0].isFirst { later += batch } else { carryOut(batch) }
            }
            if due.isEmpty { (due, later) = (later.reversed(), []) }
            if let task = due.popLast() { carryOut([task]) }
        }
    }

    private func carryOut(_ batch: [Task]) {
        results.post(.connectionsReturned(batch.map { Self.carryOut($0) }))
    }

    private static func carryOut(_ task: Task) -> Outcome {
        var outcome = Outcome(connection: task.connection, wasHandshake: task.received != nil)
        do {
            if let received = task.received {
                outcome.plain = try task.transport.decrypt(received)
            }
            try task.transport.flush()
        } catch {
            outcome.failure = error
        }
        return outcome
    }
}
