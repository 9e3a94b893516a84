import Base
import Foundation
import LogStorage
import SystemIO
import Testing
import chatnode

@Suite("What a start reads of the data directory")
struct DataDirectoryTests {
    @Test("a left log is read only if the node puts it back", arguments: [nil, 7, 77] as [UInt64?])
    func leftLog(kept: UInt64?) throws {
        let folder = Folder(NSTemporaryDirectory() + "left-\(SystemRandom.seed())")
        try folder.create()
        defer {
            #expect(throws: Never.self) { try FileManager.default.removeItem(atPath: folder.path) }
        }
        let name = try #require(FileName("left-7-wal-0000000000000001"))
        try folder.replace(name.text, by: "frames")
        let stored = try StoredFiles(in: folder, keptLog: kept)
        #expect(stored.contents[name] == (kept == 7 ? "frames" : ""))
    }
}
