import AdminWire
import Base
import SystemIO
import Testing

@Suite("status compares the clocks of nodes that may have no links")
struct ClockCommandTests {
    private static let year: Int64 = 365 * 86_400_000
    private static let ended = "the certificate ended"

    /// The last node says that its certificate has ended, and reports `symptoms` too.
    private func status(ahead offsets: [Int64], _ symptoms: [Symptom] = []) throws -> String {
        let now = SystemClock.now().wall
        let scripts = zip(UInt16(1)..., offsets).map { node, offset in
            var report = StatusReport(
                cluster: "test", node: Scripts.node(node),
                groups: Scripts.replicas(on: node, leader: 1))
            report.health = NodeHealth()
            if node == offsets.count {
                let ended = Symptom(.certificateEnds, node: NodeID(node), detail: Self.ended)
                report.health?.symptoms = symptoms + [ended]
            }
            let reply = AdminResponder.Reply(
                body: report.encoded(), time: WallTime(milliseconds: now.milliseconds + offset))
            return ["GET /admin/v1/status": [reply]]
        }
        return try TestCluster(scripts).run("status").output
    }

    @Test func `it blames a clock that is years ahead, and not the certificate`() throws {
        let output = try status(ahead: [0, 0, 8 * Self.year])
        #expect(output.contains("n3: the clock is \(8 * Self.year) ms ahead\n"))
        #expect(!output.contains(Self.ended))
    }

    @Test func `it believes a clock that is behind that the certificate has ended`() throws {
        let output = try status(ahead: [0, 0, -Self.year])
        #expect(output.contains("n3: the clock is \(Self.year) ms behind\n"))
        #expect(output.contains(Self.ended))
    }

    @Test func `it names both of two clocks`() throws {
        let output = try status(ahead: [0, Self.year])
        #expect(output.contains("n2: the clock is \(Self.year) ms ahead of that of n1"))
        #expect(output.contains(Self.ended))
    }

    @Test(arguments: [[0, 2_000, -2_000], [year, year, year], [year]])
    func `it blames no clock that agrees with the other nodes`(offsets: [Int64]) throws {
        let output = try status(ahead: offsets)
        #expect(!output.contains("the clock is") && output.contains(Self.ended))
    }

    /// Such a node judges its certificate by the cluster's time.
    @Test func `it adds nothing for a node that has noticed its clock`() throws {
        let noticed = Symptom(.clockOff, node: NodeID(3), detail: "noticed")
        let output = try status(ahead: [0, 0, Self.year], [noticed])
        #expect(!output.contains("the clock is") && output.contains(Self.ended))
    }
}
