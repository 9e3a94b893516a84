public import Base

extension WallTime {
    /// Returns the largest time instead of overflowing.
    public func advanced(by duration: Duration) -> WallTime {
        let (sum, overflows) = milliseconds.addingReportingOverflow(
            duration.nanoseconds / 1_000_000)
        return WallTime(milliseconds: overflows ? .max : sum)
    }
}
