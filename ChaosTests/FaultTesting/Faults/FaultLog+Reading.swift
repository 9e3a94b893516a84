public import Base

extension FaultLog {
    /// Why a file is not a valid `faults.jsonl`.
    public struct Failure: Error, Hashable, Sendable, CustomStringConvertible {
        /// The first line is 1.
        public let line: Int
        public let message: String

        public var description: String { "\(FaultLog.fileName):\(line): \(message)" }
    }

    /// Reads what `lines` has written.
    public init(lines: Bytes) throws(Failure) {
        self.init()
        let texts = lines.array.split(separator: 0x0A, omittingEmptySubsequences: false)
        var hasHeader = false
        for (index, text) in texts.enumerated() where !text.isEmpty {
            let value: JSONValue
            do throws(JSONFailure) {
                value = try JSONValue.parse(Bytes(Array(text)))
            } catch {
                throw Failure(line: index + 1, message: "the line is not JSON: \(error)")
            }
            let line = FaultLine(value: value, number: index + 1)
            guard try (line.text("type") == "run") != hasHeader else {
                throw line.failure("the first line, and no other, must have the type \"run\"")
            }
            hasHeader = true
            try take(line)
        }
        guard hasHeader else { throw Failure(line: 1, message: "the file is empty") }
    }

    private mutating func take(_ line: FaultLine) throws(Failure) {
        switch try line.text("type") {
        case "run": try takeHeader(line)
        case "fault": faults.append(try line.fault())
        case "end": ends.append(try line.end())
        case "node":
            nodeSightings.append(
                try NodeSighting(line.node("node"), at: line.time("time_ns"), line.word("state")))
        case "group": groupSightings.append(try line.group())
        case "problems": listings.append(try line.listing())
        case "stall": stalls.append(try line.times())
        case "healing":
            healing = try Healing(at: line.time("time_ns"), complaints: line.texts("complaints"))
        default: throw line.failure("\"type\" is not a known one")
        }
    }

    private mutating func takeHeader(_ line: FaultLine) throws(Failure) {
        guard line.value["format"] == .integer(Self.formatVersion) else {
            throw line.failure("this program reads only \"format\" \(Self.formatVersion)")
        }
        seed = try line.read("seed", "a text of digits") { $0.string.flatMap { UInt64($0) } }
        versions = try line.texts("versions")
        command = try line.text("command")
        loadBegan = try line.ifAny("load_began_ns", line.time)
        faultsBegan = try line.ifAny("faults_began_ns", line.time)
        faultsEnded = try line.ifAny("faults_ended_ns", line.time)
        doubts = try line.texts("doubts")
    }
}

/// One line of the file. Each value has a bound, so that no checker's arithmetic overflows.
private struct FaultLine {
    typealias Failure = FaultLog.Failure

    /// About two years, in nanoseconds.
    private static let timeMaximum: Int64 = 1 << 56

    let value: JSONValue
    let number: Int

    func failure(_ message: String) -> Failure { Failure(line: number, message: message) }

    // MARK: Values

    func read<Value>(_ key: String, _ what: String, _ convert: (JSONValue) -> Value?)
        throws(Failure) -> Value
    {
        guard let result = value.object?[key].flatMap(convert) else {
            throw failure("\"\(key)\" must be \(what)")
        }
        return result
    }

    func ifAny<Value>(_ key: String, _ read: (String) throws(Failure) -> Value) throws(Failure)
        -> Value?
    {
        value.object?[key]?.isNull == false ? try read(key) : nil
    }

    func text(_ key: String) throws(Failure) -> String { try read(key, "a text", \.string) }
    func flag(_ key: String) throws(Failure) -> Bool { try read(key, "true or false", \.bool) }
    func node(_ key: String) throws(Failure) -> NodeID { try read(key, "a node", Self.node) }

    func word<Word: RawRepresentable<String>>(_ key: String) throws(Failure) -> Word {
        try read(key, "a known word") { $0.string.flatMap(Word.init(rawValue:)) }
    }

    func integer<Number: BinaryInteger>(_ key: String) throws(Failure) -> Number {
        try read(key, "a whole number that fits \(Number.self)") {
            $0.integer.flatMap { Number(exactly: $0) }
        }
    }

    func milliseconds(_ key: String) throws(Failure) -> Int64 {
        try count(key, upTo: Self.timeMaximum / Nanoseconds.millisecond)
    }

    func time(_ key: String) throws(Failure) -> WorldTime {
        WorldTime(nanoseconds: try count(key, upTo: Self.timeMaximum))
    }

    func times() throws(Failure) -> ClosedRange<WorldTime> {
        let (began, ended) = try (time("began_ns"), time("ended_ns"))
        guard began <= ended else { throw failure("\"ended_ns\" is before \"began_ns\"") }
        return began...ended
    }

    func texts(_ key: String) throws(Failure) -> [String] {
        try read(key, "a list of texts") { Self.list($0, \.string) }
    }

    func nodes(_ key: String) throws(Failure) -> [NodeID] {
        try read(key, "a list of nodes") { Self.list($0, Self.node) }
    }

    func target(_ key: String) throws(Failure) -> PlanStep.Target {
        try read(key, "a list of nodes, or a text like \"leader of g100\"") { value in
            Self.list(value, Self.node).map { .nodes($0) }
                ?? value.string.flatMap { PlanStep.Target($0) }
        }
    }

    private func count(_ key: String, upTo maximum: Int64) throws(Failure) -> Int64 {
        try read(key, "a whole number of 0 to \(maximum)") {
            $0.integer.flatMap { 0...maximum ~= $0 ? $0 : nil }
        }
    }

    private static func node(_ value: JSONValue) -> NodeID? {
        value.integer.flatMap { 1...1_000 ~= $0 ? NodeID(UInt16($0)) : nil }
    }

    private static func list<Element>(_ value: JSONValue, _ convert: (JSONValue) -> Element?)
        -> [Element]?
    {
        let elements = value.array?.compactMap(convert)
        return elements?.count == value.array?.count ? elements : nil
    }

    // MARK: Lines

    func fault() throws(Failure) -> FaultLog.Fault {
        var step = try PlanStep(word("do"), atMilliseconds: milliseconds("at_ms"))
        step.on = try ifAny("on", target)
        step.to = try ifAny("to", target)
        step.milliseconds = try ifAny("length_ms", milliseconds)
        step.files = try ifAny("files", text)
        step.value = try ifAny("value", integer)
        step.run = try ifAny("run", texts)
        var fault = try FaultLog.Fault(step, isPlanned: flag("planned"), began: time("began_ns"))
        if try ifAny("ended_ns", time) != nil { fault.ended = try times().upperBound }
        fault.harmed = try nodes("harmed")
        fault.tookEffect = try flag("took_effect")
        fault.detail = try text("detail")
        return fault
    }

    func end() throws(Failure) -> FaultLog.ProcessEnd {
        try FaultLog.ProcessEnd(
            node("node"), at: time("time_ns"), word("request"),
            exitCode: ifAny("exit_code", integer), signal: ifAny("signal", integer))
    }

    func group() throws(Failure) -> FaultLog.GroupSighting {
        try FaultLog.GroupSighting(
            ReplicaGroupID(rawValue: integer("group")), at: time("time_ns"),
            leader: ifAny("leader", node), voters: nodes("voters"))
    }

    func listing() throws(Failure) -> FaultLog.Listing {
        var problems: [FaultLog.Problem] = []
        for value in try read("problems", "a list", \.array) {
            let part = FaultLine(value: value, number: number)
            problems.append(
                try FaultLog.Problem(
                    part.text("code"), nodes: part.nodes("nodes"), text: part.text("text")))
        }
        return FaultLog.Listing(times: try times(), problems)
    }
}
