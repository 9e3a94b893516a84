import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Attachments and purges")
struct AttachmentTests {
    private static func command(_ random: inout SeededRandom, at now: Int64) -> MessageCommand {
        let id = AttachmentID(UInt64(random.below(6)))
        let user = UserID(1 + id.rawValue % 2)
        let places: [AttachmentPlace] = [
            .upload, .messages(of: TestGroup.chat), .userPicture(user),
        ]
        let claim = AttachmentClaim(id, for: places[random.below(3)])
        switch random.below(40) {
        case 0: return .erase(user)
        case 1: return .purge
        case 2..<12:
            let upload = Upload(owner: user, name: "a", type: "b", bytesCount: 6)
            return .attachment(.create(id, upload, quotaBytes: 2 << 16))
        case 12..<28:
            let offset = UInt64(3 * random.below(2))
            return .attachment(.append(id, by: user, offset: offset, "abc", chunkEnd: offset + 3))
        case 28..<32: return .attachment(.claim(claim))
        default: return .attachment(.release([claim], madeBefore: WallTime(milliseconds: now - 3)))
        }
    }

    @Test(arguments: Workload.seeds(1...10))
    func `do not depend on restores, and their flushes leave exactly the needed files`(seed: UInt64)
        throws
    {
        var random = SeededRandom(seed: seed)
        var group = try TestGroup(users: [1, 2])
        var (restored, files, addedCount) = (group, Set<AttachmentPart>(), 0)
        for _ in 0..<300 {
            (group.now, restored.now) = (group.now + 1, group.now + 1)
            let command = Self.command(&random, at: group.now)
            #expect(try MessageCommand(decoding: command.encoded()) == command)
            #expect(try group.apply(command) == restored.apply(command))
            if random.chance(0.1) {
                group.flush()
                restored.flush()
                let changes = try #require(group.machine.pendingFlush).changes
                #expect(changes.addedParts.allSatisfy { $0.part.matches($0.bytes) })
                addedCount += changes.addedParts.count
                files = files.union(changes.addedParts.map(\.part)).subtracting(
                    changes.removedParts)
                #expect(files.sorted() == group.machine.flushedContents.parts)
                group.writeRun()
            }
            if random.chance(0.2) { restored = try restored.restored() }
        }
        #expect(addedCount > 3 && group.machine.digest == restored.machine.digest)
    }

    @Test func `change no page, and give the same bytes in one step as in two`() throws {
        var group = try TestGroup(users: [1, 2])
        for number in 2...9 {
            _ = try group.post(Bytes("text \(number)"), by: 1 + UInt64(number % 2))
        }
        _ = try group.amend(2, .edit, by: 1, text: "text edited", data: "[1]")
        var purges: [any HistoryPurge] = []
        for step in 1...2 {
            _ = try step == 1 ? group.amend(2, .delete, by: 1) : group.apply(.erase(UserID(2)))
            _ = try group.apply(.purge)
            #expect(group.machine.wantsFlush)
            group.flush()
            group.writeRun()
            purges.append(try #require(group.machine.flushedContents.purge))
        }
        group = try group.restored()
        let (page, chunks) = (try group.page(of: 1, .newest, limit: 20), group.chunks)
        var (first, second, both) = (purges[0], purges[1], purges[1])
        group.chunks = try chunks.map { try both.purged($0, cleanThrough: 0) }
        let stepwise = try chunks.map {
            try second.purged(try first.purged($0, cleanThrough: 0), cleanThrough: 1)
        }
        #expect(stepwise == group.chunks)
        #expect(try group.page(of: 1, .newest, limit: 20) == page)
        let bytes = group.chunks.flatMap(\.bytes.array)
        let left = ["2", "3", "4", "5", "edited"].filter {
            bytes.firstRange(of: Array("text \($0)".utf8)) != nil
        }
        #expect(left == ["4"])
    }
}
