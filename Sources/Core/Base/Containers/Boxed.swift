/// Keeps a large value on the heap, so that its owner stays small.
///
/// Unlike `OnHeap`, it always has a value, and changes the value in place. It is not a property
/// wrapper, because an initializer in another file could not set one.
///
/// Use a large value only through `read` and `call`. The owner should not expose it as a computed
/// property: a `get` accessor would copy the whole value, and a `_read` accessor can crash. In
/// unoptimised builds, Swift 6.3 may use that accessor's memory after it has been freed.
public struct Boxed<Value: Sendable>: Sendable {
    /// Always has exactly one element. The array is what puts the value on the heap.
    @usableFromInline var values: [Value]

    @inlinable public init(_ value: Value) { values = [value] }

    /// Direct access, for using a small field of the value in place. To copy a field out, use
    /// `read`.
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
