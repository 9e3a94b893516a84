// Numbers of variable length (LEB128): seven bits in a byte, the lowest first.

extension ByteWriter {
    @inlinable
    public mutating func writeVarint(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            store(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        store(UInt8(truncatingIfNeeded: rest))
    }

    /// Uses zigzag encoding, so that small negative numbers take as few bytes as small positive
    /// ones.
    @inlinable
    public mutating func writeVarint(signed value: Int64) {
        writeVarint(UInt64(bitPattern: (value << 1) ^ (value >> 63)))
    }

    @inlinable
    public mutating func writeVarint(count: Int) { writeVarint(UInt64(count)) }
}

extension ByteReader {
    @inlinable
    public mutating func readVarint() throws(DecodeFailure) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while shift < 64 {
            guard position < bytes.count else {
                throw .truncated(offset: offset, needed: 1, left: 0)
            }
            let byte = bytes.storage[bytes.start &+ position]
            position &+= 1
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift &+= 7
        }
        throw .invalid(what: "a number of over 64 bits", offset: offset)
    }

    @inlinable
    public mutating func readSignedVarint() throws(DecodeFailure) -> Int64 {
        let value = try readVarint()
        return Int64(bitPattern: value >> 1) ^ -Int64(value & 1)
    }

    /// Reads the number of elements of a list. Each element takes at least one byte, so a count
    /// above the remaining bytes is refused.
    @inlinable
    public mutating func readVarintCount() throws(DecodeFailure) -> Int {
        let count = Int(clamping: try readVarint())
        guard count <= left else { throw .truncated(offset: offset, needed: count, left: left) }
        return count
    }

    @inlinable
    public mutating func skip(_ count: Int) throws(DecodeFailure) { _ = try advance(by: count) }
}
