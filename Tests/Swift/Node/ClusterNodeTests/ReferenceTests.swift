import AdminWire
import Base
import ChatTypes
import ChatWire
import Credentials
import Foundation
import HTTPWire
import Settings
import TestSupport
import Testing

@Suite("The examples of the protocol reference")
struct ReferenceTests {
    /// Each example on one line that begins with `>` or `<`.
    private static func examples() throws -> [String] {
        let pages: [String] = try ["protocol", "calls", "errors"].map { name in
            try String(
                contentsOfFile: Repository.path("Sources/Manual/\(name).md"), encoding: .utf8)
        }
        return pages.joined().replacing("\n  ", with: "")
            .components(separatedBy: "\n").filter { $0.hasPrefix("> ") || $0.hasPrefix("< ") }
    }

    /// The JSON of an example, without the members that it leaves out.
    private static func document(of example: String) -> Bytes {
        Bytes(String(example.drop { $0 != "{" }).replacing(", ...", with: ""))
    }

    /// The path and the type of each value, such as `.chats[].head integer`.
    private static func shape(of value: JSONValue, at path: String = "") -> Set<String> {
        switch value {
        case .object(let object):
            Set(object.members.flatMap { shape(of: $0.value, at: "\(path).\($0.key.text ?? "")") })
        case .array(let elements): Set(elements.flatMap { shape(of: $0, at: path + "[]") })
        default: ["\(path) \("\(value)".prefix { $0 != "(" })"]
        }
    }

    @Test("frames are read, and written again with the same members")
    func frames() throws {
        let frames = try Self.examples().filter { $0.dropFirst(2).hasPrefix("{") }
        #expect(frames.count > 25)
        for example in frames {
            let text = Self.document(of: example)
            var writer = ByteWriter()
            if example.hasPrefix(">") {
                try ClientFrame.decode(text).encode(into: &writer)
            } else {
                try ServerFrame.decode(text).encode(into: &writer)
            }
            let written = Self.shape(of: try JSONValue.parse(writer.take()))
            #expect(written == Self.shape(of: try JSONValue.parse(text)), "\(example)")
        }
    }

    @Test("a cluster answers each call with the status and the members that are shown")
    func calls() throws {
        let examples = try Self.examples()
        let calls = zip(examples, examples.dropFirst()).filter { $0.0.contains(" /v1/") }
        #expect(calls.count > 35)
        var (prepared, anna, refresh) = try prepare()
        let welcome = try call(#"POST /v1/poll {"op":"hello"}"#, by: anna, in: &prepared)
        let session = try #require(JSONValue.parse(welcome.body)["session"]?.string)
        _ = try prepared.post(2, "The ferry", to: ChatID(17), by: anna, at: 0)
        let id = try #require(JSONValue.parse(prepared.draft(99, ""))["client_id"]?.string)
        let replying = try #require(JSONValue.parse(prepared.draft(97, ""))["client_id"]?.string)
        let reply = #"{"client_id":"\#(replying)","text":"At nine","thread":2}"#
        try call("POST /v1/chats/17/messages \(reply)", by: anna, in: &prepared)
        let file = try prepared.upload("map", by: anna)
        try call(#"PATCH /v1/chats/17 {"avatar":"\#(file)"}"#, by: anna, in: &prepared)
        let terms = #"{"uses":20,"expires":1798000000000}"#
        let created = try call("POST /v1/chats/17/invites \(terms)", by: anna, in: &prepared)
        let invite = try InviteAnswer(decoding: created.body).code
        let key = try prepared.createKey("shop", may: [.users, .members, .import])
        try call(#"POST /v1/users {"external":"4712"}"#, by: key, in: &prepared)
        let old = #"{"kind":"group","external":"C042","time":1612000000000,"members":["1","2"]}"#
        try call("POST /v1/chats \(old)", by: key, in: &prepared)
        let stranger = try prepared.register("stranger")
        try call(#"POST /v1/chats {"kind":"direct","user":"1"}"#, by: stranger, in: &prepared)
        try call("PUT /v1/chats/17/members/7 {}", by: anna, in: &prepared)
        try call("DELETE /v1/chats/17/members/7?ban=true", by: anna, in: &prepared)
        let reacting = try #require(JSONValue.parse(prepared.draft(98, ""))["client_id"]?.string)
        let access = try prepareAccess(of: anna, refresh: refresh, in: &prepared)
        let link = try prepared.ask(AdminRoutes.resetLink(.name("anna"), ResetLinkRequest()), at: 0)
        let code = try ResetLink.decode(link.body).code
        for (example, answer) in calls {
            // Each example starts from the same state, except those that create it.
            var cluster = example.hasPrefix("> POST /v1/users ") ? try Cluster(1) : prepared
            let request = access.reduce(example) { $0.replacing($1.key, with: $1.value) }
                .replacing("gQEA...aEzQ", with: refresh)
                .replacing("a-7f3c9e21b04d58a6", with: file)
                .replacing("kX3v...mQ17", with: invite).replacing("AAAB...x9Qe", with: code)
                .replacing("01a284eb-52a0-7d11-8c0e-7f1b2d3c4e5f", with: id)
                .replacing("01a284ec-6170-7e05-9708-4293aebfc0d1", with: reacting)
                .replacing(#""seq":3049"#, with: #""seq":2"#)
                .replacing("threads/3042", with: "threads/2")
                .replacing("after=3048", with: "after=1").replacing(
                    "9357181344700275454", with: session)
            let caller = example.contains("?external=") || example.contains("/import") ? key : anna
            let response = try call(String(request.dropFirst(2)), by: caller, in: &cluster)
            #expect(answer.hasPrefix("< \(response.status)"), "\(example)")
            guard answer.contains("{") else { continue }
            let missing = Self.shape(of: try JSONValue.parse(Self.document(of: answer)))
                .subtracting(Self.shape(of: try JSONValue.parse(response.body)))
            #expect(missing.isEmpty, "\(example)")
        }
    }

    @discardableResult
    private func call(_ line: String, by person: Person?, in cluster: inout Cluster) throws
        -> HTTPResponse
    {
        let words = line.components(separatedBy: " ")
        let route = APIRoute(words[0], Bytes(words[1]))
        let response = try cluster.call(route, Self.document(of: line), by: person, at: 0)
        #expect(response.status < 300, "\(line): \(response.body.text ?? "")")
        return response
    }

    /// Refreshes Anna's log-in, links an identity and begins a second factor. Returns the values
    /// that take the place of those in the examples.
    private func prepareAccess(of anna: Person, refresh: String, in cluster: inout Cluster) throws
        -> [String: String]
    {
        let now = cluster.moment(0).wall
        let claims = #"{"sub":"anna-1","exp":\#(now.milliseconds / 1_000 + 600)}"#
        let signed = [#"{"alg":"HS256"}"#, claims].map { Base64URL.encode(Bytes($0)) }
            .joined(separator: ".")
        let assertion = signed + "." + Base64URL.encode(HMAC(key: "app").code(for: Bytes(signed)))
        let linked = try call(
            #"POST /v1/users/me/identities {"assertion":"\#(assertion)"}"#, by: anna, in: &cluster)
        let begun = try call("POST /v1/users/me/totp {}", by: anna, in: &cluster)
        try call(#"POST /v1/sessions/refresh {"refresh":"\#(refresh)"}"#, by: nil, in: &cluster)

        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        let bits = try FactorSecret(decoding: begun.body).secret.flatMap { digit in
            let value = try #require(alphabet.firstIndex(of: digit))
            return (0..<5).reversed().map { UInt8(value >> $0 & 1) }
        }
        let secret = stride(from: 0, to: bits.count, by: 8).map {
            bits[$0..<$0 + 8].reduce(UInt8(0)) { $0 << 1 | $1 }
        }
        let otp = TOTP.code(of: Bytes(secret), in: TOTP.step(at: now))
        let mailed = cluster.hook.accepted.last { $0["user"]?.string == "1" }
        return [
            "eyJ...": assertion, "9f86d081884c7d65": try LinkedIdentity(decoding: linked.body).id,
            "287082": String(String(1_000_000 + otp).dropFirst()),
            "AAAB...k2Lw": try #require(mailed?["code"]?.string),
        ]
    }

    /// The users, devices and chats that the examples name. Anna is user 1 on device 4.
    private func prepare() throws -> (Cluster, anna: Person, refresh: String) {
        let address = try #require(HookAddress("http://app"))
        var cluster = try Cluster(3, shards: 1) { settings in
            (settings.gateway.hasDirectory, settings.appKeys) = (true, ["app"])
            settings.hooks = [
                HookSettings(
                    name: "app", address: address, events: [HookSettings.emailConfirmation])
            ]
        }
        let logIn = #"{"name":"anna","password":"correct horse"}"#
        try call("POST /v1/users \(logIn)", by: nil, in: &cluster)
        let sessions: [SessionAnswer] = try (1...4).map { _ in
            try cluster.get(.openSession, Bytes(logIn), at: 0)
        }
        let anna = Person(user: UserID(1), token: sessions[3].token, home: 0)
        let people =
            try [anna] + ["ben", "cleo", "d", "e", "f", "g"].map { try cluster.register($0) }
        _ = try Phone(anna, at: 0, in: &cluster, app: ClientApp(name: "Harbor", version: "2"))
        let group = #"POST /v1/chats {"kind":"group","title":"Walk","members":["2","5"]}"#
        var steps = [(user: Int, line: String)](repeating: (1, group), count: 17)
        steps += Array(
            repeating: (1, #"PUT /v1/users/me/data/draft.17 {"value":{"text":""}}"#), count: 3)
        steps += [2, 3, 7].map { ($0, #"POST /v1/friends {"user":"1"}"#) }
        steps += [1, 2].map { ($0, #"PATCH /v1/users/me {"display_name":"A","email":"a@b"}"#) }
        steps += [
            (1, "POST /v1/friends/2/accept"), (1, "PUT /v1/blocks/6"),
            (2, #"PUT /v1/devices/5/keys {"last_resort":"AAEAASBs"}"#),
            (1, #"PUT /v1/devices/4/push {"provider":"apns","token":"7"}"#),
        ]
        for (user, line) in steps { try call(line, by: people[user - 1], in: &cluster) }
        _ = try cluster.post(1, "hello", to: ChatID(17), by: anna, at: 0)
        return (cluster, anna, try #require(sessions[3].refresh?.text))
    }
}
