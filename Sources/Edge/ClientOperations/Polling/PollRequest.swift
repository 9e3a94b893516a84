public import Base

/// A client's request to its long-polling session. The node that received the request has checked
/// the token, and may pass the request on to the node that has the session.
public struct PollRequest: Hashable, Sendable {
    public enum Action: Hashable, Sendable {
        /// Wait for frames. `ack` confirms the frames that the client has received so far.
        case receive(ack: UInt64, waitMilliseconds: UInt16)
        /// The client's frames.
        case post([Bytes])
        case end
    }

    /// The longest wait for frames. Proxies often end a request after 30 seconds.
    static let waitMillisecondsMaximum: UInt16 = 25_000

    public let action: Action
    public let session: ClientSessionID
    /// What the checked token names: the user, the device, the number of its log-in (`generation`),
    /// and the `epoch`, which changes when an operator invalidates all tokens.
    public let identity: Identity

    public init(
        _ action: Action, session: ClientSessionID, user: UserID, device: DeviceID,
        generation: UInt32, epoch: TokenEpoch?
    ) {
        self.action = action
        self.session = session
        identity = Identity(user: user, device: device, generation: generation, epoch: epoch)
    }
}

extension PollRequest: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch action {
        case .receive(let ack, let waitMilliseconds):
            writer.write(UInt8(0))
            writer.write(ack)
            writer.write(waitMilliseconds)
        case .post(let frames):
            writer.write(UInt8(1))
            writer.write(UInt32(frames.count))
            for frame in frames { writer.writeCounted(frame) }
        case .end: writer.write(UInt8(2))
        }
        writer.write(session.rawValue)
        writer.write(identity.user.rawValue)
        writer.write(identity.device.rawValue)
        writer.write(identity.generation, identity.epoch)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let action: Action
        switch try reader.read(UInt8.self) {
        case 0: action = .receive(ack: try reader.read(), waitMilliseconds: try reader.read())
        case 1:
            action = .post(
                try reader.readList { reader throws(DecodeFailure) in try reader.readCounted() })
        case 2: action = .end
        case let tag: throw reader.unknown("action of a poll", tag: tag)
        }
        self.init(
            action, session: ClientSessionID(rawValue: try reader.read()),
            user: UserID(rawValue: try reader.read()),
            device: DeviceID(rawValue: try reader.read()), generation: try reader.read(),
            epoch: try reader.readOptional())
    }
}
