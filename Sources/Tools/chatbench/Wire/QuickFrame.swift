public import Base

/// The two most frequent frames from a server, read by their first JSON fields only, to save the
/// benchmark's CPU time.
///
/// They begin with `{"op":"ok","id":7,"seq":12,` and `{"op":"entry","push":3,`. For other frames
/// the initializers return nil, and the caller decodes the whole frame.
public enum QuickFrame: Hashable, Sendable {
    /// The server has stored the message of the request `id`, at the position `seq` of its chat.
    case acknowledged(id: UInt64, seq: UInt64)
    /// A chat's entry. `push` is the frame's number among those pushed to the session.
    case entry(push: UInt64)

    /// How many bytes of an entry's frame are searched for `seq` or `client_id`. Only numbers and
    /// the entry's kind come before these fields.
    private static let clientIDPlaceMaximum = 240

    public init?(scanning frame: Bytes) {
        guard let read = frame.withUnsafeBytes({ QuickFrame(scanning: $0) }) else { return nil }
        self = read
    }

    public init?(scanning frame: UnsafeRawBufferPointer) {
        var scan = ByteScan(frame)
        if scan.skip(#"{"op":"ok","id":"#) {
            guard let id = scan.member(), scan.skip(#","seq":"#), let seq = scan.member()
            else { return nil }
            self = .acknowledged(id: id, seq: seq)
        } else {
            guard scan.skip(#"{"op":"entry","push":"#), let push = scan.member()
            else { return nil }
            self = .entry(push: push)
        }
    }

    /// The entry's `seq`; nil if it is not near the frame's beginning.
    static func seq(inEntry frame: UnsafeRawBufferPointer) -> UInt64? {
        var scan = ByteScan(frame)
        return scan.skip(through: #""seq":"#, within: clientIDPlaceMaximum) ? scan.member() : nil
    }

    /// The entry's `client_id`; nil if it is not near the frame's beginning. It is a UUID: 36
    /// characters, of which those at the offsets 8, 13, 18 and 23 are dashes.
    public static func clientID(inEntry frame: UnsafeRawBufferPointer) -> ClientMessageID? {
        var scan = ByteScan(frame)
        guard scan.skip(through: #""client_id":""#, within: clientIDPlaceMaximum),
            scan.place + 36 < frame.count, frame[scan.place + 36] == UInt8(ascii: "\"")
        else { return nil }
        var halves: (high: UInt64, low: UInt64) = (0, 0)
        for offset in 0..<36 {
            let byte = frame[scan.place + offset]
            switch offset {
            case 8, 13, 18, 23: guard byte == UInt8(ascii: "-") else { return nil }
            default:
                guard let digit = hexDigit(byte) else { return nil }
                if offset < 18 {
                    halves.high = halves.high << 4 | digit
                } else {
                    halves.low = halves.low << 4 | digit
                }
            }
        }
        return ClientMessageID(high: halves.high, low: halves.low)
    }

    private static func hexDigit(_ byte: UInt8) -> UInt64? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt64(byte - UInt8(ascii: "0"))
        case UInt8(ascii: "a")...UInt8(ascii: "f"): UInt64(byte - UInt8(ascii: "a") + 10)
        default: nil
        }
    }
}
