import Base
import ChatWire
import Testing

@Suite("A page that is written without its entries' frames")
struct EncodedPageTests {
    @Test(arguments: ["a", "\"", "\\", "\n", "\u{0}", "\u{1F}", " ", "\u{7F}", "¢", "ܐ", "👍"])
    func `has the same bytes, wherever a text has this character`(character: String) {
        for count in 0..<40 {
            for place in 0...count {
                let text =
                    String(repeating: "x", count: place) + character
                    + String(repeating: "y", count: count - place)
                let plain = PlainEntry(
                    chat: ChatID(1), seq: SequenceNumber(2), ord: 1,
                    time: WallTime(milliseconds: 3),
                    from: UserID(4), message: (ClientMessageID(high: 5, low: 6), Bytes(text), 7))
                var frame = EntryFrame(
                    chat: plain.chat, seq: plain.seq, ord: plain.ord, time: plain.time,
                    from: plain.from, kind: .message)
                (frame.clientID, frame.text, frame.digest) = (
                    plain.clientID, plain.text, plain.digest
                )
                let page = EntryPage(entries: [frame, frame], head: plain.seq)
                let written = page.encoded(reserving: 0) { json in
                    for _ in page.entries { json.value(plain) }
                }
                var writer = ByteWriter()
                ServerFrame.writeOK(id: .number(9), page: written, into: &writer)
                #expect(written == page.encoded())
                #expect(writer.take() == ServerFrame.ok(id: .number(9), .page(page)).encoded())
            }
        }
    }
}
