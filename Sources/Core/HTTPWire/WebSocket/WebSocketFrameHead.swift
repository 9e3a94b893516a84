import Base

/// The head of a frame, while its 2 to 14 bytes arrive (RFC 6455 §5.2).
struct WebSocketFrameHead: Sendable {
    /// The first two bytes, which hold the flags, the opcode and the 7-bit length.
    private var first: UInt8 = 0
    private var second: UInt8 = 0
    private var key: UInt32 = 0
    private var extendedLength: UInt64 = 0
    /// How many bytes of the head have arrived.
    private(set) var count = 0

    /// The offset at which the length ends, as far as it is known.
    private var lengthEnd: Int {
        switch shortLength {
        case 127: 10
        case 126: 4
        default: 2
        }
    }

    /// The length of the whole head, as far as it is known.
    private var bytesNeeded: Int { lengthEnd + (isMasked ? 4 : 0) }

    var isComplete: Bool { count == bytesNeeded }
    var hasFirstByte: Bool { count >= 1 }
    var hasSecondByte: Bool { count >= 2 }

    var isFinal: Bool { first & 0x80 != 0 }
    var hasReservedBits: Bool { first & 0x70 != 0 }
    /// Nil for reserved opcodes.
    var opcode: WebSocketOpcode? { WebSocketOpcode(rawValue: first & 0x0F) }
    var isMasked: Bool { second & 0x80 != 0 }
    /// The 7-bit length. The values 126 and 127 mean that the real length follows, in 2 or 8 bytes.
    var shortLength: UInt8 { second & 0x7F }

    /// The payload's length, once complete. Nil if it is encoded in more bytes than necessary, or
    /// needs more than 63 bits.
    var payloadCount: Int? {
        switch shortLength {
        case 126: return extendedLength >= 126 ? Int(extendedLength) : nil
        case 127: return extendedLength > 0xFFFF ? Int(exactly: extendedLength) : nil
        default: return Int(shortLength)
        }
    }

    /// The masking key, once complete.
    var maskingKey: UInt32? { isMasked ? key : nil }

    /// Takes the bytes that the head still needs from `input`.
    mutating func read(from input: inout ByteQueue) {
        while !isComplete, !input.isEmpty {
            let piece = input.take(atMost: bytesNeeded - count)
            for offset in 0..<piece.count { append(piece[offset]) }
        }
    }

    private mutating func append(_ byte: UInt8) {
        switch count {
        case 0: first = byte
        case 1: second = byte
        case _ where count < lengthEnd: extendedLength = extendedLength << 8 | UInt64(byte)
        default: key = key << 8 | UInt32(byte)
        }
        count += 1
    }
}
