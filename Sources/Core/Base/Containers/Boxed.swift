/// Keeps a large value on the heap, so that its owner stays small.
///
/// Unlike `OnHeap`, it always has a value, and changes that in place. It is no property wrapper,
/// because an initializer in another file could not set one.
///
/// Use a large value only through `read` and `call`. A forwarding property would copy the value
/// with `get`. With `_read`, unoptimised code of Swift 6.3 may release a copied field through the
/// accessor's freed frame, and crash.
public struct Boxed<Value: Sendable>: Sendable {
    /// One element.
    @usableFromInline var values: [Value]

    @inlinable public init(_ value: Value) { values = [value] }

    /// For the small parts of the value. Copy no field out of it: that is what `read` is for.
    @inlinable public var value: Value {
        _read { yield values[0] }
        _modify { yield &values[0] }
    }

    /// Shows `body` the value without copying it.
    @inlinable @inline(__always)
    public func read<Result>(_ body: (borrowing Value) -> Result) -> Result {
        values.read(at: 0, body)
    }

    /// Lets `body` change the value where it is.
    @inlinable @inline(__always)
    public mutating func call<Result>(_ body: (inout Value) -> Result) -> Result {
        body(&values[0])
    }
}

extension Boxed: Equatable where Value: Equatable {}
extension Boxed: Hashable where Value: Hashable {}
