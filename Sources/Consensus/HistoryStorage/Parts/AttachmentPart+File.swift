public import Base
public import LogStorage

/// The file of a part has its bytes and nothing else. Its name says how to check them.
///
///     attachment-<group>-<seal>-<id>-<offset>-<bytes>-<hash>
extension AttachmentPart {
    private static let prefix = "attachment-"

    /// Whether the file is a part, finished or not.
    public static func isPart(_ file: FileName) -> Bool { file.text.hasPrefix(prefix) }

    /// Nil for all other files, unfinished parts included.
    public init?(_ file: FileName) {
        let words = file.text.utf8.split(separator: UInt8(ascii: "-")).map { Substring($0) }
        guard words.count == 7, let group = UInt32(words[1]), let seal = UInt64(words[2]),
            let id = UInt64(words[3], radix: 16), let offset = UInt32(words[4]),
            let count = UInt32(words[5]), let hash = UInt64(words[6], radix: 16)
        else { return nil }
        self.init(
            group: ReplicaGroupID(group), seal: seal, attachment: AttachmentID(id), offset: offset,
            bytesCount: count, hash: hash)
        guard self.file == file else { return nil }
    }

    public var file: FileName {
        FileName(
            made: "\(Self.prefix)\(group.digits)-\(seal)-\(HexDigits.encode(attachment.rawValue))"
                + "-\(offset)-\(bytesCount)-\(HexDigits.encode(hash))")
    }

    var unfinishedFile: FileName { FileName(made: file.text + RunName.unfinishedSuffix) }

    /// Its bytes; nil if the file is missing or damaged.
    public func read(from files: some RunFiles) -> Bytes? {
        do throws(UnreadableFile) {
            let bytes = try files.read(file, 0..<Int(bytesCount))
            return matches(bytes) ? bytes : nil
        } catch {
            // Callers treat it like a wrong hash.
            return nil
        }
    }

    /// The name is durable after the next sync of the directory.
    func write(_ bytes: Bytes) -> [StorageDirective] {
        let unfinished = unfinishedFile
        return [
            .create(unfinished, zeroFilledBytes: 0), .write(unfinished, offset: 0, bytes),
            .synchronize(unfinished), .rename(unfinished, to: file),
        ]
    }
}
