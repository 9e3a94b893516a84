public import Base

/// Compresses a body for `Content-Encoding: gzip`.
///
/// The result is one block with the fixed Huffman codes, which shrinks source text to about 40 %.
/// It is meant for files that are compressed once.
public enum Gzip {
    // Source: RFC 1952 §2.3 — deflate, no flags, no time, unknown operating system.
    private static let header: [UInt8] = [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 255]

    public static func compress(_ bytes: Bytes) -> Bytes {
        let input = bytes.array
        var finder = MatchFinder(input: input)
        var block = DeflateBlock()
        var position = 0
        while position < input.count {
            let match = finder.longestMatch(at: position)
            if let match { block.write(match) } else { block.write(symbol: Int(input[position])) }
            for _ in 0..<(match?.length ?? 1) {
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
    private static func checksum(of bytes: [UInt8]) -> UInt32 {
        var remainder = UInt32.max
        for byte in bytes {
            remainder ^= UInt32(byte)
            for _ in 0..<8 { remainder = (remainder >> 1) ^ ((remainder & 1) * 0xEDB8_8320) }
        }
        return ~remainder
    }
}

/// Bytes that repeat those `distance` earlier.
private struct Match {
    static let lengthMinimum = 3
    static let lengthMaximum = 258
    static let distanceMaximum = 32_768

    let length: Int
    let distance: Int
}

/// Finds repetitions among the earlier positions that begin with the same three bytes.
private struct MatchFinder {
    private static let candidatesMaximum = 64

    let input: [UInt8]
    var positionsByPrefix: [Int: [Int]] = [:]

    mutating func remember(_ position: Int) {
        guard let prefix = prefix(at: position) else { return }
        positionsByPrefix[prefix, default: []].append(position)
    }

    func longestMatch(at position: Int) -> Match? {
        guard let prefix = prefix(at: position), let earlier = positionsByPrefix[prefix] else {
            return nil
        }
        let limit = min(Match.lengthMaximum, input.count - position)
        var best: Match?
        for start in earlier.suffix(Self.candidatesMaximum).reversed() {
            guard position - start <= Match.distanceMaximum else { break }
            var length = Match.lengthMinimum
            while length < limit, input[start + length] == input[position + length] { length += 1 }
            if length > best?.length ?? 0 {
                best = Match(length: length, distance: position - start)
            }
        }
        return best
    }

    private func prefix(at position: Int) -> Int? {
        guard position + Match.lengthMinimum <= input.count else { return nil }
        return input[position..<position + Match.lengthMinimum].reduce(0) { $0 << 8 | Int($1) }
    }
}

/// The bits of a final block with fixed Huffman codes (RFC 1951 §3.2.6).
private struct DeflateBlock {
    private static let endSymbol = 256
    private static let firstLengthSymbol = 257
    private static let longestLengthSymbol = 285

    private var bytes: [UInt8] = []
    /// Bits that do not fill a byte yet. The first three say "final" and "fixed codes".
    private var pending = 0b011
    private var pendingCount = 3

    mutating func write(symbol: Int) {
        switch symbol {
        case ..<144: write(code: 0x30 + symbol, count: 8)
        case ..<256: write(code: 0x190 + symbol - 144, count: 9)
        case ..<280: write(code: symbol - 256, count: 7)
        default: write(code: 0xC0 + symbol - 280, count: 8)
        }
    }

    // Source: RFC 1951 §3.2.5 — a code names a range, and extra bits the place in it. Ranges double
    // after every four length codes and every two distance codes.
    mutating func write(_ match: Match) {
        if match.length == Match.lengthMaximum {
            write(symbol: Self.longestLengthSymbol)
        } else {
            let length = match.length - Match.lengthMinimum
            let extra = max(0, Int.bitWidth - length.leadingZeroBitCount - 3)
            write(symbol: Self.firstLengthSymbol + 4 * extra + (length >> extra))
            write(bits: length, count: extra)
        }
        let distance = match.distance - 1
        let extra = max(0, Int.bitWidth - distance.leadingZeroBitCount - 2)
        write(code: 2 * extra + (distance >> extra), count: 5)
        write(bits: distance, count: extra)
    }

    mutating func finish() -> [UInt8] {
        write(symbol: Self.endSymbol)
        write(bits: 0, count: 7)
        return bytes
    }

    /// Huffman codes begin with their highest bit.
    private mutating func write(code: Int, count: Int) {
        for place in (0..<count).reversed() { write(bits: code >> place, count: 1) }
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
