import Base
import HistoryStorage
import LogStorage

/// A data directory that never fails and takes no time.
final class MemoryDisk: ListedRunFiles {
    /// A file whose zeros after the last write take no memory, so that the logs of hundreds of
    /// nodes fit.
    private final class File {
        private var written: [UInt8] = []
        private(set) var size: Int

        init(size: Int) { self.size = size }

        func write(_ bytes: Bytes, at offset: Int) {
            written += repeatElement(0, count: max(0, offset - written.count))
            let replaced = offset..<min(written.count, offset + bytes.count)
            bytes.withUnsafeBytes { written.replaceSubrange(replaced, with: $0) }
            size = max(size, written.count)
        }

        func read(_ range: Range<Int>) -> Bytes {
            var bytes = [UInt8](repeating: 0, count: range.clamped(to: 0..<size).count)
            written[range.clamped(to: written.indices)].withUnsafeBytes { source in
                bytes.withUnsafeMutableBytes { $0.copyMemory(from: source) }
            }
            return Bytes(bytes)
        }
    }

    private var files: [FileName: File] = [:]
    private let meter: Meter

    init(meter: Meter) { self.meter = meter }

    func carryOut(_ directive: StorageDirective) throws(UnreadableFile) {
        switch directive {
        case .create(let name, let size):
            files[name] = File(size: size)
            meter.add(1, to: .syncs)
        case .write(let name, let offset, let bytes):
            try file(name).write(bytes, at: offset)
            meter.add(bytes.count, to: .diskBytes)
        case .rename(let name, let other): files[other] = files.removeValue(forKey: name)
        case .remove(let name): files[name] = nil
        case .synchronize, .synchronizeDirectory: meter.add(1, to: .syncs)
        case .complete: break
        }
    }

    /// The size of each file by its name.
    var sizes: JSONValue {
        var object = JSONObject()
        for (name, file) in files.sorted(by: { $0.key < $1.key }) {
            object.set("\(name)", to: .integer(Int64(file.size)))
        }
        return .object(object)
    }

    /// Reads the same files as a start of `chatnode`.
    func readForStart() -> StoredFiles {
        var stored = StoredFiles()
        for (name, file) in files.sorted(by: { $0.key < $1.key }) {
            if AttachmentPart.isPart(name) {
                stored.contents[name] = ""
            } else if SegmentNames.isSpare(name) || RunName.isHistory(name) {
                stored.contents[name] = ""
                stored.unreadBytes[name] = file.size
            } else {
                stored.contents[name] = file.read(0..<file.size)
                meter.add(file.size, to: .readBytes)
            }
        }
        return stored
    }

    // MARK: Calls of the node's workers

    func read(_ name: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        let bytes = meter.togglingCollection {
            let bytes = files[name]?.read(range)
            meter.add(bytes?.count ?? 0, to: .readBytes)
            return bytes
        }
        guard let bytes else { throw UnreadableFile("there is no \(name)") }
        return bytes
    }

    func fileNames() -> [FileName] { meter.togglingCollection { files.keys.sorted() } }

    func byteCount(of name: FileName) throws(UnreadableFile) -> Int { try file(name).size }

    private func file(_ name: FileName) throws(UnreadableFile) -> File {
        guard let file = files[name] else { throw UnreadableFile("there is no \(name)") }
        return file
    }
}
