internal import Base
public import ZooKeeperWire

/// How far zxids are ahead of log indexes, and which ones were skipped for that.
///
/// Programs use zxids as fencing tokens, so they must rise even if the tree has gone back. They
/// jump after each election, to at least the microseconds since 2020.
public struct ZxidJumps: Hashable, Sendable {
    /// A client learns a newer zxid from each ping, so older ranges concern no living session.
    private static let keptMaximum: Int = 64

    /// A command's zxid is its log index plus this.
    private(set) var offset: UInt64 = 0
    /// The oldest first.
    private var skipped: [Range<UInt64>] = []

    public init() {}

    /// Whether only a lost history can have given out this zxid.
    public func hasSkipped(_ zxid: Zxid) -> Bool {
        let number: UInt64 = UInt64(clamping: zxid.rawValue)
        return skipped.contains { $0.contains(number) }
    }

    /// Jumps between the commands at these two positions.
    mutating func jump(from last: AppliedPosition, to next: AppliedPosition) {
        guard next.index > last.index else { return }
        let step: CounterJump = CounterJump(from: last.time, to: next.time)
        let plain: UInt64 = next.index.rawValue + offset
        let raised: UInt64 = step.raising(plain)
        guard raised > plain else { return }
        let first: UInt64 = last.index.rawValue + offset + 1
        if skipped.count >= Self.keptMaximum { skipped.removeFirst() }
        skipped.append(first..<raised)
        offset = raised - next.index.rawValue
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(offset)
        writer.writeList(skipped) { $0.write($1.lowerBound, $1.upperBound) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        offset = try reader.read(UInt64.self)
        try reader.expect(offset > 0 && offset < 1 << 53, "offset of zxids")
        let count: UInt32 = try reader.read(UInt32.self)
        try reader.expect(Int(count) <= Self.keptMaximum, "\(count) jumps of zxids")
        for _ in 0..<count {
            let first: UInt64 = try reader.read(UInt64.self)
            let end: UInt64 = try reader.read(UInt64.self)
            try reader.expect(first < end, "a jump of zxids")
            skipped.append(first..<end)
        }
    }
}
