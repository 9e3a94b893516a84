import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Settings
import Testing

/// A gateway with a check, and one session.
private struct CheckRig {
    var rig = Rig()
    var socket = ConnectionID(0)
    private var sentCount: UInt64 = 0

    init(_ onFailure: CheckSettings.OnFailure = .wait, hasExternalIDs: Bool = false) throws {
        let address = try #require(HookAddress("http://app.invalid"))
        var hook = HookSettings(name: "gate", address: address, events: ["check"])
        (hook.check, hook.hasExternalIDs) = (CheckSettings(), hasExternalIDs)
        hook.check?.onFailure = onFailure
        rig.gateway.checkMessages(by: [hook])
        try open(as: 0)
    }

    mutating func open(as user: Int) throws {
        socket = try rig.session(Rig.user(user))
        if !rig.asked.isEmpty { rig.answerList([]) }
        _ = try rig.frames(on: socket)
    }

    mutating func send(_ members: String, op: String = "send", chat: Int = 7) {
        sentCount += 1
        let id = ClientMessageID(time: rig.now.wall, random: (sentCount, sentCount))
        let head = #""op":"\#(op)","id":\#(sentCount),"chat":"\#(chat)","client_id":"\#(id)""#
        rig.text("{\(head),\(members)}", on: socket)
    }

    /// The chats would take all posts for which they were asked.
    mutating func passDryRuns() {
        for (request, question) in rig.asked {
            guard case .query(.dryRun, _) = question else { continue }
            rig.asked.removeAll { $0.request == request }
            rig.act { $0.answered(request, .page(.dryRun(nil)), at: $1, into: &$2) }
        }
    }

    /// The app answers the open check with this index.
    mutating func answer(_ index: Int = 0, _ body: String = #"{"result":"accept"}"#) {
        respond(index, .status(200, body: Bytes(body)))
    }

    mutating func respond(_ index: Int = 0, _ response: CheckResponse) {
        let request = rig.works.remove(at: index).request
        rig.act { $0.workDone(request, .messageChecked(response), at: $1, into: &$2) }
    }

    /// Sends one message, and gives this response to its check.
    mutating func check(_ members: String = #""text":"hi""#, _ response: CheckResponse) {
        send(members)
        passDryRuns()
        respond(0, response)
    }

    var proposed: [Post] {
        rig.asked.compactMap {
            if case .command(.post(let post), _) = $0.question { post } else { nil }
        }
    }

    var proposedTexts: [Bytes] { proposed.map(\.body.text) }

    func event(_ index: Int = 0) throws -> JSONValue {
        guard case .checkMessage(let event, _) = rig.works[index].work else { return .null }
        return try JSONValue.parse(event)
    }

    mutating func errors() throws -> [ErrorReport] {
        try rig.frames(on: socket).compactMap {
            if case .error(_, let report) = $0 { report } else { nil }
        }
    }

    var problem: String? { rig.gateway.checkStatistics.problem(at: rig.now.monotonic) }
}

@Suite("The check before publishing")
struct CheckTests {
    private static func ok(_ body: String) -> CheckResponse { .status(200, body: Bytes(body)) }

    @Test func `the app gets the entry as sent, after the chat has said that it would take it`()
        throws
    {
        var scene = try CheckRig()
        scene.send(#""text":"hi","type":"a/b","data":{"n":1},"reply_to":2,"attachments":["own"]"#)
        #expect(scene.rig.works.isEmpty && scene.rig.asked.count == 1)
        scene.passDryRuns()
        let (event, user) = (try scene.event(), Rig.user(0).digits)
        let id = try #require(event["entry"]?["client_id"]?.string)
        let entry: JSONValue = [
            "chat": "7", "from": .text(user), "kind": "message", "client_id": .text(id),
            "text": "hi", "reply_to": 2, "attachments": ["own"], "type": "a/b", "data": ["n": 1],
        ]
        #expect(
            event == ["event": .text("check-7-\(user)-\(id)"), "kind": "check", "entry": entry])
        #expect(scene.proposed.isEmpty)
        scene.answer()
        #expect(scene.proposedTexts == ["hi"] && !scene.proposed[0].isChanged)
    }

    @Test func `the app sees no repeat, and nothing that the chat refuses`() throws {
        var scene = try CheckRig()
        for _ in 1...4 { scene.send(#""text":"hi""#) }
        var first = Posted(
            seq: SequenceNumber(3), ord: 2, time: scene.rig.now.wall, isDuplicate: true,
            recipients: [])
        first.isChanged = true
        scene.rig.answer(.page(.dryRun(.posted(first))))
        var receipt = SendReceipt(seq: first.seq, ord: first.ord, time: first.time)
        (receipt.isDuplicate, receipt.isChanged) = (true, true)
        #expect(try scene.rig.frames(on: scene.socket) == [.ok(id: .number(1), .sent(receipt))])
        scene.rig.answer(.page(.dryRun(.refused(.tooLong))))
        scene.rig.answer(.page(.refused(.notFound)))
        scene.rig.answer(.failed(.noQuorum))
        #expect(try scene.errors().map(\.code) == [.tooLong, .notFound, .noQuorum])
        #expect(scene.rig.works.isEmpty && scene.rig.asked.isEmpty)
    }

    @Test func `a change replaces what it gives, and marks the post if that differs`() throws {
        var scene = try CheckRig()
        let sent = #""text":"hi","data":[1]"#
        for change in [#""text":"ho""#, #""data":[2],"text":null"#, #""text":"hi","data":[1]"#] {
            scene.check(sent, Self.ok(#"{"result":"change",\#(change)}"#))
        }
        #expect(scene.proposedTexts == ["ho", "hi", "hi"])
        #expect(scene.proposed.map(\.extras?.data) == ["[1]", "[2]", "[1]"])
        #expect(scene.proposed.map(\.isChanged) == [true, true, false])
    }

    @Test(arguments: [
        (#""text":"hi""#, #""text":5"#), (#""text":"hi""#, #""txet":"a""#),
        (#""text":"hi""#, #""text":"\ud83d""#), (#""text":"hi""#, #""text":"cut off"#),
        (#""text":"hi""#, #""text":"eleven signs""#), (#""sealed":"AAAA""#, #""text":"a""#),
        (#""text":"hi""#, #""data":"\#(String(repeating: "a", count: 16 << 10))""#),
    ])
    func `an impossible change is a refusal, also under accept`(sent: String, change: String) throws
    {
        var scene = try CheckRig(.accept)
        scene.rig.gateway.limits.textScalarsMaximum = 10
        scene.check(sent, Self.ok(#"{"result":"change",\#(change)}"#))
        let report = try #require(try scene.errors().first)
        #expect(report.code == .notAllowed && report.reason == nil && scene.proposed.isEmpty)
        #expect(scene.rig.observations.count == 1 && scene.problem == nil)
    }

    @Test(
        arguments: [
            (#""No""#, "No"), (#""""#, nil), ("5", nil), (#""half \ud83d""#, nil),
            (
                #""a\#(String(repeating: "é", count: 200))""#,
                "a" + String(repeating: "é", count: 127)
            ),
        ] as [(String, String?)])
    func `a refusal has up to 256 bytes of the reason`(given: String, shown: String?) throws {
        var scene = try CheckRig(.accept)
        scene.check(#""text":"hi""#, Self.ok(#"{"result":"refuse","reason":\#(given)}"#))
        let report = try #require(try scene.errors().first)
        #expect(report.code == .notAllowed && report.reason == shown && scene.proposed.isEmpty)
        #expect(report.message == shown ?? "the app's check has refused the message")
    }

    @Test(
        arguments: CheckSettings.OnFailure.allCases,
        [
            CheckResponse.none("timed out"), .status(403, body: #"{"result":"refuse"}"#),
            .status(204, body: ""), ok(""), ok("[]"), ok(#"<a id="change">"#),
            ok(#"{"result":"maybe"}"#),
        ])
    func `onFailure decides after all other answers`(
        onFailure: CheckSettings.OnFailure, response: CheckResponse
    ) throws {
        var scene = try CheckRig(onFailure)
        scene.check(#""text":"hi""#, response)
        #expect(try scene.errors().map(\.code) == (onFailure == .wait ? [.overloaded] : []))
        #expect(scene.proposedTexts == (onFailure == .wait ? [] : ["hi"]) && scene.problem != nil)
    }

    @Test func `the problem ends ten seconds after a failure, once the app has answered`() throws {
        var scene = try CheckRig()
        scene.check(#""text":"hi""#, .status(500, body: ""))
        scene.rig.pass(.seconds(9))
        scene.check(#""text":"hi""#, Self.ok(#"{"result":"refuse"}"#))
        #expect(scene.problem == "the check of messages fails: status 500")
        scene.rig.pass(.seconds(1))
        #expect(scene.problem == nil)
    }

    @Test func `checks overlap, and only entries of the same socket and chat wait`() throws {
        var scene = try CheckRig()
        for text in ["one", "two", "three"] { scene.send(#""text":"\#(text)""#) }
        scene.send(#""seq":2,"emoji":"x","on":true"#, op: "react")
        scene.send(#""text":"elsewhere""#, chat: 8)
        scene.passDryRuns()
        #expect(scene.rig.works.count == 4)
        scene.answer(3)
        scene.answer(2)
        scene.answer(1, #"{"result":"refuse"}"#)
        #expect(scene.proposedTexts == ["elsewhere"])
        scene.answer(0)
        #expect(scene.proposedTexts == ["elsewhere", "one", "three", ""])
    }

    @Test func `mentions are looked up after the check, and hold up only their chat`() throws {
        var scene = try CheckRig()
        scene.send(#""text":"one","mentions":["9"]"#)
        scene.send(#""text":"two""#)
        scene.passDryRuns()
        #expect(scene.rig.asked.isEmpty)
        for _ in 1...2 { scene.answer() }
        scene.send(#""seq":2"#, op: "delete", chat: 8)
        #expect(scene.proposedTexts == [""])
        scene.rig.answer(.found(.blocks([UserBlock(by: UserID(9), user: Rig.user(0))])))
        #expect(scene.proposedTexts == ["", "one", "two"])
        #expect(scene.proposed[1].extras?.blockers == [UserID(9)])
    }

    @Test func `a sealed message is checked without its ciphertext, and a commit not at all`()
        throws
    {
        var scene = try CheckRig()
        scene.send(#""sealed":"AAAA","epoch":0"#)
        #expect(scene.proposed.count == 1)
        scene.send(#""sealed":"AAAA","seq":2"#, op: "edit")
        scene.passDryRuns()
        let event = try scene.event()
        #expect(event["sealed"] == true && event["entry"]?["sealed"] == nil)
        #expect(event["entry"]?["kind"] == "edit" && event["entry"]?["target"] == 2)
    }

    @Test func `a flood gets overloaded, also under accept`() throws {
        var scene = try CheckRig(.accept)
        for user in 0..<5 {
            try scene.open(as: user)
            for _ in 0...64 { scene.send(#""text":"hi""#) }
            scene.passDryRuns()
            let errors = try scene.errors()
            #expect(errors.map(\.code) == Array(repeating: .overloaded, count: user < 4 ? 1 : 65))
        }
        #expect(scene.rig.works.count == 256 && scene.proposed.isEmpty && scene.problem == nil)
        scene.answer()
        scene.send(#""text":"hi""#)
        scene.passDryRuns()
        #expect(try scene.errors().isEmpty && scene.rig.works.count == 256)
    }

    @Test func `a reaction that waits for a check still gets its own look-up`() throws {
        var scene = try CheckRig()
        scene.send(#""text":"hi""#)
        scene.passDryRuns()
        scene.send(#""seq":2,"emoji":"two words","on":true"#, op: "react")
        scene.rig.answer(.page(.refused(.notFound)))
        scene.answer()
        #expect(try scene.errors().map(\.code) == [.notFound] && scene.proposedTexts == ["hi"])
    }

    @Test func `the event waits for the app's ids, and is not sent without them`() throws {
        var scene = try CheckRig(.accept, hasExternalIDs: true)
        for _ in 1...2 { scene.send(#""text":"hi""#) }
        scene.passDryRuns()
        let wanted = ExternalIDs.lookUp(users: [Rig.user(0)], chats: [ChatID(7)])
        #expect(scene.rig.asked.map(\.question) == [wanted, wanted])
        scene.rig.answer(.failed(.noQuorum))
        #expect(try scene.errors().map(\.code) == [.overloaded] && scene.proposed.isEmpty)
        scene.rig.answer(.found(.app(.externalIDs(users: [], chats: []))))
        #expect(try scene.event()["external"] == .object(JSONObject()))
    }

    @Test func `a post goes on after its socket has closed`() throws {
        var scene = try CheckRig()
        scene.send(#""text":"bye""#)
        let socket = scene.socket
        scene.rig.act { $0.clientClosed(socket, at: $1, into: &$2) }
        scene.passDryRuns()
        scene.answer()
        #expect(scene.proposedTexts == ["bye"])
    }
}
