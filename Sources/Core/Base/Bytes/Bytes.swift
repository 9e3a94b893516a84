/// An immutable byte sequence that shares its storage with the buffer of which it is a slice.
///
/// Copying and slicing cost a reference and never copy the bytes. A slice keeps its whole buffer in
/// memory, so call `detached()` before keeping a small slice of a large buffer for long.
public struct Bytes: Sendable {
    @usableFromInline let storage: [UInt8]
    @usableFromInline let start: Int
    @usableFromInline let end: Int

    @inlinable
    init(storage: [UInt8], start: Int, end: Int) {
        self.storage = storage
        self.start = start
        self.end = end
    }

    @inlinable
    public init() {
        self.init(storage: [], start: 0, end: 0)
    }

    @inlinable
    public init(_ array: [UInt8]) {
        self.init(storage: array, start: 0, end: array.count)
    }

    /// The UTF-8 of `text`.
    @inlinable
    public init(_ text: String) {
        self.init(Array(text.utf8))
    }

    @inlinable public var count: Int { end &- start }
    @inlinable public var isEmpty: Bool { end == start }

    /// - Precondition: `0 <= offset < count`.
    @inlinable
    public subscript(offset: Int) -> UInt8 {
        guard offset >= 0, offset < count else { Self.outside(offset, offset &+ 1, count: count) }
        return storage[start &+ offset]
    }

    /// Returns the bytes at `range`, sharing storage.
    ///
    /// - Precondition: `range` lies within `0 ..< count`.
    @inlinable @inline(__always)
    public func slice(_ range: Range<Int>) -> Bytes {
        let (lower, upper) = (range.lowerBound, range.upperBound)
        guard lower >= 0, upper <= count else { Self.outside(lower, upper, count: count) }
        return Bytes(storage: storage, start: start &+ lower, end: start &+ upper)
    }

    /// Stops the process after an access out of bounds. The message is built here, so that the
    /// inlined callers stay small.
    @inline(never) @usableFromInline
    static func outside(_ lower: Int, _ upper: Int, count: Int) -> Never {
        unreachable("the bytes \(lower)..<\(upper) of \(count)")
    }

    /// Returns the bytes from `offset` to the end, sharing storage.
    @inlinable
    public func suffix(from offset: Int) -> Bytes { slice(offset..<count) }

    @inlinable
    public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        let range = Range(uncheckedBounds: (start, end))
        return storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    /// The bytes as an array, without a copy if they are the whole buffer.
    @inlinable
    public var array: [UInt8] {
        start == 0 && end == storage.count ? storage : withUnsafeBytes { [UInt8]($0) }
    }

    /// Returns a copy with a buffer of its own.
    @inlinable
    public func detached() -> Bytes { Bytes(array) }

    /// The bytes as UTF-8 text; nil if they are not valid.
    public var text: String? {
        guard !isEmpty else { return "" }
        // `String(validating:as:)` looks up generic types in each call.
        guard UTF8Validator.isValid(self) else { return nil }
        return withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
    }
}

extension Bytes: Hashable {
    @inlinable
    public static func == (left: Bytes, right: Bytes) -> Bool {
        guard left.count == right.count else { return false }
        return left.withUnsafeBytes { leftBytes in
            right.withUnsafeBytes { isEqual(leftBytes, $0) }
        }
    }

    /// Compares eight bytes at a time.
    ///
    /// - Precondition: both have the same number of bytes.
    @inlinable
    static func isEqual(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Bool {
        var offset = 0
        while left.count &- offset >= 8 {
            let difference =
                left.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
                ^ right.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            guard difference == 0 else { return false }
            offset &+= 8
        }
        while offset < left.count {
            guard left[offset] == right[offset] else { return false }
            offset += 1
        }
        return true
    }

    @inlinable
    public func hash(into hasher: inout Hasher) {
        withUnsafeBytes { hasher.combine(bytes: $0) }
    }
}

extension Bytes: Comparable {
    /// Compares byte by byte. A prefix comes first.
    public static func < (left: Bytes, right: Bytes) -> Bool {
        left.withUnsafeBytes { leftBytes in
            right.withUnsafeBytes { leftBytes.lexicographicallyPrecedes($0) }
        }
    }
}

extension Bytes: ExpressibleByStringLiteral, ExpressibleByArrayLiteral, CustomStringConvertible {
    public init(stringLiteral text: String) { self.init(text) }
    public init(arrayLiteral elements: UInt8...) { self.init(elements) }
    public var description: String { "\(count) bytes" }
}
