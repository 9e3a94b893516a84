extension Collection where Element: Comparable {
    /// Whether each element is larger than the one before, so that none is there twice.
    @inlinable
    public var isAscending: Bool { zip(self, dropFirst()).allSatisfy { $0 < $1 } }
}
