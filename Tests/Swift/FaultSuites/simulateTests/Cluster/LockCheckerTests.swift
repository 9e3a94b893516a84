import FaultTesting
import simulate
import Testing
import ZooKeeperWire

@Suite("The checker of locks")
struct LockCheckerTests {
    @Test("clients may trust one lock in turn, and different locks at once")
    func inTurn() {
        var checker: LocksHaveOneHolder = LocksHaveOneHolder(clients: 3)
        var violations: [Violation] = []
        checker.beginTrust(of: 0, in: "/a", into: &violations)
        checker.beginTrust(of: 0, in: "/a", into: &violations)
        checker.beginTrust(of: 2, in: "/b", into: &violations)
        checker.endTrust(of: 0)
        checker.beginTrust(of: 1, in: "/a", into: &violations)
        #expect(violations.isEmpty)
    }

    @Test("a second holder is found, whichever other client has lost its connection")
    func overlap() {
        var checker: LocksHaveOneHolder = LocksHaveOneHolder(clients: 3)
        var violations: [Violation] = []
        checker.beginTrust(of: 0, in: "/a", into: &violations)
        checker.endTrust(of: 2)
        checker.beginTrust(of: 1, in: "/a", into: &violations)
        #expect(violations.count == 1)
    }
}
