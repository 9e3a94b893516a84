import Base
import ChatWire
import FaultTesting
import HTTPWire

/// A group chat that the server key freezes and opens again, while its members write. It has a chat
/// of its own, because an attempt without an answer may freeze it at any later time.
struct FreezingChat {
    var path = ""
    /// The newest message of the owner, which amendments refer to.
    var target: Int64 = 0
    var isFrozen = false
    /// Whether `isFrozen` is certain, because no attempt to set it has lacked its answer.
    var isCertain = true
}

extension Deletions {
    private static let frozenRule = "FrozenStaysUnchanged"

    mutating func openFreezingChat() throws(Violation) {
        let ids: [JSONValue] = people.map { .text($0.user.digits) }
        let body: JSONObject = ["kind": "group", "members": .array(ids)]
        let created = try perform(Request("POST", "/v1/chats", .object(body)), by: .person(0))
        freezing.path = "/v1/chats/\(created["chat"]?.string ?? "")"
        try writeAsOwner()
    }

    /// Freezes or opens the chat, while changes by members race with that call.
    mutating func toggleFreeze() throws(Violation) {
        for _ in 0..<3 {
            let (request, person) = someChange()
            send(request.with(token(of: person)))
        }
        let body: JSONObject = ["frozen": .bool(!freezing.isFrozen)]
        let answer = try ask(Request("PATCH", freezing.path, .object(body)), by: .key)
        if answer.isUncertain { freezing.isCertain = false }
        // A node refuses the field until it knows that the upgrade is finished.
        if cluster.plan.hasRollingUpgrade, answer.response.status == 400 { return }
        _ = try parse(answer.response)
        freezing.isFrozen.toggle()
        try writeAsOwner()
    }

    /// Reads the whole chat. No member's entry may lie between a freeze and its end.
    mutating func checkFreezes() throws(Violation) {
        for _ in 0..<2 { try toggleFreeze() }
        let members: [String] = people.map { $0.user.digits }
        var after: Int64 = 0
        var frozenAt: Int64?
        while true {
            let request = Request("GET", "\(freezing.path)/messages?after=\(after)&limit=200")
            let entries: [JSONValue] = try perform(request, by: .key)["entries"]?.array ?? []
            guard let last = entries.last?["seq"]?.integer, last > after else { return }
            after = last
            for entry in entries {
                if let frozenAt, members.contains(entry["from"]?.string ?? "") {
                    let text = "\(freezing.path) is frozen since \(frozenAt), but has \(entry.json)"
                    throw Violation(Self.frozenRule, text)
                }
                guard let isFrozen = entry["settings"]?["frozen"]?.bool else { continue }
                frozenAt = isFrozen ? entry["seq"]?.integer : nil
                cluster.tally.count(Self.frozenRule)
            }
        }
    }

    private mutating func writeAsOwner() throws(Violation) {
        let request = postToFreezingChat(["text": "hello"])
        let response = try ask(request, by: .person(0)).response
        let isRefused: Bool = response.status == 403
        if freezing.isCertain, isRefused != freezing.isFrozen {
            let state = freezing.isFrozen ? "frozen" : "open"
            throw Violation(Self.frozenRule, "\(request) gets \(response.status) while \(state)")
        }
        if !isRefused { freezing.target = try parse(response)["seq"]?.integer ?? 0 }
    }

    /// A call that adds an entry to an open chat, and the person who makes it.
    private mutating func someChange() -> (Request, Int) {
        let seq = JSONValue.integer(freezing.target)
        let text = JSONValue.text("text \(random.below(1_000))")
        let anybody: Int = random.below(people.count)
        switch random.below(8) {
        case 0: return (postToFreezingChat(["op": "edit", "seq": seq, "text": text]), 0)
        case 1: return (postToFreezingChat(["op": "delete", "seq": seq]), 0)
        case 2: return (postToFreezingChat(["op": "pin", "seq": seq, "on": true]), 0)
        case 3:
            let reaction: JSONObject = ["op": "react", "seq": seq, "emoji": "x", "on": true]
            return (postToFreezingChat(reaction), anybody)
        case 4:
            let body: JSONObject = ["title": text]
            return (Request("PATCH", freezing.path, .object(body)), 0)
        case 5:
            let body: JSONObject = ["role": .text(random.chance(0.5) ? "admin" : "member")]
            let target = "\(freezing.path)/members/\(people[1].user.digits)"
            return (Request("PUT", target, .object(body)), 0)
        default: return (postToFreezingChat(["text": text]), anybody)
        }
    }

    private mutating func postToFreezingChat(_ fields: JSONObject) -> Request {
        var body = fields
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        body.set("client_id", to: .text("\(id)"))
        return Request("POST", freezing.path + "/messages", .object(body))
    }
}
