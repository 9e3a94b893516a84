import Base
import HTTPWire
import Testing

@Suite("Damaged HTTP streams")
struct HTTPFuzzTests {
    @Test("damaged requests never stop the decoder, and decode the same however they are split")
    func flippedRequests() {
        var random = SeededRandom(seed: 9_112)
        for _ in 0..<4_000 {
            let stream = mutated(HTTPRequestDecoderTests.mixed, &random)
            let whole = requests(in: stream)
            let cut = random.below(stream.count + 1)
            #expect(requests(in: stream, cutAt: [cut]) == whole)
        }
    }

    @Test("damaged responses never stop the decoder, and decode the same however they are split")
    func flippedResponses() {
        var random = SeededRandom(seed: 9_113)
        for _ in 0..<4_000 {
            let stream = mutated(HTTPResponseTests.stream, &random)
            let whole = responses(in: stream)
            let cut = random.below(stream.count + 1)
            #expect(responses(in: stream, cutAt: [cut]) == whole)
        }
    }

    @Test("every decoded request can be encoded and decoded again")
    func reencoded() {
        var random = SeededRandom(seed: 9_114)
        for _ in 0..<2_000 {
            let stream = mutated(HTTPRequestDecoderTests.mixed, &random)
            for request in requests(in: stream).messages {
                var copy = request
                copy.headers.replace("Host", with: "a")
                let again = requests(in: copy.encoded())
                #expect(again.failure == nil)
                #expect(again.messages.map(\.target.pathSegments) == [request.target.pathSegments])
                #expect(again.messages.map(\.target.queryItems) == [request.target.queryItems])
                #expect(again.messages.map(\.body) == [request.body])
            }
        }
    }

    /// `stream` with a few bytes flipped, removed, repeated, or replaced by delimiters.
    private func mutated(_ stream: Bytes, _ random: inout SeededRandom) -> Bytes {
        var bytes = stream.array
        let likely = Array("\r\n \t:;,0a/%?\0é".utf8)
        for _ in 0...random.below(3) where !bytes.isEmpty {
            let index = random.below(bytes.count)
            switch random.below(4) {
            case 0: bytes[index] ^= 1 << UInt8(random.below(8))
            case 1: bytes.remove(at: index)
            case 2: bytes.insert(bytes[index], at: index)
            default: bytes[index] = likely[random.below(likely.count)]
            }
        }
        return Bytes(bytes)
    }
}
