import FaultTesting
import Testing

@Suite("The record of the correspondents")
struct CorrespondentsRecordTests {
    @Test("a rule has one finding, with its count and its violations")
    func findings() {
        var history = History()
        let violation = Violation("ExpiredIsNotServed", "a search shows an expired text")
        history.violations = [violation]
        var tally: Tally = Tally()
        tally.count(.expiredMessages, 5)
        tally.count(.expiredFiles, 2)
        tally.count(.liveEntries, 9)
        _ = history.begin(CorrespondentsRecord.call(tally, at: .start))
        let found = HistoryChecker.findings(in: history).filter { $0.checker == violation.checker }
        #expect(found.map(\.lookedAt) == ["7 reads of expired texts and files"])
        #expect(found.flatMap(\.violations) == [violation])
    }
}
