public import Base

/// A message from a client.
public enum ZooKeeperInput: Hashable, Sendable {
    /// A four-letter word, such as `ruok`. It is answered with text, after which the connection
    /// closes. Nothing follows it.
    case word(FourLetterWord)
    /// The first frame.
    case handshake(ConnectRequest)
    /// Any later frame, without its length, for `RequestFrame.decode`.
    case request(Bytes)
}

/// Splits a client's stream into messages.
///
/// Append received bytes, then call `next` until it returns nil. A failure is final.
public struct ZooKeeperFrameDecoder: Sendable {
    private enum Stage {
        case handshake
        case requests
        case ended(ZooKeeperStreamFailure?)
    }

    private var stage = Stage.handshake
    private var splitter = FrameSplitter()
    private let bytesMaximum: Int

    /// - Parameter bytesMaximum: the limit for one frame without its length.
    public init(bytesMaximum: Int = ZooKeeperFrame.requestBytesMaximum) {
        self.bytesMaximum = bytesMaximum
    }

    /// Received bytes that `next` has not returned yet.
    public var heldBytes: Int { splitter.heldBytes }

    public mutating func append(_ bytes: Bytes) {
        if case .ended = stage { return }
        splitter.append(bytes)
    }

    /// Returns the next message, or nil until more bytes arrive. Returns nil forever after a
    /// four-letter word.
    ///
    /// - Throws: why to close the connection, without a reply. Later calls throw the same failure.
    public mutating func next() throws(ZooKeeperStreamFailure) -> ZooKeeperInput? {
        do throws(ZooKeeperStreamFailure) {
            switch stage {
            case .requests:
                guard let frame = try splitter.next(bytesMaximum: bytesMaximum) else { return nil }
                return .request(frame)
            case .handshake: return try nextFirstMessage()
            case .ended(let failure?): throw failure
            case .ended(nil): return nil
            }
        } catch {
            end(error)
            throw error
        }
    }

    private mutating func nextFirstMessage() throws(ZooKeeperStreamFailure) -> ZooKeeperInput? {
        guard let head = splitter.nextHead() else { return nil }
        if let word = FourLetterWord(rawValue: head) {
            end(nil)
            return .word(word)
        }
        guard let frame = try splitter.next(bytesMaximum: bytesMaximum) else { return nil }
        stage = .requests
        do {
            return .handshake(try ConnectRequest(frame: frame))
        } catch {
            throw .undecodable(error)
        }
    }

    private mutating func end(_ failure: ZooKeeperStreamFailure?) {
        stage = .ended(failure)
        splitter.removeAll()
    }
}
