/// Moves the elements out of an array in their order, and keeps its capacity.
///
/// A `for` loop copies each element with all its references, and `removeAll` then destroys the
/// originals. For large enumerations such as directives, moving takes about half of that work.
/// On a hot path, pass each element to a function: a `switch` in the loop still copies its payload.
public struct Drain<Element> {
    /// The elements that are left, in reverse order.
    @usableFromInline var rest: [Element]

    /// - Parameter elements: they are copied if another array shares them.
    @inlinable @inline(__always)
    public init(_ elements: [Element]) {
        rest = elements
        guard rest.count > 1 else { return }
        // `Array.reverse()` would copy each element.
        rest.withUnsafeMutableBufferPointer { buffer in
            for index in 0..<buffer.count / 2 { buffer.swapAt(index, buffer.count &- 1 &- index) }
        }
    }

    @inlinable public var isEmpty: Bool { rest.isEmpty }

    /// - Precondition: an element is left.
    @inlinable @inline(__always)
    public mutating func removeFirst() -> Element { rest.removeLast() }

    /// Drops the elements that are left, and returns the empty array with its capacity.
    @inlinable @inline(__always)
    public mutating func finish() -> [Element] {
        if !rest.isEmpty { rest.removeAll(keepingCapacity: true) }
        return exchange(&rest, with: [])
    }
}
