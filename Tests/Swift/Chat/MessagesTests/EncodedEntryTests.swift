import Base
import MessageWire
import Testing

@Suite("An encoded entry")
struct EncodedEntryTests {
    private func message(_ details: [EntryDetail]) -> ChatEntry {
        var entry = ChatEntry(
            seq: SequenceNumber(3), ord: 2, time: WallTime(milliseconds: 17), from: UserID(4),
            kind: .message, clientID: ClientMessageID(high: 5, low: 6),
            body: MessageBody(text: "ferry"), digest: 7)
        entry.details = details
        return entry
    }

    @Test func `has the bytes of the entry`() throws {
        var values = RandomValues(seed: 40)
        for _ in 0..<2_000 {
            let entry = values.entry()
            let encoded = try EncodedEntry(decoding: entry.encoded())
            #expect(encoded.decoded == entry && encoded.encoded() == entry.encoded())
            #expect(
                (encoded.time, encoded.from, encoded.kind) == (entry.time, entry.from, entry.kind))
        }
    }

    @Test func `is plain only if readers see nothing but its text`() {
        #expect(EncodedEntry(message([])).plainMessage?.text == "ferry")
        #expect(EncodedEntry(message([.source("m1")])).plainMessage?.text == "ferry")
        #expect(EncodedEntry(message([.type("m1")])).plainMessage == nil)
        #expect(EncodedEntry(message([.source("m1"), .deleted])).plainMessage == nil)
    }

    @Test(arguments: [[], [EntryDetail.source("m1")]], [false, true])
    func `accepts the same cut and flipped bytes as the entry`(
        details: [EntryDetail], isReply: Bool
    ) throws {
        var sample = message(details)
        if isReply {
            let (first, streak) = (SequenceNumber(2), try ReplyStreak(decoding: Bytes([8, 7])))
            sample.body?.replyTo = first
            sample.details = [.thread(first)] + details + [.streak(streak)]
            #expect(EncodedEntry(sample).plainReply?.text == "ferry")
        }
        let whole = sample.encoded().array
        let flipped = (0..<8 * whole.count).map { bit in
            var bytes = whole
            bytes[bit / 8] ^= 1 << (bit % 8)
            return bytes
        }
        for bytes in flipped + whole.indices.map({ Array(whole[..<$0]) }) {
            switch Result(catching: { try ChatEntry(decoding: Bytes(bytes)) }) {
            case .success(let entry):
                let encoded = try EncodedEntry(decoding: Bytes(bytes))
                #expect(encoded.decoded == entry)
                #expect(encoded.plainMessage == nil || entry.body?.isPlain == true)
            case .failure:
                #expect(throws: DecodeFailure.self) { try EncodedEntry(decoding: Bytes(bytes)) }
            }
        }
    }
}
