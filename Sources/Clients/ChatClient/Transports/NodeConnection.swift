import ClientCore

/// A connection to a node, over any transport.
struct NodeConnection {
    let events = TransportEvents()
    private let connection: any TransportConnection

    init(
        to address: ServerAddress, over transport: any ClientTransport, silenceMaximum: Duration
    ) throws {
        let endpoint = TransportEndpoint(
            host: address.host, port: address.port, usesTLS: address.usesTLS,
            silenceMaximum: silenceMaximum)
        connection = try transport.connect(to: endpoint, events: events)
    }

    func send(_ bytes: Bytes) { connection.send(bytes.array) }

    /// Ends `events` at once, so that a task that reads them need not wait until the transport
    /// reports the end.
    func close() {
        events.ended()
        connection.close()
    }
}

extension ClientOptions {
    /// The app's transport, or else that of this system.
    func chosenTransport(for node: ServerAddress) throws(ChatClientFailure) -> any ClientTransport {
        #if os(Linux) && !PORTABLE
            if transport == nil {
                return try LinuxTransport(for: node, authorityFile: authorityFile)
            }
        #endif
        // Ignoring the file would trust authorities that the app has excluded.
        guard authorityFile == nil else {
            throw .invalid("authorityFile works only with the library's own transport on Linux")
        }
        if let transport { return transport }
        #if canImport(Network)
            return AppleTransport()
        #else
            throw .invalid(
                "the library has no transport for this system: set ClientOptions.transport")
        #endif
    }
}
