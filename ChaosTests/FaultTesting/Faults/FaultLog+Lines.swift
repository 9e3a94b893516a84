public import Base

/// The file `faults.jsonl`: one JSON object in each line. Its `type` says what it describes.
extension FaultLog {
    public static let fileName = "faults.jsonl"
    static let formatVersion: Int64 = 1

    /// The content of the file: a header, then the faults, then the run's observations.
    public var lines: Bytes {
        var values = [header] + faults.map(\.line) + ends.map(\.line)
        values += nodeSightings.map(\.line) + groupSightings.map(\.line) + listings.map(\.line)
        values += stalls.map {
            ["type": "stall", "began_ns": $0.lowerBound.field, "ended_ns": $0.upperBound.field]
        }
        if let healing { values.append(healing.line) }
        return Bytes(values.map { $0.json + "\n" }.joined())
    }

    private var header: JSONValue {
        [
            "type": "run", "format": .integer(Self.formatVersion), "seed": .text("\(seed)"),
            "versions": .array(versions.map(JSONValue.text)), "command": .text(command),
            "load_began_ns": loadBegan?.field ?? .null,
            "faults_began_ns": faultsBegan?.field ?? .null,
            "faults_ended_ns": faultsEnded?.field ?? .null,
            "doubts": .array(doubts.map(JSONValue.text)),
        ]
    }
}

extension WorldTime {
    fileprivate var field: JSONValue { .integer(nanoseconds) }
}

extension NodeID {
    fileprivate var field: JSONValue { .integer(Int64(rawValue)) }
}

extension PlanStep.Target {
    fileprivate var field: JSONValue {
        if case .nodes(let nodes) = self { .array(nodes.map(\.field)) } else { .text(description) }
    }
}

extension FaultLog.Fault {
    fileprivate var line: JSONValue {
        let fields: [(String, JSONValue?)] = [
            ("type", "fault"), ("do", .text(step.kind.rawValue)),
            ("at_ms", .integer(step.atMilliseconds)), ("on", step.on?.field),
            ("to", step.to?.field), ("length_ms", step.milliseconds.map(JSONValue.integer)),
            ("files", step.files.map(JSONValue.text)), ("value", step.value.map(JSONValue.integer)),
            ("run", step.run.map { .array($0.map(JSONValue.text)) }), ("planned", .bool(isPlanned)),
            ("began_ns", began.field), ("ended_ns", ended?.field),
            ("harmed", .array(harmed.map(\.field))), ("took_effect", .bool(tookEffect)),
            ("detail", .text(detail)),
        ]
        var object = JSONObject()
        for case (let key, let value?) in fields { object.set(key, to: value) }
        return .object(object)
    }
}

extension FaultLog.ProcessEnd {
    fileprivate var line: JSONValue {
        [
            "type": "end", "node": node.field, "time_ns": at.field,
            "request": .text(request.rawValue),
            "exit_code": exitCode.map { .integer(Int64($0)) } ?? .null,
            "signal": signal.map { .integer(Int64($0)) } ?? .null,
        ]
    }
}

extension FaultLog.NodeSighting {
    fileprivate var line: JSONValue {
        ["type": "node", "node": node.field, "time_ns": at.field, "state": .text(state.rawValue)]
    }
}

extension FaultLog.GroupSighting {
    fileprivate var line: JSONValue {
        [
            "type": "group", "group": .integer(Int64(group.rawValue)), "time_ns": at.field,
            "leader": leader?.field ?? .null, "voters": .array(voters.map(\.field)),
        ]
    }
}

extension FaultLog.Listing {
    fileprivate var line: JSONValue {
        let listed = problems.map { problem -> JSONValue in
            [
                "code": .text(problem.code), "nodes": .array(problem.nodes.map(\.field)),
                "text": .text(problem.text),
            ]
        }
        return [
            "type": "problems", "began_ns": times.lowerBound.field,
            "ended_ns": times.upperBound.field, "problems": .array(listed),
        ]
    }
}

extension FaultLog.Healing {
    fileprivate var line: JSONValue {
        [
            "type": "healing", "time_ns": at.field,
            "complaints": .array(complaints.map(JSONValue.text)),
        ]
    }
}
