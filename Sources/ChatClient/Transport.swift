import ClientCore
import SystemIO

/// One connection on a thread of its own, so that no task waits for a socket or the resolver.
final class Transport: ThreadBody {
    enum Event {
        case connected
        case received(Bytes)
    }

    private enum Command {
        case send(Bytes)
        case close
    }

    private static let connectTimeout = Duration.seconds(5)
    /// Reads of up to 64 KiB that wait in `events`. One more ends the connection.
    private static let readsWaitingMaximum = 1_024

    /// Ends with the connection.
    let events: AsyncThrowingStream<Event, any Error>
    private let output: AsyncThrowingStream<Event, any Error>.Continuation
    private let commands: Mailbox<Command>
    private let address: ServerAddress
    private let trust: TLSTrust?
    private let silenceMaximum: Duration

    init(
        to address: ServerAddress, trusting trust: TLSTrust?, silenceMaximum: Duration
    ) throws(SystemCallFailure) {
        self.address = address
        self.trust = trust
        self.silenceMaximum = silenceMaximum
        commands = try Mailbox()
        (events, output) = AsyncThrowingStream.makeStream(
            bufferingPolicy: .bufferingOldest(Self.readsWaitingMaximum))
        _ = try WorkerThread.start(name: "chat-client", self)
    }

    func send(_ bytes: Bytes) { commands.post(.send(bytes)) }

    /// Closes the connection after the bytes that were sent before.
    func close() { commands.post(.close) }

    func run() {
        do {
            try serve(
                BlockingConnection.open(
                    to: address.host, port: address.port, trusting: trust,
                    until: SystemClock.instant() + Self.connectTimeout))
            output.finish()
        } catch {
            output.finish(throwing: error)
        }
    }

    private func serve(_ connection: BlockingConnection) throws {
        output.yield(.connected)
        var batch = ContiguousArray<Command>()
        while true {
            connection.deadline = SystemClock.instant() + silenceMaximum
            commands.drain(into: &batch)
            for command in batch {
                guard case .send(let bytes) = command else { return }
                try connection.send(bytes)
            }
            guard let bytes = try connection.receive(unless: commands.wakeUp) else { return }
            if bytes.isEmpty { continue }
            guard case .enqueued = output.yield(.received(bytes)) else { return }
        }
    }
}
