import Base
import Glibc

/// A command or a report: the line `NAME FIRST SECOND LENGTH`, followed by `LENGTH` bytes.
struct Record {
    private static let payloadBytesMaximum = 64 << 20

    let name: String
    var first = 0
    var second = 0
    var payload = Bytes()

    /// Reads from standard input. Returns nil at its end.
    static func read() throws(CostsFailure) -> Record? {
        guard let line = readLine() else { return nil }
        let words = line.utf8.split(separator: UInt8(ascii: " ")).map(Substring.init)
        guard words.count == 4, let first = UInt32(words[1]), let second = UInt32(words[2]),
            let length = Int(words[3]), (0...payloadBytesMaximum).contains(length)
        else { throw CostsFailure("\"\(line)\" is no command; see --help") }
        var payload = [UInt8](repeating: 0, count: length)
        for index in payload.indices {
            guard let byte = UInt8(exactly: getchar_unlocked()) else {
                throw CostsFailure("the input ends within \"\(line)\"")
            }
            payload[index] = byte
        }
        return Record(
            name: String(words[0]), first: Int(first), second: Int(second), payload: Bytes(payload))
    }

    /// Writes to standard output, and leaves nothing in a buffer that a fork would copy.
    static func write(_ records: [Record]) throws(CostsFailure) {
        var output: [UInt8] = []
        for record in records {
            output += "\(record.name) \(record.first) \(record.second) ".utf8
            output += "\(record.payload.count)\n".utf8
            record.payload.withUnsafeBytes { output += $0 }
        }
        var rest = output[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.write(STDOUT_FILENO, $0.baseAddress, $0.count)
            }
            guard count > 0 else { throw CostsFailure("writing failed with error \(errno)") }
            rest.removeFirst(count)
        }
    }
}
