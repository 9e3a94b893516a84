public import Base

/// One frame between two nodes: a fixed header, then a payload that depends on its kind.
///
/// | offset | bytes | field |
/// | --- | --- | --- |
/// | 0 | 4 | magic `RKRY` |
/// | 4 | 1 | cluster format; 1 in a hello |
/// | 5 | 1 | kind |
/// | 6 | 2 | reserved, zero |
/// | 8 | 4 | payload bytes |
/// | 12 | 4 | CRC32C over the header without this field, then the payload |
/// | 16 | 8 | sender's incarnation |
/// | 24 | 8 | receiver's incarnation as the sender knows it; 0 in a hello |
/// | 32 | 8 | how far the sender's write-ahead log is durable |
/// | 40 | 8 | the sender's wall clock, milliseconds since 1970 |
///
/// All numbers are little-endian. The kinds `hello`, `challenge`, `proof` and `welcome` make up the
/// handshake, in that order.
public struct PeerFrame: Hashable, Sendable {
    public enum Kind: UInt8, Sendable {
        case hello = 1
        case challenge = 2
        case proof = 3
        case welcome = 4
        /// A list of `PeerSection`.
        case sections = 5
        /// Instead of a challenge: another process of the dialer's node is connected. The payload
        /// is its incarnation.
        case alreadyRunning = 6
        /// Asks the receiver to relay the sender's next connection to the node that the payload
        /// names.
        case detour = 7
        /// A `PeerPing`, whose padding tests whether the connection carries packets of full size.
        /// It asks for a `pong`.
        case ping = 8
        /// Has the size of a `ping`, and tests the other direction. After the handshake, the
        /// payload may instead be a `DelayReport`, the keep-alive that measures the round trip.
        case pong = 9
        /// The sender's `ClusterID`, if the sender has learnt a half of it since the handshake. A
        /// node may not know both halves yet when it connects.
        case clusterID = 10
        /// A *call* is one question and its answer on a connection of its own. The payload has the
        /// caller's proof of the cluster's secret and the question, each after its length.
        case question = 96
        /// Ends a call.
        case answer = 97
        /// Instead of a challenge: the caller's cluster has another name.
        case otherCluster = 98
    }

    public static let headerBytes = 48
    /// A frame with a longer payload is refused before anything is allocated for it.
    public static let payloadBytesMaximum = 16 << 20

    /// A hello and the frames of a call have this format, so that every release can read them.
    public static let commonFormat: ClusterFormat = .first

    static let magic: UInt32 = 0x5952_4B52

    /// How the payload is written. The acceptor chooses it for the connection, see `PeerHello`.
    public var format: ClusterFormat
    public var kind: Kind
    public var sender: Incarnation
    public var receiver: Incarnation
    /// The number of the last durable batch in the sender's write-ahead log, which calls its
    /// batches frames too.
    public var durableFrame: UInt64
    /// The sender's wall clock.
    public var wall: WallTime
    public var payload: Bytes

    public init(
        format: ClusterFormat = Self.commonFormat, kind: Kind, sender: Incarnation,
        receiver: Incarnation,
        durableFrame: UInt64 = 0, wall: WallTime, payload: Bytes
    ) {
        self.format = format
        self.kind = kind
        self.sender = sender
        self.receiver = receiver
        self.durableFrame = durableFrame
        self.wall = wall
        self.payload = payload
    }

    var progress: PeerProgress {
        PeerProgress(incarnation: sender, wall: wall, durableFrame: durableFrame)
    }

    /// - Precondition: the payload keeps within `payloadBytesMaximum`.
    public func encoded() -> Bytes {
        encoded(payloadBytes: payload.count) { $0.writeRaw(payload) }
    }

    /// Encodes the frame with `sections` in place of the payload.
    func encoded(with sections: [PeerSection]) -> Bytes {
        encoded(payloadBytes: PeerSection.encodedBytes(of: sections)) {
            PeerSection.encode(sections, into: &$0)
        }
    }

    private func encoded(payloadBytes: Int, _ writePayload: (inout ByteWriter) -> Void) -> Bytes {
        invariant(payloadBytes <= Self.payloadBytesMaximum, "a frame of \(payloadBytes) bytes")
        var writer = ByteWriter(reserving: Self.headerBytes + payloadBytes)
        writer.write(atMost: Self.headerBytes) { pen in
            pen.writeLittleEndian(Self.magic)
            pen.write(format.rawValue)
            pen.write(kind.rawValue)
            pen.writeLittleEndian(UInt16(0))
            pen.writeLittleEndian(UInt32(payloadBytes))
            pen.writeLittleEndian(UInt32(0))
            pen.writeLittleEndian(sender.rawValue)
            pen.writeLittleEndian(receiver.rawValue)
            pen.writeLittleEndian(durableFrame)
            pen.writeLittleEndian(wall.milliseconds)
        }
        writePayload(&writer)
        writer.overwrite(writer.withUnsafeBytes(Self.checksum), at: 12)
        return writer.take()
    }

    /// The checksum over everything but the checksum's own four bytes.
    static func checksum(of frame: UnsafeRawBufferPointer) -> UInt32 {
        let head = CRC32C.checksum(of: UnsafeRawBufferPointer(rebasing: frame[0..<12]))
        return CRC32C.checksum(of: UnsafeRawBufferPointer(rebasing: frame[16...]), after: head)
    }
}

/// Why bytes from a peer's connection are no frame. The connection is closed.
public enum PeerFrameFailure: Error, Hashable, Sendable {
    case notOurProtocol(magic: UInt32)
    /// A cluster format that this program does not know.
    case version(UInt8)
    case kind(UInt8)
    case tooLong(bytes: Int)
    case checksum(expected: UInt32, found: UInt32)
    case undecodable(DecodeFailure)
}
