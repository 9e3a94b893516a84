import Base
import ClusterNode
import Testing

@Suite struct SessionRenewalsTests {
    private func at(_ seconds: Int) -> Instant { Instant(nanoseconds: 0) + .seconds(seconds) }

    /// The end of a confirmation until 4 s, after renewals with index 10 from the leader of term 2.
    private func end(
        after times: [(sent: Int, answered: Int)], index: UInt64 = 10, term: UInt64 = 2
    ) -> Instant? {
        var renewals = SessionRenewals()
        for (sent, answered) in times {
            renewals.answered(sentAt: at(sent), in: Term(2), index: LogIndex(10), at: at(answered))
        }
        return renewals.extend(at(4), applied: (LogIndex(index), Term(term)), at: at(5))
    }

    @Test("each renewal counts from its sending, and lets the next one count")
    func chain() { #expect(end(after: [(1, 3), (2, 4), (3, 5)]) == at(7)) }

    @Test("a renewal that is answered after the confirmation has run out proves nothing")
    func late() { #expect(end(after: [(2, 4), (3, 5)]) == at(4)) }

    @Test("a renewal waits for the tree, and is void under another leader")
    func otherTree() {
        #expect(end(after: [(1, 3)], index: 9) == at(4))
        #expect(end(after: [(1, 3)], term: 3) == at(4))
    }
}
