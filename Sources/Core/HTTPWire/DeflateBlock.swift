/// The final block of a deflate stream (RFC 1951 §3.2).
struct DeflateBlock {
    private enum Piece {
        /// A literal byte, the end of the block, or the length of a match. A match repeats earlier
        /// bytes.
        case symbol(Int)
        /// The code of the range that contains the distance back to the repeated bytes.
        case distance(Int)
        /// The exact place within the range of a length or a distance: the lowest `count` of
        /// `bits`.
        case extra(bits: Int, count: Int)
    }

    private static let endSymbol: Int = 256
    private static let firstLengthSymbol: Int = 257
    private static let longestLengthSymbol: Int = 285
    /// In a shorter block, a table of codes takes more than it saves.
    private static let piecesForOwnCodesMinimum: Int = 1000
    /// A block describes its two Huffman codes by their lengths, which it encodes in a third code.
    /// This is the order in which it lists the lengths of that third code (RFC 1951 §3.2.7).
    private static let orderOfLengths: [Int] = [
        16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15,
    ]

    private var pieces: [Piece] = []
    private var symbolCounts: [Int] = Array(repeating: 0, count: 286)
    private var distanceCounts: [Int] = Array(repeating: 0, count: 30)
    private var bytes: [UInt8] = []
    /// Bits that do not fill a byte yet. The initial 1 is the flag that marks the final block.
    private var pending: Int = 1
    private var pendingCount: Int = 1

    mutating func add(symbol: Int) {
        pieces.append(.symbol(symbol))
        symbolCounts[symbol] += 1
    }

    // Source: RFC 1951 §3.2.5 — a code names a range, and extra bits the place in it. Ranges double
    // after every four length codes and every two distance codes.
    mutating func add(_ match: DeflateMatch) {
        if match.length == DeflateMatch.lengthMaximum {
            add(symbol: Self.longestLengthSymbol)
        } else {
            let length: Int = match.length - DeflateMatch.lengthMinimum
            let extra: Int = max(0, Int.bitWidth - length.leadingZeroBitCount - 3)
            add(symbol: Self.firstLengthSymbol + 4 * extra + (length >> extra))
            pieces.append(.extra(bits: length, count: extra))
        }
        let distance: Int = match.distance - 1
        let extra: Int = max(0, Int.bitWidth - distance.leadingZeroBitCount - 2)
        let range: Int = 2 * extra + (distance >> extra)
        pieces.append(.distance(range))
        pieces.append(.extra(bits: distance, count: extra))
        distanceCounts[range] += 1
    }

    mutating func finish() -> [UInt8] {
        add(symbol: Self.endSymbol)
        let isShort: Bool = pieces.count < Self.piecesForOwnCodesMinimum
        let (symbols, distances) = isShort ? beginWithFixedCodes() : beginWithOwnCodes()
        for piece in pieces {
            switch piece {
            case .symbol(let symbol): write(symbol, in: symbols)
            case .distance(let range): write(range, in: distances)
            case .extra(let bits, let count): write(bits: bits, count: count)
            }
        }
        // Pad the last byte with zeros.
        write(bits: 0, count: 7)
        return bytes
    }

    // Source: RFC 1951 §3.2.6 — the lengths of the fixed codes.
    private mutating func beginWithFixedCodes() -> (symbols: HuffmanCode, distances: HuffmanCode) {
        write(bits: 1, count: 2)  // The block type for fixed codes.
        let runs: [(bits: Int, count: Int)] = [(8, 144), (9, 112), (7, 24), (8, 8)]
        return (
            HuffmanCode(lengths: runs.flatMap { Array(repeating: $0.bits, count: $0.count) }),
            HuffmanCode(lengths: Array(repeating: 5, count: distanceCounts.count))
        )
    }

    // Source: RFC 1951 §3.2.7 — the block lists the lengths of both codes, in a third code.
    private mutating func beginWithOwnCodes() -> (symbols: HuffmanCode, distances: HuffmanCode) {
        let symbols = HuffmanCode(counts: symbolCounts, bitsMaximum: 15)
        let distances = HuffmanCode(counts: distanceCounts, bitsMaximum: 15)
        let lengths: [Int] = symbols.lengths + distances.lengths
        var lengthCounts: [Int] = Array(repeating: 0, count: Self.orderOfLengths.count)
        for length in lengths { lengthCounts[length] += 1 }
        let lengthCode = HuffmanCode(counts: lengthCounts, bitsMaximum: 7)
        write(bits: 2, count: 2)  // The block type for dynamic codes.
        write(bits: symbolCounts.count - Self.firstLengthSymbol, count: 5)
        write(bits: distanceCounts.count - 1, count: 5)
        write(bits: lengthCounts.count - 4, count: 4)
        for length in Self.orderOfLengths { write(bits: lengthCode.lengths[length], count: 3) }
        for length in lengths { write(length, in: lengthCode) }
        return (symbols, distances)
    }

    private mutating func write(_ symbol: Int, in code: HuffmanCode) {
        write(bits: code.reversedCodes[symbol], count: code.lengths[symbol])
    }

    /// Writes the lowest `count` bits, the lowest first.
    private mutating func write(bits: Int, count: Int) {
        pending |= (bits & ((1 << count) - 1)) << pendingCount
        pendingCount += count
        while pendingCount >= 8 {
            bytes.append(UInt8(truncatingIfNeeded: pending))
            pending >>= 8
            pendingCount -= 8
        }
    }
}
