import Base

/// The keep-alive that two nodes exchange once a second on their connection for Raft's messages. It
/// measures the round trip, and tells the peer what the sender has measured.
///
/// It travels in a `pong` frame. Later versions may append fields.
struct DelayReport: Sendable {
    /// The first four bytes of a report. They distinguish it from an ordinary `pong`, which answers
    /// a ping and has only padding.
    private static let marker: UInt32 = 0x594C_4544
    /// The most peers in a valid report: far more than a cluster has.
    private static let peersMaximum: UInt32 = 4_096

    /// The sender's monotonic clock. The receiver only sends it back.
    var stamp: Int64
    /// The last stamp that the sender got from the receiver, and how long ago. The receiver
    /// subtracts both from its clock to get the round trip.
    var echo: (stamp: Int64, held: Duration)?
    /// How long the sender's disk takes to sync, and its round trips to its peers.
    var delays: NodeDelays

    func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 64)
        writer.write(Self.marker)
        writer.write(stamp)
        writer.write(echo != nil)
        writer.write(echo?.stamp ?? 0)
        writer.write(Self.microseconds(echo?.held ?? .zero))
        writer.write(Self.microseconds(delays.sync))
        writer.write(UInt32(delays.roundTrips.count))
        for (node, time) in delays.roundTrips {
            writer.write(node.rawValue)
            writer.write(Self.microseconds(time))
        }
        writer.writeList(delays.unmeasured) { $0.write($1.rawValue) }
        return writer.take()
    }

    /// Nil if the pong answers a ping.
    static func decode(_ payload: Bytes) throws(DecodeFailure) -> DelayReport? {
        var reader = ByteReader(payload)
        guard payload.count >= 4, try reader.read(UInt32.self) == marker else { return nil }
        var report = DelayReport(stamp: try reader.read(), delays: NodeDelays())
        let hasEcho = try reader.readBool()
        let echo = (try reader.read(Int64.self), try duration(in: &reader))
        if hasEcho { report.echo = echo }
        report.delays.sync = try duration(in: &reader)
        for _ in 0..<(try count(in: &reader)) {
            let node = NodeID(try reader.read())
            report.delays.roundTrips.append(try duration(in: &reader), forKey: node)
        }
        for _ in 0..<(try count(in: &reader)) {
            report.delays.unmeasured.append(NodeID(try reader.read()))
        }
        return report
    }

    private static func count(in reader: inout ByteReader) throws(DecodeFailure) -> UInt32 {
        let count = try reader.read(UInt32.self)
        try reader.expect(count <= peersMaximum, "delays of \(count) peers")
        return count
    }

    private static func microseconds(_ time: Duration) -> UInt32 {
        UInt32(clamping: time.nanoseconds / 1_000)
    }

    private static func duration(in reader: inout ByteReader) throws(DecodeFailure) -> Duration {
        min(.microseconds(try reader.read(UInt32.self)), NodeDelays.timeMaximum)
    }
}
