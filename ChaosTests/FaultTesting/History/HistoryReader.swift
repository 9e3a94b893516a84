public import Base
import ChatWire

/// Why a file is not a valid history.
public struct HistoryFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// Counted from 1.
    public let line: Int
    public let message: String

    public var description: String { "\(History.fileName):\(line): \(message)" }
}

/// Reads what `HistoryWriter` has written. It accepts a byte order mark and CRLF.
public struct HistoryReader {
    public internal(set) var history = History()
    /// Says where the file ends, if its closing line is missing.
    public private(set) var doubt: String?

    public static let lineBytesMaximum = 16 << 20

    private var linesCount = 0
    private var lastTime = WorldTime.start
    var hasEnded = false
    // All of these are only for lookups: their order is random.
    var open: [Int: OpenOperation] = [:]
    var endedProcesses: Set<Int> = []
    var sends = Numbered<History.Send>()
    var changes = Numbered<History.Change>()
    var blocks = Numbered<History.Block>()
    var calls = Numbered<Call>()
    var entries: [EntryPlace: EntryFrame] = [:]
    /// A very long page begins in `part` lines. These are their entries, until the page's own line
    /// comes.
    var parts: [EntryFrame] = []

    /// One line, with the members that all lines have.
    struct Line {
        let json: JSONValue
        let op: String
        let value: JSONValue
        let time: WorldTime
    }

    /// Collects the elements of a list by their numbers, because the file may have them in another
    /// order.
    struct Numbered<Element> {
        var elements: [Int: Element] = [:]

        mutating func add(_ element: Element, as number: Int) throws(HistoryMistake) {
            guard elements.updateValue(element, forKey: number) == nil else {
                throw HistoryMistake("an earlier operation has the number \(number), too")
            }
        }

        var isWhole: Bool { elements.keys.allSatisfy { $0 < elements.count } }
        var list: [Element] { elements.keys.sorted().compactMap { elements[$0] } }
    }

    public init(_ file: Bytes) throws(HistoryFailure) {
        history.isReadToEnd = false
        let hasMark = file.count >= 3 && file.slice(0..<3) == [0xEF, 0xBB, 0xBF]
        var rest = file.suffix(from: hasMark ? 3 : 0)
        repeat {
            let end = rest.withUnsafeBytes { $0.firstIndex(of: UInt8(ascii: "\n")) }
            do throws(HistoryMistake) {
                try take(rest.slice(0..<(end ?? rest.count)), isEnded: end != nil)
            } catch {
                throw HistoryFailure(line: linesCount + 1, message: error.text)
            }
            rest = rest.suffix(from: end.map { $0 + 1 } ?? rest.count)
        } while !rest.isEmpty
        (history.sends, history.changes) = (sends.list, changes.list)
        (history.blocks, history.calls) = (blocks.list, calls.list)
        guard !hasEnded else { return }
        // The history is cut off. Drop its attachments, because the sends that they refer to may be
        // missing.
        history.files = []
        doubt = "the history breaks off after line \(linesCount), without its closing line"
    }

    private mutating func take(_ bytes: Bytes, isEnded: Bool) throws(HistoryMistake) {
        guard !hasEnded else { throw HistoryMistake("nothing may follow the closing line") }
        guard bytes.count <= Self.lineBytesMaximum else {
            throw HistoryMistake("the line has more than \(Self.lineBytesMaximum) bytes")
        }
        let json: JSONValue
        do throws(JSONFailure) {
            json = try JSONValue.parse(bytes)
        } catch {
            // A crash cuts the last line anywhere.
            if !isEnded, linesCount > 0 { return }
            throw HistoryMistake(bytes.isEmpty ? "the line is empty" : "this is no JSON: \(error)")
        }
        if linesCount == 0 { try checkVersion(json) } else { try take(json) }
        linesCount += 1
    }

    private func checkVersion(_ json: JSONValue) throws(HistoryMistake) {
        guard json["op"] == "history", let version = json["value"]?["version"]?.integer else {
            throw HistoryMistake("a history begins with the op \"history\" and its version")
        }
        guard version == HistoryWriter.version else {
            throw HistoryMistake(
                "the file has version \(version); this program reads \(HistoryWriter.version)")
        }
    }

    private mutating func take(_ json: JSONValue) throws(HistoryMistake) {
        guard json.object != nil else { throw HistoryMistake("the line is no JSON object") }
        guard try json.field("index") as Int == linesCount else {
            throw HistoryMistake("\"index\" must be \(linesCount): a line is missing or was moved")
        }
        let time: WorldTime = try json.field("time_ns")
        guard time >= lastTime else {
            throw HistoryMistake("\"time_ns\" is earlier than that of the line before")
        }
        lastTime = time
        let line = Line(
            json: json, op: try json.field("op"), value: json["value"] ?? .null,
            time: try json.field("exact_ns") as WorldTime? ?? time)
        let type: String = try json.field("type")
        guard let process = try json.field("process") as Int? else {
            guard type == "info" else { throw HistoryMistake("\"process\" is missing") }
            return try observe(line)
        }
        if type == "invoke" { return try invoke(line, by: process) }
        guard let outcome = Call.Outcome(rawValue: type) else {
            throw HistoryMistake("\"type\" must be invoke, ok, fail or info")
        }
        try complete(line, outcome, by: process)
    }

    // MARK: Entries

    /// The entries of a page, with those of the `part` lines before it.
    mutating func page(_ line: Line) throws(HistoryMistake) -> [EntryFrame] {
        let chat: ChatID = try line.json.field("key")
        var page = parts
        parts = []
        for name in try line.value.field("entries") as [JSONValue] {
            page.append(try entry(name, in: chat))
        }
        return page
    }

    func entry(_ name: JSONValue, in chat: ChatID) throws(HistoryMistake) -> EntryFrame {
        guard let parts = name.array, parts.count == 3, let seq = SequenceNumber(json: parts[0]),
            seq > .zero, let sender = UserID(json: parts[1])
        else { throw HistoryMistake("an entry must be like [42,\"u4\",\"m81\"]") }
        guard var entry = entries[EntryPlace(chat: chat, seq: seq)] else {
            throw HistoryMistake("no earlier \"entry\" line describes \(chat):\(seq)")
        }
        entry.from = sender
        if parts[2].number(after: "m") != nil {
            entry.clientID = try send(named: parts[2]).send.id
        } else if let kind = EntryKind(rawValue: parts[2].string ?? "") {
            entry.kind = kind
        } else if let id = ClientMessageID(json: parts[2]) {
            entry.clientID = id
        } else {
            throw HistoryMistake("\(chat):\(seq) must name a message, a client id or a kind")
        }
        return entry
    }

    func send(named name: JSONValue) throws(HistoryMistake) -> (number: Int, send: History.Send) {
        guard let number = name.number(after: "m").flatMap({ Int(exactly: $0) }),
            let send = sends.elements[number]
        else { throw HistoryMistake("no earlier line sends \(name.encoded().text ?? "it")") }
        return (number, send)
    }
}
