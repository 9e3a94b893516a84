/// A histogram of durations in microseconds, up to 19 hours. Durations below 32 are counted
/// exactly, and longer ones with an error of at most 1/32.
///
/// The range from each power of two to the next is divided into 32 equal buckets. Recording takes a
/// few nanoseconds and allocates no memory.
public struct Histogram: Sendable, Equatable {
    /// The number of buckets for each power of two, and its logarithm.
    private static let subBuckets = 32
    private static let subBucketBits = 5
    private static let valueBits = 36

    /// Longer durations are counted as this one.
    public static let microsecondsMaximum: UInt64 = (1 << UInt64(valueBits)) - 1

    private var counts = [UInt64](repeating: 0, count: (valueBits - subBucketBits + 1) * subBuckets)
    public private(set) var count: UInt64 = 0
    public private(set) var sumMicroseconds: UInt64 = 0
    /// The longest duration; 0 if the histogram is empty.
    public private(set) var longestMicroseconds: UInt64 = 0

    public init() {}

    public mutating func record(microseconds: UInt64) {
        let value = min(microseconds, Self.microsecondsMaximum)
        counts[Self.bucket(of: value)] += 1
        count += 1
        sumMicroseconds &+= value
        longestMicroseconds = max(longestMicroseconds, value)
    }

    /// Adds the durations that `other` has recorded.
    public mutating func add(_ other: Histogram) {
        for bucket in counts.indices { counts[bucket] += other.counts[bucket] }
        count += other.count
        sumMicroseconds &+= other.sumMicroseconds
        longestMicroseconds = max(longestMicroseconds, other.longestMicroseconds)
    }

    /// Returns the duration that `share` thousandths of all did not exceed, rounded up to the end
    /// of a bucket, or 0 if the histogram is empty.
    ///
    /// - Parameter share: 0 ... 1000; 500 is the median, 999 the 99.9th percentile, 1000 the
    ///   longest.
    public func percentile(perMille share: Int) -> UInt64 {
        // Use integers: rounding a Double would make every program link the mathematics library.
        let thousandths = UInt64(min(max(share, 0), 1_000))
        let rank = max((count * thousandths + 999) / 1_000, 1)
        var seen: UInt64 = 0
        for (bucket, inBucket) in counts.enumerated() {
            seen += inBucket
            if seen >= rank { return min(Self.end(of: bucket), longestMicroseconds) }
        }
        return longestMicroseconds
    }

    /// Returns the number of durations up to `microseconds`, counting only buckets that end there
    /// or before.
    public func count(withinMicroseconds microseconds: UInt64) -> UInt64 {
        var total: UInt64 = 0
        for (bucket, inBucket) in counts.enumerated() {
            guard Self.end(of: bucket) <= microseconds else { break }
            total += inBucket
        }
        return total
    }

    private static func bucket(of value: UInt64) -> Int {
        guard value >= UInt64(subBuckets) else { return Int(value) }
        let power = 63 - value.leadingZeroBitCount
        let subBucket = Int(value >> UInt64(power - subBucketBits)) - subBuckets
        return (power - subBucketBits + 1) * subBuckets + subBucket
    }

    /// The largest value in a bucket.
    private static func end(of bucket: Int) -> UInt64 {
        guard bucket >= subBuckets else { return UInt64(bucket) }
        let shift = UInt64(bucket / subBuckets - 1)
        return (UInt64(subBuckets + bucket % subBuckets + 1) << shift) - 1
    }
}
