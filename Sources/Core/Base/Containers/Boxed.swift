/// Keeps a large value on the heap, so that its owner stays small.
///
/// Unlike `OnHeap`, it always has a value, and changes the value in place. It is not a property
/// wrapper, because an initializer in another file could not set one.
///
/// Use a large value only through `read` and `call`. A forwarding property would copy the value
/// with `get`. With `_read`, unoptimised code of Swift 6.3 may release a copied field through the
/// accessor's freed frame, and crash.
public struct Boxed<Value: Sendable>: Sendable {
    /// Always has exactly one element. The array is what puts the value on the heap.
    @usableFromInline var values: [Value]

    @inlinable public init(_ value: Value) { values = [value] }

    /// For using small fields of the value in place. To copy a field out, use `read`.
    @inlinable public var value: Value {
        _read { yield values[0] }
        _modify { yield &values[0] }
    }

    /// Passes the value to `body` without copying it.
    @inlinable @inline(__always)
    public func read<Result>(_ body: (borrowing Value) -> Result) -> Result {
        values.read(at: 0, body)
    }

    /// Lets `body` change the value in place.
    @inlinable @inline(__always)
    public mutating func call<Result>(_ body: (inout Value) -> Result) -> Result {
        body(&values[0])
    }
}

extension Boxed: Equatable where Value: Equatable {}
extension Boxed: Hashable where Value: Hashable {}
