/// Keeps a large optional value on the heap, so that a copy of its owner costs one reference count.
///
/// An indirect enum would be the usual way to do that. But Swift 6.3 crashes where it borrows a
/// `NodeInstance` that contains one, so this uses an array.
@propertyWrapper
public struct OnHeap<Value: Sendable>: Sendable {
    /// One element, or none.
    @usableFromInline var values: [Value]

    @inlinable public init(wrappedValue: Value? = nil) { values = wrappedValue.map { [$0] } ?? [] }

    @inlinable public var wrappedValue: Value? {
        get { values.first }
        set { self = OnHeap(wrappedValue: newValue) }
    }
}

extension OnHeap: Equatable where Value: Equatable {}
extension OnHeap: Hashable where Value: Hashable {}

/// The same bytes as those of `Value?`. Even nil is as large as `Value`, and costly to pass around,
/// so these functions never build the optional.
extension OnHeap: ByteField where Value: ByteField {
    @inlinable
    public func encode(into writer: inout ByteWriter) {
        writer.write(!values.isEmpty)
        for value in values { value.encode(into: &writer) }
    }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let isPresent: Bool = try reader.readBool()
        values = isPresent ? [try Value(from: &reader)] : []
    }
}
