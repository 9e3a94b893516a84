public import Base
import Testing

/// Checks of a value's binary encoding.
public enum CodecCheck {
    /// Encoded values decode again. Shorter or longer bytes are refused, and damaged bytes never
    /// trap.
    public static func roundTrip<Value: ByteCodable & Equatable>(
        _ value: Value, _ values: inout some RandomBytes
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

    /// The value encodes to exactly these bytes, and they decode to the value.
    public static func storedBytes<Value: ByteCodable & Equatable>(_ value: Value, _ hex: String)
        throws
    {
        #expect(HexDigits.encode(value.encoded()) == hex)
        #expect(try Value(decoding: #require(HexDigits.decode(hex))) == value)
    }

    /// Whatever decodes has the same bytes when it is encoded again.
    private static func read<Value: ByteCodable & Equatable>(_ type: Value.Type, _ bytes: Bytes) {
        guard case .success(let value) = Result(catching: { try Value(decoding: bytes) }) else {
            return
        }
        #expect(value.encoded() == bytes)
    }
}
