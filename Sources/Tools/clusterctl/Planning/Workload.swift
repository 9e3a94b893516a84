import Base

/// What a cluster must serve, and the machines that it runs on.
struct Workload {
    enum Input: String, CaseIterable {
        case users = "--users"
        case messagesPerUserAndDay = "--messages"
        case years = "--years"
        case onlinePercent = "--online"
        case heartbeatSeconds = "--heartbeat"
        case peakFactor = "--peak"
        case textBytes = "--text-bytes"
        case filesPerUserAndDay = "--files"
        case fileBytes = "--file-bytes"
        case deliveriesPerMessage = "--deliveries"
        case receiptsPercent = "--receipts"
        case connectsPerUserAndDay = "--connects"
        case notifiedPercent = "--notified"
        case tlsPercent = "--tls"
        case chatsPerUser = "--chats"
        case replicas = "--replicas"
        case machineGibibytes = "--memory"
        case machineDiskGibibytes = "--disk"
        case machineCores = "--cores"
        case nodes = "--nodes"
        case messageGroups = "--shards"

        /// The option's default, its allowed values and its help.
        var rule: (usual: Double, range: ClosedRange<Double>, help: String) {
            switch self {
            case .users: (10_000, 1...1e10, "active users")
            case .messagesPerUserAndDay: (40, 0...1e4, "messages that each user sends in a day")
            case .years: (1, 0...100, "years of history")
            case .onlinePercent: (10, 0...100, "percent of the users who are connected at once")
            case .heartbeatSeconds: (30, 1...3_600, "seconds between two pings of a connection")
            case .peakFactor: (5, 1...100, "the highest rate, as a multiple of the average")
            case .textBytes: (100, 1...1e5, "bytes of an average text")
            case .filesPerUserAndDay: (0, 0...1e3, "files that each user uploads in a day")
            case .fileBytes: (200_000, 1...1e9, "bytes of an average file")
            case .deliveriesPerMessage: (2, 0...1e4, "connected devices that receive a message")
            case .receiptsPercent: (100, 0...100, "percent of messages with typing and receipts")
            case .connectsPerUserAndDay: (20, 0...1e4, "connections that each user opens in a day")
            case .notifiedPercent: (33, 0...1e4, "push notifications for 100 messages")
            case .tlsPercent: (100, 0...100, "percent of connections with TLS to the nodes")
            case .chatsPerUser: (10, 0...1e4, "all chats divided by all users")
            case .replicas: (3, 1...7, "replicas of each group")
            case .machineGibibytes: (64, 1...65_536, "GiB of memory of a machine")
            case .machineDiskGibibytes: (4_096, 32...1e6, "GiB of disk of a machine")
            case .machineCores: (8, 2...1_024, "cores of a machine")
            case .nodes:
                (
                    0, 0...Double(Limits.nodesMaximum),
                    "nodes of the cluster; 0 for as many as it needs"
                )
            case .messageGroups: (0, 0...1_024, "initial message groups; 0 for two per node")
            }
        }

        /// Whether the value must be a whole number.
        var isWhole: Bool {
            [.users, .replicas, .machineCores, .nodes, .messageGroups].contains(self)
        }
    }

    static let options = Input.allCases.map {
        CommandDescription.Option(
            $0.rawValue, "N", help: "\($0.rule.help) (default: \(Int($0.rule.usual)))")
    }

    /// Whether old attachments move into an S3 bucket.
    let hasBucket: Bool
    private var given: [Input: Double] = [:]

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        hasBucket = arguments.has("--bucket")
        for input in Input.allCases {
            guard let text = arguments.options[input.rawValue] else { continue }
            let range = input.rule.range
            guard let number = Self.number(text), range.contains(number),
                !input.isWhole || number == number.rounded()
            else {
                throw .usage(
                    "\(input.rawValue) \(text): it must be a \(input.isWhole ? "whole " : "")number"
                        + " from \(Int(range.lowerBound)) to \(Int(range.upperBound))")
            }
            given[input] = number
        }
    }

    subscript(input: Input) -> Double { given[input] ?? input.rule.usual }

    /// Reads a number that may end in k, M or B, for thousand, million or billion.
    private static func number(_ text: String) -> Double? {
        let exponent = ["k": "e3", "M": "e6", "B": "e9"][text.suffix(1)]
        return Double(exponent.map { text.dropLast() + $0 } ?? text)
    }
}
