import Base
import Membership
import Testing

@Suite("Bytes of commands, replies, queries and answers")
struct CodecTests {
    /// Encoded values decode again. Shorter or longer bytes are refused, and damaged bytes never
    /// trap.
    static func check<Value: ByteCodable & Equatable>(
        _ value: Value, _ values: inout RandomValues
    ) throws {
        let bytes = value.encoded()
        #expect(try Value(decoding: bytes) == value)
        for count in 0..<bytes.count {
            #expect(throws: DecodeFailure.self) { try Value(decoding: bytes.slice(0..<count)) }
        }
        #expect(throws: DecodeFailure.self) { try Value(decoding: Bytes(bytes.array + [0])) }
        for _ in 0..<20 { read(Value.self, values.damaged(bytes)) }
        for _ in 0..<20 { read(Value.self, values.bytes()) }
    }

    /// Whatever decodes has the same bytes when it is encoded again.
    static func read<Value: ByteCodable & Equatable>(_ type: Value.Type, _ bytes: Bytes) {
        guard case .success(let value) = Result(catching: { try Value(decoding: bytes) }) else {
            return
        }
        #expect(value.encoded() == bytes)
    }

    @Test("decode to the same value, and other bytes are refused", arguments: Array<UInt64>(1...30))
    func roundTrips(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        try Self.check(values.command(), &values)
        try Self.check(values.reply(), &values)
        try Self.check(values.query(), &values)
        try Self.check(values.answer(), &values)
        try Self.check(values.change(), &values)
        try Self.check(values.refusal(), &values)
    }
}
