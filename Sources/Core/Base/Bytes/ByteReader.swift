/// Why bytes could not be decoded.
public enum DecodeFailure: Error, Hashable, Sendable {
    /// `needed` more bytes were expected at `offset`, but only `left` are there.
    case truncated(offset: Int, needed: Int, left: Int)
    /// There is a value at `offset` that no writer writes.
    case invalid(what: String, offset: Int)
    /// There are bytes after the end of the value.
    case trailing(count: Int)
}

/// Reads what `ByteWriter` wrote. Every read is checked and throws instead of trapping.
public struct ByteReader: Sendable {
    @usableFromInline let bytes: Bytes
    @usableFromInline var position = 0

    @inlinable
    public init(_ bytes: Bytes) { self.bytes = bytes }

    /// The offset of the next read.
    @inlinable public var offset: Int { position }
    /// The number of bytes that have not been read.
    @inlinable public var left: Int { bytes.count &- offset }
    @inlinable public var isAtEnd: Bool { left == 0 }

    @inlinable
    public mutating func read<Value: FixedWidthInteger>(
        _ type: Value.Type = Value.self
    ) throws(DecodeFailure) -> Value {
        Value(littleEndian: try readStored(type))
    }

    @inlinable
    public mutating func readBigEndian<Value: FixedWidthInteger>(
        _ type: Value.Type = Value.self
    ) throws(DecodeFailure) -> Value {
        Value(bigEndian: try readStored(type))
    }

    /// Reads the bytes of a number as they are, without converting their order.
    @inlinable
    mutating func readStored<Value: FixedWidthInteger>(
        _ type: Value.Type
    ) throws(DecodeFailure) -> Value {
        let start = bytes.start &+ (try advance(by: MemoryLayout<Value>.size))
        return bytes.storage.withUnsafeBytes {
            $0.loadUnaligned(fromByteOffset: start, as: Value.self)
        }
    }

    @inlinable
    public mutating func readBool() throws(DecodeFailure) -> Bool {
        switch try read(UInt8.self) {
        case 0: return false
        case 1: return true
        case let other: try fail(atFlag: other)
        }
    }

    /// Reads `count` bytes, which share the buffer.
    @inlinable
    public mutating func readRaw(_ count: Int) throws(DecodeFailure) -> Bytes {
        let start = bytes.start &+ (try advance(by: count))
        return Bytes(storage: bytes.storage, start: start, end: start &+ count)
    }

    /// Reads a 32-bit length, then that many bytes.
    @inlinable
    public mutating func readCounted() throws(DecodeFailure) -> Bytes {
        try readRaw(Int(try read(UInt32.self)))
    }

    public mutating func readCountedText() throws(DecodeFailure) -> String {
        let start = offset
        guard let text = try readCounted().text else {
            throw .invalid(what: "text that is not UTF-8", offset: start)
        }
        return text
    }

    @inlinable
    public mutating func readOptional<Value>(
        _ body: (inout ByteReader) throws(DecodeFailure) -> Value
    ) throws(DecodeFailure) -> Value? {
        try readBool() ? try body(&self) : nil
    }

    /// Reads a list whose elements take at least one byte each, so that a forged count cannot
    /// allocate much.
    @inlinable
    public mutating func readList<Value>(
        _ body: (inout ByteReader) throws(DecodeFailure) -> Value
    ) throws(DecodeFailure) -> [Value] {
        let count = Int(try read(UInt32.self))
        guard count <= left else { throw .truncated(offset: offset, needed: count, left: left) }
        guard count > 0 else { return [] }
        var values: [Value] = []
        values.reserveCapacity(count)
        for _ in 0..<count { values.append(try body(&self)) }
        return values
    }

    /// Lends the bytes that have not been read.
    @inlinable
    public func withRest<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[position...])) }
    }

    /// Throws unless everything has been read.
    @inlinable
    public func expectEnd() throws(DecodeFailure) {
        guard isAtEnd else { throw .trailing(count: left) }
    }

    /// Skips `count` bytes, and returns the offset of the first one.
    @inlinable @inline(__always)
    mutating func advance(by count: Int) throws(DecodeFailure) -> Int {
        guard count >= 0, count <= left else { try fail(needing: count) }
        let start = offset
        position &+= count
        return start
    }

    // The failures are thrown out of line, so that reads need no large stack frame. The functions
    // are mutating so that a read need not retain the buffer for them.
    @usableFromInline @inline(never)
    mutating func fail(needing count: Int) throws(DecodeFailure) -> Never {
        throw .truncated(offset: offset, needed: count, left: left)
    }

    @usableFromInline @inline(never)
    mutating func fail(atFlag value: UInt8) throws(DecodeFailure) -> Never {
        throw .invalid(what: "flag \(value)", offset: offset - 1)
    }
}
