import Base
import Membership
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
        try CodecCheck.roundTrip(values.change(), &values)
        try CodecCheck.roundTrip(values.refusal(), &values)
    }
}
