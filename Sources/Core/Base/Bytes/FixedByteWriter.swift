/// Writes values into space that was reserved before, so that it need not check the buffer's
/// capacity for each of them. It is for frames that are encoded very often.
///
/// `ByteWriter.write(atMost:_:)` passes one to its closure. Writing more than was reserved stops
/// the process.
public struct FixedByteWriter: ~Copyable {
    @usableFromInline var position: UnsafeMutableRawPointer
    @usableFromInline let end: UnsafeMutableRawPointer

    @inlinable
    init(_ space: UnsafeMutableRawBufferPointer) {
        guard let start = space.baseAddress else { unreachable("no reserved space") }
        position = start
        end = start + space.count
    }

    @inlinable @inline(__always)
    public mutating func write(_ byte: UInt8) {
        advance(1).storeBytes(of: byte, as: UInt8.self)
    }

    /// Writes the characters of a literal without escaping them.
    @inlinable @inline(__always)
    public mutating func write(_ text: StaticString) {
        let count = text.utf8CodeUnitCount
        advance(count).copyMemory(from: text.utf8Start, byteCount: count)
    }

    @inlinable @inline(__always)
    public mutating func write(_ bytes: UnsafeRawBufferPointer) {
        guard let start = bytes.baseAddress else { return }
        advance(bytes.count).copyMemory(from: start, byteCount: bytes.count)
    }

    @inlinable
    public mutating func writeBigEndian<Value: FixedWidthInteger>(_ value: Value) {
        advance(MemoryLayout<Value>.size).storeBytes(of: value.bigEndian, as: Value.self)
    }

    @inlinable @inline(__always)
    public mutating func writeLittleEndian<Value: FixedWidthInteger>(_ value: Value) {
        advance(MemoryLayout<Value>.size).storeBytes(of: value.littleEndian, as: Value.self)
    }

    /// Writes a 32-bit length, then the bytes.
    @inlinable
    public mutating func writeCounted(_ bytes: Bytes) {
        writeLittleEndian(UInt32(bytes.count))
        bytes.withUnsafeBytes { write($0) }
    }

    /// Writes the decimal digits of `number`, 20 at most.
    @inlinable @inline(__always)
    public mutating func digits(_ number: UInt64) {
        guard number < 100_000_000 else { return manyDigits(number) }
        firstDigits(UInt32(number))
    }

    /// Writes a number of more than eight digits: the leading digits, and then the last eight.
    @usableFromInline @inline(never)
    mutating func manyDigits(_ number: UInt64) {
        let (high, low) = number.quotientAndRemainder(dividingBy: 100_000_000)
        digits(high)
        advance(8).storeBytes(
            of: (DecimalText.digits(of: UInt32(low)) | DecimalText.zeros).littleEndian,
            as: UInt64.self)
    }

    /// Writes a number of at most eight digits, without leading zeros.
    @inlinable
    mutating func firstDigits(_ number: UInt32) {
        guard number >= 10 else { return write(UInt8(ascii: "0") | UInt8(number)) }
        let digits = DecimalText.digits(of: number)
        let leadingZeros = digits.trailingZeroBitCount / 8
        var rest = (digits | DecimalText.zeros) &>> (leadingZeros &* 8)
        let count = 8 &- leadingZeros
        // Store all eight bytes if there is space for them.
        guard end - position < 8 else {
            position.storeBytes(of: rest.littleEndian, as: UInt64.self)
            position += count
            return
        }
        for _ in 0..<count {
            write(UInt8(truncatingIfNeeded: rest))
            rest >>= 8
        }
    }

    /// Writes the 16 lower-case hexadecimal digits of `number`.
    @inlinable
    public mutating func hexDigits(_ number: UInt64) {
        writeBigEndian(HexText.characters(of: UInt32(truncatingIfNeeded: number >> 32)))
        writeBigEndian(HexText.characters(of: UInt32(truncatingIfNeeded: number)))
    }

    /// Moves `position` on by `count` bytes, and returns its old value.
    @inlinable @inline(__always)
    mutating func advance(_ count: Int) -> UnsafeMutableRawPointer {
        if end - position < count { Self.overrun(end - position, count) }
        defer { position += count }
        return position
    }

    @inline(never) @usableFromInline
    static func overrun(_ space: Int, _ count: Int) -> Never {
        unreachable("\(count) bytes written into space for \(space)")
    }
}

/// Decimal digits, eight at a time.
@usableFromInline
enum DecimalText {
    /// The character 0 in each byte.
    @inlinable static var zeros: UInt64 { 0x3030_3030_3030_3030 }

    /// Returns the eight digits of `number` as values 0 to 9, the first one in the lowest byte.
    ///
    /// It splits the number into two groups of four digits, those into pairs, and those into single
    /// digits. All groups lie in one 64-bit word, so one multiplication and one shift divide them
    /// all: by 100 as `* 10_486 >> 20`, and by 10 as `* 103 >> 10`. Both are exact for numbers this
    /// small.
    @inlinable @inline(__always)
    static func digits(of number: UInt32) -> UInt64 {
        let (high, low) = number.quotientAndRemainder(dividingBy: 10_000)
        let fours = UInt64(high) | UInt64(low) << 32
        let hundreds = ((fours &* 10_486) >> 20) & 0x0000_007F_0000_007F
        let twos = hundreds | (fours &- hundreds &* 100) << 16
        let tens = ((twos &* 103) >> 10) & 0x000F_000F_000F_000F
        return tens | (twos &- tens &* 10) << 8
    }
}

extension ByteWriter {
    /// Appends what `body` writes, at most `maximum` bytes.
    @inlinable
    public mutating func write(atMost maximum: Int, _ body: (inout FixedByteWriter) -> Void) {
        let start = reserve(max(maximum, 1))
        length = storage.withUnsafeMutableBytes { all in
            var writer = FixedByteWriter(
                UnsafeMutableRawBufferPointer(rebasing: all[start..<start + maximum]))
            let first = writer.position
            body(&writer)
            return start + (writer.position - first)
        }
    }

    /// Removes all bytes and keeps the capacity. Slices of them that are still in use do not
    /// change.
    @inlinable
    public mutating func clear() { length = 0 }

    /// Removes the `distance` bytes before `offset`. The later bytes move back to close the gap.
    ///
    /// - Precondition: `0 <= distance <= offset <= count`.
    @inlinable
    public mutating func closeGap(of distance: Int, before offset: Int) {
        invariant(
            distance >= 0 && distance <= offset && offset <= length,
            "a gap of \(distance) before \(offset) of \(count)")
        let end = length
        storage.withUnsafeMutableBytes { all in
            UnsafeMutableRawBufferPointer(rebasing: all[(offset - distance)...])
                .copyMemory(from: UnsafeRawBufferPointer(rebasing: all[offset..<end]))
        }
        length -= distance
    }
}
