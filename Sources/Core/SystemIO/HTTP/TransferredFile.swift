import Base

/// A file that an HTTP transfer sends or receives. Its errors have `isLocal` set, which says that
/// the fault is on this machine, so the transfer is not retried.
final class TransferredFile {
    /// The size when the file was opened, plus what has been appended since.
    private(set) var byteCount = 0
    private let file: OpenFile
    private let path: String

    init(_ path: String, _ mode: OpenFile.Mode) throws(HTTPTransfer.Failure) {
        self.path = path
        do throws(SystemCallFailure) {
            file = try OpenFile(path, mode)
            byteCount = try file.byteCount
        } catch {
            throw .init(local: "\(error)")
        }
    }

    func fill(_ buffer: UnsafeMutableRawBufferPointer, from offset: Int)
        throws(HTTPTransfer.Failure)
    {
        let count: Int
        do throws(SystemCallFailure) {
            count = try file.read(into: buffer, at: offset)
        } catch {
            throw .init(local: "\(error)")
        }
        guard count == buffer.count else { throw .init(local: "\(path) shrank while it was sent") }
    }

    func append(_ bytes: UnsafeRawBufferPointer) throws(HTTPTransfer.Failure) {
        do throws(SystemCallFailure) {
            try file.write(Bytes(Array(bytes)), at: byteCount)
        } catch {
            throw .init(local: "\(error)")
        }
        byteCount += bytes.count
    }
}
