import Base
import MessageWire
import Messages
import Testing

/// Each test begins with two pages and ten more flushed attachments of three bytes, and no bucket.
@Suite("A large group that turns a bucket on")
struct BucketListingTests {
    private static let page = BucketLedger.pagePartsCount
    private static let count = 2 * BucketLedger.pagePartsCount + 10
    private var group: TestGroup

    init() throws {
        var group = try TestGroup.current()
        group.beginFifthFormat()
        for number in 1...UInt64(Self.count) { try group.upload(AttachmentID(number), by: 1) }
        try group.restart(isFlushed: true)
        self.group = group
    }

    private var listedCount: Int? { group.machine.bucketLedger?.local.count }

    private mutating func turnOn(in format: ClusterFormat = .eighth) throws {
        group.rules.version = MachineRules.newestVersion(in: format)
        group.machine.follow(group.rules)
        _ = try group.apply(.attachment(.bucket(.turnOn(address: "s3://files/chat"))))
    }

    /// Restarts after the step, so all states pass through a snapshot.
    private mutating func take(_ step: BucketCommand.Step) throws {
        let epoch = try #require(group.machine.bucket?.epoch)
        _ = try group.apply(.attachment(.bucket(.step(step, epoch: epoch))))
        try group.restart(isFlushed: false)
        group.machine.checkInvariants()
    }

    private func nextPage() throws -> BucketCommand.Step {
        let start: AttachmentID = try #require(group.machine.bucketLedger?.firstUnlisted)
        return .list(from: start)
    }

    @Test mutating func `lists one page in each entry, and ignores a duplicate`() throws {
        try turnOn()
        #expect(listedCount == Self.page)
        let second = try nextPage()
        try take(second)
        try take(second)
        #expect(listedCount == 2 * Self.page)
        let third = try nextPage()
        try take(third)
        #expect(listedCount == Self.count && group.machine.bucketLedger?.isListing == false)
    }

    @Test mutating func `lists all at once in format 7`() throws {
        try turnOn(in: .seventh)
        #expect(listedCount == Self.count && group.machine.bucketLedger?.isListing == false)
    }

    @Test mutating func `keeps and reports all parts as local meanwhile`() throws {
        try turnOn()
        let parts = group.machine.flushedParts
        try take(.copied(Array(parts.prefix(BucketCommand.partsMaximum))))
        try take(.cool)
        try group.restart(isFlushed: true)
        #expect(listedCount == Self.page && group.machine.coldParts.isEmpty)
        #expect(group.machine.coldBytes == 0 && group.machine.flushedContents.parts == parts)
        let summary = try #require(group.machine.bucket)
        #expect(summary.localBytes == 3 * Self.count && summary.coldBytes == 0)
        let query = BucketQuery.summary(dueBy: WallTime(milliseconds: 0))
        let answer = try group.ask(.attachment(.bucket(query)))
        let waiting = BucketAnswer.summary(summary, waitingBytes: UInt64(3 * Self.count))
        #expect(answer == .attachment(.bucket(waiting)))
    }

    @Test mutating func `follows uploads and deletions meanwhile`() throws {
        try turnOn()
        let next: AttachmentID = try #require(group.machine.bucketLedger?.firstUnlisted)
        for id in [AttachmentID(1), next] {
            _ = try group.apply(.attachment(.delete(id, by: UserID(1))))
        }
        // The listing has passed the first id, and has not reached the second.
        try group.upload(AttachmentID(0x1_0000), by: 1)
        try group.upload(AttachmentID(0x1_00FF), by: 1)
        for _ in 0..<2 {
            let step = try nextPage()
            try take(step)
        }
        #expect(listedCount == Self.count && group.machine.bucketLedger?.isListing == false)
        #expect(group.machine.coldParts.isEmpty && group.machine.partsPendingDeletion.count == 2)
    }

    @Test mutating func `can turn it off meanwhile`() throws {
        try turnOn()
        _ = try group.apply(.attachment(.bucket(.turnOff)))
        try group.restart(isFlushed: true)
        #expect(group.machine.flushedContents.returnedParts.isEmpty)
        try take(.finish)
        try group.restart(isFlushed: true)
        #expect(group.machine.bucket == nil)
        #expect(group.machine.flushedContents.parts.count == Self.count)
    }
}
