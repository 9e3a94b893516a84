import Base

/// Values that are kept for some time, at most `countMaximum` of them. When there are more, the
/// value that would expire next is dropped.
struct ForgettingTable<Value: Sendable>: Sendable {
    private let countMaximum: Int
    /// Clients cannot choose the keys, which are hashes with a secret seed.
    private var values: [UInt64: Value] = [:]
    private var ends = DeadlineQueue<UInt64>()

    init(countMaximum: Int) { self.countMaximum = countMaximum }

    /// Expired values are only removed by `keep`, so this may still return one.
    subscript(key: UInt64) -> Value? { values[key] }

    mutating func keep(_ value: Value, for key: UInt64, until end: Instant, at now: Instant) {
        while let old = ends.popDue(atNanoseconds: now.nanoseconds) { values[old] = nil }
        if values[key] == nil, values.count >= countMaximum,
            let next = ends.popDue(atNanoseconds: .max)
        {
            values[next] = nil
        }
        values[key] = value
        ends.set(key, atNanoseconds: end.nanoseconds)
    }

    mutating func forget(_ key: UInt64) {
        values[key] = nil
        ends.cancel(key)
    }
}
