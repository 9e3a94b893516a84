import Base

/// The parsed command line.
public struct Invocation: Hashable, Sendable {
    /// The command to run. `HelpTopic` has the text that describes each one.
    public enum Command: Hashable, Sendable {
        case help(HelpTopic)
        case version
        case send(LoadSettings)
        case latency(LoadSettings)
        case deliver(LoadSettings)
        case members(LoadSettings)
        case logIns(LoadSettings)
        case accounts(LoadSettings)
        case lists(LoadSettings)
        case search(LoadSettings)
        case crowd(LoadSettings)
        case messenger(MessengerSettings)
        case retryStorm(LoadSettings)
        case reconnect(LoadSettings)
        case planCosts(LoadSettings)
        case history(HistoryRunSettings)
        case ceiling(CeilingSettings)
        case failover(FailoverSettings)
        case compare(CompareSettings)
    }

    public static let configDefault = "cluster-configs/three-nodes.json5"

    public var command: Command
    public var config = Invocation.configDefault
    /// Print JSON instead of a table.
    public var isJSON = false

    /// - Parameter arguments: without the program's name.
    public init(_ arguments: [String]) throws(BenchFailure) {
        var topic = HelpTopic.program
        var settings = LoadSettings()
        var history = HistoryRunSettings()
        var messenger = MessengerSettings()
        var ceiling = CeilingSettings()
        var failover = FailoverSettings()
        var compare = CompareSettings()
        var wantsHelp = false
        command = .help(.program)
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            switch argument {
            case "--help", "-h": wantsHelp = true
            case "--version":
                command = .version
                return
            case "--json": isJSON = true
            case "--config": config = try Self.value(of: argument, &rest)
            case _ where topic == .compare: try compare.take(argument)
            case _ where topic == .history: try history.take(argument, &rest)
            case _ where topic == .messenger: try messenger.take(argument, &rest)
            case _ where topic == .ceiling: try ceiling.take(argument, &rest)
            case _ where topic == .failover: try failover.take(argument, &rest)
            case _ where argument.hasPrefix("-"):
                let value = try Self.value(of: argument, &rest)
                try Self.set(argument, to: value, for: topic, in: &settings)
            default:
                topic = try Self.command(argument, after: topic)
                // Some commands have other defaults than `LoadSettings`.
                if topic == .deliver { settings.prepareFanOut() }
                if topic == .retryStorm {
                    (settings.connections, settings.inFlight, settings.seconds) = (1_000, 64, 60)
                }
                if topic == .reconnect { settings.connections = 18_000 }
            }
        }
        switch topic {
        case _ where wantsHelp: command = .help(topic)
        case .program: throw .usage("no command given\n\n" + topic.text)
        case .send: command = .send(settings)
        case .latency:
            settings.connections = 1
            settings.inFlight = 1
            command = .latency(settings)
        case .deliver:
            settings.connections = settings.chats
            command = .deliver(settings)
        case .members: command = .members(settings)
        case .logIns: command = .logIns(settings)
        case .accounts: command = .accounts(settings)
        case .lists: command = .lists(settings)
        case .search: command = .search(settings)
        case .crowd: command = .crowd(settings)
        case .messenger: command = .messenger(try messenger.checked())
        case .retryStorm:
            settings.chats = settings.connections
            command = .retryStorm(settings)
        case .reconnect: command = .reconnect(settings)
        case .planCosts: command = .planCosts(settings)
        case .history: command = .history(history)
        case .ceiling: command = .ceiling(ceiling)
        case .failover: command = .failover(try failover.checked())
        case .compare: command = .compare(try compare.checked())
        }
    }

    private static func command(
        _ word: String, after topic: HelpTopic
    ) throws(BenchFailure) -> HelpTopic {
        guard topic == .program else {
            throw .usage("unexpected argument \"\(word)\"\n\n\(topic.text)")
        }
        guard let found = HelpTopic.allCases.first(where: { $0.word == word }) else {
            throw .usage("unknown command \"\(word)\"\n\n\(HelpTopic.program.text)")
        }
        return found
    }

    static func value(
        of option: String, _ rest: inout ArraySlice<String>
    ) throws(BenchFailure) -> String {
        guard let value = rest.popFirst(), !value.hasPrefix("--") else {
            throw .usage("\(option) needs a value")
        }
        return value
    }

    private static func set(
        _ option: String, to value: String, for topic: HelpTopic, in settings: inout LoadSettings
    ) throws(BenchFailure) {
        let unknown = BenchFailure.usage("unknown option \"\(option)\"\n\n\(topic.text)")
        guard topic.options?.contains(option) != false else { throw unknown }
        switch option {
        case "--count" where topic == .search:
            settings.messages = try number(value, of: option, in: 1...10_000_000)
        case "--connections" where topic == .crowd || topic == .reconnect:
            settings.connections = try number(value, of: option, in: 32...60_000)
        case "--kill" where topic == .crowd:
            settings.victim = NodeID(UInt16(try number(value, of: option, in: 1...65_535)))
        case "--meet" where topic == .crowd: settings.meeting = value
        case "--memberships": settings.memberships = try number(value, of: option, in: 0...100)
        case "--count" where topic == .accounts:
            settings.accounts = try number(value, of: option, in: 1...10_000_000)
        case "--connections" where topic != .latency && topic != .deliver:
            settings.connections = try number(value, of: option, in: 1...10_000)
        case "--seconds": settings.seconds = try number(value, of: option, in: 1...3_600)
        case "--warm-up": settings.warmUpSeconds = try number(value, of: option, in: 0...3_600)
        case "--in-flight" where topic != .latency:
            settings.inFlight = try number(value, of: option, in: 1...10_000)
        case "--log-ins" where topic != .deliver:
            settings.logInsPerSecond = try number(value, of: option, in: 0...1_000)
        case "--chats": settings.chats = try number(value, of: option, in: 1...10_000)
        case "--text-bytes":
            let maximum = Limits.textScalarsMaximum
            settings.textBytes = try number(value, of: option, in: 1...maximum)
        case "--audience" where topic == .deliver:
            settings.audience = try number(value, of: option, in: 1...9_999)
        case "--receivers" where topic != .deliver:
            guard let receivers = LoadSettings.Receivers(rawValue: value) else {
                throw .usage("--receivers is online or offline, not \"\(value)\"")
            }
            settings.receivers = receivers
        case "--transport" where topic != .deliver:
            guard let transport = LoadSettings.Transport(rawValue: value) else {
                throw .usage("--transport is socket or http, not \"\(value)\"")
            }
            settings.transport = transport
        case "--at": settings.place = try place(value)
        default: throw unknown
        }
    }

    static func number(
        _ text: String, of option: String, in range: ClosedRange<Int>
    ) throws(BenchFailure) -> Int {
        guard let number = Int(text), range.contains(number) else {
            throw .usage(
                "\(option) is a number from \(range.lowerBound) to \(range.upperBound),"
                    + " not \"\(text)\"")
        }
        return number
    }

    private static func place(_ text: String) throws(BenchFailure) -> LoadSettings.Place {
        switch text {
        case "home": return .home
        case "leaders": return .leaders
        case "any": return .any
        default:
            let words = text.split(separator: ",", omittingEmptySubsequences: false)
            let nodes = words.compactMap { NodeID(digits: String($0)) }
            guard nodes.count == words.count else {
                throw .usage("--at is home, leaders, any or a node's number, not \"\(text)\"")
            }
            return nodes.count == 1 ? .node(nodes[0]) : .nodes(nodes)
        }
    }
}
