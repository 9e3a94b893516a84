import LogStorage
import Base

/// The places on disk of the batches that the current process has written.
struct BatchPlaces: Sendable {
    private struct Place: Sendable {
        let token: StorageToken
        /// The file's name, including a rename in the same batch.
        let file: FileName
        let bytes: Range<Int>
    }

    private var places: [Place] = []

    mutating func forget() { places = [] }

    mutating func record(_ directives: [StorageDirective], of token: StorageToken) {
        var renamed: FileName?
        for case .rename(_, let name) in directives { renamed = name }
        for case .write(let name, let offset, let bytes) in directives {
            places.append(
                Place(
                    token: token, file: renamed ?? name, bytes: offset..<offset + bytes.count))
        }
    }

    /// The batch that was written at `offset` of `file`; nil if another process wrote it, or if it
    /// came with the segment's header.
    func batch(at offset: Int, of file: FileName) -> StorageToken? {
        places.last { $0.file == file && $0.bytes.contains(offset) && $0.bytes.lowerBound > 0 }?
            .token
    }
}
