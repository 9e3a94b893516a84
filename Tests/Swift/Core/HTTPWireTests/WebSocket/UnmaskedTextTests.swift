import Base
import HTTPWire
import Testing

@Suite("Texts that arrive in one piece")
struct UnmaskedTextTests {
    @Test("count as held, and meet the limit of the moment at which they are read")
    func changedLimit() throws {
        var decoder = WebSocketDecoder(
            role: .server, limits: WebSocketLimits(messageBytesMaximum: 1))
        let texts: [Bytes] = ["a", "bb", "ccc"]
        decoder.append(Bytes(texts.flatMap { WebSocketEncoder.text($0, mask: 0x0102_0304).array }))
        #expect(try decoder.next() == .text("a"))
        #expect(decoder.hasPartialMessage && decoder.heldBytes == 17)
        decoder.limits.messageBytesMaximum = 2
        #expect(try decoder.next() == .text("bb"))
        #expect(throws: WebSocketFailure.self) { try decoder.next() }
        #expect(decoder.heldBytes == 0)
    }
}
