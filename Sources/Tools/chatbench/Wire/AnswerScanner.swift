import Base
public import HTTPWire

/// Reads the responses to `POST` of messages with as little CPU time as possible, because the
/// benchmark shares its machine with the servers.
///
/// Parses `HTTP/1.1 201 ...` with a length and a body of `{"seq":12,...` in place. Passes every
/// other response to the strict `HTTPResponseDecoder`.
public struct AnswerScanner: Sendable {
    public enum Found: Hashable, Sendable {
        case acknowledged(seq: UInt64)
        /// Any other response.
        case response(HTTPResponse)
    }

    /// What the first bytes that are not parsed yet contain.
    private enum Front {
        /// A whole acknowledgement. `bytes` is its length, with the head.
        case acknowledged(seq: UInt64, bytes: Int)
        /// The response has not arrived completely.
        case partial
        /// A response that only the strict decoder can read.
        case notPlain
    }

    /// The head of a response to a message is shorter than this, and so is its body.
    private static let headBytesMaximum = 4 << 10

    private var arrived = ArrivedBytes()
    private var decoder = HTTPResponseDecoder()
    /// Whether arriving bytes go to the strict `decoder` at present.
    private var isStrict = false

    public init() {}

    public mutating func append(_ bytes: UnsafeRawBufferPointer) {
        if isStrict {
            decoder.append(Bytes(Array(bytes)))
        } else {
            arrived.append(bytes)
        }
    }

    /// The next response; nil until more bytes arrive.
    ///
    /// - Throws: why the connection cannot be used any more.
    public mutating func next() throws(HTTPFailure) -> Found? {
        if !isStrict {
            switch arrived.withBytes(Self.front) {
            case .acknowledged(let seq, let count):
                arrived.drop(count)
                return .acknowledged(seq: seq)
            case .partial: return nil
            case .notPlain:
                decoder.append(Bytes(arrived.takeAll()))
                isStrict = true
            }
        }
        guard let response = try decoder.next() else { return nil }
        isStrict = false
        decoder.takeRemainder().withUnsafeBytes { arrived.append($0) }
        return .response(response)
    }

    private static func front(of bytes: UnsafeRawBufferPointer) -> Front {
        var scan = ByteScan(bytes)
        guard scan.skip("HTTP/1.1 201 ") else {
            return bytes.count < 13 ? .partial : .notPlain
        }
        guard scan.skip(through: "\r\n\r\n", within: headBytesMaximum) else {
            return bytes.count < headBytesMaximum ? .partial : .notPlain
        }
        let head = UnsafeRawBufferPointer(rebasing: bytes[..<scan.place])
        guard let length = bodyBytes(by: head) else { return .notPlain }
        guard bytes.count >= head.count + length else { return .partial }
        var body = ByteScan(
            UnsafeRawBufferPointer(rebasing: bytes[head.count..<head.count + length]))
        guard body.skip(#"{"seq":"#), let seq = body.member() else { return .notPlain }
        return .acknowledged(seq: seq, bytes: head.count + length)
    }

    /// The value of `Content-Length`; nil if the head has another header about the body's length or
    /// the end of the connection.
    private static func bodyBytes(by head: UnsafeRawBufferPointer) -> Int? {
        var length: Int?
        var start = 0
        for place in head.indices where head[place] == UInt8(ascii: "\n") {
            let line = UnsafeRawBufferPointer(rebasing: head[start..<place])
            start = place + 1
            guard let first = line.first else { return nil }
            // Only `Connection`, `Content-Length` and `Transfer-Encoding` matter, so look at the
            // first letter, in lower case. Any spelling that Rookery's servers do not use is left
            // to the strict decoder.
            switch first | 0x20 {
            case UInt8(ascii: "c"):
                var scan = ByteScan(line)
                if scan.skip("Content-Length: ") {
                    guard length == nil, let count = scan.number(),
                        count <= headBytesMaximum, scan.place == line.count - 1
                    else { return nil }
                    length = Int(count)
                } else if !scan.skip("Content-") && !scan.skip("Cache-") {
                    return nil
                }
            case UInt8(ascii: "t"): return nil
            default: break
            }
        }
        return length
    }
}
