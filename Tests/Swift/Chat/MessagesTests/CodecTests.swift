import Base
import MessageWire
import TestSupport
import Testing

@Suite("Bytes of commands, replies, queries and answers")
struct CodecTests {
    @Test("decode to the same value, and other bytes are refused", arguments: Array<UInt64>(1...30))
    func roundTrips(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        try CodecCheck.roundTrip(values.command(), &values)
        try CodecCheck.roundTrip(values.reply(), &values)
        try CodecCheck.roundTrip(values.query(), &values)
        try CodecCheck.roundTrip(values.answer(), &values)
        try CodecCheck.roundTrip(values.effect(), &values)
        try CodecCheck.roundTrip(values.entry(), &values)
        try CodecCheck.roundTrip(values.refusal(), &values)
    }

    @Test("refuse a list whose count exceeds the bytes")
    func forgedCounts() {
        var writer = ByteWriter()
        writer.write(UInt8(2))
        writer.write(UInt32.max)
        let bytes = writer.take()
        #expect(throws: DecodeFailure.truncated(offset: 5, needed: 4_294_967_295, left: 0)) {
            try MessageCommand(decoding: bytes)
        }
    }
}
