/// The head of an unfragmented text frame that has arrived completely.
struct WholeText {
    /// The sizes in bytes of the head and of the payload.
    let headCount: Int
    let payloadCount: Int
    /// The masking key; nil for an unmasked frame.
    let key: UInt32?

    /// The first byte of a final text frame without reserved bits (RFC 6455 §5.2).
    private static let firstByte: UInt8 = 0x81

    /// Nil unless `bytes` start with such a frame of less than 64 KiB and contain all of it.
    @inline(__always) init?(at bytes: UnsafeRawBufferPointer, isMasked: Bool) {
        guard bytes.count >= 2, bytes[0] == Self.firstByte, bytes[1] & 0x80 == (isMasked ? 0x80 : 0)
        else { return nil }
        // The 7-bit length. 126 means that a 16-bit length follows, and 127 a 64-bit one.
        let short = Int(bytes[1] & 0x7F)
        let lengthCount = short < 126 ? 0 : 2
        headCount = 2 + lengthCount + (isMasked ? 4 : 0)
        guard short < 127, bytes.count >= headCount else { return nil }
        payloadCount = short < 126 ? short : Int(bytes[2]) << 8 | Int(bytes[3])
        // The length must have its shortest encoding (RFC 6455 §5.2).
        guard short < 126 || payloadCount >= 126, bytes.count >= headCount + payloadCount else {
            return nil
        }
        guard isMasked else {
            key = nil
            return
        }
        key = UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: headCount - 4, as: UInt32.self))
    }
}
