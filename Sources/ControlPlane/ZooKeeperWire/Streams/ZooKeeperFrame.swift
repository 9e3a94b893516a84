import Base

/// The limits of frames.
public enum ZooKeeperFrame {
    /// The largest request without its length, which is ZooKeeper's `jute.maxbuffer`. A larger
    /// announced length closes the connection without a reply.
    public static let requestBytesMaximum = 0xFFFFF
    /// The size of the length before each frame.
    public static let lengthBytes = 4
}

/// Why a stream cannot be decoded further. The connection is closed without a reply.
public enum ZooKeeperStreamFailure: Error, Hashable, Sendable {
    /// The length is negative or above the limit.
    case length(Int32)
    /// The handshake or a server's message is malformed.
    case undecodable(DecodeFailure)
}

extension ByteWriter {
    /// Reserves space for the frame's length, which `endFrame` fills in.
    mutating func beginFrame() -> Int {
        let start = count
        writeBigEndian(UInt32(0))
        return start
    }

    mutating func endFrame(from start: Int) {
        let length = UInt32(count - start - ZooKeeperFrame.lengthBytes)
        // `overwrite` is little-endian.
        overwrite(length.byteSwapped, at: start)
    }
}
