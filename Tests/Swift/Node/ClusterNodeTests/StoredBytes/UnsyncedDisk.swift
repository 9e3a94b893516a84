import Base
import LogStorage

/// Tracks which writes to a data directory a power cut may lose.
struct UnsyncedDisk {
    private struct File {
        var durable: [UInt8]
        var unsynced: [(offset: Int, bytes: Bytes)] = []

        mutating func apply(_ bytes: Bytes, at offset: Int) {
            let end: Int = offset + bytes.count
            if durable.count < end { durable += [UInt8](repeating: 0, count: end - durable.count) }
            durable.replaceSubrange(offset..<end, with: bytes.array)
        }
    }

    private enum NameChange {
        case create(FileName, file: Int)
        case rename(FileName, to: FileName)
        case remove(FileName)

        func apply(to names: inout SortedMap<FileName, Int>) {
            switch self {
            case .create(let name, let file): names[name] = file
            case .rename(let name, let target):
                if let file: Int = names.removeValue(forKey: name) { names[target] = file }
            case .remove(let name): names.removeValue(forKey: name)
            }
        }
    }

    private static let sectorBytes: Int = 512

    private var files: [File] = []
    /// Indices into `files`.
    private var names: SortedMap<FileName, Int> = SortedMap()
    private var durableNames: SortedMap<FileName, Int>
    private var unsyncedNames: [NameChange] = []

    init(_ durable: SortedMap<FileName, Bytes>) {
        for (name, bytes) in durable {
            names[name] = files.count
            files.append(File(durable: bytes.array))
        }
        durableNames = names
    }

    mutating func perform(_ step: StorageDirective) {
        switch step {
        case .create(let name, let count):
            let file: File = File(durable: [UInt8](repeating: 0, count: count))
            if let number: Int = names[name] { return files[number] = file }
            change(.create(name, file: files.count))
            files.append(file)
        case .write(let name, let offset, let bytes):
            if let number: Int = names[name] { files[number].unsynced.append((offset, bytes)) }
        case .synchronize(let name):
            guard let number: Int = names[name] else { return }
            for (offset, bytes) in files[number].unsynced { files[number].apply(bytes, at: offset) }
            files[number].unsynced = []
        case .rename(let name, let target): change(.rename(name, to: target))
        case .remove(let name): change(.remove(name))
        case .synchronizeDirectory: (durableNames, unsyncedNames) = (names, [])
        case .complete: break
        }
    }

    /// The files after a power cut, which keeps each unsynced sector and name with `keptShare`.
    func filesAfterPowerCut(
        keptShare: Double, random: inout SeededRandom
    ) -> SortedMap<FileName, Bytes> {
        var kept: SortedMap<FileName, Int> = durableNames
        for change in unsyncedNames where random.chance(keptShare) { change.apply(to: &kept) }
        var result: SortedMap<FileName, Bytes> = SortedMap()
        for (name, number) in kept {
            var file: File = files[number]
            for (offset, bytes) in file.unsynced {
                var start: Int = 0
                while start < bytes.count {
                    let room: Int = Self.sectorBytes - (offset + start) % Self.sectorBytes
                    let end: Int = min(start + room, bytes.count)
                    if random.chance(keptShare) {
                        file.apply(bytes.slice(start..<end), at: offset + start)
                    }
                    start = end
                }
            }
            result[name] = Bytes(file.durable)
        }
        return result
    }

    private mutating func change(_ change: NameChange) {
        change.apply(to: &names)
        unsyncedNames.append(change)
    }
}
