import Base
import Peering
import Testing

@Suite("Sections that wait for their frame")
struct OutgoingFramesTests {
    /// Node 1 sends to the nodes 2 and 3.
    private struct Scene {
        var cluster = Pair.three()
        var frames = OutgoingFrames(frameBytesMaximum: 1 << 16, deferralMaximum: .milliseconds(10))

        init() { cluster.advance(.milliseconds(1)) }

        mutating func add(to node: UInt16, isDeferrable: Bool = false) {
            let section = PeerSection(
                kind: .request, group: ReplicaGroupID(1), body: "hello", isDeferrable: isDeferrable)
            frames.add(section, to: NodeID(node), over: .bulk)
        }

        /// Returns the receiver of each frame, in order.
        mutating func flush() -> [Substring] {
            var flushed = frames
            cluster.learnt = []
            cluster.run(NodeID(1)) { flushed.flush(through: &$0, at: $1, into: &$2) }
            frames = flushed
            return cluster.learnt.map { $0.prefix(2) }
        }
    }

    @Test("an urgent section takes the deferred ones along, wherever it stands among them")
    func urgency() {
        var scene = Scene()
        for node: UInt16 in [2, 3] { scene.add(to: node) }
        #expect(scene.flush() == ["n2", "n3"])
        for node: UInt16 in [2, 3] { scene.add(to: node, isDeferrable: true) }
        #expect(scene.flush().isEmpty)
        let deadline = scene.frames.nextDeadline
        scene.add(to: 2)
        scene.add(to: 2, isDeferrable: true)
        #expect(scene.flush() == ["n2"])
        #expect(deadline != nil && scene.frames.nextDeadline == deadline)
        scene.cluster.advance(.milliseconds(10))
        #expect(scene.flush() == ["n3"])
    }

    @Test("a deferred frame that leaves early takes its deadline along")
    func cancelledDeadline() throws {
        var scene = Scene()
        for node: UInt16 in [2, 3] {
            scene.add(to: node)
            #expect(scene.flush() == ["n\(node)"])
            scene.add(to: node, isDeferrable: true)
            scene.cluster.advance(.milliseconds(1))
        }
        let first = try #require(scene.frames.nextDeadline)
        scene.add(to: 2)
        #expect(scene.flush() == ["n2"])
        #expect(scene.frames.nextDeadline == first + .milliseconds(1))
        scene.add(to: 3)
        #expect(scene.flush() == ["n3"])
        #expect(scene.frames.nextDeadline == nil)
    }

    @Test("frames leave in the order of their peers, and a deferred one outlasts other flushes")
    func deferral() {
        var scene = Scene()
        for node: UInt16 in [3, 2, 3] { scene.add(to: node) }
        #expect(scene.flush() == ["n2", "n3"])
        scene.add(to: 3, isDeferrable: true)
        scene.add(to: 2)
        #expect(scene.flush() == ["n2"])
        scene.cluster.advance(.milliseconds(10))
        #expect(scene.flush() == ["n3"])
        #expect(scene.frames.nextDeadline == nil)
    }

    @Test("discarded sections leave no frame or deadline, and later ones are sent")
    func discarding() {
        var scene = Scene()
        for node: UInt16 in [2, 3] { scene.add(to: node) }
        scene.frames.keepOnly([NodeID(2)])
        scene.frames.discard(to: NodeID(2), over: .bulk)
        scene.add(to: 2)
        #expect(scene.flush() == ["n2"])
        #expect(scene.frames.nextDeadline == nil)
    }
}
