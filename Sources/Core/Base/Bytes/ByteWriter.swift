// Only Linux has the C module. Tests define `PORTABLE` to build as for other systems.
#if os(Linux) && !PORTABLE
    public import CSystem
#endif

/// Appends values to a growing buffer, little-endian unless the name says otherwise.
///
/// `take()` returns the bytes and empties the writer. `ByteReader` reads them with functions of the
/// same names.
public struct ByteWriter: Sendable {
    /// The whole buffer, including its unused end, so that a write is a store and not an append to
    /// an array. Bytes after `length` are never read.
    @usableFromInline var storage: [UInt8]
    @usableFromInline var length: Int

    @inlinable
    public init(reserving capacity: Int = 0) {
        storage = capacity > 0 ? Self.allocate(capacity) : []
        length = 0
    }

    @inlinable public var count: Int { length }
    @inlinable public var isEmpty: Bool { length == 0 }

    @inlinable
    public mutating func write<Value: FixedWidthInteger>(_ value: Value) {
        store(value.littleEndian)
    }

    @inlinable
    public mutating func writeBigEndian<Value: FixedWidthInteger>(_ value: Value) {
        store(value.bigEndian)
    }

    @inlinable
    public mutating func write(_ flag: Bool) { store(flag ? 1 as UInt8 : 0) }

    /// Writes the bytes without their length.
    @inlinable
    public mutating func writeRaw(_ bytes: Bytes) {
        bytes.withUnsafeBytes { writeRaw($0) }
    }

    @inlinable
    public mutating func writeRaw(_ bytes: [UInt8]) {
        bytes.withUnsafeBytes { writeRaw($0) }
    }

    @inlinable
    public mutating func writeRaw(_ bytes: UnsafeRawBufferPointer) {
        guard let source = bytes.baseAddress, bytes.count > 0 else { return }
        let start = reserve(bytes.count)
        storage.withUnsafeMutableBytes {
            $0.baseAddress?.advanced(by: start).copyMemory(from: source, byteCount: bytes.count)
        }
    }

    /// Writes a 32-bit length, then the bytes.
    @inlinable
    public mutating func writeCounted(_ bytes: Bytes) {
        write(atMost: 4 + bytes.count) { $0.writeCounted(bytes) }
    }

    /// Writes a 32-bit length, then the text as UTF-8.
    @inlinable
    public mutating func writeCounted(_ text: String) {
        var text = text
        text.withUTF8 { utf8 in
            write(UInt32(utf8.count))
            writeRaw(UnsafeRawBufferPointer(utf8))
        }
    }

    /// Writes a byte that says whether a value follows, then the value with `body`.
    @inlinable
    public mutating func writeOptional<Value>(
        _ value: Value?, _ body: (inout ByteWriter, Value) -> Void
    ) {
        write(value != nil)
        if let value { body(&self, value) }
    }

    /// Writes a 32-bit count, then each element with `body`.
    @inlinable
    public mutating func writeList<Elements: Collection>(
        _ elements: Elements, _ body: (inout ByteWriter, Elements.Element) -> Void
    ) {
        write(UInt32(elements.count))
        for element in elements { body(&self, element) }
    }

    /// Writes with `body`, then the CRC-32C of what it has written.
    public mutating func writeChecked(_ body: (inout ByteWriter) -> Void) {
        let start = count
        body(&self)
        let checksum = CRC32C.checksum(of: written(start..<count))
        write(checksum)
    }

    /// Overwrites four bytes, for lengths that are known only afterwards.
    ///
    /// - Precondition: `offset + 4 <= count`.
    @inlinable
    public mutating func overwrite(_ value: UInt32, at offset: Int) {
        replace(value.littleEndian, at: offset)
    }

    /// Overwrites eight bytes.
    ///
    /// - Precondition: `offset + 8 <= count`.
    @inlinable
    public mutating func overwrite(long value: UInt64, at offset: Int) {
        replace(value.littleEndian, at: offset)
    }

    @inlinable
    mutating func replace<Value: FixedWidthInteger>(_ value: Value, at offset: Int) {
        let end = offset + MemoryLayout<Value>.size
        guard offset >= 0, end <= length else { Bytes.outside(offset, end, count: length) }
        storage.withUnsafeMutableBytes {
            $0.storeBytes(of: value, toByteOffset: offset, as: Value.self)
        }
    }

    @inlinable
    public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<length])) }
    }

    /// Returns the bytes written so far and empties the writer.
    @inlinable
    public mutating func take() -> Bytes {
        let bytes = Bytes(storage: storage, start: 0, end: length)
        storage = []
        length = 0
        return bytes
    }

    /// Returns the written bytes at `range`, sharing the buffer. If such a slice is still in use at
    /// the next write, that write copies the buffer.
    ///
    /// - Precondition: `range` lies within `0 ..< count`.
    @inlinable
    public func written(_ range: Range<Int>) -> Bytes {
        Bytes(storage: storage, start: 0, end: length).slice(range)
    }

    /// Begins to load the written bytes into the processor's cache.
    public func prefetch() { prefetch(0..<length) }

    /// Begins to load the written bytes at `range` into the processor's cache.
    public func prefetch(_ range: Range<Int>) {
        #if os(Linux) && !PORTABLE
            withUnsafeBytes {
                csystem_prefetch($0.baseAddress?.advanced(by: range.lowerBound), range.count)
            }
        #endif
    }

    // MARK: Capacity

    /// Makes room for about `count` more bytes at once, instead of in many steps.
    public mutating func expect(_ count: Int) {
        if storage.count - length < count { grow(by: count) }
    }

    @inlinable
    mutating func append(_ byte: UInt8) { store(byte) }

    @inlinable
    mutating func append(contentsOf bytes: some Sequence<UInt8>) {
        for byte in bytes { store(byte) }
    }

    @inlinable
    mutating func append(contentsOf bytes: UnsafeBufferPointer<UInt8>) {
        writeRaw(UnsafeRawBufferPointer(bytes))
    }

    @inlinable
    mutating func append(contentsOf bytes: Slice<UnsafeRawBufferPointer>) {
        writeRaw(UnsafeRawBufferPointer(rebasing: bytes))
    }

    @inlinable
    mutating func store<Value: FixedWidthInteger>(_ value: Value) {
        let start = reserve(MemoryLayout<Value>.size)
        storage.withUnsafeMutableBytes {
            $0.storeBytes(of: value, toByteOffset: start, as: Value.self)
        }
    }

    /// Extends the written bytes by `count` and returns the offset of the new ones.
    @inlinable
    mutating func reserve(_ count: Int) -> Int {
        let start = length
        if storage.count &- start < count { grow(by: count) }
        length = start &+ count
        return start
    }

    @inline(never) @usableFromInline
    mutating func grow(by count: Int) {
        let old = storage
        let used = length
        storage = Self.allocate(max(2 * storage.count, used + count, 64))
        old.withUnsafeBytes { from in
            storage.withUnsafeMutableBytes {
                $0.copyMemory(from: UnsafeRawBufferPointer(rebasing: from[..<used]))
            }
        }
    }

    /// Allocates a buffer of `count` bytes, whose content is never read. A small buffer is made as
    /// a copy of static zeros, which takes 160 instructions. An uninitialized array would take 540,
    /// because the Swift runtime looks up its type each time.
    @inlinable
    static func allocate(_ count: Int) -> [UInt8] {
        #if os(Linux) && !PORTABLE
            guard count <= Int(CSYSTEM_BLANK_BYTES) else {
                return [UInt8](unsafeUninitializedCapacity: count) { $1 = count }
            }
            return [UInt8](UnsafeBufferPointer(start: csystem_blank(), count: count))
        #else
            return [UInt8](repeating: 0, count: count)
        #endif
    }
}
