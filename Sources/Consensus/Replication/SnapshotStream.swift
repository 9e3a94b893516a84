import Raft
import Base

/// A snapshot as it goes to a follower: the group's configuration at the snapshot's index, followed
/// by a `SnapshotBody` with the log time, the rules and the state machine.
struct SnapshotStream: Hashable, Sendable {
    /// All bytes of the stream, which are sent in pieces.
    let bytes: Bytes
    /// CRC32C over `bytes`.
    let checksum: UInt32
    let configuration: RaftConfiguration
    /// What a snapshot file keeps as its body: a `SnapshotBody`.
    let body: Bytes
    /// A snapshot file has this CRC-32C of `body` in its header.
    let bodyChecksum: UInt32

    /// The caller must have verified `bytes` against `checksum`. Without `bodyChecksum`, this
    /// computes the checksum of the whole body. That is slow, so only a worker thread may do it.
    init(_ bytes: Bytes, checksum: UInt32, bodyChecksum: UInt32? = nil) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        configuration = try reader.read()
        body = try reader.readRaw(reader.left)
        self.bytes = bytes
        self.checksum = checksum
        self.bodyChecksum = bodyChecksum ?? CRC32C.checksum(of: body)
    }

    /// Takes the output of `SnapshotEncoding`: the stream, followed by two checksums of 4 bytes
    /// each.
    init(encoded: Bytes) throws(DecodeFailure) {
        guard encoded.count >= 8 else { throw .invalid(what: "an encoded snapshot", offset: 0) }
        var trailer = ByteReader(encoded.suffix(from: encoded.count - 8))
        try self.init(
            encoded.slice(0..<(encoded.count - 8)), checksum: try trailer.read(),
            bodyChecksum: try trailer.read(UInt32.self))
    }
}

/// Encodes a state with its configuration, time and rules. This runs on a worker, so that the
/// node's thread neither copies the bytes nor computes their checksums.
struct SnapshotEncoding: MachineSnapshot {
    let configuration: RaftConfiguration
    let time: WallTime
    let rules: MachineRules?
    let state: any MachineSnapshot
    /// The capacity to reserve for the output. Better too high than too low: unused pages cost no
    /// memory, but a buffer that grows is copied.
    let bytesEstimate: Int

    /// Writes the stream, its checksum, and the checksum of its body.
    func encode(into writer: inout ByteWriter) {
        writer.expect(bytesEstimate)
        var bodyChecksum: UInt32 = 0
        writer.writeChecked { writer in
            writer.write(configuration)
            let bodyStart = writer.count
            SnapshotBody.begin(time, rules, into: &writer)
            state.encode(into: &writer)
            bodyChecksum = CRC32C.checksum(of: writer.written(bodyStart..<writer.count))
        }
        writer.write(bodyChecksum)
    }
}
