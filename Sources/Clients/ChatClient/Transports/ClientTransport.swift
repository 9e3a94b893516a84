/// Opens the library's connections, which are streams of bytes with or without TLS. The library
/// itself speaks HTTP and WebSocket over them, and closes those that stay silent.
public protocol ClientTransport: Sendable {
    /// Begins to connect, and returns without waiting for the network.
    func connect(
        to endpoint: TransportEndpoint, events: TransportEvents
    ) throws -> any TransportConnection
}

/// One connection of a `ClientTransport`. Neither function may wait for the network.
public protocol TransportConnection: Sendable {
    /// Sends bytes in the order of the calls. The library calls it only after `connected`.
    func send(_ bytes: [UInt8])
    /// Closes the connection after the bytes that were sent, or stops connecting. The library calls
    /// it once for each connection, also for one that has ended.
    func close()
}

/// Where a `ClientTransport` connects to.
public struct TransportEndpoint: Hashable, Sendable {
    /// A name, or an IP address without brackets.
    public let host: String
    public let port: UInt16
    /// Whether to use TLS. The transport must then check that the certificate is trusted and valid
    /// for `host`.
    public let usesTLS: Bool
    /// The library gives up a connection that is silent for so long. A transport whose calls
    /// block can use it as their timeout.
    public let silenceMaximum: Duration
}

/// Tells the library what happens on one connection. Any thread may call these functions.
public struct TransportEvents: Sendable {
    enum Event {
        case connected
        case received(Bytes)
    }

    private static let readsWaitingMaximum = 1_024

    /// Ends with the connection.
    let stream: AsyncThrowingStream<Event, any Error>
    private let output: AsyncThrowingStream<Event, any Error>.Continuation

    init() {
        (stream, output) = AsyncThrowingStream.makeStream(
            bufferingPolicy: .bufferingOldest(Self.readsWaitingMaximum))
    }

    public func connected() { output.yield(.connected) }

    /// Passes on the next bytes, preferably at most 64 KiB at a time. The connection ends if more
    /// than 1,024 such calls wait for the library to process them.
    public func received(_ bytes: [UInt8]) {
        if case .dropped = output.yield(.received(Bytes(bytes))) {
            ended(ChatClientFailure.overflow)
        }
    }

    /// The connection has ended, or could not be opened. Later calls are ignored.
    public func ended(_ error: (any Error)? = nil) { output.finish(throwing: error) }
}
