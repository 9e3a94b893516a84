import Base
import ChatWire

/// Reads the operations. Each has two lines: its invocation and its completion.
extension HistoryReader {
    struct OpenOperation {
        enum Kind {
            case send(Int)
            case change(Int)
            case block(Int)
            case call(Int)
            case read(client: Int, UserID, isFinal: Bool)
        }

        let line: Line
        let kind: Kind
    }

    mutating func invoke(_ line: Line, by process: Int) throws(HistoryMistake) {
        guard open[process] == nil else {
            throw HistoryMistake("process \(process) has an open operation already")
        }
        guard !endedProcesses.contains(process) else {
            throw HistoryMistake("process \(process) has ended with \"info\"")
        }
        let kind = try begin(line)
        open[process] = OpenOperation(line: line, kind: kind)
    }

    private mutating func begin(_ line: Line) throws(HistoryMistake) -> OpenOperation.Kind {
        let json = line.json
        if let caller = try json.field("caller") as String? {
            let call = Call(
                line.op, key: try json.field("key"), line.value, by: caller, at: line.time)
            try calls.add(call, as: try json.field("number"))
            return .call(try json.field("number"))
        }
        switch line.op {
        case "send": return try beginSend(line)
        case "create": return try beginChange(.create, line)
        case "add": return try beginChange(.add(try json.field("value")), line)
        case "remove": return try beginChange(.remove(try json.field("value")), line)
        case "block", "unblock":
            let block = History.Block(
                by: try json.field("key"), user: try json.field("value"),
                isBlocked: line.op == "block", invoked: line.time)
            try blocks.add(block, as: try json.field("number"))
            return .block(try json.field("number"))
        case "read":
            return .read(
                client: try json.client, try json.field("value"), isFinal: try json.field("final"))
        default: throw HistoryMistake("there is no operation \"\(line.op.prefix(40))\"")
        }
    }

    private mutating func beginSend(_ line: Line) throws(HistoryMistake) -> OpenOperation.Kind {
        guard let value = line.value.array, value.count == 2, let user = UserID(json: value[0]),
            let number = value[1].number(after: "m").flatMap({ Int(exactly: $0) })
        else { throw HistoryMistake("\"value\" must be like [\"u4\",\"m81\"]") }
        let json = line.json
        let text = try PaddedText.whole(Bytes(try json.field("text") as String), in: json)
        let send = History.Send(
            client: try json.client, user: user, chat: try json.field("key"),
            id: try json.field("client_id"), text: text.text ?? "", invoked: line.time)
        try sends.add(send, as: number)
        return .send(number)
    }

    private mutating func beginChange(_ kind: History.Change.Kind, _ line: Line)
        throws(HistoryMistake) -> OpenOperation.Kind
    {
        let change = History.Change(
            client: try line.json.client, kind: kind, chat: try line.json.field("key"),
            invoked: line.time)
        try changes.add(change, as: try line.json.field("number"))
        return .change(try line.json.field("number"))
    }

    mutating func complete(_ line: Line, _ outcome: Call.Outcome, by process: Int)
        throws(HistoryMistake)
    {
        let json = line.json
        guard let begun = open.removeValue(forKey: process), begun.line.op == line.op,
            begun.line.json["key"] == json["key"]
        else { throw HistoryMistake("process \(process) has not begun this op with this key") }
        guard begun.line.time <= line.time else {
            throw HistoryMistake("the operation ends before it begins")
        }
        if outcome == .info { endedProcesses.insert(process) }
        let isOpen: Bool = try json.field("open")
        guard !isOpen || outcome == .info else { throw HistoryMistake("\"open\" needs \"info\"") }
        let end = isOpen ? nil : line.time
        let node = (try json.field("node") as Ordinal?)?.index
        switch begun.kind {
        case .send(let number):
            sends.elements[number]?.outcome = isOpen ? .pending : try Self.result(outcome, json)
            sends.elements[number]?.completed = end
            sends.elements[number]?.node = node
        case .change(let number):
            if let chat = try json.field("chat") as ChatID? {
                changes.elements[number]?.chat = chat
            }
            changes.elements[number]?.seq = try json.field("value")
            changes.elements[number]?.attemptsCount = try json.field("attempts")
            changes.elements[number]?.completed = outcome == .ok ? end : nil
        case .block(let number):
            blocks.elements[number]?.isUncertain = try json.field("uncertain")
            blocks.elements[number]?.completed = outcome == .ok ? end : nil
        case .call(let number):
            calls.elements[number]?.node = node
            if let end { calls.elements[number]?.complete(outcome, line.value, at: end) }
        case .read(let client, let user, let isFinal):
            guard outcome != .info else { return }
            var reading = History.Reading(
                client: client, user: user, chat: try json.field("key"),
                times: begun.line.time...line.time, entries: outcome == .ok ? try page(line) : nil,
                head: outcome == .ok ? try line.value.field("head") : .zero)
            reading.node = node
            if isFinal {
                history.finalReadings.append(reading)
            } else {
                history.readings.append(reading)
            }
        }
    }

    private static func result(_ outcome: Call.Outcome, _ json: JSONValue) throws(HistoryMistake)
        -> History.Send.Outcome
    {
        switch outcome {
        case .ok:
            return .accepted(
                seq: try json.field("value"), ord: try json.field("ord"),
                isDuplicate: try json.field("duplicate"))
        case .fail:
            guard let code = ErrorCode(rawValue: try json.field("value")) else {
                throw HistoryMistake("\"value\" must be an error code of the protocol")
            }
            return .refused(code)
        case .info: return .unknown
        }
    }
}

extension JSONValue {
    /// The index of the client that this object names.
    var client: Int {
        get throws(HistoryMistake) { (try field("client") as Ordinal).index }
    }
}
