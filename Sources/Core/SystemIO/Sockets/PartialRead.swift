public import Base
import Glibc

/// The readable blocks of a file. Damaged disks often fail for single blocks.
public struct PartialRead: Sendable {
    /// The content, with zeros in place of unreadable blocks.
    public let bytes: Bytes
    /// The offset of the first unreadable block, and the error number; nil if all blocks were read.
    public let failure: (offset: Int, code: Int32)?

    /// The smallest unit of a read, and what is skipped if it fails.
    public static let blockBytes = 4_096
    private static let pieceBytes = 1 << 20

    /// - Parameter read: reads at an offset up to the buffer's size, and fewer bytes only at the
    ///   end.
    /// - Throws: errors that do not come from the disk.
    public init(
        byteCount: Int,
        read: (UnsafeMutableRawBufferPointer, Int) throws(SystemCallFailure) -> Int
    ) throws(SystemCallFailure) {
        var array = [UInt8](repeating: 0, count: byteCount)
        var offset = 0
        var size = Self.pieceBytes
        var found: (offset: Int, code: Int32)?
        while offset < byteCount {
            let end = min(byteCount, (offset / size + 1) * size)
            let outcome = Self.read(&array, offset..<end, read)
            switch outcome {
            case .success(0):
                // The file is shorter than when it was opened.
                array.removeLast(byteCount - offset)
                offset = byteCount
            case .success(let count):
                offset += count
                if offset % Self.pieceBytes == 0 { size = Self.pieceBytes }
            case .failure(let failure):
                guard Self.isOfDisk(failure.code) else { throw failure }
                // Read the failed piece again block by block, to lose only its bad blocks.
                guard size == Self.blockBytes else {
                    size = Self.blockBytes
                    continue
                }
                found = found ?? (offset, failure.code)
                for index in offset..<end { array[index] = 0 }
                offset = end
                if offset % Self.pieceBytes == 0 { size = Self.pieceBytes }
            }
        }
        bytes = Bytes(array)
        failure = found
    }

    /// For a file that cannot even be opened.
    init(failure code: Int32) {
        bytes = Bytes()
        failure = (0, code)
    }

    private static func read(
        _ array: inout [UInt8], _ range: Range<Int>,
        _ read: (UnsafeMutableRawBufferPointer, Int) throws(SystemCallFailure) -> Int
    ) -> Result<Int, SystemCallFailure> {
        array.withUnsafeMutableBytes { buffer in
            do throws(SystemCallFailure) {
                let part = UnsafeMutableRawBufferPointer(rebasing: buffer[range])
                return .success(try read(part, range.lowerBound))
            } catch {
                return .failure(error)
            }
        }
    }

    /// Whether the disk caused the error, and not, for example, a missing permission.
    static func isOfDisk(_ code: Int32) -> Bool {
        code == EIO || code == EBADMSG || code == EUCLEAN || code == ENODATA
    }
}

extension Folder {
    /// Reads a file, and puts zeros in place of its unreadable blocks.
    ///
    /// - Throws: errors that do not come from the disk.
    public func readPartially(of name: String) throws(SystemCallFailure) -> PartialRead {
        do throws(SystemCallFailure) {
            let file = try OpenFile(path(of: name), .read)
            return try PartialRead(byteCount: try file.byteCount) {
                buffer, offset throws(SystemCallFailure) in
                try file.read(into: buffer, at: offset)
            }
        } catch {
            guard PartialRead.isOfDisk(error.code) else { throw error }
            return PartialRead(failure: error.code)
        }
    }
}
