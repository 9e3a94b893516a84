import Base
import MessageWire
import Messages
import Testing

@Suite("A long history")
struct HistoryTests {
    /// Texts of different lengths, some longer than a chunk.
    private static func text(_ number: Int) -> Bytes {
        let length = number % 97 == 96 ? 90_000 : number * 37 % 600
        return Bytes([UInt8](repeating: UInt8(97 + number % 26), count: length + 1))
    }

    @Test("returns each entry as it was written")
    func readBack() throws {
        var group = try TestGroup(users: [1, 2])
        for number in 0..<1_000 {
            _ = try group.post(Self.text(number), by: 1 + UInt64(number % 2))
        }
        let copy = try group.restored()
        #expect(copy.machine.digest == group.machine.digest)
        for seq: UInt64 in [2, 3, 97, 98, 99, 500, 777, 999, 1_000, 1_001] {
            for machine in [group, copy] {
                let entries = try machine.page(of: 1, .at(SequenceNumber(seq)), limit: 1)
                let entry = try #require(entries?.first)
                #expect(entry.seq == SequenceNumber(seq))
                #expect(entry.ord == seq - 1)
                #expect(entry.body?.text == Self.text(Int(seq) - 2))
            }
        }
    }

    @Test("recognizes repeats after thousands of messages")
    func repeats() throws {
        var group = try TestGroup(users: [1, 2])
        var ids: [ClientMessageID] = []
        for number in 0..<3_000 {
            group.now += Int64(number % 50)
            ids.append(group.freshID())
            _ = try group.post(by: 1, id: ids[number])
        }
        var flushed = group
        flushed.flush()
        flushed.writeRun()
        for group in [group, try group.restored(), try flushed.restored()] {
            var group = group
            for number in stride(from: 0, to: 3_000, by: 13) {
                let posted = try group.post(by: 1, id: ids[number]).posted
                #expect(posted?.isDuplicate == true)
                #expect(posted?.seq == SequenceNumber(UInt64(number) + 2))
                // The same id of another sender is another message.
                #expect(try group.post(by: 2, id: ids[number]).posted?.isDuplicate == false)
            }
        }
    }

    @Test("does not change an earlier snapshot")
    func snapshot() throws {
        var group = try TestGroup(users: [1, 2])
        for number in 0..<300 { _ = try group.post(Self.text(number), by: 1) }
        let held = group.machine.snapshot
        let bytes = held.encode()
        for number in 0..<300 { _ = try group.post(Self.text(number), by: 2) }
        #expect(held.encode() == bytes)
        #expect(group.machine.snapshot.encode() != bytes)
    }

    @Test("is streamed with the same bytes as its decoded effects")
    func effectBytes() throws {
        var group = try TestGroup(users: [1, 2, 3])
        for number in 0..<200 {
            let body = MessageBody(
                text: Self.text(number), replyTo: number % 3 == 0 ? SequenceNumber(1) : nil,
                mentions: number % 5 == 0 ? [UserID(2)] : [],
                attachments: number % 7 == 0 ? ["a/17"] : [])
            _ = try group.post(by: 1)
            let command = MessageCommand.post(
                Post(chat: TestGroup.chat, sender: UserID(2), clientID: group.freshID(), body: body)
            )
            var changes: [AppliedChange] = []
            group.index += 1
            _ = group.machine.apply(command.encoded(), at: group.position, into: &changes)
            for item in changes {
                for here: Set<UInt64> in [[1, 2, 3], [3], []] {
                    let isHere = { (user: UserID) in here.contains(user.rawValue) }
                    var (events, writer) = ([DeliveryEvent](), ByteWriter())
                    group.machine.addEvents(of: item, where: isHere, to: &events)
                    let count = group.machine.encodeEvents(of: item, where: isHere, into: &writer)
                    #expect(count == events.count)
                    #expect(writer.take() == events.first?.encoded() ?? Bytes())
                }
            }
        }
    }
}
