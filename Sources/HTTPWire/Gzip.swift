public import Base

/// Compresses a body for `Content-Encoding: gzip`.
///
/// The result is one block with Huffman codes, which shrinks source text to about 30 %.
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
            if let match { block.add(match) } else { block.add(symbol: Int(input[position])) }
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
struct DeflateMatch {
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

    func longestMatch(at position: Int) -> DeflateMatch? {
        guard let prefix = prefix(at: position), let earlier = positionsByPrefix[prefix] else {
            return nil
        }
        let limit = min(DeflateMatch.lengthMaximum, input.count - position)
        var best: DeflateMatch?
        for start in earlier.suffix(Self.candidatesMaximum).reversed() {
            guard position - start <= DeflateMatch.distanceMaximum else { break }
            var length = DeflateMatch.lengthMinimum
            while length < limit, input[start + length] == input[position + length] { length += 1 }
            if length > best?.length ?? 0 {
                best = DeflateMatch(length: length, distance: position - start)
            }
        }
        return best
    }

    private func prefix(at position: Int) -> Int? {
        guard position + DeflateMatch.lengthMinimum <= input.count else { return nil }
        return input[position..<position + DeflateMatch.lengthMinimum].reduce(0) {
            $0 << 8 | Int($1)
        }
    }
}
