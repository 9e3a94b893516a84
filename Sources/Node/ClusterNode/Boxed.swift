import Base

/// Keeps a component on the heap, so that the node stays small.
///
/// Unlike `OnHeap`, it always has a value, and changes that in place. It is no property wrapper,
/// because an initializer in another file could not set one.
struct Boxed<Value: Sendable>: Sendable {
    /// One element.
    private var values: [Value]

    init(_ value: Value) { values = [value] }

    var value: Value {
        _read { yield values[0] }
        _modify { yield &values[0] }
    }

    /// Shows `body` the value without copying it.
    @inline(__always) func read<Result>(_ body: (borrowing Value) -> Result) -> Result {
        values.read(at: 0, body)
    }
}
