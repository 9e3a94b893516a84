/// A first-in, first-out queue of bytes that arrive in pieces and wait to be decoded.
///
/// Pieces keep their storage, so nothing is copied or scanned again when more bytes arrive. The
/// queue has no limit of its own: callers decode what they append before they append more.
public struct ByteQueue: Sendable {
    private var pieces: [Bytes] = []
    /// The index of the first piece that has not been taken. The pieces before it are empty.
    private var frontIndex = 0
    /// The number of waiting bytes.
    public private(set) var count = 0

    public init() {}

    public var isEmpty: Bool { count == 0 }

    /// The first bytes, as far as they are in one piece. Nil if the queue is empty.
    public var front: Bytes? { isEmpty ? nil : pieces[frontIndex] }

    public mutating func append(_ bytes: Bytes) {
        guard !bytes.isEmpty else { return }
        pieces.append(bytes)
        count += bytes.count
    }

    /// Removes and returns at most `maximum` bytes from the front, as far as they are in one piece.
    /// They share its storage.
    public mutating func take(atMost maximum: Int) -> Bytes {
        guard let piece = front else { return Bytes() }
        invariant(maximum >= 0, "take \(maximum) bytes")
        count -= min(maximum, piece.count)
        guard maximum >= piece.count else {
            pieces[frontIndex] = piece.suffix(from: maximum)
            return piece.slice(0..<maximum)
        }
        pieces[frontIndex] = Bytes()
        frontIndex += 1
        removeEmptyPieces()
        return piece
    }

    /// Removes and returns all bytes as one value.
    public mutating func takeAll() -> Bytes {
        if pieces.count - frontIndex == 1 { return take(atMost: count) }
        var writer = ByteWriter(reserving: count)
        while !isEmpty { writer.writeRaw(take(atMost: count)) }
        return writer.take()
    }

    public mutating func removeAll() {
        pieces = []
        frontIndex = 0
        count = 0
    }

    /// Removes empty pieces from the array in large batches, so that each piece moves a bounded
    /// number of times.
    private mutating func removeEmptyPieces() {
        if frontIndex == pieces.count {
            pieces.removeAll(keepingCapacity: true)
            frontIndex = 0
        } else if frontIndex >= 32, frontIndex * 2 >= pieces.count {
            pieces.removeFirst(frontIndex)
            frontIndex = 0
        }
    }
}
