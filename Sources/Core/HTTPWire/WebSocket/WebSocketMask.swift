/// Masking (RFC 6455 §5.3): byte `i` of a payload is XORed with byte `i mod 4` of the key.
enum WebSocketMask {
    /// Writes `source`, XORed with `key`, to the start of `destination`. Both may be the same
    /// buffer.
    ///
    /// - Parameters:
    ///   - key: its most significant byte is the first one in the frame.
    ///   - offset: the position of `source` in the payload.
    /// - Returns: whether all written bytes are ASCII.
    @discardableResult
    static func apply(
        _ key: UInt32, at offset: Int, from source: UnsafeRawBufferPointer,
        to destination: UnsafeMutableRawBufferPointer
    ) -> Bool {
        let shift = UInt32(offset & 3) * 8
        let ordered = key.byteSwapped
        // Eight bytes of the key in the order of their use; the first one is the lowest.
        let half = UInt64(shift == 0 ? ordered : (ordered >> shift) | (ordered << (32 - shift)))
        let word = half | (half << 32)
        var index = 0
        // The OR of all written bytes. Its high bits show whether any of them is not ASCII.
        var united: UInt64 = 0
        let wordsEnd = source.count & ~7
        while index < wordsEnd {
            let bytes = source.loadUnaligned(fromByteOffset: index, as: UInt64.self)
            let unmasked = bytes ^ word.littleEndian
            united |= unmasked
            destination.storeBytes(of: unmasked, toByteOffset: index, as: UInt64.self)
            index &+= 8
        }
        while index < source.count {
            let keyByte = UInt8(truncatingIfNeeded: word >> (UInt64(index & 3) * 8))
            destination[index] = source[index] ^ keyByte
            united |= UInt64(destination[index])
            index += 1
        }
        return united & 0x8080_8080_8080_8080 == 0
    }
}
