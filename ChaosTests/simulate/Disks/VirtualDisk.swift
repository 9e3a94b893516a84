import FaultTesting
public import HistoryStorage
public import LogStorage
public import Base

/// The data directory of one node: its files and their names. Names are not durable before the
/// directory is synced.
///
/// When a process is killed, its writes remain in the kernel's memory, still not synced when the
/// next process reads them. A power cut may lose them.
public struct VirtualDisk: Sendable {
    private enum NameChange {
        case create(FileName, file: Int)
        case rename(FileName, to: FileName)
        case remove(FileName)
    }

    private var files: [Int: VirtualFile] = [:]
    private var nextFile = 0
    private var names = SortedMap<FileName, Int>()
    private var durableNames = SortedMap<FileName, Int>()
    private var unsynchronizedNames: [NameChange] = []
    /// Where reading fails; `contents` has zeros there.
    public private(set) var unreadable = SortedMap<FileName, ReadFailure>()

    /// The error code EIO.
    private static let inputOutputError: Int32 = 5

    public init() {}

    /// All files as a process reads them.
    public var contents: SortedMap<FileName, Bytes> { contents { _ in true } }

    func contents(where isWanted: (FileName) -> Bool) -> SortedMap<FileName, Bytes> {
        var contents = SortedMap<FileName, Bytes>()
        for (name, number) in names where isWanted(name) {
            if let file = files[number] { contents[name] = file.contents }
        }
        return contents
    }

    /// The files that would remain if a power cut lost everything that it may.
    public var durableContents: SortedMap<FileName, Bytes> {
        var contents = SortedMap<FileName, Bytes>()
        for (name, number) in durableNames {
            if let file = files[number] { contents[name] = Bytes(file.durableBytes) }
        }
        return contents
    }

    /// The number of files. Each takes one inode.
    var filesCount: Int { names.count }

    public var usedBytes: Int { names.values.reduce(0) { $0 + (files[$1]?.byteCount ?? 0) } }

    func has(_ name: FileName) -> Bool { names[name] != nil }

    /// The size of a file; 0 if it does not exist.
    public func byteCount(of name: FileName) -> Int {
        names[name].flatMap { files[$0]?.byteCount } ?? 0
    }

    /// Carries out one directive at once. Returns false if the file does not exist.
    @discardableResult
    public mutating func perform(_ directive: StorageDirective) -> Bool {
        switch directive {
        case .create(let name, let count): create(name, zeroFilledBytes: count)
        case .write(let name, let offset, let bytes):
            guard let number = names[name] else { return false }
            files[number]?.write(bytes, at: offset)
        case .synchronize(let name):
            guard let number = names[name] else { return false }
            files[number]?.synchronize()
        case .rename(let name, let target):
            guard let number = names[name] else { return false }
            files[number]?.beginNewUse()
            change(.rename(name, to: target))
        case .remove(let name): change(.remove(name))
        case .synchronizeDirectory:
            durableNames = names
            unsynchronizedNames.removeAll(keepingCapacity: true)
            forgetUnnamedFiles()
        case .complete: break
        }
        return true
    }

    /// Fails a sync. The kernel then marks the data as clean, so another sync would succeed without
    /// writing it (Rebello et al., ATC 2020).
    public mutating func failSync(_ directive: StorageDirective, random: inout SeededRandom) {
        guard case .synchronize(let name) = directive, let number = names[name] else { return }
        files[number]?.failSync(random: &random)
    }

    /// Moves a write that was not synced to a place in its file after all other data, as a power
    /// cut may do.
    ///
    /// - Returns: the new offset; nil if there is no such write or place.
    public mutating func misdirectUnsynchronized(random: inout SeededRandom) -> Int? {
        for number in files.keys.sorted() {
            if let place = files[number]?.misdirect(random: &random) { return place }
        }
        return nil
    }

    /// Whether a file with this prefix has a write that is not synced and spans several sectors.
    func canTear(fileStartingWith prefix: String) -> Bool {
        names.contains { name, number in
            name.text.hasPrefix(prefix) && files[number]?.canTear == true
        }
    }

    /// Applies a power cut to everything that was not synced.
    public mutating func losePower(random: inout SeededRandom) {
        losePower(random.choice(of: PowerLossOutcome.drawn), random: &random)
    }

    /// A power cut that loses this share of the writes and names that were not synced.
    public mutating func losePower(lostPercent: Int64, random: inout SeededRandom) {
        let share: Double = Double(lostPercent) / 100
        for number in files.keys.sorted() { files[number]?.loseWrites(share, random: &random) }
        unsynchronizedNames = unsynchronizedNames.filter { _ in !random.chance(share) }
        losePower(.everythingKept, random: &random)
    }

    mutating func losePower(_ outcome: PowerLossOutcome, random: inout SeededRandom) {
        for number in files.keys.sorted() { files[number]?.losePower(outcome, random: &random) }
        var survivors = durableNames
        for pending in unsynchronizedNames {
            let isKept =
                switch outcome {
                case .everythingLost: false
                case .everythingKept: true
                case .mixed, .torn: random.chance(0.5)
                }
            if isKept { Self.apply(pending, to: &survivors) }
        }
        names = survivors
        durableNames = survivors
        unsynchronizedNames = []
        forgetUnnamedFiles()
    }

    /// Damages a synced write in the last file whose name starts with `prefix`, but none of the
    /// last `spared` writes.
    ///
    /// - Returns: the place of the damage; nil if there is no such write.
    public mutating func damage(
        _ kind: DiskDamage, lastFileStartingWith prefix: String, sparing spared: Int,
        random: inout SeededRandom
    ) -> (file: FileName, offset: Int)? {
        guard let name = names.keys.last(where: { $0.text.hasPrefix(prefix) }),
            let number = names[name], let file = files[number], file.syncedRanges.count > spared
        else { return nil }
        let range = file.syncedRanges[random.below(file.syncedRanges.count - spared)]
        guard range.count > 1, range.upperBound <= file.durableBytes.count else { return nil }
        let offset = range.lowerBound + random.below(range.count / 2)
        switch kind {
        case .flippedBit: files[number]?.flipBit(at: offset, bit: UInt8(random.below(8)))
        case .zeroedSector, .unreadableSector:
            let sector = offset / VirtualFile.sectorBytes * VirtualFile.sectorBytes
            let end = min(sector + VirtualFile.sectorBytes, range.upperBound)
            let start = max(sector, range.lowerBound)
            files[number]?.replace(start, by: [UInt8](repeating: 0, count: end - start))
            if kind == .unreadableSector {
                unreadable[name] = ReadFailure(offset: start, code: Self.inputOutputError)
                return (name, start)
            }
        case .lostWrite:
            files[number]?.replace(
                range.lowerBound, by: [UInt8](repeating: 0, count: range.count))
        case .misdirectedWrite:
            // The bytes of another write replace those of this one.
            let other = file.syncedRanges[random.below(file.syncedRanges.count)]
            let count = min(other.count, range.count)
            let bytes = Array(file.durableBytes[other.lowerBound..<other.lowerBound + count])
            files[number]?.replace(range.lowerBound, by: bytes)
        }
        return files[number]?.durableBytes == file.durableBytes ? nil : (name, offset)
    }

    /// Flips any durable bit of a file.
    mutating func flipBit(in name: FileName, random: inout SeededRandom) {
        guard let number = names[name], let count = files[number]?.durableBytes.count, count > 0
        else { return }
        files[number]?.flipBit(at: random.below(count), bit: UInt8(random.below(8)))
    }

    mutating func flipBit(in name: FileName, at offset: Int) {
        if let number = names[name] { files[number]?.flipBit(at: offset, bit: 0) }
    }

    /// Cuts a file off within its first half, or writes zeros from there on.
    mutating func spoilEnd(of name: FileName, keepingSize: Bool, random: inout SeededRandom) {
        guard let number = names[name], let bytes = files[number]?.contents else { return }
        var file: VirtualFile = VirtualFile(zeroFilledBytes: keepingSize ? bytes.count : 0)
        let kept: Int = random.below(bytes.count / 2 + 1)
        if kept > 0 { file.write(bytes.slice(0..<kept), at: 0) }
        file.synchronize()
        files[number] = file
    }

    private mutating func create(_ name: FileName, zeroFilledBytes count: Int) {
        unreadable.removeValue(forKey: name)
        if let number = names[name] {
            files[number]?.recreate(zeroFilledBytes: count)
            return
        }
        files[nextFile] = VirtualFile(zeroFilledBytes: count)
        change(.create(name, file: nextFile))
        nextFile += 1
    }

    private mutating func change(_ change: NameChange) {
        switch change {
        case .create: break
        case .rename(let name, let target):
            if let failure = unreadable.removeValue(forKey: name) { unreadable[target] = failure }
        case .remove(let name): unreadable.removeValue(forKey: name)
        }
        Self.apply(change, to: &names)
        unsynchronizedNames.append(change)
    }

    private static func apply(_ change: NameChange, to names: inout SortedMap<FileName, Int>) {
        switch change {
        case .create(let name, let file): names[name] = file
        case .rename(let name, let target):
            // The power cut may have lost the file's creation.
            guard let file = names.removeValue(forKey: name) else { return }
            names[target] = file
        case .remove(let name): names.removeValue(forKey: name)
        }
    }

    private mutating func forgetUnnamedFiles() {
        guard unsynchronizedNames.isEmpty else { return }
        var kept: [Int: VirtualFile] = [:]
        for number in names.values { kept[number] = files[number] }
        files = kept
    }
}

extension VirtualDisk: RunFiles {
    public func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        guard let contents = names[file].flatMap({ files[$0]?.contents }) else {
            throw UnreadableFile("no such file")
        }
        if let failure = unreadable[file], range.contains(failure.offset) {
            throw UnreadableFile("error \(failure.code)")
        }
        return contents.slice(range.clamped(to: 0..<contents.count))
    }
}
