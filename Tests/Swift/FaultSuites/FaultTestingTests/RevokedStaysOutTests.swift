import Base
import ChatWire
import FaultTesting
import Testing

/// Calls, one after the other. User 1 owns chat 7, user 2 is a member, and 3 and 4 are outside.
private struct Script {
    var history = History()
    private var seconds: Int64 = 0

    init() {
        call(
            "group-create", key: "g0", ["by": "1", "members": ["2"]], ["status": 201, "chat": "7"])
    }

    var violations: [Violation] { Verdict.ofCalls(history).flatMap(\.violations) }

    /// Each line is an op, its caller, its user or invite, and its status. 504 is an unknown
    /// outcome. A line that begins with `&` runs at the same time as the one before.
    mutating func run(_ lines: String) throws {
        for line in lines.split(separator: ";") {
            var words = line.split(separator: " ").map(String.init)
            if words[0] == "&" { (seconds, words) = (seconds - 2, Array(words.dropFirst())) }
            let (op, actor, object) = (words[0], JSONValue.text(words[1]), words[2])
            let status = try #require(Int64(words[3]))
            let output: JSONValue = ["status": .integer(status)]
            if op == "send" {
                send(by: try #require(UserID(digits: words[1])), status)
            } else if op == "read" {
                read(by: try #require(UserID(digits: words[1])), status)
            } else if op.hasPrefix("key") {
                call(op, key: "bot", ["may": [.text(object)]], output)
            } else if op.hasPrefix("invite") {
                let uses = Int64(object).map(JSONValue.integer) ?? .null
                call(op, key: "7", ["by": actor, "invite": 1, "uses": uses], output)
            } else {
                call(op, key: "7", ["by": actor, "user": .text(object)], output)
            }
        }
    }

    private mutating func nextTimes() -> ClosedRange<WorldTime> {
        seconds += 2
        let begin = WorldTime(nanoseconds: seconds * Nanoseconds.second)
        return begin...begin.advanced(by: Nanoseconds.second)
    }

    private mutating func call(_ op: String, key: String, _ input: JSONValue, _ output: JSONValue) {
        let (times, status) = (nextTimes(), output["status"]?.integer ?? 0)
        var call = Call(op, key: key, input, by: "client1", at: times.lowerBound)
        call.complete(
            status < 300 ? .ok : status < 500 ? .fail : .info, output, at: times.upperBound)
        history.calls.append(call)
    }

    private mutating func send(by user: UserID, _ status: Int64) {
        let times = nextTimes()
        var send = History.Send(
            client: 0, user: user, chat: ChatID(7),
            id: ClientMessageID(time: WallTime(milliseconds: 1_000), random: (1, 1)), text: "",
            invoked: times.lowerBound)
        send.completed = times.upperBound
        send.outcome =
            status == 201
            ? .accepted(seq: SequenceNumber(2), ord: 1, isDuplicate: false) : .refused(.notAllowed)
        history.sends.append(send)
    }

    private mutating func read(by user: UserID, _ status: Int64) {
        let times = nextTimes()
        guard status == 200 else {
            return history.denials.append(History.Denial(user: user, chat: ChatID(7), times: times))
        }
        history.readings.append(
            History.Reading(
                client: 0, user: user, chat: ChatID(7), times: times, entries: [], head: .zero))
    }
}

@Suite struct RevokedStaysOutTests {
    /// A history up to its last status, the right status, and a wrong one.
    private static let cases: [(String, Int, Int)] = [
        ("key-create - read 201; key-revoke - - 200; key-self - -", 401, 200),
        ("key-create - read 201; key-revoke - - 200; key-send - -", 401, 404),
        ("key-create - read 201; key-read - -", 200, 401),
        ("key-create - write 201; key-read - -", 403, 200),
        ("invite-create 1 - 201; invite-revoke 1 - 204; invite-join 3 -", 404, 200),
        ("invite-create 1 - 201; invite-revoke 1 - 204; invite-show 3 -", 404, 200),
        ("invite-create 1 2 201; invite-join 3 - 200; invite-join 4 -", 200, 404),
        ("invite-create 1 1 201; invite-join 3 - 200; invite-join 4 -", 404, 200),
        ("invite-create 1 1 201; invite-join 3 - 200; & invite-join 4 -", 404, 200),
        ("invite-create 1 1 201; invite-join 3 - 200; invite-join 3 -", 200, 404),
        ("invite-create 1 - 201; group-ban 1 2 200; invite-join 2 -", 403, 200),
        ("invite-create 1 - 201; group-ban 1 2 200; group-add 1 2 200; invite-show 2 -", 200, 403),
        (
            "invite-create 1 - 201; group-silence 1 2 200; group-remove 2 2 200; invite-join 2 -",
            403, 200
        ),
        (
            "group-promote 1 2 200; invite-create 2 - 201; group-ban 1 2 200; invite-join 3 -", 404,
            200
        ),
        (
            "group-promote 1 2 200; invite-create 2 - 201; group-demote 1 2 200; invite-show 3 -",
            404, 200
        ),
        (
            "group-promote 1 2 200; invite-create 2 - 201; group-remove 1 2 200; invite-join 3 -",
            404, 200
        ),
        (
            "group-promote 1 2 200; invite-create 2 - 201; group-remove 2 2 200; invite-join 3 -",
            200, 404
        ),
        (
            "group-demote 1 2 200; group-promote 1 2 200; invite-create 2 - 201; invite-join 3 -",
            200, 404
        ),
        ("group-ban 1 2 200; read 2 -", 404, 200),
        ("group-ban 2 1 403; read 2 -", 200, 404),
        ("group-silence 1 2 200; send 2 -", 403, 201),
        ("group-silence 1 2 200; group-unsilence 1 2 200; send 2 -", 201, 403),
        ("group-promote 1 2 200; group-ban 2 3", 200, 403),
        ("group-promote 1 2 200; group-demote 1 2 200; group-ban 2 3", 403, 200),
        ("group-promote 1 2 200; group-remove 2 1", 403, 200),
        ("group-add 3 4", 404, 200),
    ]

    @Test(arguments: cases) func onlyTheRightAnswerPasses(
        lines: String, right: Int, wrong: Int
    ) throws {
        var (good, spoiled) = (Script(), Script())
        try good.run("\(lines) \(right)")
        try spoiled.run("\(lines) \(wrong)")
        #expect(good.violations.isEmpty)
        #expect(spoiled.violations.first?.checker == "RevokedStaysOut")
    }

    @Test(arguments: [
        (
            "key-create - read 504; key-create - read 201; key-revoke - - 200; key-self - -", 200,
            401
        ),
        ("key-create - read 201; key-revoke - - 504; key-self - - 401; key-self - -", 200, 401),
        ("key-create - read 201; key-revoke - - 200; & key-self - -", 200, 401),
        ("group-add 1 2 504; group-ban 1 2 200; read 2 -", 200, 404),
        ("invite-create 1 1 201; invite-join 3 - 504; invite-join 4 -", 200, 404),
        ("group-silence 1 2 200; & send 2 -", 201, 403),
    ]) func unknownAndOverlappingCallsAllowBothAnswers(lines: String, one: Int, other: Int) throws {
        for status in [one, other] {
            var script = Script()
            try script.run("\(lines) \(status)")
            #expect(script.violations.isEmpty)
        }
    }

    @Test func aViolationNamesTheCallThatEndedTheRight() throws {
        var script = Script()
        try script.run("group-ban 1 2 200; read 2 - 200")
        let violation = try #require(script.violations.first)
        #expect(violation.operations.first?.contains("group-ban") == true)
    }
}
