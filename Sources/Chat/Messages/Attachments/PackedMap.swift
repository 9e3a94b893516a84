internal import Base

/// A sorted map whose values are short byte strings, without an allocation for each of them.
///
/// A row is a key with its value. Neighbouring rows share a page, a set of three arrays without
/// spare capacity. A change writes one page anew, so its cost hardly depends on the size of the
/// map. A copy of the map, as taken for a snapshot, goes on sharing all other pages.
struct PackedMap<Key: Comparable & Sendable>: Sendable {
    private struct Page: Sendable {
        var keys: [Key] = []
        /// Where each value ends in `bytes`.
        var ends: [UInt32] = []
        var bytes: [UInt8] = []

        /// Whether the page must be split. Each change copies a whole page, so pages stay small.
        var isTooLarge: Bool { keys.count > 96 || keys.count > 1 && bytes.count > 8 << 10 }

        func row(from key: Key) -> Int { keys.indices.lowerBound { keys[$0] < key } }
        func start(of row: Int) -> Int { row == 0 ? 0 : Int(ends[row - 1]) }
        func value(at row: Int) -> Bytes { Bytes(bytes).slice(start(of: row)..<Int(ends[row])) }

        /// A copy of the page without these rows, and with `new` in their place.
        func replacing(_ rows: Range<Int>, with new: (key: Key, value: Bytes)? = nil) -> Page {
            let gap = start(of: rows.lowerBound)..<start(of: rows.upperBound)
            let growth = (new?.value.count ?? 0) - gap.count
            var page = Page()
            page.keys.reserveCapacity(keys.count - rows.count + 1)
            page.ends.reserveCapacity(keys.count - rows.count + 1)
            page.bytes.reserveCapacity(bytes.count + growth)
            page.keys += keys[..<rows.lowerBound]
            page.ends += ends[..<rows.lowerBound]
            page.bytes += bytes[..<gap.lowerBound]
            if let new {
                new.value.withUnsafeBytes { page.bytes += $0 }
                page.keys.append(new.key)
                page.ends.append(UInt32(page.bytes.count))
            }
            page.keys += keys[rows.upperBound...]
            for end in ends[rows.upperBound...] { page.ends.append(UInt32(Int(end) + growth)) }
            page.bytes += bytes[gap.upperBound...]
            return page
        }
    }

    /// Ascending. No page is empty.
    private var pages: [Page] = []
    private(set) var count = 0

    init() {}

    var isEmpty: Bool { count == 0 }
    var keys: [Key] { pages.flatMap(\.keys) }

    /// The allocated memory, with 48 bytes for the header of each array.
    var memoryBytes: Int {
        pages.reduce(pages.capacity * MemoryLayout<Page>.stride) { sum, page in
            let rows: Int = page.keys.capacity * MemoryLayout<Key>.stride + page.ends.capacity * 4
            return sum + rows + page.bytes.capacity + 3 * 48
        }
    }

    /// A value shares the memory of its page.
    subscript(key: Key) -> Bytes? {
        get {
            guard !pages.isEmpty else { return nil }
            let page = pages[pageIndex(of: key)]
            let row = page.row(from: key)
            return row < page.keys.count && page.keys[row] == key ? page.value(at: row) : nil
        }
        set {
            let index = pageIndex(of: key)
            if pages.isEmpty { pages = [Page()] }
            let old = pages[index]
            let row = old.row(from: key)
            let end = row < old.keys.count && old.keys[row] == key ? row + 1 : row
            let page = old.replacing(row..<end, with: newValue.map { (key, $0) })
            let rowsCount = page.keys.count
            count += rowsCount - old.keys.count
            if rowsCount == 0 {
                pages.remove(at: index)
            } else if page.isTooLarge {
                pages[index] = page.replacing(rowsCount / 2..<rowsCount)
                pages.insert(page.replacing(0..<rowsCount / 2), at: index + 1)
            } else {
                pages[index] = page
            }
        }
    }

    /// Visits the rows from `start` on, until `body` returns false. Returns the key at which it
    /// stopped, or nil at the end.
    @discardableResult
    func visit(from start: Key, while body: (Key, Bytes) -> Bool) -> Key? {
        for page in pages[pageIndex(of: start)...] {
            for row in page.row(from: start)..<page.keys.count
            where !body(page.keys[row], page.value(at: row)) {
                return page.keys[row]
            }
        }
        return nil
    }

    func visitAll(_ body: (Key, Bytes) -> Void) {
        for page in pages {
            for (row, key) in page.keys.enumerated() { body(key, page.value(at: row)) }
        }
    }

    /// The page that has the key, or would get it.
    private func pageIndex(of key: Key) -> Int {
        max(0, pages.indices.lowerBound { pages[$0].keys[0] <= key } - 1)
    }
}

extension Identifier where RawValue == UInt64 {
    /// A key that sorts ids in the order that snapshots store: by their lowest byte, then by the
    /// whole id.
    var sortKey: UInt64 { rawValue >> 8 | rawValue << 56 }

    init(sortKey: UInt64) { self.init(sortKey << 8 | sortKey >> 56) }
}
