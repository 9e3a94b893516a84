import Base
import MessageWire
import Messages
import TestSupport
import Testing

/// Each test begins with four flushed attachments of three bytes, and a bucket that has none of
/// them.
@Suite("A group with a bucket")
struct ColdPartTests {
    private static let address = "s3://files/chat"
    private var group: TestGroup
    private let parts: [AttachmentPart]

    init() throws {
        var group = try TestGroup.current()
        group.beginFifthFormat()
        for number: UInt64 in 1...4 { try group.upload(AttachmentID(number), by: 1) }
        try group.restart(isFlushed: true)
        (self.group, parts) = (group, group.machine.flushedParts)
        try order(.turnOn(address: Self.address))
    }

    @discardableResult
    private mutating func order(_ command: BucketCommand) throws -> MessageReply {
        try group.apply(.attachment(.bucket(command)))
    }

    /// Restarts after each step, so all states pass through a snapshot.
    private mutating func take(_ steps: BucketCommand.Step...) throws {
        for step in steps {
            let epoch = try #require(group.machine.bucket?.epoch)
            try order(.step(step, epoch: epoch))
            try group.restart(isFlushed: false)
            group.machine.checkInvariants()
        }
    }

    @discardableResult
    private mutating func flush() throws -> (changes: FlushChanges, wantsSnapshot: Bool) {
        group.flush()
        let pendingFlush = try #require(group.machine.pendingFlush)
        return (
            pendingFlush.changes, group.machine.adopt(rows: pendingFlush.packRows()).wantsSnapshot
        )
    }

    private mutating func cool(_ parts: [AttachmentPart]) throws {
        try take(.copied(parts), .cool)
        try flush()
    }

    private mutating func delete(_ part: AttachmentPart) throws {
        _ = try group.apply(.attachment(.delete(part.attachment, by: UserID(1))))
    }

    private var standings: [PartStanding] { parts.map(group.machine.standing(of:)) }

    @Test mutating func `cools copied parts only at the flush that was ordered`() throws {
        try take(.copied([parts[0], parts[2]]))
        let unordered = try flush()
        #expect(unordered.changes.cooledParts.isEmpty && !group.machine.wantsFlush)
        try take(.cool)
        #expect(group.machine.wantsFlush && group.machine.flushedContents.parts == parts)
        let ordered = try flush()
        #expect(ordered.changes.cooledParts == [parts[0], parts[2]] && ordered.wantsSnapshot)
        #expect(group.machine.flushedContents.parts == [parts[1], parts[3]])
        #expect(group.machine.coldBytes == 6 && !group.machine.wantsFlush)
    }

    @Test mutating func `names only the cold parts of a requested range`() throws {
        let (id, user, size) = (AttachmentID(9), UserID(2), 100_000)
        let upload = Upload(owner: user, name: "a", type: "b", bytesCount: UInt32(12 * size))
        _ = try group.apply(.attachment(.create(id, upload, quotaBytes: 1 << 30)))
        let bytes = Bytes([UInt8](repeating: 7, count: size))
        for index in 0..<12 {
            let (start, end) = (UInt64(index * size), UInt64((index + 1) * size))
            _ = try group.apply(
                .attachment(.append(id, by: user, offset: start, bytes, chunkEnd: end)))
        }
        try flush()
        let file = group.machine.flushedParts.filter { $0.attachment == id }
        try cool(file)
        for (count, following) in [(1_000_000, 2..<10), (499_990, 2..<6), (200_000, 2..<2)] {
            let query = MessageQuery.attachment(.bytes(id, offset: 100_010, count: UInt32(count)))
            guard case .reading(let reading) = group.machine.respond(to: query.encoded()) else {
                Issue.record("the disk was not asked")
                return
            }
            let answer = try reading.run { (place) throws(FlushedPlace) in throw place }
            let cold = ColdRange(
                10..<size, of: file[1], following: Array(file[following]), at: Self.address)
            #expect(try MessageAnswer(decoding: answer) == .attachment(.cold(cold)))
        }
    }

    @Test mutating func `neither copies a part without a flush nor marks it for deletion`() throws {
        try group.upload(AttachmentID(5), by: 1)
        let open = AttachmentPart(
            group: parts[0].group, flush: parts[0].flush + 1, attachment: AttachmentID(5),
            offset: 0,
            bytesCount: 3, hash: parts[0].hash)
        try take(.copied([open]))
        #expect(group.machine.bucketLedger?.local.contains(open) == true)
        try delete(open)
        try take(.markForDeletion([open]))
        #expect(group.machine.partsPendingDeletion.isEmpty)
        try flush()
        try take(.markForDeletion([open] + parts))
        #expect(group.machine.partsPendingDeletion == [open])
    }

    @Test mutating func `keeps cold, copied and local parts pending until their second deletion`()
        throws
    {
        try cool([parts[0]])
        try take(.copied([parts[1]]))
        for part in parts[..<3] { try delete(part) }
        try take(.forget(parts), .copied([parts[2]]))
        #expect(group.machine.bucket?.pendingDeletionCount == 3)
        try take(.deleted(parts))
        #expect(group.machine.bucket?.pendingDeletionCount == 0)
        #expect(standings == [.pendingDeletion, .pendingDeletion, .pendingDeletion, .local])
        try take(.forget(parts))
        #expect(standings == [.stray, .stray, .stray, .local])
    }

    @Test mutating func `accepts the loss only of cold parts`() throws {
        try cool([parts[0]])
        try take(.lose(parts))
        #expect(standings == [.pendingDeletion, .local, .local, .local])
    }

    @Test mutating func `needs all parts again when it leaves, and cools no more`() throws {
        try cool([parts[0]])
        try take(.finish, .returned(ReplicaID(1)), .copied(parts), .cool)
        try order(.turnOff)
        let (reply, first) = (try order(.turnOn(address: Self.address)), try flush())
        #expect(reply == .refused(.notAllowed) && first.wantsSnapshot)
        #expect(first.changes.returnedParts == [parts[0]] && first.changes.cooledParts.isEmpty)
        try order(.turnOff)
        try take(.cool)
        try flush()
        #expect(group.machine.bucketLedger?.returned == [])
        #expect(group.machine.flushedContents.parts == parts && group.machine.coldBytes == 0)
        try take(.finish)
        let last = try flush()
        #expect(last.changes.bucket == nil && group.machine.bucket == nil)
    }

    @Test mutating func `refuses the steps of an earlier use of the same address`() throws {
        let epoch = try #require(group.machine.bucket?.epoch)
        try order(.turnOff)
        try flush()
        try take(.finish)
        try flush()
        let replies = try [
            order(.turnOn(address: "")), order(.turnOn(address: Self.address)),
            order(.turnOn(address: Self.address)), order(.turnOn(address: "s3://files/other")),
            order(.step(.copied(parts), epoch: epoch)),
        ]
        let refused = MessageReply.refused(.notAllowed)
        #expect(
            replies == [.refused(.invalidField("address")), .marked, .marked, refused, refused])
    }

    @Test mutating func `gives each part to one successor, whose replicas report anew`() throws {
        try cool([parts[0], parts[1]])
        try delete(parts[1])
        try order(.turnOff)
        try flush()
        try take(.returned(ReplicaID(1)))
        let ranges: [PartitionRange] = [0..<512, 512..<1_024]
        let halves = ranges.map {
            group.machine.successor(GroupShare(ReplicaGroupID(1_000), partitions: $0))
        }
        #expect(halves.flatMap(\.coldParts) == [parts[0]])
        #expect(halves.flatMap(\.partsPendingDeletion) == [parts[1]])
        for half in halves {
            half.checkInvariants()
            #expect(half.bucket?.isLeaving == true && half.bucketLedger?.returned == [])
        }
    }

    @Test mutating func `keeps only the cold parts in a restore`() throws {
        try cool([parts[0], parts[1]])
        try delete(parts[1])
        try take(.copied([parts[2]]))
        group.machine.replaceBucket(with: "s3://files/copy")
        try cool([])
        #expect(standings == [.cold, .stray, .local, .local])
        #expect(group.machine.bucket?.isClaimed == false)
        group.machine.replaceBucket(with: nil)
        #expect(group.machine.flushedContents.parts == [parts[0], parts[2], parts[3]])
    }

    @Test mutating func `lists cold parts in pages that may end within a file`() throws {
        let upload = Upload(owner: UserID(1), name: "a", type: "b", bytesCount: 7)
        for id in (UInt64(5)..<305).map({ AttachmentID($0) }) {
            _ = try group.apply(.attachment(.create(id, upload, quotaBytes: .max)))
            for offset: UInt64 in 0..<7 {
                _ = try group.apply(
                    .attachment(.append(id, by: UserID(1), offset: offset, "x", chunkEnd: 7)))
            }
        }
        try flush()
        let all = group.machine.flushedParts
        try cool(all)
        var (listed, cursor) = ([AttachmentPart](), Optional(PartCursor.start))
        while let start = cursor {
            let page = group.machine.coldPage(from: start)
            #expect(page.parts.count <= BucketCommand.partsMaximum)
            (listed, cursor) = (listed + page.parts, page.next)
        }
        #expect(listed.sorted() == all && all.count == 2_104)
    }

    @Test func `has commands that keep their bytes`() throws {
        let command = MessageCommand.attachment(.bucket(.turnOn(address: "a")))
        try CodecCheck.storedBytes(command, "09f0000100000061")
        try CodecCheck.storedBytes(BucketCommand.turnOff, "01")
        try CodecCheck.storedBytes(BucketCommand.step(.cool, epoch: 7), "02020700000000000000")
        try CodecCheck.storedBytes(
            BucketCommand.Step.list(from: AttachmentID(7)), "0a0700000000000000")
        let steps: [BucketCommand.Step] = [
            .claimed, .copied(parts), .cool, .deleted(parts), .forget(parts),
            .returned(ReplicaID(1)), .finish, .lose(parts), .markForDeletion(parts), .recopy,
            .list(from: AttachmentID(7)),
        ]
        #expect(steps.map { Int($0.encoded()[0]) } == Array(steps.indices))
    }

    @Test mutating func `answers operators`() throws {
        try cool([parts[0]])
        let cases: [(BucketQuery, BucketAnswer)] = [
            (
                .summary(dueBy: WallTime(milliseconds: 0)),
                .summary(group.machine.bucket, waitingBytes: 0)
            ),
            (.summary(dueBy: group.position.time), .summary(group.machine.bucket, waitingBytes: 9)),
            (.coldParts(from: .start), .coldParts([parts[0]], next: nil)),
            (.standings(parts), .standings([.cold, .local, .local, .local])),
        ]
        for (query, answer) in cases {
            #expect(try group.ask(.attachment(.bucket(query))) == .attachment(.bucket(answer)))
        }
    }

    @Test func `reads and writes a stored ledger the same`() throws {
        let head = "01000000610700000000000000010001010900000000000000"
        let lists = parts.map { "01\(HexDigits.encode($0.encoded()))0500000000000000" }.joined()
        let bytes = try #require(HexDigits.decode(head + lists + "010000000800000000000000"))
        let ledger = try BucketLedger(decoding: bytes)
        #expect(ledger.encoded() == bytes && ledger.address == "a" && ledger.epoch == 7)
        #expect(ledger.isLeaving && !ledger.isFlushOrdered && ledger.returnFlush == 9)
        let found = [ledger.local, ledger.copied, ledger.pendingDeletion, ledger.deleted]
        for (list, part) in zip(found, parts) { #expect(list.contains(part)) }
    }

    @Test func `recognizes only the keys that it writes`() {
        #expect(AttachmentPart(objectKey: parts[0].objectKey) == parts[0])
        for key in ["", "owner", parts[0].name, "9999/" + parts[0].name] {
            #expect(AttachmentPart(objectKey: key) == nil)
        }
    }
}
