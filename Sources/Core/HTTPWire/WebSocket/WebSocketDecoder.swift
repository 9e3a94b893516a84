public import Base

/// Decodes the messages that the other side sends (RFC 6455 §5 to §8).
///
/// Append received bytes, then call `next` until it returns nil. A violation of the protocol is
/// reported as soon as its first byte has arrived, and is final. Memory use depends on the received
/// bytes, not on the length that a frame announces.
public struct WebSocketDecoder: Sendable {
    /// The side that decodes. Clients mask their frames, servers do not.
    public enum Role: Sendable {
        case server
        case client
    }

    /// Can be changed at any time. The change applies to frames whose head has not been read.
    public var limits: WebSocketLimits

    private struct Frame: Sendable {
        let opcode: WebSocketOpcode
        let isFinal: Bool
        let maskingKey: UInt32?
        let count: Int
        var received = 0
    }

    private let role: Role
    private var input = ByteQueue()
    private var head = WebSocketFrameHead()
    /// The frame whose payload is being read.
    private var frame: Frame?
    /// The type of the message whose fragments are being read.
    private var messageOpcode: WebSocketOpcode?
    private var fragmentsCount = 0
    /// The payloads so far of the current message, and of the current control frame.
    private var message: [UInt8] = []
    private var control: [UInt8] = []
    private var validator = UTF8Validator()
    private var failure: WebSocketFailure?
    private var hasClosed = false
    /// Whole text frames that were taken from `input`, with their payloads unmasked.
    private var unmasked = Bytes()
    /// Where the next frame in `unmasked` starts.
    private var unmaskedOffset = 0
    private var isUnmaskedASCII = false

    /// Text messages that arrive together share one buffer of up to this size. It is small, because
    /// a text that is kept keeps the whole buffer in memory.
    private static let sharedBytesMaximum = 4 << 10

    public init(role: Role, limits: WebSocketLimits) {
        self.role = role
        self.limits = limits
    }

    /// Whether bytes have arrived that `next` has not yet returned as a message.
    public var hasPartialMessage: Bool {
        frame != nil || messageOpcode != nil || head.hasFirstByte || !input.isEmpty
            || !unmasked.isEmpty
    }

    /// Bytes held for incomplete messages.
    public var heldBytes: Int {
        input.count + unmasked.count - unmaskedOffset + message.count + control.count
    }

    public mutating func append(_ bytes: Bytes) {
        guard failure == nil, !hasClosed else { return }
        input.append(bytes)
    }

    /// The next message; nil until more bytes arrive, and always after a close.
    ///
    /// - Throws: the failure with its close code. All later calls throw it again.
    public mutating func next() throws(WebSocketFailure) -> WebSocketMessage? {
        if let failure { throw failure }
        do {
            while !hasClosed {
                if !unmasked.isEmpty { return .text(try takeUnmasked()) }
                if input.isEmpty { return nil }
                if let text = try takeWholeText() { return .text(text) }
                if frame == nil { frame = try readHead() }
                guard frame != nil else { return nil }
                if let message = try readPayload() { return message }
                if frame != nil { return nil }
            }
            return nil
        } catch {
            failure = error
            forgetAll()
            throw error
        }
    }

    private mutating func forgetAll() {
        input.removeAll()
        (unmasked, unmaskedOffset) = (Bytes(), 0)
        message = []
        control = []
        frame = nil
        messageOpcode = nil
        head = WebSocketFrameHead()
    }
}

// MARK: - Heads

extension WebSocketDecoder {
    private mutating func readHead() throws(WebSocketFailure) -> Frame? {
        head.read(from: &input)
        guard head.hasFirstByte else { return nil }
        let opcode = try checkedOpcode()
        if head.hasSecondByte { try checkSecondByte(of: opcode) }
        guard head.isComplete else { return nil }
        guard let count = head.payloadCount else { throw .protocolError("length") }
        if !opcode.isControl { try beginFragment(opcode, count: count) }
        defer { head = WebSocketFrameHead() }
        return Frame(
            opcode: opcode, isFinal: head.isFinal, maskingKey: head.maskingKey, count: count)
    }

    private func checkedOpcode() throws(WebSocketFailure) -> WebSocketOpcode {
        guard !head.hasReservedBits else { throw .protocolError("reserved bits") }
        switch head.opcode {
        case .text?, .binary?:
            guard messageOpcode == nil else {
                throw .protocolError("new message before the end of a message")
            }
        case .continuation?:
            guard messageOpcode != nil else {
                throw .protocolError("continuation without a message")
            }
        case .close?, .ping?, .pong?:
            guard head.isFinal else { throw .protocolError("fragmented control frame") }
        case nil: throw .protocolError("reserved opcode")
        }
        return head.opcode ?? .continuation
    }

    private func checkSecondByte(of opcode: WebSocketOpcode) throws(WebSocketFailure) {
        switch role {
        case .server: guard head.isMasked else { throw .protocolError("frame is not masked") }
        case .client: guard !head.isMasked else { throw .protocolError("frame is masked") }
        }
        guard !opcode.isControl || head.shortLength <= 125 else {
            throw .protocolError("long control frame")
        }
    }

    private var tooBig: WebSocketFailure {
        .tooBig("message of more than \(limits.messageBytesMaximum) bytes")
    }

    private mutating func beginFragment(
        _ opcode: WebSocketOpcode, count: Int
    ) throws(WebSocketFailure) {
        guard count <= limits.messageBytesMaximum - message.count else { throw tooBig }
        if opcode != .continuation {
            messageOpcode = opcode
            fragmentsCount = 0
            validator = UTF8Validator()
        }
        guard fragmentsCount < limits.fragmentsMaximum else {
            throw .tooBig("message of more than \(limits.fragmentsMaximum) fragments")
        }
        fragmentsCount += 1
    }
}

// MARK: - Whole texts

extension WebSocketDecoder {
    /// A fast path for the usual case: an unfragmented text message that lies whole in the first
    /// buffer of `input`. Returns nil for anything else, which the general path then reads.
    private mutating func takeWholeText() throws(WebSocketFailure) -> Bytes? {
        let isMasked = role == .server
        guard frame == nil, messageOpcode == nil, !head.hasFirstByte, let front = input.front,
            let shape = front.withUnsafeBytes({ WholeText(at: $0, isMasked: isMasked) }),
            shape.payloadCount <= limits.messageBytesMaximum
        else { return nil }
        let count = shape.headCount + shape.payloadCount
        guard isMasked else {
            let payload = input.take(atMost: count).suffix(from: shape.headCount)
            try check(payload)
            return payload
        }
        unmaskTexts(at: front, firstCount: count)
        return try takeUnmasked()
    }

    /// Returns the next text of `unmasked`. The size limit is checked here, because it may have
    /// changed since the frame was unmasked.
    private mutating func takeUnmasked() throws(WebSocketFailure) -> Bytes {
        let offset = unmaskedOffset
        let shape = unmasked.withUnsafeBytes {
            WholeText(at: UnsafeRawBufferPointer(rebasing: $0[offset...]), isMasked: true)
        }
        guard let shape else { unreachable("an unmasked frame is incomplete") }
        guard shape.payloadCount <= limits.messageBytesMaximum else { throw tooBig }
        unmaskedOffset += shape.headCount + shape.payloadCount
        let text = unmasked.slice(offset + shape.headCount..<unmaskedOffset)
        if unmaskedOffset == unmasked.count { (unmasked, unmaskedOffset) = (Bytes(), 0) }
        if !isUnmaskedASCII { try check(text) }
        return text
    }

    /// Moves the first text of `front`, and the small ones that follow it, to `unmasked`.
    private mutating func unmaskTexts(at front: Bytes, firstCount: Int) {
        let source = front.slice(0..<max(firstCount, min(front.count, Self.sharedBytesMaximum)))
        var copy = source.withUnsafeBytes { [UInt8]($0.assumingMemoryBound(to: UInt8.self)) }
        var (end, isASCII) = (0, true)
        copy.withUnsafeMutableBytes { copy in
            while let shape = WholeText(
                at: UnsafeRawBufferPointer(rebasing: copy[end...]), isMasked: true),
                let key = shape.key
            {
                let start = end + shape.headCount
                end = start + shape.payloadCount
                let text = UnsafeMutableRawBufferPointer(rebasing: copy[start..<end])
                if !WebSocketMask.apply(key, at: 0, from: UnsafeRawBufferPointer(text), to: text) {
                    isASCII = false
                }
            }
        }
        (unmasked, isUnmaskedASCII) = (Bytes(copy).slice(0..<end), isASCII)
        _ = input.take(atMost: end)
    }

    private func check(_ text: Bytes) throws(WebSocketFailure) {
        var validator = UTF8Validator()
        guard validator.append(text) else { throw .invalidText("text is not UTF-8") }
        guard validator.isComplete else { throw .invalidText("text ends within a character") }
    }
}

// MARK: - Payloads

extension WebSocketDecoder {
    /// Reads more of the frame. Returns a message if the frame completes one.
    private mutating func readPayload() throws(WebSocketFailure) -> WebSocketMessage? {
        guard var frame else { return nil }
        defer { self.frame = frame.received == frame.count ? nil : frame }
        if frame.opcode.isControl {
            while let piece = takePiece(of: &frame) { piece.append(to: &control) }
            return frame.received == frame.count ? try finishControl(frame.opcode) : nil
        }
        // The usual case: the whole message is in the first buffer of `input`. Without a mask the
        // result is a slice of that buffer. With a mask it is copied once.
        if frame.isFinal, frame.received == 0, message.isEmpty, fragmentsCount == 1,
            frame.count <= input.front?.count ?? 0
        {
            let bytes = takePiece(of: &frame)?.bytes ?? Bytes()
            if messageOpcode == .text, !validator.append(bytes) {
                throw .invalidText("text is not UTF-8")
            }
            return try finishMessage(bytes)
        }
        while let piece = takePiece(of: &frame) { try gather(piece) }
        guard frame.received == frame.count, frame.isFinal else { return nil }
        defer { message = [] }
        return try finishMessage(Bytes(message))
    }

    /// A part of a masked payload with its offset.
    private struct Piece {
        let masked: Bytes
        let offset: Int
        let key: UInt32?

        /// The unmasked bytes.
        var bytes: Bytes {
            guard let key else { return masked }
            let count = masked.count
            return masked.withUnsafeBytes { source in
                let array = [UInt8](unsafeUninitializedCapacity: count) { target, filledCount in
                    WebSocketMask.apply(
                        key, at: offset, from: source, to: UnsafeMutableRawBufferPointer(target))
                    filledCount = count
                }
                return Bytes(array)
            }
        }

        /// Appends the unmasked bytes to `array`.
        func append(to array: inout [UInt8]) {
            let start = array.count
            masked.withUnsafeBytes { array.append(contentsOf: $0) }
            guard let key else { return }
            array.withUnsafeMutableBytes { all in
                let added = UnsafeMutableRawBufferPointer(rebasing: all[start...])
                WebSocketMask.apply(key, at: offset, from: UnsafeRawBufferPointer(added), to: added)
            }
        }
    }

    /// Takes the frame's next bytes from the first buffer of `input`; nil if there are none.
    private mutating func takePiece(of frame: inout Frame) -> Piece? {
        let masked = input.take(atMost: frame.count - frame.received)
        guard !masked.isEmpty else { return nil }
        defer { frame.received += masked.count }
        return Piece(masked: masked, offset: frame.received, key: frame.maskingKey)
    }

    private mutating func gather(_ piece: Piece) throws(WebSocketFailure) {
        let start = message.count
        piece.append(to: &message)
        guard messageOpcode == .text else { return }
        let isText = message.withUnsafeBytes { all in
            validator.append(UnsafeRawBufferPointer(rebasing: all[start...]))
        }
        guard isText else { throw .invalidText("text is not UTF-8") }
    }

    private mutating func finishMessage(
        _ bytes: Bytes
    ) throws(WebSocketFailure) -> WebSocketMessage {
        defer { messageOpcode = nil }
        guard messageOpcode == .text else { return .binary(bytes) }
        guard validator.isComplete else { throw .invalidText("text ends within a character") }
        return .text(bytes)
    }

    private mutating func finishControl(
        _ opcode: WebSocketOpcode
    ) throws(WebSocketFailure) -> WebSocketMessage {
        let payload = Bytes(control)
        control = []
        switch opcode {
        case .ping: return .ping(payload)
        case .pong: return .pong(payload)
        case .close: return try finishClose(payload)
        case .continuation, .text, .binary: unreachable("\(opcode) is not a control frame")
        }
    }

    // Source: RFC 6455 §5.5.1 — a close frame is empty, or has a code and a reason in UTF-8.
    private mutating func finishClose(
        _ payload: Bytes
    ) throws(WebSocketFailure) -> WebSocketMessage {
        guard payload.count != 1 else { throw .protocolError("incomplete close code") }
        var code: UInt16?
        var reason = Bytes()
        if payload.count >= 2 {
            let number = UInt16(payload[0]) << 8 | UInt16(payload[1])
            guard WebSocketCloseCode.mayBeSent(number) else {
                throw .protocolError("close code \(number)")
            }
            code = number
            reason = payload.suffix(from: 2)
        }
        guard let text = reason.text else { throw .invalidText("close reason is not UTF-8") }
        hasClosed = true
        input.removeAll()
        return .close(code: code, reason: text)
    }
}
