public import Base
import Glibc

/// The bytes that wait to be written to one socket. Small pieces are written together.
public struct SendQueue: Sendable {
    private var pieces: [Bytes] = []
    /// The index of the first piece that has not been written completely.
    private var head = 0
    /// How many bytes of that piece have been written.
    private var sent = 0
    /// Bytes that wait. The caller of `append` must limit them.
    public private(set) var byteCount = 0

    /// The largest buffer into which small pieces are copied for one write.
    private static let stagingBytes = 64 << 10

    public init() {}

    public var isEmpty: Bool { byteCount == 0 }

    public mutating func append(_ bytes: Bytes) {
        guard !bytes.isEmpty else { return }
        pieces.append(bytes)
        byteCount += bytes.count
    }

    /// Writes until the queue is empty or the kernel accepts no more.
    ///
    /// - Parameter isLast: whether the caller ends the stream next, with `endWriting`. The kernel
    ///   then sends the last bytes and the end together.
    /// - Returns: the number of bytes written. If some remain, wait until the socket is writable.
    @discardableResult
    public mutating func flush(
        to socket: borrowing StreamSocket, isLast: Bool = false
    ) throws(SystemCallFailure) -> Int {
        let before = byteCount
        while !isEmpty {
            let isAlone =
                head == pieces.count - 1 || pieces[head].count - sent >= Self.stagingBytes / 2
            let (offered, taken) =
                isAlone
                ? try sendFirst(to: socket, isLast) : try sendSeveral(to: socket, isLast)
            drop(taken)
            if taken < offered { break }
        }
        return before - byteCount
    }

    private func sendFirst(
        to socket: borrowing StreamSocket, _ isLast: Bool
    ) throws(SystemCallFailure) -> (offered: Int, taken: Int) {
        let rest = pieces[head].suffix(from: sent)
        var outcome: Result<Int, SystemCallFailure> = .success(0)
        rest.withUnsafeBytes { bytes in
            outcome = Self.write(bytes, to: socket, isLast)
        }
        return (rest.count, try outcome.get())
    }

    /// Copies several pieces into one buffer, which is cheaper than a system call for each.
    private func sendSeveral(
        to socket: borrowing StreamSocket, _ isLast: Bool
    ) throws(SystemCallFailure) -> (offered: Int, taken: Int) {
        var offered = 0
        var outcome: Result<Int, SystemCallFailure> = .success(0)
        // Freeing a buffer of 64 KiB makes glibc merge all its small free blocks, so allocate only
        // what is needed.
        let stagedBytes: Int = min(byteCount, Self.stagingBytes)
        withUnsafeTemporaryAllocation(byteCount: stagedBytes, alignment: 16) { staging in
            var skipped = sent
            for piece in pieces[head...] {
                let count = min(piece.count - skipped, staging.count - offered)
                piece.withUnsafeBytes { bytes in
                    let part = UnsafeRawBufferPointer(rebasing: bytes[skipped..<skipped + count])
                    UnsafeMutableRawBufferPointer(rebasing: staging[offered...])
                        .copyMemory(from: part)
                }
                offered += count
                skipped = 0
                if offered == staging.count { break }
            }
            outcome = Self.write(
                UnsafeRawBufferPointer(rebasing: staging[..<offered]), to: socket, isLast)
        }
        return (offered, try outcome.get())
    }

    private static func write(
        _ bytes: UnsafeRawBufferPointer, to socket: borrowing StreamSocket, _ isLast: Bool
    ) -> Result<Int, SystemCallFailure> {
        do throws(SystemCallFailure) {
            return .success(try socket.write(bytes, isLast: isLast))
        } catch {
            return .failure(error)
        }
    }

    private mutating func drop(_ count: Int) {
        byteCount -= count
        var left = count
        while left > 0 {
            let rest = pieces[head].count - sent
            if left < rest {
                sent += left
                return
            }
            left -= rest
            sent = 0
            head += 1
        }
        if head == pieces.count {
            pieces.removeAll(keepingCapacity: true)
            head = 0
        } else if head >= 64 {
            pieces.removeFirst(head)
            head = 0
        }
    }
}
