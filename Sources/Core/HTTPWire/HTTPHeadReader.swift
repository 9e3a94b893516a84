import Base

/// Reads the lines of a head: the start line, if the section has one, the fields, and an empty
/// line.
struct HTTPHeadReader: Sendable {
    /// The section to read.
    enum Section: Sendable {
        /// The head of a request. One empty line before it is skipped (RFC 9112 §2.2).
        case request
        case response
        /// The fields after a chunked body.
        case trailers
    }

    private let section: Section
    private let limits: HTTPLimits
    private var lines = HTTPLineReader()
    private var bytesCount = 0
    private var hasSkippedLine = false
    private(set) var startLine: Bytes?
    private(set) var headers = HTTPHeaders()

    init(section: Section, limits: HTTPLimits) {
        self.section = section
        self.limits = limits
    }

    /// Whether a part of the section has been read.
    var hasBegun: Bool { startLine != nil || lines.isWithinLine || bytesCount > 0 }

    /// Reads more lines; true when the section is complete.
    mutating func read(from input: inout ByteQueue) throws(HTTPFailure) -> Bool {
        while true {
            let isStart = startLine == nil && section != .trailers
            let tooLong: HTTPFailure =
                isStart && section == .request ? .targetTooLong : .headTooLarge
            guard
                let line = try lines.next(
                    from: &input, bytesMaximum: limits.lineBytesMaximum, tooLong: tooLong)
            else { return false }
            if isStart {
                try takeStart(line)
            } else if line.isEmpty {
                return true
            } else {
                try takeField(line)
            }
        }
    }

    private mutating func takeStart(_ line: Bytes) throws(HTTPFailure) {
        guard !line.isEmpty else {
            guard section == .request, !hasSkippedLine else { throw .malformed("empty line") }
            hasSkippedLine = true
            return
        }
        bytesCount += line.count + 2
        startLine = line
    }

    private mutating func takeField(_ line: Bytes) throws(HTTPFailure) {
        bytesCount += line.count + 2
        guard bytesCount <= limits.headBytesMaximum else { throw .headTooLarge }
        guard headers.fields.count < limits.fieldsMaximum else { throw .headTooLarge }
        guard let colon = line.offset(of: UInt8(ascii: ":")) else {
            throw .malformed("field line without colon")
        }
        // This also rejects folded lines, which start with white space, and white space after the
        // name: neither is a token.
        let name = line.slice(0..<colon)
        guard HTTPGrammar.isToken(name), let nameText = name.text else {
            throw .malformed("field name")
        }
        let value = HTTPGrammar.trimmed(line.suffix(from: colon + 1))
        guard value.withUnsafeBytes({ $0.allSatisfy(HTTPGrammar.isValueByte) })
        else { throw .malformed("field value") }
        // Source: RFC 9110 §5.5 — older software writes values in ISO 8859-1.
        headers.append(
            nameText, value.text ?? String(decoding: value.array.map { UInt16($0) }, as: UTF16.self)
        )
    }
}
