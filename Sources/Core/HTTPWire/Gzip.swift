public import Base

/// Compresses a body for `Content-Encoding: gzip`.
///
/// The result is one block with Huffman codes, which shrinks source text to about 30 %. A node
/// compresses its static files at each start, also in a debug build. This code uses `while` loops
/// because `for` loops are many times slower in such a build.
public enum Gzip {
    // Source: RFC 1952 §2.3 — deflate, no flags, no time, unknown operating system.
    private static let header: [UInt8] = [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 255]

    public static func compress(_ bytes: Bytes) -> Bytes {
        let input = bytes.array
        var finder = MatchFinder(input: input)
        var block = DeflateBlock()
        var position = 0
        var longerMatch: DeflateMatch?
        while position < input.count {
            var match = longerMatch ?? finder.longestMatch(at: position)
            // Source: RFC 1951 §4 — lazy matching prefers a longer match at the next byte.
            longerMatch = match.flatMap { finder.longestMatch(at: position + 1, above: $0.length) }
            if longerMatch != nil { match = nil }
            if let match { block.add(match) } else { block.add(symbol: Int(input[position])) }
            let end = position + (match?.length ?? 1)
            while position < end {
                finder.remember(position)
                position += 1
            }
        }
        var writer = ByteWriter()
        writer.writeRaw(header)
        writer.writeRaw(block.finish())
        writer.write(checksum(of: input))
        writer.write(UInt32(truncatingIfNeeded: input.count))
        return writer.take()
    }

    // Source: RFC 1952 §8 — CRC-32, which has another polynomial than CRC-32C.
    private static let remainders: [UInt32] = (UInt32(0)..<256).map { byte in
        (0..<8).reduce(byte) { (rest: UInt32, _: Int) in (rest >> 1) ^ ((rest & 1) * 0xEDB8_8320) }
    }

    private static func checksum(of bytes: [UInt8]) -> UInt32 {
        let table = remainders
        var (remainder, position) = (UInt32.max, 0)
        while position < bytes.count {
            remainder = table[Int(remainder & 255) ^ Int(bytes[position])] ^ (remainder / 256)
            position += 1
        }
        return ~remainder
    }
}

/// A repetition: the next `length` bytes equal those that begin `distance` bytes earlier.
struct DeflateMatch {
    static let lengthMinimum = 3
    static let lengthMaximum = 258
    static let distanceMaximum = 32_768

    let length: Int
    let distance: Int
}

/// Finds repetitions among the earlier positions that begin with the same four bytes. In text, a
/// match of three bytes saves next to nothing.
private struct MatchFinder {
    private static let candidatesMaximum = 32
    private static let hashedBytes = 4
    /// The size of the hash table, a prime. Positions with the same hash form a chain.
    private static let chainsCount = 16_381

    private let input: [UInt8]
    /// For each hash of four bytes, the newest position that has it; -1 for none.
    private var newest: [Int]
    /// For each position, the one before it with the same hash.
    private var earlier: [Int]

    init(input: [UInt8]) {
        self.input = input
        newest = Array(repeating: -1, count: Self.chainsCount)
        earlier = Array(repeating: -1, count: input.count)
    }

    mutating func remember(_ position: Int) {
        guard let chain = chain(at: position) else { return }
        earlier[position] = newest[chain]
        newest[chain] = position
    }

    /// The longest repetition that begins at `position`; nil unless it is longer than `known`.
    func longestMatch(at position: Int, above known: Int = hashedBytes - 1) -> DeflateMatch? {
        guard let chain = chain(at: position) else { return nil }
        let limit = min(DeflateMatch.lengthMaximum, input.count - position)
        let lowest = max(0, position - DeflateMatch.distanceMaximum)
        var best = DeflateMatch(length: known, distance: 0)
        var (start, triesLeft) = (newest[chain], Self.candidatesMaximum)
        while start >= lowest, triesLeft > 0, best.length < limit {
            // Most candidates differ at the byte that a longer match needs.
            if input[start + best.length] == input[position + best.length] {
                var length = 0
                while length < limit, input[start + length] == input[position + length] {
                    length += 1
                }
                if length > best.length {
                    best = DeflateMatch(length: length, distance: position - start)
                }
            }
            (start, triesLeft) = (earlier[start], triesLeft - 1)
        }
        return best.distance > 0 ? best : nil
    }

    private func chain(at position: Int) -> Int? {
        guard position + Self.hashedBytes <= input.count else { return nil }
        let pair = Int(input[position]) * 256 + Int(input[position + 1])
        let nextPair = Int(input[position + 2]) * 256 + Int(input[position + 3])
        return (pair * 65_536 + nextPair) % Self.chainsCount
    }
}
