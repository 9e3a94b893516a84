internal import Base

/// The state of a message group at one log index, as references to its partitions.
struct MessageSnapshot: MachineSnapshot {
    static let formatVersion: UInt8 = 1
    /// Has the positions of hooks before the partitions. Without hooks it is not used.
    static let hooksVersion: UInt8 = 2

    let applied: AppliedPosition
    let partitions: [MessagePartition]
    let hooks: HookPositions
    /// Replaces the value of each chat's window, for a planted fault.
    var forgottenBelow: Int64?

    func encode() -> Bytes {
        var writer = ByteWriter(reserving: bytesEstimate)
        encodeHeader(into: &writer)
        for partition in partitions {
            partition.encode(into: &writer, forgottenBelow: forgottenBelow)
        }
        return writer.take()
    }

    /// Slightly more than the final size, so that the buffer never has to grow.
    private var bytesEstimate: Int {
        var bytes = 1 << 12
        for partition in partitions { bytes += partition.encodedBytesEstimate }
        return bytes
    }

    /// A hash of the same bytes that needs memory for one partition only.
    var digest: UInt64 {
        var writer = ByteWriter()
        encodeHeader(into: &writer)
        var digest = XXH64.hash(writer.take())
        for partition in partitions {
            partition.encode(into: &writer, forgottenBelow: forgottenBelow)
            digest = XXH64.hash(writer.take(), seed: digest)
        }
        return digest
    }

    private func encodeHeader(into writer: inout ByteWriter) {
        writer.write(hooks.isEmpty ? Self.formatVersion : Self.hooksVersion)
        writer.write(applied.index)
        writer.write(applied.time)
        if !hooks.isEmpty { writer.write(hooks) }
    }

    init(applied: AppliedPosition, partitions: [MessagePartition], hooks: HookPositions) {
        self.hooks = hooks
        self.applied = applied
        self.partitions = partitions
    }

    init(decoding bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        let version = try reader.read(UInt8.self)
        try reader.expect(
            version == Self.formatVersion || version == Self.hooksVersion,
            "snapshot format \(version)")
        applied = AppliedPosition(index: try reader.read(), time: try reader.read())
        hooks = version == Self.hooksVersion ? try reader.read() : HookPositions()
        var partitions: [MessagePartition] = []
        for number in 0..<Limits.partitionsCount {
            partitions.append(try MessagePartition(from: &reader, id: PartitionID(number)))
        }
        self.partitions = partitions
        try reader.expectEnd()
    }
}
