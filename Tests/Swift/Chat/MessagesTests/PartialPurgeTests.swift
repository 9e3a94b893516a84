import Base
import ChatTypes
import MessageWire
import Messages
import Settings
import Testing

/// Each test begins in format 4, with a lasting message in flush 1. Later messages last a minute.
@Suite("The runs that a purge rewrites")
struct PartialPurgeTests {
    private var group: TestGroup

    init() throws {
        group = try TestGroup.current()
        group.beginFourthFormat()
        _ = try group.post("lasting", by: 1)
        try group.setExpiry(seconds: 60)
        try group.restart(isFlushed: true)
    }

    /// Flushes a message, and purges it with a second flush, as a leader would.
    private mutating func expireMessage() throws {
        _ = try group.post("ferry", by: 1)
        try group.restart(isFlushed: true)
        group.wait(seconds: 60)
        let order = ExpiryOrder(through: WallTime(milliseconds: group.now), graceSeconds: 1)
        let isPartial: Bool = group.rules.format >= .fifth
        _ = try group.apply(.expiry(isPartial ? .purgeExpired(order) : .purge(order)))
        try group.restart(isFlushed: false)
        #expect(group.machine.wantsFlush && group.machine.firstUnpurgedExpiry == nil)
        try group.restart(isFlushed: true)
    }

    private func lowestFlush(after flush: UInt64 = 0) -> UInt64? {
        group.machine.flushedContents.purge?.lowestFlush(ofPurgesAfter: flush)
    }

    /// Flush 2 begins a full purge, and flush 4 a partial purge from flush 3 on.
    private mutating func purgeFullyThenPartly() throws {
        group.beginFifthFormat()
        _ = try group.amend(2, .delete, by: 1)
        try group.purge()
        try expireMessage()
    }

    @Test mutating func `begin with the oldest expired message`() throws {
        group.beginFifthFormat()
        for _ in 1...2 { try expireMessage() }
        #expect(lowestFlush() == 2 && lowestFlush(after: 2) == 2 && lowestFlush(after: 3) == 4)
    }

    @Test mutating func `are all for messages of format 4`() throws {
        try expireMessage()
        #expect(lowestFlush() == 0)
        _ = try group.post("tram", by: 1)
        group.beginFifthFormat()
        try expireMessage()
        #expect(lowestFlush(after: 3) == 0)
    }

    @Test mutating func `are all under a retention`() throws {
        group.beginFifthFormat()
        group.setRetention(seconds: 30)
        try expireMessage()
        #expect(lowestFlush() == 0)
    }

    @Test mutating func `are all for a deletion, which outlasts a partial purge`() throws {
        group.beginFifthFormat()
        _ = try group.amend(2, .delete, by: 1)
        let since = try #require(group.machine.unpurgedSince)
        try expireMessage()
        #expect(lowestFlush() == 2 && group.machine.unpurgedSince == since)
        try group.purge()
        #expect(lowestFlush(after: 3) == 0 && group.machine.unpurgedSince == nil)
    }

    @Test mutating func `include no earlier one for a deleted upload`() throws {
        group.beginFifthFormat()
        for deletesText in [false, true] {
            try group.upload(AttachmentID(5), by: 1)
            _ = try group.apply(.attachment(.delete(AttachmentID(5), by: UserID(1))))
            if deletesText { _ = try group.amend(2, .delete, by: 1) }
            try group.restart(isFlushed: false)
            try group.purge()
            #expect(lowestFlush() == (deletesText ? 0 : 2) && group.machine.unpurgedSince == nil)
        }
    }

    @Test mutating func `include those that have missed a full purge`() throws {
        try purgeFullyThenPartly()
        #expect(lowestFlush() == 0 && lowestFlush(after: 2) == 3)
    }

    @Test mutating func `keep their bytes in a snapshot of format 5`() throws {
        try purgeFullyThenPartly()
        try group.upload(AttachmentID(5), by: 1)
        try group.restart(isFlushed: true)
        _ = try group.post("tram", by: 1)
        _ = try group.apply(.attachment(.delete(AttachmentID(5), by: UserID(1))))
        let pause = [group.now, group.now + 1_000].flatMap {
            WallTime(milliseconds: $0).encoded().array
        }
        try group.restart(isFlushed: true)
        let flagsAndGeneration: [UInt8] = [0xF0, 4, 0, 0, 0, 0, 0, 0, 0]
        let extents: [UInt8] = [2, 2, 0, 4, 3]
        let lowestFlushesOfDays: [UInt8] = [6]
        let expected = Array([flagsAndGeneration, extents, lowestFlushesOfDays, pause].joined())
        #expect(group.machine.snapshot.encode().array.firstRange(of: expected) != nil)
    }
}
