import Base
import FaultTesting

/// The bytes of one file: the durable ones, and the writes that were not synced.
struct VirtualFile: Sendable {
    struct Write: Sendable {
        var offset: Int
        var bytes: Bytes
    }

    /// The bytes that every power cut leaves.
    private(set) var durableBytes: [UInt8]
    /// Writes in order. Reads see them on top of the durable bytes.
    private(set) var unsynchronized: [Write] = []
    /// Writes whose sync has failed: reads see them, but the kernel will never store them. Also the
    /// later writes over them.
    private var failedWrites: [Write] = []
    /// The ranges that were written and synced, oldest first.
    private(set) var syncedRanges: [Range<Int>] = []

    /// A torn write keeps or loses whole sectors.
    static let sectorBytes = 512

    init(zeroFilledBytes: Int) {
        durableBytes = [UInt8](repeating: 0, count: zeroFilledBytes)
    }

    var byteCount: Int {
        unsynchronized.reduce(durableBytes.count) { max($0, $1.offset + $1.bytes.count) }
    }

    var canTear: Bool {
        unsynchronized.contains { $0.offset % Self.sectorBytes + $0.bytes.count > Self.sectorBytes }
    }

    /// What a process reads.
    var contents: Bytes {
        guard !unsynchronized.isEmpty || !failedWrites.isEmpty else { return Bytes(durableBytes) }
        var image = durableBytes
        for write in failedWrites + unsynchronized {
            Self.apply(write.bytes, at: write.offset, to: &image)
        }
        return Bytes(image)
    }

    mutating func write(_ bytes: Bytes, at offset: Int) {
        unsynchronized.append(Write(offset: offset, bytes: bytes))
    }

    mutating func synchronize() {
        for write in unsynchronized {
            Self.apply(write.bytes, at: write.offset, to: &durableBytes)
            syncedRanges.append(write.offset..<write.offset + write.bytes.count)
        }
        if !failedWrites.isEmpty { failedWrites += unsynchronized }
        unsynchronized.removeAll(keepingCapacity: true)
    }

    /// A sync fails. Each write is durable, lost, or visible until the next power cut.
    mutating func failSync(random: inout SeededRandom) {
        for write in unsynchronized {
            switch random.below(3) {
            case 0: Self.apply(write.bytes, at: write.offset, to: &durableBytes)
            case 1: failedWrites.append(write)
            default: break
            }
        }
        unsynchronized = []
    }

    /// Empties the file and fills it with durable zeros.
    mutating func recreate(zeroFilledBytes: Int) {
        self = VirtualFile(zeroFilledBytes: zeroFilledBytes)
    }

    /// Moves the last write that was not synced some sectors further on within the file.
    mutating func misdirect(random: inout SeededRandom) -> Int? {
        guard let write = unsynchronized.last, write.offset > 0 else { return nil }
        let end = write.offset + write.bytes.count
        let shift = (write.bytes.count / Self.sectorBytes + 1) * Self.sectorBytes
        let space = (durableBytes.count - end) / Self.sectorBytes * Self.sectorBytes - shift
        guard space >= 0 else { return nil }
        unsynchronized.removeLast()
        let further = random.below(min(space / Self.sectorBytes, 4) + 1) * Self.sectorBytes
        Self.apply(write.bytes, at: write.offset + shift + further, to: &durableBytes)
        return write.offset + shift + further
    }

    /// Decides for each write that was not synced whether it is kept, lost or torn.
    mutating func losePower(_ outcome: PowerLossOutcome, random: inout SeededRandom) {
        for write in unsynchronized {
            switch outcome {
            case .everythingLost: break
            case .everythingKept: Self.apply(write.bytes, at: write.offset, to: &durableBytes)
            case .torn: cutShort(write, random: &random)
            case .mixed:
                switch random.below(4) {
                case 0: break
                case 1: Self.apply(write.bytes, at: write.offset, to: &durableBytes)
                default: tear(write, random: &random)
                }
            }
        }
        unsynchronized.removeAll()
        failedWrites = []
    }

    mutating func loseWrites(_ share: Double, random: inout SeededRandom) {
        unsynchronized = unsynchronized.filter { _ in !random.chance(share) }
    }

    /// Forgets which ranges were synced. The file is being reused, so damage to its earlier data
    /// would have no effect.
    mutating func beginNewUse() { syncedRanges = [] }

    /// Flips one durable bit.
    mutating func flipBit(at offset: Int, bit: UInt8) {
        if !failedWrites.isEmpty {
            // The kernel's cache would hide the flipped bit, so flip it there as well.
            failedWrites.append(Write(offset: offset, bytes: [contents[offset] ^ 1 << bit]))
        }
        durableBytes[offset] ^= 1 << bit
    }

    /// Replaces durable bytes, and what reads return.
    mutating func replace(_ offset: Int, by bytes: [UInt8]) {
        if !failedWrites.isEmpty { failedWrites.append(Write(offset: offset, bytes: Bytes(bytes))) }
        Self.apply(Bytes(bytes), at: offset, to: &durableBytes)
    }

    private mutating func cutShort(_ write: Write, random: inout SeededRandom) {
        let first: Int = write.offset / Self.sectorBytes
        let last: Int = (write.offset + write.bytes.count - 1) / Self.sectorBytes
        guard last > first else { return }
        let end: Int = random.within(first + 1...last) * Self.sectorBytes
        Self.apply(write.bytes.slice(0..<end - write.offset), at: write.offset, to: &durableBytes)
    }

    /// Keeps or loses each sector of the write.
    private mutating func tear(_ write: Write, random: inout SeededRandom) {
        var position = 0
        while position < write.bytes.count {
            let absolute = write.offset + position
            let sectorEnd = (absolute / Self.sectorBytes + 1) * Self.sectorBytes
            let end = min(write.bytes.count, sectorEnd - write.offset)
            if random.chance(0.5) {
                Self.apply(write.bytes.slice(position..<end), at: absolute, to: &durableBytes)
            }
            position = end
        }
    }

    private static func apply(_ bytes: Bytes, at offset: Int, to image: inout [UInt8]) {
        let end = offset + bytes.count
        if image.count < end {
            image.append(contentsOf: repeatElement(0, count: end - image.count))
        }
        bytes.withUnsafeBytes { source in
            image.withUnsafeMutableBytes { target in
                UnsafeMutableRawBufferPointer(rebasing: target[offset..<end]).copyMemory(
                    from: source)
            }
        }
    }
}

/// What a power cut does to writes that were not synced. It is drawn once per power cut, because
/// losing or keeping everything finds faults that a mixture rarely finds.
enum PowerLossOutcome: UInt8, CaseIterable, Sendable {
    case everythingLost
    case everythingKept
    case mixed
    /// Each write loses its last sector or more, but keeps its first one if it has several.
    case torn

    /// The choices to draw from. The mixture is twice as likely, since it has more variants.
    static let drawn: [PowerLossOutcome] = [.everythingLost, .everythingKept, .mixed, .mixed]
}
