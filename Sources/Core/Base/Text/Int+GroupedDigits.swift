extension Int {
    /// A count in groups of three digits: `1,234,567`.
    public var groupedDigits: String {
        self < 1_000
            ? String(self)
            : (self / 1_000).groupedDigits + "," + String(1_000 + self % 1_000).dropFirst()
    }
}
