import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Probes of the disk")
struct ProbeTests {
    /// Has lost all files, and records what is read.
    private final class Files: ListedRunFiles {
        var reads: [(file: FileName, range: Range<Int>)] = []

        func fileNames() -> [FileName] { [] }
        func byteCount(of file: FileName) -> Int { 0 }

        func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
            reads.append((file, range))
            throw UnreadableFile("no such file")
        }
    }

    @Test func `read nothing on a disk without history`() {
        var store = TestStore()
        store.store.probeDisk()
        let directives = store.store.takeDirectives()
        #expect(directives.isEmpty)
    }

    @Test func `read single bytes all over runs and parts, and report no damage`() {
        var store = TestStore.withParts()
        store.advance(from: 2, through: 3)
        var worker = store.worker
        let files = Files()
        for _ in 0..<100 {
            store.store.probeDisk()
            for case .work(let job, let work) in store.store.takeDirectives() {
                #expect(work.urgency == .reading)
                store.store.completed(job, with: worker.run(work, on: files), at: store.now)
            }
        }
        #expect(files.reads.count == 100 && Set(files.reads.map(\.range)).count > 20)
        #expect(Set(files.reads.map(\.file)) == Set(store.files.keys))
        #expect(
            files.reads.allSatisfy {
                $0.range.count == 1 && $0.range.upperBound <= store.byteCount(of: $0.file)
            })
        #expect(store.store.counts.damagedCount == 0)
    }
}
