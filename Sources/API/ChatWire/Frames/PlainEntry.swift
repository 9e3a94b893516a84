public import Base

/// An entry that is a message with only a text, as nearly all entries are. It gives the same JSON
/// as an `EntryFrame`, but faster: it reserves enough bytes once, and then fills them through a
/// write cursor, the `pen`.
public struct PlainEntry: Sendable {
    public var chat: ChatID
    public var seq: SequenceNumber
    /// The number of messages in the chat up to and including this one.
    public var ord: UInt64
    public var time: WallTime
    public var from: UserID
    public var clientID: ClientMessageID
    /// At most `textBytesMaximum` bytes.
    public var text: Bytes
    public var digest: UInt64

    /// Longer texts are too expensive to copy for each receiver.
    public static let textBytesMaximum = 3 << 10
    /// The most bytes that all JSON members besides the text can take.
    private static let otherBytesMaximum = 320

    @inlinable @inline(__always)
    public init(
        chat: ChatID, seq: SequenceNumber, ord: UInt64, time: WallTime, from: UserID,
        message: (clientID: ClientMessageID, text: Bytes, digest: UInt64)
    ) {
        self.chat = chat
        self.seq = seq
        self.ord = ord
        self.time = time
        self.from = from
        clientID = message.clientID
        text = message.text
        digest = message.digest
    }

    /// Appends the entry's *tail*, which is its JSON object without the opening brace, as in
    /// `EntryFrame.encodedTail()`. Returns false and writes nothing if the text is long or needs
    /// escaping.
    public func writeTail(into writer: inout ByteWriter) -> Bool {
        guard isWrittenAsItIs else { return false }
        writeMembers(endingWith: #""}"#, into: &writer)
        return true
    }

    /// Writes the JSON object of this entry as a reply in the thread of the message `first`.
    /// Returns false and writes nothing if the text is long or needs escaping.
    public func write(inThread first: SequenceNumber, into json: inout JSONWriter) -> Bool {
        guard isWrittenAsItIs else { return false }
        json.raw { writer in
            writer.write(UInt8(ascii: "{"))
            writeMembers(endingWith: #"","#, into: &writer)
            writer.write(atMost: 128) { pen in
                pen.write(#""reply_to":"#)
                pen.digits(first.rawValue)
                pen.write(#","thread":"#)
                pen.digits(first.rawValue)
                pen.write(UInt8(ascii: "}"))
            }
        }
        return true
    }

    /// Whether the fast writer can handle the entry: its text is short and needs no escapes, and
    /// its time needs no sign.
    private var isWrittenAsItIs: Bool {
        text.count <= Self.textBytesMaximum && time.milliseconds >= 0 && text.isPlainJSON
    }

    @inline(__always)
    private func writeMembers(endingWith end: StaticString, into writer: inout ByteWriter) {
        writer.write(atMost: Self.otherBytesMaximum + text.count) { pen in
            pen.write(#""chat":""#)
            pen.digits(chat.rawValue)
            pen.write(#"","seq":"#)
            pen.digits(seq.rawValue)
            pen.write(#","ord":"#)
            pen.digits(ord)
            pen.write(#","time":"#)
            pen.digits(time.milliseconds.magnitude)
            pen.write(#","from":""#)
            pen.digits(from.rawValue)
            pen.write(#"","kind":"message","client_id":""#)
            clientID.withText { pen.write($0) }
            pen.write(#"","text":""#)
            text.withUnsafeBytes { pen.write($0) }
            pen.write(#"","digest":""#)
            pen.hexDigits(digest)
            pen.write(end)
        }
    }
}

extension Bytes {
    /// Whether a JSON string can contain these bytes without escapes.
    fileprivate var isPlainJSON: Bool {
        withUnsafeBytes { buffer in
            typealias Lanes = SIMD16<UInt8>
            let (quote, backslash) = (UInt8(ascii: "\""), UInt8(ascii: "\\"))
            let last = buffer.count - Lanes.scalarCount
            guard last >= 0 else {
                return buffer.allSatisfy { $0 >= 0x20 && $0 != quote && $0 != backslash }
            }
            var marks = Lanes()
            for start in stride(from: 0, to: buffer.count, by: Lanes.scalarCount) {
                let bytes = buffer.loadUnaligned(fromByteOffset: min(start, last), as: Lanes.self)
                // Test 16 bytes at once. Subtracting from a smaller ASCII byte wraps around, and so
                // sets its highest bit. That marks a quote or a backslash, which the XOR has made
                // 0, and each byte below 0x20. `~bytes` clears the marks of bytes that are not
                // ASCII.
                let equals: Lanes = ((bytes ^ quote) &- 1) | ((bytes ^ backslash) &- 1)
                marks |= (equals | (bytes &- 0x20)) & ~bytes
            }
            let words = unsafeBitCast(marks & 0x80, to: SIMD2<UInt64>.self)
            return words.x | words.y == 0
        }
    }
}

extension EntryFrame {
    /// Appends the frame that pushes the entry with this tail, which is copied.
    public static func write(push: UInt64, copying tail: Bytes, into writer: inout ByteWriter) {
        writer.write(atMost: 48 + tail.count) { pen in
            pen.write(#"{"op":"entry","push":"#)
            pen.digits(push)
            pen.write(UInt8(ascii: ","))
            tail.withUnsafeBytes { pen.write($0) }
        }
    }
}
