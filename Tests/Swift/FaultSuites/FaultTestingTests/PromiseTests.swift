import FaultTesting
import Testing

@Suite struct PromiseTests {
    @Test("A report says what each checker promises, and does not just spell out its name")
    func sentences() throws {
        let table = ReportTable(Tally.checkers.map { Finding($0, count: 1, lookedAt: "") })
        let column = try #require(table.columns.firstIndex { $0.name == "checks that" })
        for row in table.rows {
            let letters: String = row.cells[column].filter { $0 != " " }
            #expect(letters != row.cells[0].lowercased())
        }
    }
}
