/// Anything that can be a field of an encoded value: a `ByteCodable`, a number, a boolean, a
/// string, bytes, a list or an optional.
///
/// The last six are not `ByteCodable` themselves, because that would change existing encodings
/// unnoticed. Wherever the result of `reader.read()` is assigned to an optional, that call would
/// first read a byte that says whether a value follows. And `Bytes.encoded()` would put a length
/// before the bytes.
public protocol ByteField {
    func encode(into writer: inout ByteWriter)
    init(from reader: inout ByteReader) throws(DecodeFailure)
}

extension ByteField where Self: FixedWidthInteger {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(self) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) { self = try reader.read() }
}

extension UInt8: ByteField {}
extension UInt16: ByteField {}
extension UInt32: ByteField {}
extension UInt64: ByteField {}
extension Int64: ByteField {}

extension Bool: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(self) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readBool()
    }
}

extension Bytes: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.writeCounted(self) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readCounted()
    }
}

extension String: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.writeCounted(self) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readCountedText()
    }
}

extension Array: ByteField where Element: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(list: self) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readList()
    }
}

extension Optional: ByteField where Wrapped: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) {
        writer.write(self != nil)
        self?.encode(into: &writer)
    }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self = try reader.readBool() ? .some(try Wrapped(from: &reader)) : .none
    }
}
