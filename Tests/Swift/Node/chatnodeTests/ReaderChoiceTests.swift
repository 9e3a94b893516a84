import Base
import ClusterNode
import Testing
import chatnode

@Suite("Which thread reads history files")
struct ReaderChoiceTests {
    private let start = Instant(nanoseconds: 0)
    private let sharingEnd = Instant(nanoseconds: 0) + ReaderChoice.sharingTime

    /// Begins a read for each number, and returns their readers.
    private func begin(
        _ reads: ClosedRange<UInt64>, in choice: inout ReaderChoice, at now: Instant
    ) -> [Int] {
        var readers: [Int] = []
        for number in reads { readers.append(choice.assign(WorkID(number), at: now)) }
        return readers
    }

    @Test("Reads share an idle reader until the sharing time of the first one ends")
    func sharing() {
        var choice = ReaderChoice(readersCount: 2)
        let lastMoment = Instant(nanoseconds: sharingEnd.nanoseconds - 1)
        #expect(begin(1...2, in: &choice, at: start) == [0, 0])
        #expect(begin(3...3, in: &choice, at: lastMoment) == [0])
        #expect(begin(4...5, in: &choice, at: sharingEnd) == [1, 1])
    }

    @Test("At most 8 reads share a reader, and further ones share the next idle reader")
    func sharersMaximum() {
        var choice = ReaderChoice(readersCount: 3)
        #expect(begin(1...8, in: &choice, at: start) == [0, 0, 0, 0, 0, 0, 0, 0])
        #expect(begin(9...10, in: &choice, at: start) == [1, 1])
    }

    @Test("A later read goes to the least loaded reader")
    func leastLoaded() {
        var choice = ReaderChoice(readersCount: 3)
        let second = sharingEnd + ReaderChoice.sharingTime
        let third = second + ReaderChoice.sharingTime
        #expect(begin(1...3, in: &choice, at: start) == [0, 0, 0])
        #expect(begin(4...4, in: &choice, at: sharingEnd) == [1])
        #expect(begin(5...6, in: &choice, at: second) == [2, 2])
        #expect(begin(7...7, in: &choice, at: third) == [1])
    }

    @Test("A reader that was busy already is not shared")
    func busyReader() {
        var choice = ReaderChoice(readersCount: 2)
        let later = sharingEnd + ReaderChoice.sharingTime
        #expect(begin(1...1, in: &choice, at: start) == [0])
        #expect(begin(2...2, in: &choice, at: sharingEnd) == [1])
        #expect(begin(3...6, in: &choice, at: later) == [0, 1, 0, 1])
    }

    @Test("A finished read frees its place once, and other work frees none")
    func finishedRead() {
        var choice = ReaderChoice(readersCount: 2)
        _ = begin(1...8, in: &choice, at: start)
        choice.finished(WorkID(3))
        choice.finished(WorkID(3))
        choice.finished(WorkID(99))
        #expect(begin(9...10, in: &choice, at: start) == [0, 1])
    }

    @Test("A reader whose reads have finished is idle, and is shared again")
    func idleAgain() {
        var choice = ReaderChoice(readersCount: 2)
        let later = sharingEnd + ReaderChoice.sharingTime
        #expect(begin(1...1, in: &choice, at: start) == [0])
        #expect(begin(2...2, in: &choice, at: sharingEnd) == [1])
        choice.finished(WorkID(2))
        #expect(begin(3...5, in: &choice, at: later) == [1, 1, 1])
    }
}
