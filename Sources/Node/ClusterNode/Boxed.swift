import Base

/// Keeps a component on the heap, so that the node stays small.
///
/// Unlike `OnHeap`, it always has a value, and changes that in place. It is no property wrapper,
/// because an initializer in another file could not set one.
///
/// The node uses a component only through `read` and `call`. A forwarding property would copy the
/// component with `get`. With `_read`, unoptimised code of Swift 6.3 may release a copied field
/// through the accessor's freed frame, and crash.
struct Boxed<Value: Sendable>: Sendable {
    /// One element.
    private var values: [Value]

    init(_ value: Value) { values = [value] }

    /// For the small parts of a component. Copy no field out of it: that is what `read` is for.
    var value: Value {
        _read { yield values[0] }
        _modify { yield &values[0] }
    }

    /// Shows `body` the value without copying it.
    @inline(__always) func read<Result>(_ body: (borrowing Value) -> Result) -> Result {
        values.read(at: 0, body)
    }

    /// Lets `body` change the value where it is.
    @inline(__always) mutating func call<Result>(_ body: (inout Value) -> Result) -> Result {
        body(&values[0])
    }
}
