import Base
import SystemIO

/// Lends clients' connections to other threads, the `ConnectionThreads`, which write to them or
/// compute their TLS handshakes. Until a connection comes back, new bytes for it are held.
///
/// - If the threads fall behind, several held frames share one write.
/// - The connection is not read. Its input waits in the kernel, and `UnreadInput` remembers the
///   poll's report.
/// - A close takes effect when the transport is back, after the held bytes. The node sends nothing
///   after a close. So a revoked token gets no message that was sent after the revocation was
///   answered, however late a thread writes.
///
/// A connection that waits to be read is not handed over for a write. Otherwise steady pushes could
/// keep its requests from ever being read.
extension NodeShell {
    /// Writes to these clients. If they are few, this thread does it, since a hand-over would take
    /// longer. This thread writes to at most `socketCallsMaximum`, closes at most `closesMaximum`,
    /// and leaves the rest to the next loop iteration.
    func flush(clients: [ShellConnection]) {
        let handsOver =
            threads.isWorthHandingOver(writes: clients.count)
            && threads.isWorthHandingOver(writes: clients.count(where: \.canHandOverWrite))
        if handsOver {
            threads.begin(writes: clients.compactMap { $0.canHandOverWrite ? $0.handOver() : nil })
        }
        var (writesCount, closesCount) = (0, 0)
        for connection in clients {
            if !connection.isHandedOver {
                // Closes that wait do not count as writes, so open connections pass them.
                let isClosing = connection.phase == .draining
                if writesCount >= Self.socketCallsMaximum
                    || isClosing && closesCount >= Self.closesMaximum
                {
                    postponed.append(connection)
                    continue
                }
                writesCount += 1
                if isClosing { closesCount += 1 }
            }
            connection.isDirty = false
            flush(connection)
        }
    }

    /// Takes connections back from the other threads, and continues with what has waited for them.
    func takeBack(_ outcomes: [ConnectionWorker.Outcome]) {
        for outcome in outcomes {
            threads.finished(outcome)
            guard let connection = connections[outcome.connection] else {
                unreachable("\(outcome.connection) was closed while another thread had it")
            }
            connection.takeBack()
            if let failure = outcome.failure {
                fail(connection, failure)
                continue
            }
            if let plain = outcome.plain { deliver(plain, from: connection) }
            if connection.releaseHeld() || connection.phase == .draining { markDirty(connection) }
            updateInterest(of: connection)
            recordBacklog(of: connection)
        }
    }

    /// Waits until the connection threads have finished their writes, before the process ends.
    /// Handshakes and the results of other workers no longer matter.
    func awaitWrites() {
        var received = ContiguousArray<ShellMessage>()
        while threads.writesCount > 0 {
            messages.receive(into: &received)
            for case .connectionsReturned(let outcomes) in received { takeBack(outcomes) }
        }
    }
}
