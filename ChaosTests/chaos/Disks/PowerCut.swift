public import Base
import Glibc
public import SystemIO

/// Imitates a power cut by undoing a random share of what a killed node had not synced.
///
/// SIGKILL alone loses nothing, because the kernel still writes its cache. So the preloaded library
/// records in journals what each unsynced write has replaced. From them, each sector goes back to
/// some state that it had since its file's last sync, and so does each file's size. For example, of
/// a write of 1,024 bytes, the second sector may survive and the first one be lost.
///
/// Each creation, rename or removal of a file is lost independently, unless a later change that
/// survives depends on it.
public struct PowerCut {
    private struct Write {
        let range: Range<Int>
        let oldSize: Int
        /// Shorter than the range if the file ended within it.
        let oldBytes: Bytes
    }

    /// A change of a directory: `name` referred to the file `before`, and now refers to the file
    /// `after`. In a rename, that file was called `origin`.
    private struct NameChange {
        /// Inodes; 0 stands for no file.
        let before: UInt64
        let after: UInt64
        let name: String
        /// Empty unless it is a rename.
        let origin: String
    }

    private static let sectorBytes = 512
    private static let nameBytes = 256

    public private(set) var lostSectorsCount = 0
    public private(set) var lostNamesCount = 0
    private let lostPercent: Int64
    private var random: SeededRandom

    /// - Parameter lostPercent: the chance of each sector, size and name to be lost.
    public init(lostPercent: Int64, random: SeededRandom) {
        self.lostPercent = lostPercent
        self.random = random
    }

    var summary: String { "\(lostSectorsCount) sectors and \(lostNamesCount) names are lost" }

    /// Applies the power cut. The node must be down. What remains is durable afterwards.
    public mutating func strike(_ disk: NodeDisk) throws(SystemCallFailure) {
        for name in try disk.store.names()
        where name.hasPrefix("names") || name.hasPrefix("writes-") {
            let journal = try disk.store.read(name)
            // A journal begins with its length. A kill may have left half a record beyond that
            // length, or no length at all.
            let records = journal.count < 8 ? [] : journal.slice(8..<8 + journal.integer(at: 0))
            if name.hasPrefix("names") {
                try undo(Self.nameChanges(in: records), on: disk)
            } else {
                let file = "file-" + name.drop { !$0.isNumber }
                let left = undo(Self.writes(in: records), in: try disk.store.read(file).array)
                try OpenFile(disk.store.path(of: file), .replace).write(left, at: 0)
            }
        }
        try disk.forgetJournals()
    }

    private mutating func isLost() -> Bool { random.below(100) < Int(lostPercent) }

    // MARK: Bytes

    private static func writes(in records: Bytes) -> [Write] {
        var (writes, rest) = ([Write](), records)
        while !rest.isEmpty {
            let offset: Int = rest.integer(at: 0)
            let count: Int = rest.integer(at: 8)
            let oldSize: Int = rest.integer(at: 16)
            let end = 24 + min(count, max(0, oldSize - offset))
            writes.append(
                Write(
                    range: offset..<offset + count, oldSize: oldSize,
                    oldBytes: rest.slice(24..<end)))
            rest = rest.suffix(from: end)
        }
        return writes
    }

    private mutating func undo(_ writes: [Write], in content: [UInt8]) -> Bytes {
        var (bytes, size) = (content, content.count)
        let end = writes.reduce(size) { max($0, $1.range.upperBound, $1.oldSize) }
        bytes += [UInt8](repeating: 0, count: end - size)
        // A sector that keeps a write also keeps all earlier ones.
        var (keptSectors, isSizeKept) = (Set<Int>(), false)
        for write in writes.reversed() {
            let start = write.range.lowerBound
            let zeros = [UInt8](repeating: 0, count: write.range.count - write.oldBytes.count)
            let old = write.oldBytes.array + zeros
            for sector in start / Self.sectorBytes...(write.range.upperBound - 1) / Self.sectorBytes
            {
                guard !keptSectors.contains(sector), isLost() else {
                    keptSectors.insert(sector)
                    continue
                }
                let part = write.range.clamped(
                    to: sector * Self.sectorBytes..<(sector + 1) * Self.sectorBytes)
                bytes.replaceSubrange(
                    part, with: old[part.lowerBound - start..<part.upperBound - start])
                lostSectorsCount += 1
            }
            guard write.oldSize != size, !isSizeKept else { continue }
            if isLost() { size = write.oldSize } else { isSizeKept = true }
        }
        return Bytes(bytes).slice(0..<size)
    }

    // MARK: Names

    private static func nameChanges(in records: Bytes) -> [NameChange] {
        func text(at offset: Int) -> String {
            let bytes = records.slice(offset..<offset + nameBytes).array
            return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        }
        return stride(from: 0, to: records.count, by: 16 + 2 * nameBytes).map {
            NameChange(
                before: records.integer(at: $0), after: records.integer(at: $0 + 8),
                name: text(at: $0 + 16), origin: text(at: $0 + 16 + nameBytes))
        }
    }

    private mutating func undo(_ changes: [NameChange], on disk: NodeDisk) throws(SystemCallFailure)
    {
        var keptNames = Set<String>()
        for change in changes.reversed() {
            let names = [change.name, change.origin].filter { !$0.isEmpty }
            // A kill may come between a change and its record in the journal. That change cannot be
            // undone, so the earlier changes of the same name must stay too.
            let isLatest =
                UInt64(disk.status(of: change.name)?.st_ino ?? 0) == change.after
                && (change.origin.isEmpty || disk.status(of: change.origin) == nil)
            guard isLatest, keptNames.isDisjoint(with: names), isLost() else {
                keptNames.formUnion(names)
                continue
            }
            lostNamesCount += 1
            if change.origin.isEmpty {
                try disk.data.remove(change.name)
            } else {
                try disk.data.rename(change.name, to: change.origin)
            }
            let kept = disk.store.path(of: "file-\(change.before)")
            guard change.before == 0 || link(kept, disk.data.path(of: change.name)) == 0 else {
                throw SystemCallFailure("link", code: errno, subject: kept)
            }
        }
    }
}
