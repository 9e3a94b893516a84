import Base
import Glibc
import LogStorage
import SystemIO
import Testing
import chatnode

@Suite("Directives for which the disk has no space")
struct DiskBacklogTests {
    private struct Disk {
        var backlog = DiskBacklog()
        var refused: [StorageDirective]
        var code = EDQUOT
        var done: [StorageDirective] = []

        /// Retries the backlog first, as the worker does. Returns the token that was given up.
        @discardableResult
        mutating func perform(_ directives: [StorageDirective]) throws -> StorageToken? {
            var backlog = backlog
            defer { self.backlog = backlog }
            try backlog.retry { step throws(SystemCallFailure) in try attempt(step) }
            return try backlog.perform(directives) { step throws(SystemCallFailure) in
                try attempt(step)
            }
        }

        /// Returns what is done once the disk has space again.
        mutating func recover() throws -> [StorageDirective] {
            (refused, done) = ([], [])
            try perform([])
            #expect(backlog.isEmpty)
            return done
        }

        private mutating func attempt(_ step: StorageDirective) throws(SystemCallFailure) {
            if refused.contains(step) { throw SystemCallFailure("call", code: code) }
            done.append(step)
        }
    }

    private let old = FileName(made: "old")
    private let other = FileName(made: "other")
    private let draft = FileName(made: "old.unfinished")
    private let token = StorageToken(.history, number: 1)

    @Test func `a removal is repeated, and later tokens wait for it`() throws {
        var disk = Disk(refused: [.remove(old)])
        try disk.perform([.remove(old), .remove(other), .synchronizeDirectory])
        #expect(try disk.perform([.synchronizeDirectory, .complete(token)]) == nil)
        #expect(disk.done == [.remove(other)])
        #expect(try disk.recover() == [.remove(old), .synchronizeDirectory, .complete(token)])
    }

    @Test func `no file gets the name of one whose removal waits`() throws {
        var disk = Disk(refused: [.remove(old)])
        try disk.perform([.remove(old)])
        #expect(try disk.perform([.rename(draft, to: old), .complete(token)]) == token)
        #expect(disk.done == [])
        #expect(try disk.recover() == [.remove(old)])
    }

    /// The log takes a recycled segment for a spare, also if a new spare found no space.
    @Test func `the rename of an old file is repeated, before a removal of its new name`() throws {
        let rename = StorageDirective.rename(old, to: other)
        var disk = Disk(refused: [rename])
        let maintenance = [rename, .create(draft, zeroFilledBytes: 1), .complete(token)]
        #expect(try disk.perform(maintenance) == token)
        try disk.perform([.remove(other)])
        #expect(try disk.recover() == [rename, .remove(other)])
    }

    @Test func `a file that has its name is not given up for a sync of the directory`() throws {
        var disk = Disk(refused: [.synchronizeDirectory])
        let steps = [StorageDirective.synchronizeDirectory, .complete(token)]
        #expect(try disk.perform([.rename(draft, to: old)] + steps) == nil)
        #expect(try disk.recover() == steps)
    }

    @Test func `a new file that cannot get its name is given up`() throws {
        var disk = Disk(refused: [.rename(draft, to: old)])
        #expect(try disk.perform([.rename(draft, to: old), .complete(token)]) == token)
        #expect(try disk.recover() == [])
    }

    @Test func `another failure is not repeated`() {
        var disk = Disk(refused: [.remove(old)], code: EIO)
        #expect(throws: SystemCallFailure.self) { try disk.perform([.remove(old)]) }
        #expect(disk.backlog.isEmpty)
    }
}
