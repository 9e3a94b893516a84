public import Base
import ChatWire

/// Turns a growing `History` into the lines of `history.jsonl`, in order of time.
///
/// - An operation has two lines with its `process`: `invoke`, and then `ok`, `fail` or `info`.
/// - An observation has one `info` line without a process.
/// - The first line gives the version, and the last one is `end`.
///
/// The lists of the history may only grow, and a completed operation may not change.
public struct HistoryWriter: Sendable {
    /// A list of the history.
    enum Source: Int, CaseIterable, Sendable {
        case send, change, block, call, reading, finalReading
        case denial, showing, attempt, direct, firstPush, count, page, hookEvent, violation
    }

    struct Item: Hashable, Sendable {
        let source: Source
        let offset: Int
    }

    /// A line that is not written yet.
    private struct Event: Comparable, Sendable {
        let time: WorldTime
        let item: Item
        let isInvoke: Bool

        /// At equal times invocations come first, so that an operation that ends when another one
        /// begins counts as concurrent with it.
        static func < (left: Event, right: Event) -> Bool {
            if left.time != right.time { return left.time < right.time }
            if left.isInvoke != right.isInvoke { return left.isInvoke }
            return (left.item.source.rawValue, left.item.offset)
                < (right.item.source.rawValue, right.item.offset)
        }
    }

    static let version = 1

    private var output = ByteWriter()
    private var linesCount = 0
    private var lastTime = WorldTime.start
    /// The time of the event that is being written.
    private var time = WorldTime.start
    /// How many elements of each source `collect` has already turned into events.
    private var takenCounts = Source.allCases.map { _ in 0 }
    private var held: [Event] = []
    private var open: [Item] = []
    private var numbers = ProcessNumbers()
    // This dictionary and the next two are only for lookups: their order is random.
    private var processes: [Item: Int] = [:]
    /// The number of each send whose `invoke` line has been written.
    var messages: [ClientMessageID: Int] = [:]
    /// What the latest `entry` line of each position says.
    var entries: [EntryPlace: EntryFrame] = [:]

    public init() { observe("history", ["version": Self.version]) }

    /// The whole file of a history that has ended.
    public static func file(of history: History, endedAt end: WorldTime) -> Bytes {
        var writer = HistoryWriter()
        return writer.lastLines(of: history, at: end)
    }

    /// The new lines of all that happened before `horizon`.
    ///
    /// - Parameter horizon: when the oldest request began that is not in the history yet.
    public mutating func lines(of history: History, before horizon: WorldTime, at now: WorldTime)
        -> Bytes
    {
        collect(history, at: now)
        writeHeld(history) { $0 < horizon }
        return output.take()
    }

    /// All remaining lines. Operations that are still open end with `info`.
    public mutating func lastLines(of history: History, at now: WorldTime) -> Bytes {
        collect(history, at: now)
        for item in open {
            let invoked = history.times(of: item).begin ?? now
            held.append(Event(time: max(now, invoked), item: item, isInvoke: false))
        }
        open = []
        writeHeld(history) { _ in true }
        time = max(now, lastTime)
        writeEnd(of: history)
        return output.take()
    }

    private mutating func collect(_ history: History, at now: WorldTime) {
        for source in Source.allCases {
            let (taken, count) = (takenCounts[source.rawValue], history.count(of: source))
            invariant(taken <= count, "the history had \(taken) of \(source), and has \(count)")
            open += (taken..<count).map { Item(source: source, offset: $0) }
            for item in open.suffix(count - taken) {
                guard let begin = history.times(of: item).begin else { continue }
                held.append(Event(time: begin, item: item, isInvoke: true))
            }
            takenCounts[source.rawValue] = count
        }
        var stillOpen: [Item] = []
        for item in open {
            let (begin, end) = history.times(of: item)
            if begin != nil, end == nil {
                stillOpen.append(item)
            } else {
                let time = max(end ?? now, begin ?? .start)
                held.append(Event(time: time, item: item, isInvoke: false))
            }
        }
        open = stillOpen
    }

    private mutating func writeHeld(_ history: History, where isDue: (WorldTime) -> Bool) {
        let due = held.filter { isDue($0.time) }.sorted()
        held.removeAll { isDue($0.time) }
        for event in due {
            time = event.time
            write(event.item, isInvoke: event.isInvoke, of: history)
        }
    }

    // MARK: Lines

    /// What both lines of an operation have in common.
    struct Heading {
        let item: Item
        let caller: String
        let op: String
        let key: JSONValue
    }

    mutating func invoke(_ heading: Heading, _ value: JSONValue, _ more: JSONValue.Members) {
        let process = numbers.begin(for: heading.caller)
        processes[heading.item] = process
        writeLine((process, "invoke"), heading.op, heading.key, value.encoded(), more)
    }

    mutating func complete(
        _ heading: Heading, _ outcome: Call.Outcome, _ value: JSONValue, _ more: JSONValue.Members
    ) {
        guard let process = processes.removeValue(forKey: heading.item) else {
            unreachable("\(heading.item) ends before it begins")
        }
        numbers.end(process, of: heading.caller, outcome)
        writeLine((process, outcome.rawValue), heading.op, heading.key, value.encoded(), more)
    }

    mutating func observe(_ op: String, of chat: ChatID? = nil, _ value: JSONValue.Members) {
        observe(op, of: chat, encoded: JSONValue(members: value).encoded())
    }

    mutating func observe(
        _ op: String, of chat: ChatID?, encoded value: Bytes, _ more: JSONValue.Members = [:]
    ) {
        writeLine((nil, "info"), op, chat.written, value, more)
    }

    private mutating func writeLine(
        _ step: (process: Int?, type: String), _ op: String, _ key: JSONValue, _ value: Bytes,
        _ more: JSONValue.Members
    ) {
        lastTime = max(lastTime, time)
        var json = JSONWriter(reserving: 192 + value.count)
        json.beginObject()
        json.member("index", Int64(linesCount))
        json.member("process", ifAny: step.process.map { Int64($0) })
        json.member("type", step.type)
        json.member("op", op)
        json.member("key", ifAny: key.bytes)
        json.key("value")
        json.raw(value)
        let members = more.isEmpty ? Bytes() : JSONValue(members: more).encoded()
        if members.count > 2 { json.raw(members.slice(1..<members.count - 1)) }
        json.member("time_ns", lastTime.nanoseconds)
        // This event is older than a line that is already written. `time_ns` must never decrease,
        // so the true time gets a field of its own.
        if time < lastTime { json.member("exact_ns", time.nanoseconds) }
        json.endObject()
        output.writeRaw(json.take())
        output.write(UInt8(ascii: "\n"))
        linesCount += 1
    }
}

/// A position in a chat.
struct EntryPlace: Hashable, Sendable {
    let chat: ChatID
    let seq: SequenceNumber
}

extension History {
    fileprivate func count(of source: HistoryWriter.Source) -> Int {
        switch source {
        case .send: sends.count
        case .change: changes.count
        case .block: blocks.count
        case .call: calls.count
        case .reading: readings.count
        case .finalReading: finalReadings.count
        case .denial: denials.count
        case .showing: showings.count
        case .attempt: attempts.count
        case .direct: directs.count
        case .firstPush: firstPushes.count
        case .count: counts.count
        case .page: pages.count
        case .hookEvent: hook.accepted.count
        case .violation: violations.count
        }
    }

    /// Only operations have a `begin`. `end` is nil for an open operation, and for an observation
    /// that has no time.
    fileprivate func times(of item: HistoryWriter.Item) -> (begin: WorldTime?, end: WorldTime?) {
        let offset = item.offset
        return switch item.source {
        case .send: (sends[offset].invoked, sends[offset].completed)
        case .change: (changes[offset].invoked, changes[offset].completed)
        case .block: (blocks[offset].invoked, blocks[offset].completed)
        case .call: (calls[offset].invoked, calls[offset].completed)
        case .reading: (readings[offset].invoked, readings[offset].completed)
        case .finalReading: (finalReadings[offset].invoked, finalReadings[offset].completed)
        case .denial: (nil, denials[offset].times.upperBound)
        case .showing: (nil, showings[offset].at)
        case .attempt: (nil, attempts[offset].times.upperBound)
        case .direct: (nil, directs[offset].times.upperBound)
        case .firstPush, .count, .page, .hookEvent, .violation: (nil, nil)
        }
    }
}
