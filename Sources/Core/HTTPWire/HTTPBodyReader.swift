import Base

/// Reads one body, according to its framing.
struct HTTPBodyReader: Sendable {
    private enum State: Sendable {
        /// The body has a `Content-Length`, and `left` bytes of it are missing.
        case counted(left: Int)
        case untilClose
        case chunkSize
        case chunk(left: Int)
        case chunkEnd
        case trailers(HTTPHeadReader)
    }

    /// The longest line with a chunk's size and extensions. Real ones are short.
    private static let chunkLineBytesMaximum = 256

    private let limits: HTTPLimits
    private var state: State
    private var lines = HTTPLineReader()
    private var gathered: [UInt8] = []

    init(framing: HTTPFraming, limits: HTTPLimits) throws(HTTPFailure) {
        self.limits = limits
        switch framing {
        case .counted(let count):
            guard count <= limits.bodyBytesMaximum else { throw .bodyTooLarge }
            state = .counted(left: count)
        case .chunked: state = .chunkSize
        case .untilClose: state = .untilClose
        }
    }

    /// The length of a body with a stated length, if none of it has been read; nil for other
    /// bodies.
    var statedCount: Int? {
        guard case .counted(let left) = state, gathered.isEmpty else { return nil }
        return left
    }

    /// Whether the body ends with the connection.
    var endsWithConnection: Bool {
        if case .untilClose = state { true } else { false }
    }

    /// The received part of a body that ends with the connection.
    mutating func takeGathered() -> Bytes {
        let body = Bytes(gathered)
        gathered = []
        return body
    }

    /// Reads more of the body, and returns it when it is complete.
    mutating func read(from input: inout ByteQueue) throws(HTTPFailure) -> Bytes? {
        while true {
            switch state {
            case .counted(let left):
                // The usual case: the body is in one piece, which is shared instead of copied.
                if gathered.isEmpty, let piece = input.front, piece.count >= left {
                    return input.take(atMost: left)
                }
                let rest = gather(atMost: left, from: &input)
                guard rest == 0 else {
                    state = .counted(left: rest)
                    return nil
                }
                return takeGathered()
            case .untilClose:
                while !input.isEmpty {
                    let piece = input.take(atMost: input.count)
                    guard gathered.count + piece.count <= limits.bodyBytesMaximum else {
                        throw .bodyTooLarge
                    }
                    piece.withUnsafeBytes { gathered.append(contentsOf: $0) }
                }
                return nil
            case .chunkSize, .chunk, .chunkEnd:
                guard try stepChunk(from: &input) else { return nil }
            case .trailers(var trailers):
                // Take `trailers` out of `state` meanwhile, so that it is changed without a copy.
                state = .chunkSize
                let isComplete = try trailers.read(from: &input)
                state = .trailers(trailers)
                return isComplete ? takeGathered() : nil
            }
        }
    }

    /// Reads the next part of a chunked body; false if more bytes are needed.
    private mutating func stepChunk(from input: inout ByteQueue) throws(HTTPFailure) -> Bool {
        switch state {
        case .chunkSize:
            guard let line = try nextLine(from: &input) else { return false }
            let size = try Self.chunkSize(in: line)
            guard size <= limits.bodyBytesMaximum - gathered.count else { throw .bodyTooLarge }
            state =
                size > 0
                ? .chunk(left: size)
                : .trailers(HTTPHeadReader(section: .trailers, limits: limits))
        case .chunk(let left):
            let rest = gather(atMost: left, from: &input)
            state = rest == 0 ? .chunkEnd : .chunk(left: rest)
            return rest == 0
        case .chunkEnd:
            guard let line = try nextLine(from: &input) else { return false }
            guard line.isEmpty else { throw .malformed("unexpected bytes after a chunk") }
            state = .chunkSize
        case .counted, .untilClose, .trailers: unreachable("no chunk is read")
        }
        return true
    }

    private mutating func nextLine(from input: inout ByteQueue) throws(HTTPFailure) -> Bytes? {
        try lines.next(
            from: &input, bytesMaximum: Self.chunkLineBytesMaximum,
            tooLong: .malformed("chunk line is too long"))
    }

    /// Copies available bytes, at most `left`, and returns how many are still missing.
    private mutating func gather(atMost left: Int, from input: inout ByteQueue) -> Int {
        var left = left
        while left > 0, !input.isEmpty {
            let piece = input.take(atMost: left)
            piece.withUnsafeBytes { gathered.append(contentsOf: $0) }
            left -= piece.count
        }
        return left
    }

    /// The size at the start of a chunk. Extensions are checked for valid characters and ignored.
    private static func chunkSize(in line: Bytes) throws(HTTPFailure) -> Int {
        var (size, digits) = (0, 0)
        while digits < line.count, let value = HTTPGrammar.hexadecimalValue(line[digits]) {
            // More digits could overflow `Int`.
            guard digits < 15 else { throw .malformed("chunk size") }
            size = size << 4 | Int(value)
            digits += 1
        }
        guard digits > 0 else { throw .malformed("chunk size") }
        let rest = line.suffix(from: digits)
        guard rest.isEmpty || rest[0] == UInt8(ascii: ";"),
            rest.withUnsafeBytes({ $0.allSatisfy(HTTPGrammar.isValueByte) })
        else { throw .malformed("chunk size") }
        return size
    }
}
