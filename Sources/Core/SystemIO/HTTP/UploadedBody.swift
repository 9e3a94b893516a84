/// The body of a PUT, which libcurl takes piece by piece.
final class UploadedBody {
    /// Fixed at the start, since the request announces it.
    let byteCount: Int
    /// The next byte to send. libcurl goes back if a kept connection turns out to be closed.
    var offset = 0
    private let bytes: [UInt8]
    private let file: TransferredFile?

    init(_ source: HTTPTransfer.Source) throws(HTTPTransfer.Failure) {
        switch source {
        case .bytes(let content): (bytes, file, byteCount) = (content, nil, content.count)
        case .file(let path):
            let opened = try TransferredFile(path, .read)
            (bytes, file, byteCount) = ([], opened, opened.byteCount)
        }
    }

    /// - Returns: the number of bytes; 0 at the end.
    func read(into buffer: UnsafeMutableRawBufferPointer) throws(HTTPTransfer.Failure) -> Int {
        let part = UnsafeMutableRawBufferPointer(rebasing: buffer.prefix(byteCount - offset))
        if let file {
            try file.fill(part, from: offset)
        } else {
            part.copyBytes(from: bytes[offset..<offset + part.count])
        }
        offset += part.count
        return part.count
    }
}
