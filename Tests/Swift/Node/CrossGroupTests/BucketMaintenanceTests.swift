import Base
import CrossGroup
import MessageWire
import Messages
import Settings
import Testing

/// A leader with one group, and a bucket in memory. Each test begins with 100 unflushed files.
@Suite("The maintenance of a bucket")
struct BucketMaintenanceTests {
    private static let content: Bytes = "abc"
    private var maintenance = BucketMaintenance()
    private var machine = MessageMachine(group: ReplicaGroupID(100))
    private var settings = BucketSettings()
    private var objects: [String: Bytes] = ["owner": "us"]
    /// A result replaces the request's effect.
    private var fault: @Sendable (ObjectRequest.Action) -> ObjectResult? = { _ in nil }
    private var unreadable: AttachmentID?
    /// The keys for which the bucket announces an expiry.
    private var expires: @Sendable (String) -> Bool = { _ in false }
    private var lostPart: AttachmentPart?
    /// Further led groups, which have no files.
    private var otherGroups: [MessageMachine] = []
    private var ownerReadsCount = 0
    private var writesFlushes = true
    private var mayDelete = true
    private var writesCount = 0
    private var seconds: Int64 = 0
    private var index: UInt64 = 0
    private var format = ClusterFormat.fifth

    init() {
        (settings.after, settings.coolingInterval) = (.zero, .seconds(100))
        (settings.secondDeletionDelay, settings.probeInterval) = (.seconds(200), .seconds(10))
        apply(.bucket(.turnOn(address: "s3://files/chat")))
        upload(1...100)
    }

    private var now: Moment {
        Moment(
            monotonic: Instant(nanoseconds: 0) + .seconds(seconds),
            wall: WallTime(milliseconds: 1_000_000 + seconds * 1_000))
    }

    private var given: BucketMaintenance.Circumstances {
        var given = BucketMaintenance.Circumstances(owner: "us", settings)
        (given.mayDelete, given.lostPart) = (mayDelete, lostPart)
        return given
    }

    private var isCritical: Bool { maintenance.reports.contains(where: \.isCritical) }
    private var coldCount: Int { machine.coldParts.count }
    private var failure: String { maintenance.reports.first?.failure ?? "" }

    private mutating func apply(_ command: AttachmentCommand) {
        index += 1
        let rules = MachineRules(version: MachineRules.newestVersion(in: format))
        let position = AppliedPosition(index: LogIndex(index), time: now.wall, rules: rules)
        var effects: [AppliedChange] = []
        _ = machine.apply(
            MessageCommand.attachment(command).encoded(), at: position, into: &effects)
        guard machine.wantsFlush else { return }
        _ = machine.apply(machine.flushCommand(stamp: index), at: position, into: &effects)
        if writesFlushes { writeFlush() }
    }

    private mutating func writeFlush() {
        if let rows = machine.pendingFlush?.packRows() { _ = machine.adopt(rows: rows) }
    }

    private mutating func upload(_ numbers: ClosedRange<UInt64>) {
        let upload = Upload(owner: UserID(1), name: "a", type: "b", bytesCount: 3)
        for id in numbers.map({ AttachmentID($0) }) {
            apply(.create(id, upload, quotaBytes: .max))
            apply(.append(id, by: UserID(1), offset: 0, Self.content, chunkEnd: 3))
        }
    }

    private mutating func perform(_ action: ObjectRequest.Action) -> ObjectResult {
        if let result = fault(action) { return result }
        switch action {
        case .read(let key): return objects[key].map { .bytes($0) } ?? .missing
        case .writeIfAbsent(let key, _) where objects[key] != nil: return .exists
        case .write(let key, let bytes), .writeIfAbsent(let key, let bytes):
            objects[key] = bytes
            writesCount += 1
        case .delete(let key): objects[key] = nil
        case .list: Issue.record("a leader relies on a listing")
        }
        return .done
    }

    private mutating func carryOut(_ directive: BucketMaintenance.Directive) -> (
        BucketMaintenance.Event, BucketMaintenance.Ticket
    )? {
        switch directive {
        case .request(let request, let ticket):
            let key = if case .read(let key) = request.action { key } else { "" }
            if key == "owner" { ownerReadsCount += 1 }
            return (
                .answered(perform(request.action), expiry: expires(key) ? "in May" : nil), ticket
            )
        case .load(let part, _, let ticket):
            let hasFile =
                part.attachment != unreadable && part.flush != machine.pendingFlush?.flush.number
            return (.loaded(hasFile ? Self.content : Bytes()), ticket)
        case .propose(let command, _, let ticket):
            apply(.bucket(command))
            return ticket.map { (.proposed(isApplied: true), $0) }
        case .observe: return nil
        }
    }

    private mutating func advance() -> [BucketMaintenance.Directive] {
        var directives: [BucketMaintenance.Directive] = []
        maintenance.advance([machine] + otherGroups, given, at: now, into: &directives)
        return directives
    }

    private mutating func pass(seconds count: Int) {
        for _ in 0..<count {
            seconds += 1
            finish(advance())
        }
    }

    /// Carries out the directives, and all that follow from them.
    private mutating func finish(_ directives: [BucketMaintenance.Directive]) {
        var queue = directives
        while !queue.isEmpty {
            #expect(queue.count <= BucketSettings.maintenanceRequestsMaximum)
            guard let (event, ticket) = carryOut(queue.removeFirst()) else { continue }
            maintenance.handle(
                event, for: ticket, mayDelete: mayDelete, at: now.monotonic, into: &queue)
            if maintenance.isIdle { queue += advance() }
        }
    }

    /// Leaves 99 parts copied, and none cold.
    private mutating func copyAllButTheFirst() {
        apply(.bucket(.step(.cool, epoch: machine.bucket?.epoch ?? 0)))
        let write = ObjectRequest.Action.write(key: machine.flushedParts[0].objectKey, Self.content)
        fault = { $0 == write ? .failure("refused") : nil }
        pass(seconds: 20)
        #expect(machine.bucketLedger?.copied.count == 99 && coldCount == 0)
    }

    @Test mutating func `lists a page in each call, and a new leader goes on from there`() {
        (machine, format) = (MessageMachine(group: ReplicaGroupID(100)), .eighth)
        let count = 2 * BucketLedger.pagePartsCount + 1
        upload(1...UInt64(count))
        apply(.bucket(.turnOn(address: "s3://files/chat")))
        for directive in advance() { _ = carryOut(directive) }
        #expect(machine.bucketLedger?.local.count == count - 1 && writesCount == 0)
        maintenance = BucketMaintenance()
        pass(seconds: 400)
        #expect(coldCount == count && writesCount == count)
    }

    @Test mutating func `flushes a quiet group, and moves only what is old enough`() {
        settings.after = .seconds(50)
        pass(seconds: 40)
        #expect(writesCount == 0 && machine.lastFlush.number == 0)
        upload(101...101)
        pass(seconds: 30)
        #expect(coldCount == 100 && writesCount == 100 && machine.lastFlush.number == 2)
        pass(seconds: 80)
        #expect(coldCount == 100 && maintenance.reports.map(\.waitingBytes) == [3])
        pass(seconds: 20)
        #expect(coldCount == 101 && failure.isEmpty)
    }

    @Test mutating func `waits until the files of a flush are written`() {
        writesFlushes = false
        pass(seconds: 3)
        #expect(machine.lastFlush.number == 1 && failure.isEmpty)
        writesFlushes = true
        writeFlush()
        pass(seconds: 2)
        #expect(coldCount == 100)
    }

    @Test mutating func `reports a day without progress, although no request has failed`() {
        writesFlushes = false
        pass(seconds: 3)
        seconds += 24 * 60 * 60
        pass(seconds: 1)
        #expect(failure.isEmpty)
        pass(seconds: 100)
        #expect(failure == "no part has moved into the bucket for a day")
    }

    @Test(arguments: [ObjectResult.missing, .bytes("abd"), .failure("timeout")])
    mutating func `neither cools nor cleans up what it cannot read back`(result: ObjectResult) {
        fault = { if case .read(let key) = $0, key != "owner" { result } else { nil } }
        pass(seconds: 120)
        #expect(coldCount == 0 && objects.count == 101 && !failure.isEmpty)
        fault = { _ in nil }
        pass(seconds: 10)
        #expect(coldCount == 100 && failure.isEmpty)
    }

    @Test(arguments: [nil, "them"] as [Bytes?])
    mutating func `changes nothing in a prefix that it does not own`(owner: Bytes?) {
        pass(seconds: 2)
        objects["owner"] = owner
        let before = objects
        upload(101...101)
        apply(.delete(AttachmentID(1), by: UserID(1)))
        pass(seconds: 120)
        #expect(objects == before && coldCount == 99 && failure.hasPrefix("s3://files/chat/owner"))
    }

    @Test(arguments: [nil, "them"] as [Bytes?])
    mutating func `claims a restored prefix unless another cluster was first`(owner: Bytes?) {
        machine.replaceBucket(with: "s3://files/copy")
        objects["owner"] = owner
        pass(seconds: 2)
        let expected: Bytes = owner ?? "us"
        #expect(objects["owner"] == expected && coldCount == (owner == nil ? 100 : 0))
    }

    @Test mutating func `skips a part that no replica has, until it is back`() {
        unreadable = AttachmentID(7)
        pass(seconds: 2)
        #expect(coldCount == 99 && failure.hasPrefix("no replica"))
        unreadable = nil
        pass(seconds: 105)
        #expect(coldCount == 100 && failure.isEmpty)
    }

    @Test mutating func `cools the others beside a part that always fails`() {
        copyAllButTheFirst()
        pass(seconds: 90)
        #expect(coldCount == 99 && failure == "refused")
    }

    @Test mutating func `repeats no copy under a new leader`() {
        copyAllButTheFirst()
        (maintenance, fault) = (BucketMaintenance(), { _ in nil })
        pass(seconds: 2)
        #expect(coldCount == 100 && writesCount == 100)
    }

    @Test mutating func `copies again after the prefix was emptied`() {
        copyAllButTheFirst()
        (objects, fault) = ([:], { _ in nil })
        pass(seconds: 10)
        objects["owner"] = "us"
        pass(seconds: 10)
        #expect(coldCount == 100 && objects.count == 101)
    }

    @Test mutating func `copies again after a lost bucket was replaced`() {
        copyAllButTheFirst()
        fault = { _ in .failure("no such bucket") }
        pass(seconds: 15)
        (objects, fault) = (["owner": "us"], { _ in nil })
        pass(seconds: 15)
        #expect(coldCount == 100 && objects.count == 101)
    }

    @Test mutating func `deletes after a backup, and again after a late write`() throws {
        pass(seconds: 2)
        let part = try #require(machine.coldParts.first)
        mayDelete = false
        apply(.delete(part.attachment, by: UserID(1)))
        pass(seconds: 10)
        #expect(objects[part.objectKey] != nil)
        mayDelete = true
        pass(seconds: 1)
        #expect(objects[part.objectKey] == nil && machine.bucket?.pendingDeletionCount == 0)
        pass(seconds: 195)
        objects[part.objectKey] = Self.content
        pass(seconds: 70)
        #expect(objects.count == 100 && machine.partsPendingDeletion.isEmpty)
    }

    @Test mutating func `stops a batch of deletions when a backup begins`() throws {
        pass(seconds: 2)
        let part = try #require(machine.coldParts.first)
        apply(.delete(part.attachment, by: UserID(1)))
        seconds += 1
        let queue = advance()
        try #require(!queue.isEmpty)
        var undisturbed = self
        undisturbed.finish(queue)
        #expect(undisturbed.objects[part.objectKey] == nil)
        mayDelete = false
        finish(queue)
        #expect(objects[part.objectKey] == Self.content)
    }

    @Test mutating func `reports expired objects until they are back`() {
        pass(seconds: 2)
        let all = objects
        objects = ["owner": "us"]
        pass(seconds: 11)
        #expect(failure.hasSuffix("is missing"))
        objects = all
        pass(seconds: 6)
        #expect(failure.isEmpty)
    }

    @Test(arguments: [ObjectResult.missing, .bytes("abd"), .failure("archived")], [false, true])
    mutating func `cools nothing beside bad objects`(result: ObjectResult, isNewLeader: Bool) {
        settings.probeInterval = .seconds(86_400)
        pass(seconds: 2)
        let reads = machine.coldParts.map { ObjectRequest.Action.read(key: $0.objectKey) }
        fault = { reads.contains($0) ? result : nil }
        if isNewLeader { maintenance = BucketMaintenance() }
        upload(101...101)
        pass(seconds: 220)
        #expect(coldCount == 100 && isCritical == (result != .failure("archived")))
        // The bucket also loses whatever was copied meanwhile.
        objects = objects.filter { $0.key == "owner" || reads.contains(.read(key: $0.key)) }
        fault = { _ in nil }
        pass(seconds: 110)
        #expect(coldCount == 101 && objects.count == 102 && failure.isEmpty && !isCritical)
    }

    @Test(arguments: [false, true])
    mutating func `only deletes while a rule expires objects`(sparesOwner: Bool) {
        pass(seconds: 2)
        expires = { $0 != "owner" || !sparesOwner }
        upload(101...101)
        apply(.delete(AttachmentID(1), by: UserID(1)))
        pass(seconds: 120)
        #expect(
            coldCount == 99 && objects.count == 100 && failure.hasSuffix("in May") && isCritical)
        expires = { _ in false }
        pass(seconds: 10)
        #expect(coldCount == 100 && failure.isEmpty)
    }

    @Test mutating func `does not keep writing objects that would expire`() {
        expires = { $0 != "owner" }
        pass(seconds: 60)
        #expect(
            coldCount == 0 && writesCount == BucketSettings.maintenanceRequestsMaximum
                && !isCritical)
    }

    @Test mutating func `keeps the finding of a download until its attachment ends`() throws {
        settings.probeInterval = .seconds(86_400)
        pass(seconds: 2)
        let part = try #require(machine.coldParts.last)
        (objects[part.objectKey], lostPart) = (nil, part)
        pass(seconds: 1)
        lostPart = nil
        upload(101...101)
        pass(seconds: 120)
        #expect(coldCount == 100 && maintenance.reports.map(\.failedPart) == [part] && isCritical)
        apply(.delete(part.attachment, by: UserID(1)))
        pass(seconds: 10)
        #expect(machine.bucket?.localBytes == 0 && failure.isEmpty)
    }

    @Test mutating func `probes once in an interval, and takes its groups in turn`() {
        pass(seconds: 2)
        let first = machine
        for number: UInt32 in 101...103 {
            machine = MessageMachine(group: ReplicaGroupID(number))
            apply(.bucket(.turnOn(address: "s3://files/chat")))
            otherGroups.append(machine)
        }
        (machine, objects, ownerReadsCount) = (first, ["owner": "us"], 0)
        pass(seconds: 30)
        #expect(ownerReadsCount == 3 && failure.isEmpty)
        pass(seconds: 10)
        #expect(failure.hasSuffix("is missing"))
    }

    @Test mutating func `drops its batch when it no longer leads`() throws {
        let begun = advance()
        let answer = carryOut(try #require(begun.first))
        let (event, ticket) = try #require(answer)
        var later: [BucketMaintenance.Directive] = []
        maintenance.advance([], given, at: now, into: &later)
        maintenance.handle(event, for: ticket, mayDelete: true, at: now.monotonic, into: &later)
        #expect(later.isEmpty && maintenance.reports.isEmpty)
    }
}
