import Base

/// Splits received bytes into lines. It reads each byte once, no matter how the lines arrive.
struct HTTPLineReader: Sendable {
    /// The start of an incomplete line.
    private var partial: [UInt8] = []

    var isWithinLine: Bool { !partial.isEmpty }

    /// The next line without its end; nil until it is complete.
    ///
    /// A line ends with CR LF. A single LF is an error. A single CR stays in the line, and the
    /// grammar rejects it later. Throws `tooLong` if the line has more than `maximum` bytes.
    mutating func next(
        from input: inout ByteQueue, bytesMaximum maximum: Int, tooLong: HTTPFailure
    ) throws(HTTPFailure) -> Bytes? {
        while let piece = input.front {
            let end = piece.offset(of: HTTPGrammar.lineFeed)
            let taken = input.take(atMost: end.map { $0 + 1 } ?? piece.count)
            guard partial.count + taken.count <= maximum + 2 else { throw tooLong }
            guard end != nil else {
                taken.withUnsafeBytes { partial.append(contentsOf: $0) }
                // Only a CR may follow a line of the maximum length.
                guard partial.count <= maximum + 1 else { throw tooLong }
                continue
            }
            let line = partial.isEmpty ? taken : joined(with: taken)
            guard line.count >= 2, line[line.count - 2] == HTTPGrammar.carriageReturn else {
                throw .malformed("line feed without carriage return")
            }
            return line.slice(0..<line.count - 2)
        }
        return nil
    }

    private mutating func joined(with end: Bytes) -> Bytes {
        end.withUnsafeBytes { partial.append(contentsOf: $0) }
        let line = Bytes(partial)
        partial = []
        return line
    }
}
