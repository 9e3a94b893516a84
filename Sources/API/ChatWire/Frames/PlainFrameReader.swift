import Base

/// Reads a plain frame `send`, `mark` or `typing` in one pass. A frame is *plain* if its JSON
/// object has no nested values, no escapes, and no unknown or repeated keys.
///
/// Most frames are like this. All others go to the general decoder, which also reports errors.
struct PlainFrameReader {
    private enum Operation { case send, mark, typing }

    private let buffer: UnsafeRawBufferPointer
    private var offset = 0
    private var operation: Operation?
    private var id: Int64?
    private var chat: UInt64?
    private var clientID: ClientMessageID?
    private var text: Range<Int>?
    /// In a `send`: the highest `seq` that the device has displayed.
    private var seen: SequenceNumber?
    private var delivered: SequenceNumber?
    private var read: SequenceNumber?
    private var isOn: Bool?

    /// The frame, if it is valid and plain. Its text shares storage with `bytes`.
    static func readFrame(_ bytes: Bytes) -> ClientFrame? {
        bytes.withUnsafeBytes { buffer in
            var reader = PlainFrameReader(buffer)
            return reader.readMembers() ? reader.frame(of: bytes) : nil
        }
    }

    /// The message in the body of an HTTP request, if the body is valid and plain.
    static func readDraft(_ bytes: Bytes) -> MessageDraft? {
        bytes.withUnsafeBytes { buffer in
            var reader = PlainFrameReader(buffer)
            guard reader.readMembers(), reader.operation == nil, reader.id == nil,
                reader.chat == nil
            else {
                return nil
            }
            return reader.draft(of: bytes)
        }
    }

    private init(_ buffer: UnsafeRawBufferPointer) { self.buffer = buffer }

    @inline(__always) private func frame(of bytes: Bytes) -> ClientFrame? {
        guard let operation, let chat else { return nil }
        switch operation {
        case .send:
            guard let id, let draft = draft(of: bytes) else { return nil }
            return .send(SendFrame(id: .number(id), chat: ChatID(chat), draft: draft))
        case .mark: return .mark(MarkFrame(chat: ChatID(chat), delivered: delivered, read: read))
        case .typing: return isOn.map { .typing(chat: ChatID(chat), isOn: $0) }
        }
    }

    @inline(__always) private func draft(of bytes: Bytes) -> MessageDraft? {
        guard let clientID, let text, delivered == nil, read == nil, isOn == nil else { return nil }
        return MessageDraft(clientID: clientID, text: bytes.slice(text), seen: seen)
    }

    // MARK: Members of the JSON object

    /// Whether the whole document is one object with plain members.
    private mutating func readMembers() -> Bool {
        skipSpace()
        guard take(UInt8(ascii: "{")) else { return false }
        repeat {
            skipSpace()
            guard readMember() else { return false }
            skipSpace()
        } while take(UInt8(ascii: ","))
        guard take(UInt8(ascii: "}")) else { return false }
        skipSpace()
        return offset == buffer.count
    }

    /// Returns false for an unknown or repeated key, and for a value that is not plain.
    private mutating func readMember() -> Bool {
        if operation == nil, take(#""op":"#) { return Self.keep(operationName(), in: &operation) }
        if id == nil, take(#""id":"#) { return Self.keep(number(), in: &id) }
        if chat == nil, take(#""chat":"#) { return Self.keep(numberInQuotes(), in: &chat) }
        if clientID == nil, take(#""client_id":"#) { return Self.keep(messageID(), in: &clientID) }
        if text == nil, take(#""text":"#) { return Self.keep(messageText(), in: &text) }
        if seen == nil, take(#""seen":"#) { return Self.keep(sequence(), in: &seen) }
        if delivered == nil, take(#""delivered":"#) { return Self.keep(sequence(), in: &delivered) }
        if read == nil, take(#""read":"#) { return Self.keep(sequence(), in: &read) }
        if isOn == nil, take(#""on":"#) { return Self.keep(flag(), in: &isOn) }
        return false
    }

    /// Stores the value in `member`, and returns whether there was a value.
    @inline(__always) private static func keep<Value>(_ value: Value?, in member: inout Value?)
        -> Bool
    {
        member = value
        return value != nil
    }

    // MARK: Values

    private mutating func operationName() -> Operation? {
        if take(#""send""#) { return .send }
        if take(#""mark""#) { return .mark }
        return take(#""typing""#) ? .typing : nil
    }

    private mutating func flag() -> Bool? {
        if take("true") { return true }
        return take("false") ? false : nil
    }

    /// A UUID has 36 characters, so the end of its string needs no search.
    private mutating func messageID() -> ClientMessageID? {
        guard take(UInt8(ascii: "\"")), buffer.count - offset > 36 else { return nil }
        let value = UnsafeRawBufferPointer(rebasing: buffer[offset..<offset + 36])
        offset += value.count
        return take(UInt8(ascii: "\"")) ? ClientMessageID(text: value) : nil
    }

    /// The limit counts Unicode scalars, but this counts bytes. A text with more bytes may still be
    /// valid, and is left to the general decoder.
    private mutating func messageText() -> Range<Int>? {
        guard let value = string(), value.count <= Limits.textScalarsMaximum else { return nil }
        return value
    }

    private mutating func sequence() -> SequenceNumber? {
        number().map { SequenceNumber(UInt64($0)) }
    }

    /// The range of a string's bytes; nil if it contains escapes or is not UTF-8.
    private mutating func string() -> Range<Int>? {
        guard take(UInt8(ascii: "\"")) else { return nil }
        let start = offset
        var isASCII = true
        while offset < buffer.count {
            offset = JSONText.skipPlainWords(buffer, from: offset)
            guard offset < buffer.count else { return nil }
            let byte = buffer[offset]
            if byte == UInt8(ascii: "\"") {
                offset += 1
                let range = start..<offset - 1
                return isASCII || isText(range) ? range : nil
            }
            guard byte >= 0x20, byte != UInt8(ascii: "\\") else { return nil }
            if byte >= 0x80 { isASCII = false }
            offset += 1
        }
        return nil
    }

    private func isText(_ range: Range<Int>) -> Bool {
        var validator = UTF8Validator()
        return validator.append(UnsafeRawBufferPointer(rebasing: buffer[range]))
            && validator.isComplete
    }

    /// A number without a leading zero. It has at most 15 digits, so it is below 2^53.
    private mutating func number() -> Int64? {
        digits(atMost: 15).map { Int64($0) }
    }

    /// A number in a JSON string. It has at most 19 digits, so it fits into 64 bits.
    private mutating func numberInQuotes() -> UInt64? {
        guard take(UInt8(ascii: "\"")), let number = digits(atMost: 19),
            take(UInt8(ascii: "\""))
        else { return nil }
        return number
    }

    private mutating func digits(atMost maximum: Int) -> UInt64? {
        let start = offset
        var number: UInt64 = 0
        while offset < buffer.count {
            let digit = buffer[offset] &- UInt8(ascii: "0")
            guard digit <= 9 else { break }
            guard offset - start < maximum else { return nil }
            number = number * 10 + UInt64(digit)
            offset += 1
        }
        let count = offset - start
        guard count > 0, count == 1 || buffer[start] != UInt8(ascii: "0") else { return nil }
        return number
    }

    /// Skips `word` and the space after it, if it comes next. Inlined, it compares with constants.
    @inline(__always) private mutating func take(_ word: StaticString) -> Bool {
        let (start, count) = (offset, word.utf8CodeUnitCount)
        guard buffer.count - start >= count else { return false }
        for index in 0..<count where buffer[start &+ index] != word.utf8Start[index] {
            return false
        }
        offset = start + count
        skipSpace()
        return true
    }

    @inline(__always) private mutating func take(_ byte: UInt8) -> Bool {
        guard offset < buffer.count, buffer[offset] == byte else { return false }
        offset += 1
        return true
    }

    @inline(__always) private mutating func skipSpace() {
        while offset < buffer.count, buffer[offset] <= 0x20 {
            switch buffer[offset] {
            case 0x20, 0x09, 0x0A, 0x0D: offset += 1
            default: return
            }
        }
    }
}
