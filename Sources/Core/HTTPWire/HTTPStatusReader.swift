public import Base

/// Finds the final status in an answer, for a client that needs nothing else of it and closes the
/// connection afterwards.
///
/// Unlike `HTTPResponseDecoder` it is lenient. No second message follows, so the framing cannot be
/// misread, and a server that has accepted a request must not get it again just because its answer
/// was slightly malformed.
public struct HTTPStatusReader: Sendable {
    /// The limit for all heads together, including those of interim responses.
    private static let bytesMaximum = 64 << 10

    /// The final status, 200 or more. Nil until its line is complete.
    public private(set) var status: Int?
    /// The text of the field `Retry-After` in the final response.
    public private(set) var retryAfter: String?
    /// Whether further bytes change nothing.
    public private(set) var isComplete = false
    private var isInInterimHead = false
    private var line: [UInt8] = []
    private var count = 0

    public init() {}

    /// Never throws once `status` is known.
    public mutating func append(_ bytes: Bytes) throws(HTTPFailure) {
        for byte in bytes.array where !isComplete {
            count += 1
            if count > Self.bytesMaximum {
                guard status != nil else { throw .malformed("no final status within 64 KiB") }
                isComplete = true
            } else if byte == HTTPGrammar.lineFeed {
                try endLine()
            } else if byte != UInt8(ascii: "\r") {
                line.append(byte)
            }
        }
    }

    /// Call this when the server has closed the connection. That ends the last line.
    public mutating func finish() throws(HTTPFailure) {
        if !isComplete { try endLine() }
    }

    private mutating func endLine() throws(HTTPFailure) {
        defer { line.removeAll(keepingCapacity: true) }
        if line.isEmpty {
            isInInterimHead = false
            isComplete = status != nil
        } else if status != nil {
            let name = "retry-after:".utf8
            guard line.starts(with: name, by: { $0 | 0x20 == $1 }) else { return }
            retryAfter = HTTPGrammar.trimmed(Bytes(Array(line.dropFirst(name.count)))).text
        } else if !isInInterimHead {
            let found = try Self.status(in: line)
            if found < 200 { isInInterimHead = true } else { status = found }
        }
    }

    private static func status(in line: [UInt8]) throws(HTTPFailure) -> Int {
        let words = line.split(maxSplits: 2) { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
        guard words.count >= 2, words[0].starts(with: "HTTP/".utf8), words[1].count == 3,
            let status = Int(String(decoding: words[1], as: UTF8.self)), status >= 100
        else { throw .malformed("status line") }
        return status
    }
}
