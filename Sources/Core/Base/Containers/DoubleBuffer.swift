/// Takes all elements out of an array that is filled again meanwhile. It alternates between two
/// arrays, so it allocates no memory.
///
/// Copying the array and emptying the original would allocate a new buffer each time.
public struct DoubleBuffer<Element> {
    @usableFromInline var spare: [Element] = []

    @inlinable public init() {}

    /// Returns the elements of `source` and leaves an empty array with capacity in their place.
    @inlinable
    public mutating func take(_ source: inout [Element]) -> [Element] {
        var taken: [Element] = []
        swap(&taken, &spare)
        swap(&taken, &source)
        return taken
    }

    /// Keeps the capacity of a taken array for the next time.
    @inlinable
    public mutating func giveBack(_ taken: consuming [Element]) {
        if !taken.isEmpty { taken.removeAll(keepingCapacity: true) }
        spare = taken
    }
}

extension DoubleBuffer: Sendable where Element: Sendable {}
