public import Base

/// Cuts a peer connection's bytes into frames.
public struct PeerFrameDecoder: Sendable {
    /// The received bytes that are not decoded yet. They are not copied, so a frame that arrived in
    /// one read shares that read's storage.
    private var buffer = Bytes()
    /// Collects a frame that arrives in several reads.
    private var pieces = ByteWriter()
    /// How many bytes must be buffered before the next frame can be decoded.
    private var awaitedBytes = PeerFrame.headerBytes

    private let formats: ClosedRange<ClusterFormat>

    /// - Parameter formats: the cluster formats to accept. A frame in another format is refused
    ///   before the rest of it is read.
    public init(formats: ClosedRange<ClusterFormat> = ClusterFormat.supported) {
        self.formats = formats
    }

    public mutating func append(_ bytes: Bytes) {
        if pieces.isEmpty {
            guard !buffer.isEmpty else {
                buffer = bytes
                return
            }
            // Capacity for the whole frame, so that its pieces are moved once.
            pieces = ByteWriter(reserving: max(awaitedBytes, buffer.count + bytes.count))
            pieces.writeRaw(buffer)
            buffer = Bytes()
        }
        pieces.writeRaw(bytes)
    }

    /// The next whole frame; nil if more bytes are needed first.
    public mutating func next() throws(PeerFrameFailure) -> PeerFrame? {
        if !pieces.isEmpty, pieces.count >= awaitedBytes { buffer = pieces.take() }
        guard buffer.count >= awaitedBytes else { return nil }
        do {
            return try nextChecked()
        } catch let failure as DecodeFailure {
            throw .undecodable(failure)
        } catch let failure as PeerFrameFailure {
            throw failure
        } catch {
            unreachable("\(error) is no failure of frames")
        }
    }

    private mutating func nextChecked() throws -> PeerFrame? {
        var reader = ByteReader(buffer)
        let magic = try reader.read(UInt32.self)
        guard magic == PeerFrame.magic else { throw PeerFrameFailure.notOurProtocol(magic: magic) }
        let format = ClusterFormat(try reader.read(UInt8.self))
        guard formats.contains(format) else {
            throw PeerFrameFailure.version(format.rawValue)
        }
        let rawKind = try reader.read(UInt8.self)
        guard let kind = PeerFrame.Kind(rawValue: rawKind) else {
            throw PeerFrameFailure.kind(rawKind)
        }
        // Two reserved bytes. `PeerFrame` shows the layout of the header.
        _ = try reader.read(UInt16.self)
        let count = Int(try reader.read(UInt32.self))
        guard count <= PeerFrame.payloadBytesMaximum else {
            throw PeerFrameFailure.tooLong(bytes: count)
        }
        let end = PeerFrame.headerBytes + count
        guard buffer.count >= end else {
            awaitedBytes = end
            return nil
        }
        let expected = try reader.read(UInt32.self)
        let found = buffer.slice(0..<end).withUnsafeBytes(PeerFrame.checksum)
        guard expected == found else {
            throw PeerFrameFailure.checksum(expected: expected, found: found)
        }
        let frame = PeerFrame(
            format: format, kind: kind, sender: Incarnation(try reader.read()),
            receiver: Incarnation(try reader.read()), durableFrame: try reader.read(),
            wall: WallTime(milliseconds: try reader.read()), payload: try reader.readRaw(count))
        buffer = buffer.suffix(from: end)
        awaitedBytes = PeerFrame.headerBytes
        return frame
    }
}
