public import Base
public import HTTPWire

/// Reads a server's WebSocket messages at the least cost.
///
/// Finds plain frames, each of which holds a whole text message of less than 64 KiB, and reads
/// their first JSON fields in place. Passes everything else (control frames, fragments, damage) to
/// the strict `WebSocketDecoder`, until that decoder is between two messages again. Skipped text is
/// not checked for UTF-8.
public struct SocketScanner: Sendable {
    public enum Found: Hashable, Sendable {
        /// The server has stored the message of the request `id`, at the position `seq` of its
        /// chat.
        case acknowledged(id: UInt64, seq: UInt64)
        /// The server has pushed a chat's entry. It numbers the frames that it pushes to a session,
        /// and `push` is this frame's number. `clientID` and `seq` are nil unless `readsClientIDs`
        /// is set and the frame has them where servers write them.
        case entry(push: UInt64, clientID: ClientMessageID?, seq: UInt64?)
        /// Any other message.
        case message(WebSocketMessage)
    }

    /// The first bytes that are not parsed yet.
    private enum Front {
        /// A frame that `QuickFrame` can read. `bytes` is its length, with the header.
        case quick(Found, bytes: Int)
        /// Any other whole text frame.
        case text(Bytes, bytes: Int)
        /// The frame has not arrived completely.
        case partial
        /// A frame that only the strict decoder can read.
        case notPlain
    }

    private let readsClientIDs: Bool
    private var arrived = ArrivedBytes()
    private var decoder: WebSocketDecoder
    /// Whether arriving bytes go to the strict `decoder` at present.
    private var isStrict = false

    /// - Parameters:
    ///   - readsClientIDs: whether to read the client ids and positions of entries.
    ///   - messageBytesMaximum: limit for messages that the strict decoder reads.
    public init(readsClientIDs: Bool, messageBytesMaximum: Int) {
        self.readsClientIDs = readsClientIDs
        decoder = WebSocketDecoder(
            role: .client, limits: WebSocketLimits(messageBytesMaximum: messageBytesMaximum))
    }

    public mutating func append(_ bytes: UnsafeRawBufferPointer) {
        if isStrict {
            decoder.append(Bytes(Array(bytes)))
        } else {
            arrived.append(bytes)
        }
    }

    /// The next message; nil until more bytes arrive.
    ///
    /// - Throws: how the server violated the protocol; every later call throws the same.
    public mutating func next() throws(WebSocketFailure) -> Found? {
        if isStrict {
            if let message = try decoder.next() { return found(message) }
            guard !decoder.hasPartialMessage else { return nil }
            isStrict = false
        }
        let readsClientIDs = readsClientIDs
        switch arrived.withBytes({ Self.front(of: $0, readsClientIDs: readsClientIDs) }) {
        case .quick(let found, let count):
            arrived.drop(count)
            return found
        case .text(let text, let count):
            arrived.drop(count)
            return .message(.text(text))
        case .partial: return nil
        case .notPlain:
            decoder.append(Bytes(arrived.takeAll()))
            isStrict = true
            return try decoder.next().map { found($0) }
        }
    }

    /// Reports messages of the strict decoder in the same way as quick frames.
    private func found(_ message: WebSocketMessage) -> Found {
        guard case .text(let text) = message else { return .message(message) }
        return text.withUnsafeBytes { Self.quick($0, readsClientIDs: readsClientIDs) }
            ?? .message(message)
    }

    private static func quick(
        _ text: UnsafeRawBufferPointer, readsClientIDs: Bool
    ) -> Found? {
        switch QuickFrame(scanning: text) {
        case .acknowledged(let id, let seq): .acknowledged(id: id, seq: seq)
        case .entry(let push) where readsClientIDs:
            .entry(
                push: push, clientID: QuickFrame.clientID(inEntry: text),
                seq: QuickFrame.seq(inEntry: text))
        case .entry(let push): .entry(push: push, clientID: nil, seq: nil)
        case nil: nil
        }
    }

    /// Parses the header of the first frame (RFC 6455 §5.2). The first byte 0x81 marks a whole text
    /// message. The second byte is the length, or 126 if the next two bytes hold the length.
    private static func front(
        of bytes: UnsafeRawBufferPointer, readsClientIDs: Bool
    ) -> Front {
        guard bytes.count >= 2 else { return .partial }
        guard bytes[0] == 0x81 else { return .notPlain }
        let (head, count): (Int, Int)
        switch bytes[1] {
        case ...125: (head, count) = (2, Int(bytes[1]))
        case 126:
            guard bytes.count >= 4 else { return .partial }
            (head, count) = (4, Int(bytes[2]) << 8 | Int(bytes[3]))
            // A length that would fit into the second byte violates the protocol.
            guard count > 125 else { return .notPlain }
        default: return .notPlain
        }
        guard bytes.count >= head + count else { return .partial }
        let payload = UnsafeRawBufferPointer(rebasing: bytes[head..<head + count])
        if let found = quick(payload, readsClientIDs: readsClientIDs) {
            return .quick(found, bytes: head + count)
        }
        // Text frames must be valid UTF-8.
        return isText(payload) ? .text(Bytes(Array(payload)), bytes: head + count) : .notPlain
    }

    private static func isText(_ bytes: UnsafeRawBufferPointer) -> Bool {
        String(validating: bytes, as: UTF8.self) != nil
    }
}
