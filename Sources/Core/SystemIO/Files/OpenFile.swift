public import Base
import Glibc

/// Owns an open file, and closes it when the value is released.
public struct OpenFile: ~Copyable {
    public enum Mode: Sendable {
        case read
        /// The file must exist.
        case readAndWrite
        /// The file is created, or truncated if it exists.
        case replace
    }

    let descriptor: Int32
    private let path: String

    /// - Parameter permissions: for a new file, limited by the process's umask.
    public init(
        _ path: String, _ mode: Mode, permissions: UInt32 = 0o600
    ) throws(SystemCallFailure) {
        let flags =
            switch mode {
            case .read: O_RDONLY
            case .readAndWrite: O_RDWR
            case .replace: O_RDWR | O_CREAT | O_TRUNC
            }
        let opened = retrying { open(path, flags | O_CLOEXEC, permissions) }
        guard opened >= 0 else { throw .last("open", path) }
        descriptor = opened
        self.path = path
    }

    deinit { close(descriptor) }

    /// The size of the file.
    public var byteCount: Int {
        get throws(SystemCallFailure) {
            var status = stat()
            guard fstat(descriptor, &status) == 0 else { throw .last("fstat", path) }
            return Int(status.st_size)
        }
    }

    /// Reads up to `buffer.count` bytes at `offset`, and fewer only at the end of the file.
    ///
    /// - Parameter afterPiece: called after each piece of at most 1 MiB, so that the caller can
    ///   tell a slow disk from one that hangs.
    public func read(
        into buffer: UnsafeMutableRawBufferPointer, at offset: Int, afterPiece: () -> Void = {}
    ) throws(SystemCallFailure) -> Int {
        var done = 0
        while done < buffer.count {
            let count = retrying {
                pread(
                    descriptor, buffer.baseAddress?.advanced(by: done),
                    min(buffer.count - done, PieceSize.bytesMinimum), off_t(offset + done))
            }
            guard count >= 0 else { throw .last("pread", path) }
            afterPiece()
            if count == 0 { break }
            done += count
        }
        return done
    }

    /// Reads the whole file.
    public func readAll() throws(SystemCallFailure) -> Bytes { try read(0..<(try byteCount)) }

    /// Reads the bytes at `range`, and fewer only at the end of the file.
    public func read(
        _ range: Range<Int>, afterPiece: () -> Void = {}
    ) throws(SystemCallFailure) -> Bytes {
        var failure: SystemCallFailure?
        let array = [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
            do throws(SystemCallFailure) {
                count = try read(
                    into: UnsafeMutableRawBufferPointer(buffer), at: range.lowerBound,
                    afterPiece: afterPiece)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return Bytes(array)
    }

    /// Writes all of `bytes` at `offset`.
    ///
    /// - Throws: also if only some of the bytes were written. The file's content is unknown then.
    public func write(_ bytes: Bytes, at offset: Int) throws(SystemCallFailure) {
        let code = bytes.withUnsafeBytes { writeAll($0, at: offset) }
        guard code == 0 else { throw SystemCallFailure("pwrite", code: code, subject: path) }
    }

    /// Writes all of `bytes` at `offset` and syncs after each piece of 1 MiB or more (`PieceSize`),
    /// so that the disk is never busy for long and other syncs need not wait.
    public func writeInPieces(
        _ bytes: Bytes, at offset: Int, afterPiece: () -> Void = {}
    ) throws(SystemCallFailure) {
        var (start, size) = (0, PieceSize())
        while start < bytes.count {
            let end = min(start + size.bytes, bytes.count)
            try write(bytes.slice(start..<end), at: offset + start)
            try synchronizePiece(&size)
            afterPiece()
            start = end
        }
    }

    private func synchronizePiece(_ size: inout PieceSize) throws(SystemCallFailure) {
        let start = SystemClock.instant()
        try synchronizeData()
        size.adapt(toSyncOf: SystemClock.instant() - start)
    }

    /// Asks the file system to overwrite the blocks of this empty file in place, as `chattr +C`
    /// does. Otherwise btrfs needs free space for each write, even into a file full of zeros.
    public func disableCopyOnWrite() {
        // Source: ioctl_iflags(2): FS_IOC_GETFLAGS, FS_IOC_SETFLAGS and FS_NOCOW_FL.
        let (getFlags, setFlags): (UInt, UInt) = (0x8008_6601, 0x4008_6602)
        let noCopyOnWrite = 0x0080_0000
        var flags = 0
        // Other file systems refuse one of the calls, and the file works without the flag.
        guard ioctl(descriptor, getFlags, &flags) == 0 else { return }
        flags |= noCopyOnWrite
        _ = ioctl(descriptor, setFlags, &flags)
    }

    /// Writes `count` zeros from the start of the file, also in synced pieces.
    public func writeZeros(_ count: Int, afterPiece: () -> Void = {}) throws(SystemCallFailure) {
        // Linux caches a file in units as large as the writes that made it. Each later write and
        // sync visits all blocks of its unit, so small units make the log's batches cheaper.
        let zeros = [UInt8](repeating: 0, count: 32 << 10)
        var (offset, size) = (0, PieceSize())
        while offset < count {
            let piece = min(size.bytes, count - offset)
            for start in stride(from: 0, to: piece, by: zeros.count) {
                let code = zeros.withUnsafeBytes {
                    let part = UnsafeRawBufferPointer(rebasing: $0.prefix(piece - start))
                    return writeAll(part, at: offset + start)
                }
                guard code == 0 else {
                    throw SystemCallFailure("pwrite", code: code, subject: path)
                }
            }
            try synchronizePiece(&size)
            afterPiece()
            offset += piece
        }
    }

    /// Returns the error number, or 0.
    private func writeAll(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Int32 {
        var done = 0
        while done < bytes.count {
            let count = retrying {
                pwrite(
                    descriptor, bytes.baseAddress?.advanced(by: done), bytes.count - done,
                    off_t(offset + done))
            }
            if count < 0 { return errno }
            if count == 0 { return ENOSPC }
            done += count
        }
        return 0
    }

    /// Syncs the file's data. After a failure, never sync again: the kernel may have discarded the
    /// data that it could not write, and a second sync would succeed without it.
    public func synchronizeData() throws(SystemCallFailure) {
        guard retrying({ fdatasync(descriptor) }) == 0 else { throw .last("fdatasync", path) }
    }

    /// Syncs data and metadata.
    public func synchronize() throws(SystemCallFailure) {
        guard retrying({ fsync(descriptor) }) == 0 else { throw .last("fsync", path) }
    }
}
