/// A ring buffer: the last values that were appended, the oldest first.
struct RecentValues<Element: Sendable>: RandomAccessCollection, Sendable {
    private let capacity: Int
    private var values: [Element] = []
    private var oldest = 0

    init(capacity: Int) { self.capacity = capacity }

    var startIndex: Int { 0 }
    var endIndex: Int { values.count }
    subscript(index: Int) -> Element { values[(oldest + index) % capacity] }

    mutating func append(_ value: Element) {
        guard values.count == capacity else { return values.append(value) }
        values[oldest] = value
        oldest = (oldest + 1) % capacity
    }
}
