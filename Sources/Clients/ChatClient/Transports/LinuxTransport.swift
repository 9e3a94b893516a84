#if os(Linux) && !PORTABLE
    import ClientCore
    import SystemIO

    /// Connects with Linux's sockets, and with OpenSSL for TLS. The build for the tests of other
    /// systems (`PORTABLE`) leaves it out.
    struct LinuxTransport: ClientTransport {
        private let trust: TLSTrust?

        /// OpenSSL is loaded only if `node` uses TLS. A client uses TLS for all its nodes or for
        /// none.
        init(for node: ServerAddress, authorityFile: String?) throws(ChatClientFailure) {
            do throws(TLSFailure) {
                trust = node.usesTLS ? try TLSTrust(OpenSSL(), file: authorityFile) : nil
            } catch {
                throw .invalid("\(error)")
            }
        }

        func connect(
            to endpoint: TransportEndpoint, events: TransportEvents
        ) throws -> any TransportConnection {
            try SocketThread(to: endpoint, trusting: trust, events: events)
        }
    }

    /// One connection on a thread of its own, so that no task waits for a socket or the resolver.
    private final class SocketThread: ThreadBody, TransportConnection {
        private enum Command {
            case send(Bytes)
            case close
        }

        private static let connectTimeout = Duration.seconds(5)

        private let events: TransportEvents
        private let commands: Mailbox<Command>
        private let endpoint: TransportEndpoint
        private let trust: TLSTrust?

        init(
            to endpoint: TransportEndpoint, trusting trust: TLSTrust?, events: TransportEvents
        ) throws(SystemCallFailure) {
            self.endpoint = endpoint
            self.trust = trust
            self.events = events
            commands = try Mailbox()
            _ = try WorkerThread.start(name: "chat-client", self)
        }

        func send(_ bytes: [UInt8]) { commands.post(.send(Bytes(bytes))) }

        func close() { commands.post(.close) }

        func run() {
            do {
                try serve(
                    BlockingConnection.open(
                        to: endpoint.host, port: endpoint.port, trusting: trust,
                        until: SystemClock.instant() + Self.connectTimeout))
                events.ended()
            } catch {
                events.ended(error)
            }
        }

        private func serve(_ connection: BlockingConnection) throws {
            events.connected()
            var batch = ContiguousArray<Command>()
            while true {
                connection.deadline = SystemClock.instant() + endpoint.silenceMaximum
                commands.drain(into: &batch)
                for command in batch {
                    guard case .send(let bytes) = command else { return }
                    try connection.send(bytes)
                }
                // A new command ends the wait, with empty bytes. Nil means that the node has
                // closed.
                guard let bytes = try connection.receive(unless: commands.wakeUp) else { return }
                if !bytes.isEmpty { events.received(bytes.array) }
            }
        }
    }
#endif
