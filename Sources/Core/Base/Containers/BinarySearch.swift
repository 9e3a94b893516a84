extension Range where Bound == Int {
    /// Returns the first position for which `isBefore` returns false, or `upperBound`.
    ///
    /// The last position is checked first, since most searches look for the end of a growing array.
    ///
    /// - Precondition: `isBefore` returns true for the positions up to some point, then false.
    @inlinable
    public func lowerBound(where isBefore: (Int) -> Bool) -> Int {
        guard !isEmpty, !isBefore(upperBound - 1) else { return upperBound }
        var (low, high) = (lowerBound, upperBound - 1)
        while low < high {
            let middle = low &+ (high &- low) >> 1
            if isBefore(middle) { low = middle &+ 1 } else { high = middle }
        }
        return low
    }
}
