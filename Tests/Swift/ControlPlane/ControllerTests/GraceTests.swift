import Base
import Controller
import Placement
import Testing

/// The replicas of a node are replaced when it has been away for five minutes.
struct GraceTests {
    private var world = World.running(1...4, shards: 4)

    init() throws {
        world.follow(seconds: 30)
        try #require(world.held(4) > 0)
    }

    @Test mutating func `a dead node is replaced although the leader changes every minute`() {
        world.stop(4)
        for _ in 0..<6 {
            world.stepDown()
            world.lead()
            world.follow(seconds: 60)
        }
        #expect(world.held(4) == 0)
    }

    @Test mutating func `the time that a voter has watched as a follower counts`() {
        world.stepDown()
        world.stop(4)
        world.run(for: .seconds(290))
        #expect(world.held(4) > 0)
        world.lead()
        world.follow(seconds: 30)
        #expect(world.held(4) == 0)
    }

    @Test(arguments: [(50, 120), (3_600, 300)])
    mutating func `the time without a leader does not count, and a long one begins the grace anew`(
        pauseSeconds: Int, leftSeconds: Int
    ) {
        let held = world.held(4)
        world.stop(4)
        world.follow(seconds: 180)
        world.lackLeader(for: .seconds(pauseSeconds))
        world.follow(seconds: leftSeconds - 10)
        #expect(world.held(4) == held)
        world.follow(seconds: 40)
        #expect(world.held(4) == 0)
    }

    @Test mutating func `a node is known to flap although each leader saw it go only once`() {
        for _ in 0..<4 {
            world.stepDown()
            world.lead()
            world.stop(4)
            world.start(4)
            world.run(for: .seconds(5))
        }
        #expect(world.observations.contains(.flapping(NodeID(4))))
    }
}
