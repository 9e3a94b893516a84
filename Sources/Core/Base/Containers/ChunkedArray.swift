/// An array that is stored in chunks of 128 elements, so that appending never has to move the
/// elements of full chunks.
///
/// A copy costs a reference. The first change after a copy copies one chunk and the list of chunks,
/// not all elements. So a state stays cheap to change while a snapshot holds a copy of it.
public struct ChunkedArray<Element: Sendable>: Sendable {
    @usableFromInline var chunks: [[Element]] = []
    @usableFromInline var length = 0

    /// A chunk has 2^7 = 128 elements.
    @inlinable static var chunkBits: Int { 7 }
    @inlinable static var chunkMask: Int { (1 << chunkBits) - 1 }

    @inlinable
    public init() {}

    @inlinable public var count: Int { length }
    @inlinable public var isEmpty: Bool { length == 0 }
    @inlinable public var last: Element? { chunks.last?.last }

    @inlinable
    public mutating func append(_ element: consuming Element) {
        if length & Self.chunkMask == 0 { addChunk() }
        chunks[length >> Self.chunkBits].append(element)
        length &+= 1
    }

    @inlinable @inline(never)
    mutating func addChunk() {
        var chunk: [Element] = []
        // Most arrays are short, so only the first chunk grows step by step.
        if !chunks.isEmpty { chunk.reserveCapacity(1 << Self.chunkBits) }
        chunks.append(chunk)
    }

    /// - Precondition: `0 <= range.lowerBound`, `range.upperBound <= count`.
    @inlinable
    public subscript(range: Range<Int>) -> [Element] {
        var elements: [Element] = []
        elements.reserveCapacity(range.count)
        var start = range.lowerBound
        while start < range.upperBound {
            let chunk = start >> Self.chunkBits
            let offset = start & Self.chunkMask
            let end = min(offset + range.upperBound - start, chunks[chunk].count)
            elements.append(contentsOf: chunks[chunk][offset..<end])
            start += end - offset
        }
        return elements
    }

    /// - Precondition: `0 <= number <= count`.
    @inlinable
    public mutating func removeLast(_ number: Int) {
        var left = number
        while left > 0 {
            let last = chunks.count - 1
            let removed = min(left, chunks[last].count)
            chunks[last].removeLast(removed)
            if chunks[last].isEmpty { chunks.removeLast() }
            left -= removed
        }
        length -= number
    }

    /// Removes the chunks that lie entirely before `index`, and returns the number of removed
    /// elements.
    @inlinable
    public mutating func removeChunks(before index: Int) -> Int {
        let number = min(index >> Self.chunkBits, chunks.count)
        guard number > 0 else { return 0 }
        let removed = min(number << Self.chunkBits, length)
        chunks.removeFirst(number)
        length -= removed
        return removed
    }

    /// Passes each element to `body` in place. A copy would retain all that the element refers to.
    @inlinable
    public func readEach(_ body: (borrowing Element) -> Void) {
        for chunk in chunks {
            for index in chunk.indices { chunk.read(at: index, body) }
        }
    }

    /// - Precondition: `0 <= index < count`.
    @inlinable
    public subscript(index: Int) -> Element {
        _read { yield chunks[index >> Self.chunkBits][index & Self.chunkMask] }
        _modify { yield &chunks[index >> Self.chunkBits][index & Self.chunkMask] }
    }
}
