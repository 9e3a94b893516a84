public import Base
public import SystemIO

/// Bytes to write to one socket. The buffer keeps its capacity.
public struct OutgoingBytes: Sendable {
    private var storage: [UInt8] = []
    private var start = 0
    private var end = 0

    public init() {}

    public var isEmpty: Bool { start == end }
    public var count: Int { end - start }

    public mutating func append(_ bytes: Bytes) {
        bytes.withUnsafeBytes { source in
            append(source.count) { $0.copyMemory(from: source) }
        }
    }

    /// Appends `count` bytes, all of which `fill` must write.
    mutating func append(_ count: Int, _ fill: (UnsafeMutableRawBufferPointer) -> Void) {
        if storage.count - end < count { makeRoom(for: count) }
        let range = end..<end + count
        storage.withUnsafeMutableBytes {
            fill(UnsafeMutableRawBufferPointer(rebasing: $0[range]))
        }
        end += count
    }

    /// Removes the sent bytes first, and grows the buffer if that is not enough.
    private mutating func makeRoom(for more: Int) {
        storage.removeFirst(start)
        end -= start
        start = 0
        guard storage.count - end < more else { return }
        storage += repeatElement(0, count: storage.count + more)
    }

    public func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[start..<end])) }
    }

    /// Writes as much as the kernel takes now.
    public mutating func flush(to socket: borrowing StreamSocket) throws(SystemCallFailure) {
        var failure: SystemCallFailure?
        let sent = storage.withUnsafeBytes { bytes in
            do throws(SystemCallFailure) {
                return try socket.write(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
            } catch {
                failure = error
                return 0
            }
        }
        if let failure { throw failure }
        start += sent
        if start == end {
            start = 0
            end = 0
        }
    }
}
