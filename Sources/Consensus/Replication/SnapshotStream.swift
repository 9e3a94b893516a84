import Raft
import Base

/// A snapshot as it goes to a follower: the configuration as of its position, the log's time there,
/// the machine's bytes.
struct SnapshotStream: Hashable, Sendable {
    /// Everything, as it is cut into pieces.
    let bytes: Bytes
    /// CRC32C over `bytes`.
    let checksum: UInt32
    let configuration: RaftConfiguration
    /// What a snapshot file keeps as its body: a `SnapshotBody`.
    let body: Bytes

    /// Takes what came in pieces and agrees with the checksum already.
    init(received bytes: Bytes, checksum: UInt32) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        configuration = try reader.read()
        body = try reader.readRaw(reader.left)
        self.bytes = bytes
        self.checksum = checksum
    }

    /// Takes what a worker made of a `SnapshotEncoding`.
    init(encoded: Bytes) throws(DecodeFailure) {
        guard encoded.count >= 4 else { throw .invalid(what: "an encoded snapshot", offset: 0) }
        var reader = ByteReader(encoded.suffix(from: encoded.count - 4))
        try self.init(
            received: encoded.slice(0..<(encoded.count - 4)), checksum: try reader.read())
    }
}

/// Encodes a state with what belongs to it, on a worker: the node's thread copies nothing and sums
/// nothing.
struct SnapshotEncoding: MachineSnapshot {
    let configuration: RaftConfiguration
    let time: WallTime
    let rules: MachineRules?
    let state: any MachineSnapshot

    /// The stream, then its checksum.
    func encode(into writer: inout ByteWriter) {
        writer.writeChecked { writer in
            writer.write(configuration)
            SnapshotBody.begin(time, rules, into: &writer)
            state.encode(into: &writer)
        }
    }
}
