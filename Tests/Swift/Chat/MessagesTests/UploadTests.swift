import Base
import MessageWire
import Messages
import Testing

/// Each test begins with a complete file of user 1.
@Suite("Uploads and their holds")
struct UploadTests {
    private static let file = AttachmentID(5)
    private static let owner = UserID(1)
    private static let quotaBytes: UInt64 = 300 << 16

    private var group: TestGroup

    init() throws {
        let rules = MachineRules(version: MachineRules.newestVersion(in: .third))
        group = TestGroup(following: rules)
        try create(Self.file)
        try apply(.append(Self.file, by: Self.owner, offset: 0, "abc", chunkEnd: 3))
    }

    @discardableResult
    private mutating func apply(_ command: AttachmentCommand) throws -> MessageReply {
        group.now += 1
        return try group.apply(.attachment(command))
    }

    @discardableResult
    private mutating func create(_ id: AttachmentID) throws -> MessageReply {
        let upload = Upload(owner: Self.owner, name: "a", type: "b/c", bytesCount: 3)
        return try apply(.create(id, upload, quotaBytes: Self.quotaBytes))
    }

    private static func hold(_ ticket: UInt64, for chat: UInt64) -> AttachmentHold {
        AttachmentHold(
            AttachmentClaim(file, for: .messages(of: ChatID(chat))), ticket: HoldTicket(ticket))
    }

    /// Releases what a sweep would if no place used the file. Returns whether the file is left.
    private mutating func sweep(madeBefore milliseconds: Int64) throws -> Bool {
        group = try group.restored()
        let end = WallTime(milliseconds: milliseconds)
        let old = group.machine.claims(madeBefore: end, from: AttachmentID(0)).claims
        try apply(.release(old, madeBefore: end))
        return group.machine.attachmentsCount == 1
    }

    private func list(before place: UploadPlace? = nil) throws -> UploadList {
        let answer = try group.ask(.attachment(.uploads(of: Self.owner, before: place)))
        var found: UploadList?
        if case .attachment(.uploads(let list)) = answer { found = list }
        return try #require(found)
    }

    @Test mutating func `a withdrawn hold does not prolong the file's life`() throws {
        let later = group.now + 1
        try apply(.hold(Self.hold(1, for: 7)))
        try apply(.withdraw(Self.hold(1, for: 7)))
        #expect(try !sweep(madeBefore: later))
    }

    @Test mutating func `a hold keeps the file while another call is refused`() throws {
        let later = group.now + 1
        for ticket: UInt64 in [1, 2, 2] { try apply(.hold(Self.hold(ticket, for: 7))) }
        for _ in 1...2 { try apply(.withdraw(Self.hold(2, for: 7))) }
        #expect(try sweep(madeBefore: later))
        #expect(try !sweep(madeBefore: group.now))
    }

    @Test mutating func `a withdrawal spares the claim of an accepted call`() throws {
        let later = group.now + 1
        for ticket: UInt64 in [1, 2] { try apply(.hold(Self.hold(ticket, for: 7))) }
        try apply(.claim(Self.hold(1, for: 7).claim))
        try apply(.withdraw(Self.hold(2, for: 7)))
        #expect(try sweep(madeBefore: later))
    }

    @Test mutating func `a hold that nobody settles keeps an expired file only for seconds`() throws
    {
        let hold = Self.hold(1, for: 7)
        try apply(.hold(hold))
        for (seconds, isKept): (Int64, Bool) in [(10, true), (10, false)] {
            group.wait(seconds: seconds)
            let order = ExpiryOrder(through: WallTime(milliseconds: group.now), graceSeconds: 0)
            let reply = try group.apply(
                .expiry(.releaseFiles(ExpiredFiles([hold.claim], by: order))))
            #expect((reply == .marked) == !isKept)
            #expect(group.machine.attachmentsCount == (isKept ? 1 : 0))
        }
    }

    @Test mutating func `refused calls leave all 255 uses`() throws {
        for chat: UInt64 in 1_000..<1_600 {
            #expect(try apply(.hold(Self.hold(chat, for: chat))) == .marked)
            try apply(.withdraw(Self.hold(chat, for: chat)))
        }
        for chat: UInt64 in 1...255 {
            #expect(try apply(.hold(Self.hold(chat, for: chat))) == .marked)
            if chat.isMultiple(of: 2) { try apply(.claim(Self.hold(chat, for: chat).claim)) }
        }
        #expect(try apply(.hold(Self.hold(256, for: 256))) == .refused(.tooManyClaims))
    }

    @Test mutating func `holds of one place have a bound`() throws {
        for ticket in 1...UInt64(AttachmentHold.countMaximum) {
            #expect(try apply(.hold(Self.hold(ticket, for: 7))) == .marked)
        }
        #expect(try apply(.hold(Self.hold(0, for: 7))) == .refused(.tooManyClaims))
    }

    @Test mutating func `the list has each upload once, the newest first`() throws {
        let ids = (1...250).map { AttachmentID(UInt64(1_000 + $0 * 37 % 251)) }
        for id in ids { try create(id) }
        group = try group.restored()
        var pages = [try list()]
        // The cursor outlives the upload that it names.
        try apply(.delete(try #require(pages[0].next).attachment, by: Self.owner))
        while let next = pages.last?.next { pages.append(try list(before: next)) }
        #expect(pages.map(\.rows.count) == [100, 100, 51])
        #expect(pages.flatMap(\.rows).map(\.attachment) == ids.reversed() + [Self.file])
        #expect(pages.map(\.usedBytes) == [251 << 16, 250 << 16, 250 << 16])
        #expect(pages[2].rows.last?.time == WallTime(milliseconds: TestGroup.start + 1))
    }

    @Test mutating func `only the owner deletes, and a purge follows`() throws {
        #expect(try apply(.delete(Self.file, by: UserID(2))) == .refused(.attachmentMissing))
        #expect(group.machine.unpurgedSince == nil)
        for _ in 1...2 { #expect(try apply(.delete(Self.file, by: Self.owner)) == .marked) }
        #expect(try list() == UploadList(rows: [], usedBytes: 0, next: nil))
        #expect(try group.restored().machine.unpurgedSince != nil)
        #expect(try apply(.hold(Self.hold(1, for: 7))) == .refused(.attachmentMissing))
    }
}

extension TestGroup {
    fileprivate init(following rules: MachineRules) {
        self.rules = rules
        machine = MessageMachine(group: ReplicaGroupID(1))
    }
}
