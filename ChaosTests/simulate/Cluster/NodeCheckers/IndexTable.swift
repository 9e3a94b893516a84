import Base

/// Values by log index.
///
/// A Raft run looks up every entry that a replica writes or applies, and sees all indexes in order.
/// So consecutive indexes are kept in an array, which needs no hashing. A cluster run also sees
/// indexes after gaps, which go into a dictionary.
struct IndexTable<Value: Sendable>: Sendable {
    /// The values from index 1 up to the first gap.
    private var consecutive: [Value] = []
    /// The values after the first gap.
    private var others: [LogIndex: Value] = [:]

    subscript(index: LogIndex) -> Value? {
        guard index > .zero, index.rawValue <= UInt64(consecutive.count) else {
            return others[index]
        }
        return consecutive[Int(index.rawValue) - 1]
    }

    /// Stores the value unless the index has one already.
    ///
    /// - Returns: the value that the index has now.
    mutating func keepFirst(_ value: Value, at index: LogIndex) -> Value {
        if let first = self[index] { return first }
        if index.rawValue == UInt64(consecutive.count) + 1 {
            consecutive.append(value)
        } else {
            others[index] = value
        }
        return value
    }
}
