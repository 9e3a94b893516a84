public import Base

/// The parameters of a run except the seed. Plans are files in `ChaosTests/Plans`.
public struct SimulationPlan: Hashable, Sendable {
    public var name: String
    /// The purpose of the plan, as text.
    public var story = ""
    /// Simulated seconds with faults.
    public var faultSeconds: Int64 = 20
    /// Simulated seconds in which the cluster must recover after the faults.
    public var healSeconds: Int64 = 30
    public var nodes = 3
    /// How many of them are added to the configuration while the others serve.
    public var lateNodes = 0
    /// After this absence a node's replicas are given to others; 0 for the usual time.
    public var replicaGraceSeconds: Int64 = 0
    /// How far the clock of the first node is ahead all the time.
    public var wrongClockMinutes: Int64 = 0
    /// Whether the first two nodes can never reach each other.
    public var hasBrokenLink = false
    public var shards = 2
    public var clients = 5
    /// Number of ZooKeeper clients of the coordination service.
    public var coordinationClients = 0
    /// Average time between two faults.
    public var faultIntervalMilliseconds: Int64 = 700
    /// Length of lasting faults, in percent of their usual length.
    public var faultLengthPercent: Int64 = 100
    /// Average time between two operations of a client.
    public var operationIntervalMilliseconds: Int64 = 150
    /// Additional percentage of operations that change chat members; 0 keeps their usual share.
    public var memberPercent = 0
    /// Percentage of operations that edit, delete, react to or pin a message.
    public var amendPercent = 0
    /// Percentage of operations that upload and send a file, or download one.
    public var filePercent = 0
    /// Percentage of operations that concern the user alone: log-outs, blocks and own data.
    public var peoplePercent = 0
    /// Whether the cluster has a hook, messages have mentions, and the last client never connects.
    public var isLive = false
    /// Whether the run ends with a `Rewind`: a restore, a recovery, or a cluster begun anew.
    public var goesBack = false
    public var nemeses: [NemesisKind] = NemesisKind.ordinary
    /// Whether each run uses only a random half of the nemeses.
    public var isSwarm = true
    /// Probability of small limits: small segments, frequent snapshots, short queues.
    public var smallLimitsProbability = 0.5

    public init(name: String) { self.name = name }
}

/// Why a plan is invalid.
public enum SimulationPlanFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case json(JSONFailure)
    case notAnObject
    case unknownKey(String)
    case badValue(String)
    case unknownNemesis(String)

    public var description: String {
        switch self {
        case .json(let failure): "invalid JSON: \(failure)"
        case .notAnObject: "a plan is one JSON object"
        case .unknownKey(let key): "unknown key \(key)"
        case .badValue(let key): "invalid value of \(key)"
        case .unknownNemesis(let name):
            "unknown nemesis \(name); there are "
                + NemesisKind.allCases.map(\.rawValue).joined(separator: ", ")
        }
    }
}

extension SimulationPlan {
    /// Parses a plan. Missing keys keep their defaults; unknown keys are errors.
    public init(name: String, json: Bytes) throws(SimulationPlanFailure) {
        self.init(name: name)
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(json)
        } catch {
            throw .json(error)
        }
        guard let object = value.object else { throw .notAnObject }
        for member in object.members {
            let key = member.key.text ?? ""
            try set(key, to: member.value)
        }
        guard lateNodes < nodes else { throw .badValue("lateNodes") }
        // The coordination group must outlive the loss of two nodes.
        guard !goesBack || nodes == 5 else { throw .badValue("nodes") }
    }

    private mutating func set(
        _ key: String, to value: JSONValue
    ) throws(SimulationPlanFailure) {
        switch key {
        case "story": story = try Self.text(value, key)
        case "faultSeconds": faultSeconds = try Self.integer(value, key, 1...86_400)
        case "healSeconds": healSeconds = try Self.integer(value, key, 1...3_600)
        case "nodes": nodes = Int(try Self.integer(value, key, 1...100))
        case "lateNodes": lateNodes = Int(try Self.integer(value, key, 0...99))
        case "replicaGraceSeconds": replicaGraceSeconds = try Self.integer(value, key, 0...3_600)
        case "wrongClockMinutes": wrongClockMinutes = try Self.integer(value, key, 0...1_000_000)
        case "shards": shards = Int(try Self.integer(value, key, 1...64))
        case "clients": clients = Int(try Self.integer(value, key, 2...64))
        case "coordinationClients":
            coordinationClients = Int(try Self.integer(value, key, 0...64))
        case "faultIntervalMilliseconds":
            faultIntervalMilliseconds = try Self.integer(value, key, 1...600_000)
        case "faultLengthPercent":
            faultLengthPercent = try Self.integer(value, key, 1...10_000)
        case "operationIntervalMilliseconds":
            operationIntervalMilliseconds = try Self.integer(value, key, 1...600_000)
        case "amendPercent": amendPercent = Int(try Self.integer(value, key, 0...100))
        case "filePercent": filePercent = Int(try Self.integer(value, key, 0...100))
        case "memberPercent": memberPercent = Int(try Self.integer(value, key, 0...100))
        case "peoplePercent": peoplePercent = Int(try Self.integer(value, key, 0...100))
        case "live": isLive = try Self.flag(value, key)
        case "goesBack": goesBack = try Self.flag(value, key)
        case "swarm": isSwarm = try Self.flag(value, key)
        case "brokenLink": hasBrokenLink = try Self.flag(value, key)
        case "smallLimitsProbability":
            guard let number = value.double, (0...1).contains(number) else {
                throw .badValue(key)
            }
            smallLimitsProbability = number
        case "nemeses": nemeses = try Self.nemeses(value)
        default: throw .unknownKey(key)
        }
    }

    private static func text(
        _ value: JSONValue, _ key: String
    ) throws(SimulationPlanFailure) -> String {
        guard let text = value.string else { throw .badValue(key) }
        return text
    }

    private static func flag(
        _ value: JSONValue, _ key: String
    ) throws(SimulationPlanFailure) -> Bool {
        guard let flag = value.bool else { throw .badValue(key) }
        return flag
    }

    private static func integer(
        _ value: JSONValue, _ key: String, _ range: ClosedRange<Int64>
    ) throws(SimulationPlanFailure) -> Int64 {
        guard let integer = value.integer, range.contains(integer) else { throw .badValue(key) }
        return integer
    }

    private static func nemeses(
        _ value: JSONValue
    ) throws(SimulationPlanFailure) -> [NemesisKind] {
        guard let list = value.array else { throw .badValue("nemeses") }
        var kinds: [NemesisKind] = []
        for element in list {
            let name = try text(element, "nemeses")
            guard let kind = NemesisKind(rawValue: name) else { throw .unknownNemesis(name) }
            kinds.append(kind)
        }
        return kinds
    }
}
