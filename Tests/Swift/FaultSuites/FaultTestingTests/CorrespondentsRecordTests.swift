import FaultTesting
import Testing

@Suite("The record of the correspondents")
struct CorrespondentsRecordTests {
    @Test("a rule has one finding, with its count and its violations")
    func findings() {
        var history = History()
        let violation = Violation("ExpiredIsNotServed", "a search shows an expired text")
        history.violations = [violation]
        let checked: [CheckedCase: Int] = [.expiredMessages: 5, .expiredFiles: 2, .liveEntries: 9]
        _ = history.begin(CorrespondentsRecord.call(checked, at: .start))
        let found = HistoryChecker.findings(in: history).filter { $0.checker == violation.checker }
        #expect(found.map(\.lookedAt) == ["7 reads of expired texts and files"])
        #expect(found.flatMap(\.violations) == [violation])
    }
}
