import Base
import SystemIO

/// Acts when its time has come.
protocol TurnTaker: AnyObject {
    var nextDeadline: Instant { get }
    /// Called after each wait. It must not take turns itself.
    func advance() throws(ChaosFailure)
}

/// The one thread of a run. A function that waits for a condition takes turns until it holds, so
/// that clients and faults go on meanwhile. A class, because many parts of a run take turns.
final class Turns {
    let sockets: Sockets
    private let signals: ProcessSignals
    weak var taker: (any TurnTaker)?
    /// Resumed after each turn. If it calls `turn`, it sleeps until the main thread has taken one.
    var coroutine: Coroutine?
    private var isInTurn = false

    init() throws(ChaosFailure) {
        do throws(SystemCallFailure) {
            signals = try ProcessSignals()
            sockets = Sockets(try SocketLoop())
            try sockets.loop.watch(signals)
        } catch {
            throw ChaosFailure(error)
        }
    }

    /// Waits for the next events, at most until `until`, and handles them.
    func turn(until: Instant) throws(ChaosFailure) {
        if let coroutine, coroutine.isRunning { return try coroutine.suspend(until: until) }
        invariant(!isInTurn, "a part of the run waits within a turn")
        isInTurn = true
        defer { isInTurn = false }
        let end = min(until, taker?.nextDeadline ?? until, coroutine?.deadline ?? until)
        try sockets.wait(timeout: end - SystemClock.instant())
        guard !sockets.loop.isInterrupted else { throw .interrupted }
        try taker?.advance()
        coroutine?.resume()
    }

    /// Takes turns until `condition` holds. Returns false if `timeout` passes first.
    func holds(within timeout: Duration, _ condition: () throws(ChaosFailure) -> Bool)
        throws(ChaosFailure) -> Bool
    {
        let end = SystemClock.instant() + timeout
        while try !condition() {
            guard SystemClock.instant() < end else { return false }
            try pause(.milliseconds(20))
        }
        return true
    }

    /// Takes turns until `condition` holds.
    func wait(
        for what: String, within timeout: Duration = .seconds(60), until condition: () -> Bool
    ) throws(ChaosFailure) {
        guard try holds(within: timeout, condition) else {
            throw .timedOut("\(what) within \(timeout)")
        }
    }

    /// Takes turns for `duration`.
    func pause(_ duration: Duration) throws(ChaosFailure) {
        let end = SystemClock.instant() + duration
        while SystemClock.instant() < end { try turn(until: end) }
    }
}
