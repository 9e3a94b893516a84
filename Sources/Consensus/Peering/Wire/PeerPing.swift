import Base

/// The payload of a `ping` frame between nodes. Some networks pass small packets and drop large
/// ones. So a ping is padded until it needs several packets, and its arrival shows that the
/// connection carries packets of full size.
struct PeerPing: Sendable {
    /// More than an Ethernet jumbo frame holds, and less than TCP's initial congestion window.
    static let paddingBytes = 10 << 10
    /// Random, so that a tunnel cannot compress it into a small packet.
    static let padding: Bytes = {
        var random = SeededRandom(seed: 1)
        return Bytes((0..<paddingBytes).map { _ in UInt8(truncatingIfNeeded: random.next()) })
    }()

    /// The node that relays the connection, if any. Only the dialer knows it, so its ping tells the
    /// acceptor.
    var helper: NodeID?

    init(helper: NodeID? = nil) { self.helper = helper }

    init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        let isDetour = try reader.read(UInt8.self) != 0
        let node = NodeID(try reader.read())
        helper = isDetour ? node : nil
    }

    func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 3 + Self.paddingBytes)
        writer.write(UInt8(helper == nil ? 0 : 1))
        writer.write(helper?.rawValue ?? 0)
        writer.writeRaw(Self.padding)
        return writer.take()
    }
}
