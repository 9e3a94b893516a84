import Base
import FaultTesting
import Glibc
import SystemIO

/// What happens to the bytes of a file. Its number is the `value` of a step.
enum Damage: Int64, CaseIterable {
    case flippedBit
    case zeroedSector
    case truncation

    private static let sectorBytes = 512
    /// The last frames of a log are never damaged. No later frame proves that they were synced, so
    /// a node would take their loss for a torn write.
    private static let sparedFramesCount = 3

    /// Changes the file in place.
    ///
    /// - Parameter range: the bytes that may change, not all of them zero. A truncation also
    ///   removes those that follow.
    /// - Returns: what it has done.
    func apply(to path: String, within range: Range<Int>, _ random: inout SeededRandom)
        throws(SystemCallFailure) -> String
    {
        let file = try OpenFile(path, .readAndWrite)
        let old = try file.readAll()
        let drawn = random.within(range.lowerBound...range.upperBound - 1)
        // Choose a byte that is not zero, because zeroing a zero would be no damage.
        let offset =
            [drawn..<range.upperBound, range].lazy.joined().first { old[$0] != 0 } ?? drawn
        switch self {
        case .flippedBit:
            try file.write([old[offset] ^ 1 << UInt8(random.below(8))], at: offset)
            return "a bit flips at \(offset)"
        case .zeroedSector:
            let start = offset - offset % Self.sectorBytes
            let part = range.clamped(to: start..<start + Self.sectorBytes)
            try file.write(Bytes([UInt8](repeating: 0, count: part.count)), at: part.lowerBound)
            return "\(part.count) bytes at \(part.lowerBound) become zeros"
        case .truncation:
            guard truncate(path, off_t(offset)) == 0 else {
                throw SystemCallFailure("truncate", code: errno, subject: path)
            }
            return "it ends at \(offset)"
        }
    }

    /// The bytes of a write-ahead log segment whose frames were certainly synced, as later frames
    /// prove. Empty if there are none.
    static func syncedFrames(of segment: Bytes) -> Range<Int> {
        // Source: `FileHeader` and `Frame` of LogStorage — the lengths, and a frame's sequence.
        let frameHeaderBytes = 48
        guard segment.count >= 20 else { return 0..<0 }
        var offsets = [(Int(segment.integer(at: 16) as UInt32) + 7) & ~7]
        var previous: UInt64?
        while let offset = offsets.last, offset + frameHeaderBytes <= segment.count {
            let length = Int(segment.integer(at: offset + 4) as UInt32)
            let sequence: UInt64 = segment.integer(at: offset + 16)
            guard length > 0, previous == nil || previous == sequence &- 1 else { break }
            previous = sequence
            offsets.append(offset + (frameHeaderBytes + length + 7) & ~7)
        }
        return offsets[0]..<(offsets.dropLast(sparedFramesCount).last ?? offsets[0])
    }
}
