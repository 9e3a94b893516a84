public import Base

/// A source of random and damaged input for decoders.
public protocol RandomBytes {
    var random: SeededRandom { get set }
}

extension RandomBytes {
    public mutating func bytes() -> Bytes {
        Bytes((0..<random.below(120)).map { _ in UInt8(truncatingIfNeeded: random.next()) })
    }

    /// `bytes` with some removed, one added or one bit flipped.
    public mutating func damaged(_ bytes: Bytes) -> Bytes {
        var array = bytes.array
        guard !array.isEmpty else { return [0xFF] }
        switch random.below(4) {
        case 0: array.removeLast(random.below(array.count) + 1)
        case 1: array.append(UInt8(truncatingIfNeeded: random.next()))
        default: array[random.below(array.count)] ^= 1 << UInt8(random.below(8))
        }
        return Bytes(array)
    }
}
