import Base
import HistoryStorage
import LogStorage
import Testing

@Suite("Writing the parts of a flush")
struct PartWritingTests {
    @Test("rests follow the steps for half of the time since the previous flush")
    func rests() {
        let bytes = Bytes([UInt8](repeating: 1, count: 300_000))
        let part = AttachmentPart(
            group: ReplicaGroupID(100), flush: 1, attachment: AttachmentID(1), offset: 0,
            bytesCount: 300_000, hash: 0)
        let previous = Instant(nanoseconds: 0)
        let at = { (milliseconds: Int) in previous + .milliseconds(milliseconds) }
        var writing = PartWriting(
            Array(repeating: (part: part, bytes: bytes), count: 4), previousFlush: previous,
            at: at(100))
        let first = writing.nextStep(at: at(100))
        #expect(writing.endOfRest(at: at(102)) == at(108))
        #expect(writing.endOfRest(at: at(140)) == at(150))
        #expect(writing.endOfRest(at: at(150)) == nil)
        let last = writing.nextStep(at: at(150))
        #expect(last.count == 3 * first.count)
        #expect(writing.isAtEnd)
    }
}
