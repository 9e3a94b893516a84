/// Keeps a rare value of a component on the heap, so that the node stays small.
///
/// `Indirect` does the same with an enumeration, but Swift 6.3 crashes where it borrows a node that
/// contains one.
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
