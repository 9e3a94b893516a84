/// Which measurements `chatbench history` makes, and with how much data.
public struct HistoryRunSettings: Hashable, Sendable {
    public var messages = 20_000_000
    public var chats = 100_000
    /// For how long reading pages of messages is measured. The measurement of `joinBytes` first
    /// times normal sends for twice as long, as its baseline.
    public var seconds = 3
    /// Whether the run loads `messages`, reads them and restarts a node.
    public var measuresLoad = true
    /// The bytes of history that a wiped replica fetches; nil skips that measurement.
    public var joinBytes: Int? = 5 << 30
    /// The bytes of history that a node misses while it is stopped. If this is set, nothing else is
    /// measured.
    public var catchUpBytes: Int?

    public init() {}

    /// Takes the next option from the command line.
    mutating func take(_ option: String, _ rest: inout ArraySlice<String>) throws(BenchFailure) {
        func number(in range: ClosedRange<Int>) throws(BenchFailure) -> Int {
            try Invocation.number(try Invocation.value(of: option, &rest), of: option, in: range)
        }
        func bytes() throws(BenchFailure) -> Int {
            let text = try Invocation.value(of: option, &rest)
            guard let gibibytes = Double(text), (0.01...1_000).contains(gibibytes) else {
                throw .usage("\(option) is a number from 0.01 to 1000, not \"\(text)\"")
            }
            return Int(gibibytes * Double(1 << 30))
        }
        switch option {
        case "--messages": messages = try number(in: 1_000...1_000_000_000)
        case "--chats": chats = try number(in: 1...10_000_000)
        case "--seconds": seconds = try number(in: 1...3_600)
        case "--no-join" where measuresLoad: joinBytes = nil
        case "--join" where joinBytes != nil: (joinBytes, measuresLoad) = (try bytes(), false)
        case "--catch-up" where measuresLoad && joinBytes != nil:
            (catchUpBytes, joinBytes, measuresLoad) = (try bytes(), nil, false)
        case "--catch-up",
            "--join" where catchUpBytes != nil,
            "--no-join" where catchUpBytes != nil:
            throw .usage("--catch-up excludes --join, --no-join and a second --catch-up")
        case "--join", "--no-join": throw .usage("--join and --no-join exclude each other")
        default: throw .usage("unknown option \"\(option)\"\n\n\(HelpTopic.history.text)")
        }
    }
}
