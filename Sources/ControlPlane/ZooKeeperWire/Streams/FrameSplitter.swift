import Base

/// Splits a stream into frames by their length prefixes.
///
/// A frame that arrived in one piece shares that piece's storage; any other frame is copied once.
/// Memory grows with the bytes that arrived, never with an announced length.
struct FrameSplitter: Sendable {
    /// Received bytes that have not been processed.
    private var arrived = Bytes()
    /// The beginning of a frame that arrives in pieces, including its length prefix.
    private var partial = ByteWriter()

    var heldBytes: Int { arrived.count + partial.count }

    mutating func append(_ bytes: Bytes) {
        guard !arrived.isEmpty else {
            arrived = bytes
            return
        }
        var writer = ByteWriter(reserving: arrived.count + bytes.count)
        writer.writeRaw(arrived)
        writer.writeRaw(bytes)
        arrived = writer.take()
    }

    /// Returns the first four bytes of the next frame, or nil until they have arrived.
    mutating func nextHead() -> UInt32? {
        if partial.isEmpty, arrived.count >= ZooKeeperFrame.lengthBytes {
            return arrived.withUnsafeBytes(Self.head)
        }
        if partial.count < ZooKeeperFrame.lengthBytes { pull(upTo: ZooKeeperFrame.lengthBytes) }
        guard partial.count >= ZooKeeperFrame.lengthBytes else { return nil }
        return partial.withUnsafeBytes(Self.head)
    }

    /// Returns the next frame without its length prefix, or nil until it is complete.
    mutating func next(bytesMaximum: Int) throws(ZooKeeperStreamFailure) -> Bytes? {
        guard let head = nextHead() else { return nil }
        let length = Int32(bitPattern: head)
        guard length >= 0, Int(length) <= bytesMaximum else { throw .length(length) }
        let end = ZooKeeperFrame.lengthBytes + Int(length)
        if partial.isEmpty, arrived.count >= end {
            let frame = arrived.slice(ZooKeeperFrame.lengthBytes..<end)
            arrived = arrived.count == end ? Bytes() : arrived.suffix(from: end)
            return frame
        }
        pull(upTo: end)
        guard partial.count == end else { return nil }
        return partial.take().suffix(from: ZooKeeperFrame.lengthBytes)
    }

    mutating func removeAll() {
        arrived = Bytes()
        partial = ByteWriter()
    }

    /// Moves bytes into `partial` until it has `count` bytes or none are left.
    private mutating func pull(upTo count: Int) {
        let taken = min(count - partial.count, arrived.count)
        guard taken > 0 else { return }
        partial.writeRaw(arrived.slice(0..<taken))
        arrived = taken == arrived.count ? Bytes() : arrived.suffix(from: taken)
    }

    private static func head(of bytes: UnsafeRawBufferPointer) -> UInt32 {
        UInt32(bigEndian: bytes.loadUnaligned(as: UInt32.self))
    }
}
