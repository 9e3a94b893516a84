import Base

/// The content of a snapshot, apart from Raft's configuration: the log time, the rules and the
/// state machine.
///
/// | format | bytes |
/// | --- | --- |
/// | 1 | log time, state machine |
/// | later | the negated format as 64 bits, log time, rules, state machine |
///
/// A log time is never negative, so the first number tells the formats apart.
struct SnapshotBody {
    var time: WallTime
    /// Nil while the log has no rules. The snapshot then has format 1.
    var rules: MachineRules?
    /// The state machine's own bytes.
    var machine: Bytes

    init(_ bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        let first: Int64 = try reader.read()
        if first >= 0 {
            time = WallTime(milliseconds: first)
        } else {
            try reader.expect(
                first.magnitude >= Feature.loggedRules.format.rawValue
                    && first.magnitude <= ClusterFormat.newest.rawValue,
                "a snapshot of format \(first.magnitude)")
            time = WallTime(milliseconds: try reader.read())
            rules = try reader.read()
        }
        machine = try reader.readRaw(reader.left)
    }

    /// Writes all but the state machine's bytes.
    static func begin(_ time: WallTime, _ rules: MachineRules?, into writer: inout ByteWriter) {
        if let rules {
            writer.write(-Int64(rules.format.rawValue))
            writer.write(time.milliseconds)
            writer.write(rules)
        } else {
            writer.write(time.milliseconds)
        }
    }

    /// The oldest format that can express the body.
    static func format(of bytes: Bytes) -> ClusterFormat {
        // The first number is little-endian, so byte 7 has its sign. For a negative number, the
        // negated lowest byte is the format.
        let isFirst = bytes.count < 8 || bytes.withUnsafeBytes { $0[7] < 0x80 }
        return isFirst ? .first : ClusterFormat(0 &- bytes[0])
    }
}
