import Base
import MembershipWire
import Testing

@Suite("Bytes that format 5 adds for the partitions of a recipient")
struct FormatRecipientTests {
    @Test("they follow the earlier fields, and a partition that does not exist is refused")
    func bytes() throws {
        let inAll = FilteringRecipient(
            PushRecipient(
                user: FormatValues.anna, devices: [], muted: [], mentionsOnly: [], uncounted: []))
        let inTwo = FormatValues.with(inAll) {
            $0.partitions = [PartitionID(3), PartitionID(1_023)]
        }
        let answer = MembershipAnswer.filteringRecipients([inAll, inTwo])
        let earlier = inAll.encoded().array
        let parts: [[UInt8]] = [[242, 2, 0, 0, 0], earlier, [0, 0x80, 8], earlier, [0, 2, 3]]
        let start = Array(parts.joined())
        #expect(answer.encoded() == Bytes(start + [0xFB, 7]))
        #expect(try MembershipAnswer(decoding: answer.encoded()) == answer)
        #expect(throws: DecodeFailure.self) {
            try MembershipAnswer(decoding: Bytes(start + [0xFC, 7]))
        }
    }
}
