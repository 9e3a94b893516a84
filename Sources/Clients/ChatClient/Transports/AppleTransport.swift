#if canImport(Network)
    import Dispatch
    import Foundation
    import Network

    /// Connects with `NWConnection`, and trusts the system's certificate authorities. No test
    /// compiles this file.
    struct AppleTransport: ClientTransport {
        func connect(
            to endpoint: TransportEndpoint, events: TransportEvents
        ) -> any TransportConnection {
            AppleConnection(to: endpoint, events: events)
        }
    }

    private struct AppleConnection: TransportConnection {
        private static let readBytesMaximum = 64 << 10
        private static let connectTimeoutSeconds = 5
        private static let closeTimeoutSeconds = 1

        private let connection: NWConnection
        private let events: TransportEvents
        private let queue = DispatchQueue(label: "chat-client")

        init(to endpoint: TransportEndpoint, events: TransportEvents) {
            let tcp = NWProtocolTCP.Options()
            tcp.noDelay = true
            tcp.connectionTimeout = Self.connectTimeoutSeconds
            let tls = endpoint.usesTLS ? NWProtocolTLS.Options() : nil
            self.events = events
            connection = NWConnection(
                host: NWEndpoint.Host(endpoint.host),
                port: NWEndpoint.Port(integerLiteral: endpoint.port),
                using: NWParameters(tls: tls, tcp: tcp))
            connection.stateUpdateHandler = { state in
                switch state {
                case .ready: events.connected()
                // The library tries another node, and does not wait for a better network.
                case .waiting(let error), .failed(let error): events.ended(error)
                case .cancelled: events.ended()
                default: break
                }
            }
            connection.start(queue: queue)
            receive()
        }

        func send(_ bytes: [UInt8]) {
            connection.send(
                content: Data(bytes),
                completion: .contentProcessed { error in
                    if let error { events.ended(error) }
                })
        }

        func close() {
            connection.send(
                content: nil, contentContext: .finalMessage, isComplete: true,
                completion: .contentProcessed { _ in connection.cancel() })
            // Without a network, that send never completes.
            queue.asyncAfter(deadline: .now() + .seconds(Self.closeTimeoutSeconds)) {
                connection.cancel()
            }
        }

        private func receive() {
            connection.receive(minimumIncompleteLength: 1, maximumLength: Self.readBytesMaximum) {
                data, _, isComplete, error in
                if let data { events.received([UInt8](data)) }
                if isComplete || error != nil { events.ended(error) } else { receive() }
            }
        }
    }
#endif
