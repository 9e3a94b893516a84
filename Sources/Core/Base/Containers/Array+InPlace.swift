extension Array {
    /// Passes an element to `body` without copying it.
    ///
    /// The compiler copies an element, with all its references, before it calls a method that it
    /// cannot see into: the method might change the array. It does not do so for an `inout`
    /// parameter. So the element is passed as `inout`, although nothing writes to it.
    @inlinable @inline(__always)
    public func read<Value>(at index: Int, _ body: (borrowing Element) -> Value) -> Value {
        invariant(indices.contains(index), "the index is out of range")
        return withUnsafeBufferPointer { elements in
            show(&UnsafeMutableBufferPointer(mutating: elements)[index], to: body)
        }
    }

    /// Passes the first element to `body` without copying it. Nil for an empty array.
    @inlinable @inline(__always)
    public func readFirst<Value>(_ body: (borrowing Element) -> Value?) -> Value? {
        isEmpty ? nil : read(at: 0, body)
    }
}

/// Calls `body` with an element that arrives as `inout`, and so is not copied.
@inlinable @inline(never)
func show<Element, Value>(_ element: inout Element, to body: (borrowing Element) -> Value) -> Value
{
    body(element)
}
