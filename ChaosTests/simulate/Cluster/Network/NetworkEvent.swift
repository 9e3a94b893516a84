public import Base

/// A network event that is due. Only `VirtualNetwork` interprets it.
public struct NetworkEvent: Sendable {
    enum Step: Sendable {
        /// A connection attempt reaches the other end.
        case dialArrives
        /// The dialler learns that the connection is open.
        case dialAnswered
        case dialFails(refused: Bool)
        /// A frame of a lossy connection arrives from `from`.
        case frame(from: Side, Bytes)
        /// The first item of the stream from this end is due.
        case pump(from: Side)
        /// A lossy connection's close arrives from `from`.
        case closeArrives(from: Side)
    }

    let connection: Int
    let step: Step
}

/// What the network delivers to the process at an endpoint.
public enum NetworkDelivery: Sendable {
    case accepted(VirtualPort)
    case connected
    /// `refused`: no process listens there. Otherwise the attempt timed out.
    case failed(refused: Bool)
    case received(Bytes)
    case closed
    /// The number of bytes sent from this end that exceed the buffers has changed.
    case backlog(bytes: Int)
}
