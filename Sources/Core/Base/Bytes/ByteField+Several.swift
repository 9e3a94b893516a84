// Several fields in one call. Each count has its own overload, because the compiler often does not
// specialize parameter packs.

extension ByteWriter {
    /// Writes the fields in order. `readFields()` reads them.
    @inlinable @inline(__always)
    public mutating func write(_ a: some ByteField, _ b: some ByteField) {
        a.encode(into: &self)
        b.encode(into: &self)
    }

    @inlinable @inline(__always)
    public mutating func write(_ a: some ByteField, _ b: some ByteField, _ c: some ByteField) {
        write(a, b)
        c.encode(into: &self)
    }

    @inlinable @inline(__always)
    public mutating func write(
        _ a: some ByteField, _ b: some ByteField, _ c: some ByteField, _ d: some ByteField
    ) {
        write(a, b, c)
        d.encode(into: &self)
    }

    @inlinable @inline(__always)
    public mutating func write(
        _ a: some ByteField, _ b: some ByteField, _ c: some ByteField, _ d: some ByteField,
        _ e: some ByteField
    ) {
        write(a, b, c, d)
        e.encode(into: &self)
    }

    @inlinable @inline(__always)
    public mutating func write(
        _ a: some ByteField, _ b: some ByteField, _ c: some ByteField, _ d: some ByteField,
        _ e: some ByteField, _ f: some ByteField
    ) {
        write(a, b, c, d, e)
        f.encode(into: &self)
    }

    /// Writes a case of an enumeration: its tag, then its values. `readCase(_:)` reads the values.
    @inlinable @inline(__always)
    public mutating func write(tag: UInt8) { write(tag) }

    @inlinable @inline(__always)
    public mutating func write(tag: UInt8, _ a: some ByteField) { write(tag, a) }

    @inlinable @inline(__always)
    public mutating func write(tag: UInt8, _ a: some ByteField, _ b: some ByteField) {
        write(tag, a, b)
    }

    @inlinable @inline(__always)
    public mutating func write(
        tag: UInt8, _ a: some ByteField, _ b: some ByteField, _ c: some ByteField
    ) { write(tag, a, b, c) }

    @inlinable @inline(__always)
    public mutating func write(
        tag: UInt8, _ a: some ByteField, _ b: some ByteField, _ c: some ByteField,
        _ d: some ByteField
    ) { write(tag, a, b, c, d) }

    @inlinable @inline(__always)
    public mutating func write(
        tag: UInt8, _ a: some ByteField, _ b: some ByteField, _ c: some ByteField,
        _ d: some ByteField, _ e: some ByteField
    ) { write(tag, a, b, c, d, e) }
}

extension ByteReader {
    /// Reads fields in order: `(chat, user) = try reader.readFields()`.
    @inlinable @inline(__always)
    public mutating func readFields<A: ByteField, B: ByteField>() throws(DecodeFailure) -> (A, B) {
        try (A(from: &self), B(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readFields<A: ByteField, B: ByteField, C: ByteField>()
        throws(DecodeFailure) -> (A, B, C)
    {
        try (A(from: &self), B(from: &self), C(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readFields<A: ByteField, B: ByteField, C: ByteField, D: ByteField>()
        throws(DecodeFailure) -> (A, B, C, D)
    {
        try (A(from: &self), B(from: &self), C(from: &self), D(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readFields<
        A: ByteField, B: ByteField, C: ByteField, D: ByteField, E: ByteField
    >() throws(DecodeFailure) -> (A, B, C, D, E) {
        try (A(from: &self), B(from: &self), C(from: &self), D(from: &self), E(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readFields<
        A: ByteField, B: ByteField, C: ByteField, D: ByteField, E: ByteField, F: ByteField
    >() throws(DecodeFailure) -> (A, B, C, D, E, F) {
        try (
            A(from: &self), B(from: &self), C(from: &self), D(from: &self), E(from: &self),
            F(from: &self)
        )
    }

    /// Reads the values of a case in the order of its declaration, which is therefore part of the
    /// stored format: `self = try reader.readCase(Self.page)`.
    @inlinable @inline(__always)
    public mutating func readCase<A: ByteField, B: ByteField, Value>(
        _ make: (A, B) -> Value
    ) throws(DecodeFailure) -> Value {
        try make(A(from: &self), B(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readCase<A: ByteField, B: ByteField, C: ByteField, Value>(
        _ make: (A, B, C) -> Value
    ) throws(DecodeFailure) -> Value {
        try make(A(from: &self), B(from: &self), C(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readCase<A: ByteField, B: ByteField, C: ByteField, D: ByteField, Value>(
        _ make: (A, B, C, D) -> Value
    ) throws(DecodeFailure) -> Value {
        try make(A(from: &self), B(from: &self), C(from: &self), D(from: &self))
    }

    @inlinable @inline(__always)
    public mutating func readCase<
        A: ByteField, B: ByteField, C: ByteField, D: ByteField, E: ByteField, Value
    >(
        _ make: (A, B, C, D, E) -> Value
    ) throws(DecodeFailure) -> Value {
        try make(A(from: &self), B(from: &self), C(from: &self), D(from: &self), E(from: &self))
    }
}
