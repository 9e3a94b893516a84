public import Base

/// The first frame of the handshake between two nodes. It names both nodes and the channel.
public struct PeerHello: Hashable, Sendable {
    /// A hash of the cluster's name.
    public var cluster: UInt64
    public var dialer: NodeID
    public var acceptor: NodeID
    public var channel: PeerChannel
    /// The cluster formats that the dialer accepts. The acceptor answers in the newest that both
    /// accept, and the connection keeps that one.
    public var formats: ClosedRange<ClusterFormat>
    public var nonce: PeerNonce

    public init(
        cluster: UInt64, dialer: NodeID, acceptor: NodeID, channel: PeerChannel,
        formats: ClosedRange<ClusterFormat>, nonce: PeerNonce
    ) {
        self.cluster = cluster
        self.dialer = dialer
        self.acceptor = acceptor
        self.channel = channel
        self.formats = formats
        self.nonce = nonce
    }

    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 64)
        writer.write(cluster)
        writer.write(dialer.rawValue)
        writer.write(acceptor.rawValue)
        writer.write(channel.rawValue)
        writer.write(formats.lowerBound.rawValue)
        writer.write(formats.upperBound.rawValue)
        nonce.encode(into: &writer)
        return writer.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        cluster = try reader.read()
        dialer = NodeID(try reader.read())
        acceptor = NodeID(try reader.read())
        let rawChannel = try reader.read(UInt8.self)
        guard let channel = PeerChannel(rawValue: rawChannel) else {
            throw .invalid(what: "channel \(rawChannel)", offset: reader.offset - 1)
        }
        self.channel = channel
        let oldest = try reader.read(UInt8.self)
        let newest = try reader.read(UInt8.self)
        guard oldest <= newest else {
            throw .invalid(what: "formats \(oldest) to \(newest)", offset: reader.offset - 2)
        }
        formats = ClusterFormat(oldest)...ClusterFormat(newest)
        nonce = try PeerNonce(from: &reader)
        try reader.expectEnd()
    }
}

/// A proof that the sender knows the cluster's secret, with the sender's nonce. Both sides send
/// one. The acceptor's comes first and is called the challenge, because the dialer must include
/// the acceptor's nonce in its own HMAC.
public struct PeerProof: Hashable, Sendable {
    public var nonce: PeerNonce
    /// HMAC-SHA256, 32 bytes.
    public var code: Bytes
    /// The sender's cluster id, which the HMAC authenticates too. Nil if one of the two nodes runs
    /// an old release without cluster ids.
    public var clusterID: ClusterID?

    public init(nonce: PeerNonce, code: Bytes, clusterID: ClusterID? = nil) {
        self.nonce = nonce
        self.code = code
        self.clusterID = clusterID
    }

    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 52)
        nonce.encode(into: &writer)
        writer.writeCounted(code)
        if let clusterID { writer.write(clusterID) }
        return writer.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        nonce = try PeerNonce(from: &reader)
        code = try reader.readCounted()
        if reader.left > 0 { clusterID = try reader.read(ClusterID.self) }
        try reader.expectEnd()
    }
}

/// One of the two connections between a pair of nodes.
public enum PeerChannel: UInt8, Hashable, Sendable, CaseIterable {
    /// Raft messages: any of them may be lost.
    case consensus = 0
    /// Requests, deliveries, snapshots: in order, until the connection breaks.
    case bulk = 1
}

/// 128 bits that were never used before.
public struct PeerNonce: Hashable, Sendable {
    public var high: UInt64
    public var low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(high)
        writer.write(low)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        high = try reader.read()
        low = try reader.read()
    }
}
