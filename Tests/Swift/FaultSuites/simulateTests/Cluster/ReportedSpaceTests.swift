import ClusterNode
import simulate
import Testing

@Suite("The checker of a node that refuses entries")
struct ReportedSpaceTests {
    /// - Parameter turns: what the node reports at the beginning of each turn.
    private func accepts(turns: [SpaceLevel], end: SpaceLevel) -> Bool {
        var space = ReportedSpace()
        for level in turns { space.turnBegins(with: level) }
        return space.explainsRefusal(inTurnEndingWith: end)
    }

    @Test func `accepts a full disk at either end of the turn`() {
        #expect(accepts(turns: [.full], end: .ample))
        #expect(accepts(turns: [.ample], end: .full))
    }

    @Test func `accepts neither a low disk nor one that was full in an earlier turn`() {
        #expect(!accepts(turns: [.low], end: .low))
        #expect(!accepts(turns: [.full, .ample], end: .ample))
    }
}
