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
