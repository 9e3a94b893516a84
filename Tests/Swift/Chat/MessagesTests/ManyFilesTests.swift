import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    /// Stores a complete file of one part.
    mutating func upload(_ id: AttachmentID, by user: UInt64) throws {
        let upload = Upload(
            owner: UserID(user), name: "IMG_20260101.jpg", type: "image/jpeg", bytesCount: 3)
        _ = try apply(.attachment(.create(id, upload, quotaBytes: .max)))
        _ = try apply(.attachment(.append(id, by: UserID(user), offset: 0, "abc", chunkEnd: 3)))
    }
}

/// Each test begins in format 4 with 1,200 flushed attachments in messages. From format 5 on, a
/// state of that size pauses its removals for 4 s.
@Suite("A group with many files")
struct ManyFilesTests {
    private let ids = (1...1_200).map { AttachmentID(XXH64.hash(UInt64($0), seed: 1)) }
    private var group: TestGroup

    init() throws {
        group = try TestGroup.current()
        group.beginFourthFormat()
        for id in ids {
            try group.upload(id, by: 1)
            let claim = AttachmentClaim(id, for: .messages(of: TestGroup.chat))
            _ = try group.apply(.attachment(.claim(claim)))
            _ = try group.send(MessageBody(text: "look", attachments: [id.text]), nil, by: 1)
        }
        group.flush()
        group.writeRun()
    }

    private mutating func delete(_ files: Range<Int>) throws {
        for id in ids[files] { _ = try group.apply(.attachment(.delete(id, by: UserID(1)))) }
    }

    /// Flushes and restarts. Returns the number of attachment parts that the flush removes.
    private mutating func flush() throws -> Int? {
        group.flush()
        let count = group.machine.pendingFlush?.changes.removedParts.count
        try group.restart(isFlushed: false)
        return count
    }

    private func claims(since oldest: WallTime?) -> [AttachmentClaim] {
        var (all, cursor) = ([AttachmentClaim](), Optional(AttachmentID(0)))
        let end = WallTime(milliseconds: group.now + 1)
        while let start = cursor {
            let found = group.machine.claims(madeBefore: end, since: oldest, from: start)
            all += found.claims
            cursor = found.next
        }
        return all
    }

    @Test func `takes at most 250 bytes for each`() throws {
        #expect(group.machine.attachmentMemoryBytes <= 250 * ids.count)
        #expect(try group.restored().machine.attachmentMemoryBytes <= 250 * ids.count)
    }

    @Test mutating func `takes no more memory once they are cold`() throws {
        let before = group.machine.attachmentMemoryBytes
        group.beginFifthFormat()
        _ = try group.apply(.attachment(.bucket(.turnOn(address: "s3://files/chat"))))
        let epoch = try #require(group.machine.bucket?.epoch)
        for step: BucketCommand.Step in [.copied(group.machine.flushedParts), .cool] {
            _ = try group.apply(.attachment(.bucket(.step(step, epoch: epoch))))
        }
        group.flush()
        #expect(group.machine.flushedContents.parts.isEmpty)
        #expect(group.machine.attachmentMemoryBytes == before)
    }

    @Test mutating func `keeps them in the order of its snapshots while most go`() throws {
        try delete(10..<ids.count)
        let left = ids[..<10].sorted { ($0.rawValue & 255, $0) < ($1.rawValue & 255, $1) }
        #expect(claims(since: nil).filter { $0.place == .upload }.map(\.attachment) == left)
    }

    @Test mutating func `collects deletions for one snapshot from format 5 on`() throws {
        try delete(0..<1)
        #expect(try flush() == 1)
        group.beginFifthFormat()
        try delete(1..<2)
        #expect(group.machine.wantsFlush)
        #expect(try flush() == 1)
        try delete(2..<12)
        #expect(!group.machine.wantsFlush)
        #expect(try flush() == 0)
        #expect(!group.machine.wantsTick(at: WallTime(milliseconds: group.now + 3_000)))
        group.wait(seconds: 4)
        #expect(group.machine.wantsTick(at: WallTime(milliseconds: group.now)))
        _ = try group.apply(.expiry(.tick))
        #expect(group.machine.wantsFlush)
        #expect(try flush() == 10)
    }

    @Test mutating func `lets neither a purge nor an erasure wait`() throws {
        group.beginFifthFormat()
        try delete(0..<1)
        #expect(try flush() == 1)
        try delete(1..<2)
        _ = try group.apply(.purge)
        #expect(try flush() == 1)
        _ = try group.apply(.erase(UserID(1)))
        #expect(try flush() == ids.count - 2)
    }

    @Test mutating func `asks only about young claims between full sweeps`() throws {
        group.wait(seconds: 10)
        let young = AttachmentClaim(ids[7], for: .messages(of: ChatID(8)))
        _ = try group.apply(.attachment(.claim(young)))
        let asked = claims(since: WallTime(milliseconds: group.now))
        #expect(asked.filter { $0.place != .upload } == [young])
        #expect(claims(since: nil).count == 2 * ids.count + 1)
    }
}
