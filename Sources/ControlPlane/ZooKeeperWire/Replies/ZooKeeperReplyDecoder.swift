public import Base

/// A reply with its body still encoded. A reply does not name its operation, so only the client
/// that sent the request can decode the body.
public struct ZooKeeperReply: Hashable, Sendable {
    public var header: ReplyHeader
    /// The bytes after the header, sharing the frame's storage.
    public var record: Bytes

    /// Decodes the body as a reply to `operation`.
    ///
    /// - Precondition: the header has no error.
    public func body(answering operation: OperationCode) throws(DecodeFailure) -> ReplyBody {
        invariant(header.error == nil, "the body of a reply with an error")
        var reader = ByteReader(record)
        return try ReplyBody(answering: operation, from: &reader)
    }
}

/// A message from a server.
public enum ZooKeeperOutput: Hashable, Sendable {
    /// The first frame.
    case connected(ConnectResponse)
    case reply(ZooKeeperReply)
    case event(WatchEvent, zxid: Zxid)
}

/// Decodes a server's stream, for clients.
///
/// Append received bytes, then call `next` until it returns nil. A failure is final.
public struct ZooKeeperReplyDecoder: Sendable {
    private enum Stage {
        case handshake
        case replies
        case failed(ZooKeeperStreamFailure)
    }

    private var stage = Stage.handshake
    private var splitter = FrameSplitter()
    private let bytesMaximum: Int

    /// - Parameter bytesMaximum: the limit for one frame. Replies may be larger than requests.
    public init(bytesMaximum: Int = 64 << 20) { self.bytesMaximum = bytesMaximum }

    public mutating func append(_ bytes: Bytes) {
        if case .failed = stage { return }
        splitter.append(bytes)
    }

    /// Returns the next message, or nil until more bytes arrive.
    ///
    /// - Throws: why to close the connection. Later calls throw the same failure.
    public mutating func next() throws(ZooKeeperStreamFailure) -> ZooKeeperOutput? {
        if case .failed(let failure) = stage { throw failure }
        do {
            guard let frame = try splitter.next(bytesMaximum: bytesMaximum) else { return nil }
            return try output(of: frame)
        } catch {
            stage = .failed(error)
            splitter.removeAll()
            throw error
        }
    }

    private mutating func output(
        of frame: Bytes
    ) throws(ZooKeeperStreamFailure) -> ZooKeeperOutput {
        do {
            if case .handshake = stage {
                stage = .replies
                return .connected(try ConnectResponse(frame: frame))
            }
            var reader = ByteReader(frame)
            let header = try ReplyHeader(from: &reader)
            guard header.xid == .notification else {
                return .reply(
                    ZooKeeperReply(header: header, record: frame.suffix(from: reader.offset)))
            }
            return .event(try WatchEvent(from: &reader), zxid: header.zxid)
        } catch {
            throw .undecodable(error)
        }
    }
}
