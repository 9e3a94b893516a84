public import Base
public import LogStorage

/// An attachment is stored in parts, each a file with only its bytes. The file's name has their
/// length and hash.
extension AttachmentPart {
    /// Whether the file is a part, finished or not.
    public static func isPart(_ file: FileName) -> Bool { file.text.hasPrefix(namePrefix) }

    /// The part that this file name stands for. Nil for all other files, unfinished parts included.
    public init?(_ file: FileName) { self.init(name: file.text) }

    public var file: FileName { FileName(made: name) }

    var unfinishedFile: FileName { FileName(made: file.text + RunName.unfinishedSuffix) }

    /// The part's bytes; nil if the file is missing or damaged.
    public func read(from files: some RunFiles) -> Bytes? {
        do throws(UnreadableFile) {
            let bytes = try files.read(file, 0..<Int(bytesCount))
            return matches(bytes) ? bytes : nil
        } catch {
            // Callers treat it like a wrong hash.
            return nil
        }
    }

    /// The directives that write the part. Its name is durable after the next sync of the
    /// directory.
    func write(_ bytes: Bytes) -> [StorageDirective] {
        let unfinished = unfinishedFile
        return [
            .create(unfinished, zeroFilledBytes: 0), .write(unfinished, offset: 0, bytes),
            .synchronize(unfinished), .rename(unfinished, to: file),
        ]
    }
}
