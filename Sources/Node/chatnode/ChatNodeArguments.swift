import Base

/// The command line of `chatnode`.
struct ChatNodeArguments {
    enum Outcome {
        case run(ChatNodeArguments)
        case help
        case version
        case wrong(String)
    }

    var config: String
    var node: NodeID
    var log: ObservationPrinter.Format
    /// The term of `--recover-coordination`. With it, an operator says that the coordination group
    /// has lost its majority for good, and that its replica on this node has this term.
    var lostCoordinationTerm: Term?
    /// The argument of `--keep-log`. With it, an operator tells the node to use its write-ahead
    /// log, although the disk seems to have gone back to an older state. The node has printed this
    /// number when it refused that log.
    var keptLog: UInt64?
    /// The entries of `--halt`. With it, an operator says that an entry crashes this program.
    var halts: SortedMap<ReplicaGroupID, (index: LogIndex, era: Era)> = SortedMap()
    /// For tests: `/echo` is a WebSocket that sends every message back.
    var servesEcho = false
    /// The count of `--connection-threads`.
    var threadsCount: Int?
    /// For tests: the threads that write to clients get even a single write, which the node's own
    /// thread would otherwise do itself.
    var handsOverSingleWrites = false

    func threads(for share: MachineShare) -> ConnectionThreads.Options {
        var threads = ConnectionThreads.Options(for: share)
        if let threadsCount { threads.count = threadsCount }
        if handsOverSingleWrites { threads.writesMinimum = 1 }
        return threads
    }

    static func parse(_ arguments: [String]) -> Outcome {
        var config: String?
        var node: NodeID?
        var log = ObservationPrinter.Format()
        var term: Term?
        var keptLog: UInt64?
        var halts: SortedMap<ReplicaGroupID, (index: LogIndex, era: Era)> = SortedMap()
        var servesEcho = false
        var threadsCount: Int?
        var handsOverSingleWrites = false
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            switch argument {
            case "--help", "-h": return .help
            case "--version": return .version
            case "--json": log.isJSON = true
            case "--test-echo": servesEcho = true
            case "--test-hand-over": handsOverSingleWrites = true
            case "--connection-threads":
                let counts = ConnectionThreads.Options.counts
                guard let count = rest.popFirst().flatMap({ Int($0) }), counts.contains(count)
                else {
                    return .wrong(
                        "--connection-threads needs a number from 1 to \(counts.upperBound)")
                }
                threadsCount = count
            case "--log-level":
                guard let level = rest.popFirst().flatMap({ LogLevel(name: $0) }) else {
                    return .wrong("--log-level needs debug, info, warn or error")
                }
                log.lowestLevel = level
            case "--recover-coordination":
                guard let value = rest.popFirst(), let given = Term(digits: value) else {
                    return .wrong(
                        "--recover-coordination needs the term of the replica, as the log says")
                }
                term = given
            case "--keep-log":
                keptLog = rest.popFirst().flatMap { UInt64($0) }
                guard keptLog != nil else {
                    return .wrong("--keep-log needs the number that the node logs")
                }
            case "--halt":
                guard let entry = logEntry(rest.popFirst() ?? ""), halts[entry.group] == nil else {
                    return .wrong(
                        "--halt needs GROUP:INDEX[:ERA], such as g100:812, once for a group")
                }
                halts[entry.group] = (entry.index, entry.era)
            case "--config":
                guard let value = rest.popFirst() else { return .wrong("--config needs a file") }
                config = value
            case "--node":
                guard let value = rest.popFirst(), let id = NodeID(digits: value) else {
                    return .wrong("--node needs a node's number, such as 1")
                }
                node = id
            default: return .wrong("unknown argument \"\(LogLine.foreign(argument))\"")
            }
        }
        guard let config else { return .wrong("--config FILE is missing") }
        guard let node else { return .wrong("--node ID is missing") }
        return .run(
            ChatNodeArguments(
                config: config, node: node, log: log, lostCoordinationTerm: term,
                keptLog: keptLog, halts: halts, servesEcho: servesEcho, threadsCount: threadsCount,
                handsOverSingleWrites: handsOverSingleWrites))
    }

    /// Reads `g100:812` or `100:812`, and `g100:812:65537` for a later era than the first.
    private static func logEntry(
        _ text: String
    ) -> (group: ReplicaGroupID, index: LogIndex, era: Era)? {
        let rest: Substring = text.dropFirst(text.hasPrefix("g") ? 1 : 0)
        let parts: [Substring] = rest.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 2 || parts.count == 3,
            let group = ReplicaGroupID(digits: String(parts[0])),
            let index = LogIndex(digits: String(parts[1])), index > .zero,
            let era = Era(digits: parts.count == 3 ? String(parts[2]) : "0")
        else { return nil }
        return (group, index, era)
    }
}
