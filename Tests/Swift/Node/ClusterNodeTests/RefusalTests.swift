import AdminWire
import Base
import ChatTypes
import ChatWire
import Credentials
import Foundation
import HTTPWire
import MembershipWire
import Settings
import TestSupport
import Testing

/// Walks through the refusals that reach a caller from the state machines.
@Suite("A refusal names its limit or its rule")
struct RefusalTests {
    private struct Scene {
        var cluster: Cluster
        let anna: Person
        let ben: Person
        let carl: Person
        /// Of Anna and Ben, and full.
        let chat: String

        init() throws {
            cluster = try Cluster(1) {
                ($0.limits.chatMembersMaximum, $0.limits.textScalarsMaximum) = (2, 5)
                $0.gateway.attachments.bytesMaximum = 200_000
                $0.gateway.attachments.quotaBytes = 100_000
            }
            anna = try cluster.register("anna")
            ben = try cluster.register("ben")
            carl = try cluster.register("carl")
            chat = "/v1/chats/" + (try cluster.createGroup(anna, [ben], at: 0).digits)
        }

        /// Nil if the call succeeds.
        mutating func refusal(_ line: String, _ body: String = "", by person: Person? = nil) throws
            -> ErrorReport?
        {
            let words = line.split(separator: " ").map(String.init)
            let route = APIRoute(words[0], Bytes(words[1]))
            let response = try cluster.call(route, Bytes(body), by: person ?? anna, at: 0)
            return response.status < 300 ? nil : try ErrorReport(decoding: response.body)
        }
    }

    private static func long(_ count: Int) -> String { String(repeating: "x", count: count) }

    @Test func limits() throws {
        var scene = try Scene()
        let (chat, ben, carl) = (scene.chat, scene.ben.user.digits, scene.carl.user.digits)
        let members = "limit of the chat reached: 2 members (chats.membersMaximum)"
        let draft = try #require(scene.cluster.draft(1, "too long").text)
        let file = #""name":"a","type":"image/png""#
        let expected: [(line: String, body: String, message: String)] = [
            ("PUT \(chat)/members/\(carl)", "{}", members),
            ("POST /v1/chats", #"{"kind":"group","members":["\#(ben)","\#(carl)"]}"#, members),
            ("POST \(chat)/messages", draft, "5 Unicode scalars in a text (chats.textScalars"),
            ("POST /v1/attachments", #"{\#(file),"size":200001}"#, "attachment reached: 200000"),
            ("POST /v1/attachments", #"{\#(file),"size":100001}"#, "caller reached: 100000 bytes"),
            ("PUT /v1/users/me/data/a", #"{"value":"\#(Self.long(600_000))"}"#, "16384 bytes"),
            ("PUT /v1/users/me/data/a", #"{"value":"\#(Self.long(17_000))"}"#, "16384 bytes"),
        ]
        for (line, body, message) in expected {
            let text = try scene.refusal(line, body)?.message ?? "no refusal"
            #expect(text.contains("limit of ") && text.contains(message), "\(line): \(text)")
        }
        let invite = try scene.cluster.perform("POST \(chat)/invites", "{}", by: scene.anna)
        let code = try InviteAnswer(decoding: invite.encoded()).code
        #expect(try scene.refusal("POST /v1/invites/\(code)", by: scene.carl)?.message == members)
    }

    @Test("the number in the message is that of the calls that succeeded")
    func counts() throws {
        var scene = try Scene()
        let report = #"{"user":"\#(scene.ben.user.digits)","reason":"number NUMBER"}"#
        let expected = [
            ("POST \(scene.chat)/invites", "{}", "the chat", "invites"),
            ("PUT /v1/users/me/data/NUMBER", #"{"value":1}"#, "the caller", "values of own data"),
            ("POST /v1/reports", report, "the caller", "reports in 24 hours"),
        ]
        for (line, body, holder, unit) in expected {
            var (count, refusal) = (-1, ErrorReport?.none)
            while refusal == nil, count < 200 {
                count += 1
                refusal = try scene.refusal(
                    line.replacing("NUMBER", with: "\(count)"),
                    body.replacing("NUMBER", with: "\(count)"))
            }
            #expect(refusal?.code == .limitReached)
            #expect(refusal?.message == "limit of \(holder) reached: \(count) \(unit)")
        }
    }

    @Test func fields() throws {
        var scene = try Scene()
        let (long, password) = (Self.long(1_100), #""password":"a long password of hers""#)
        let expected = [
            ("POST /v1/users", #"{"name":"a b",\#(password)}"#, "name", "1 to 64 characters"),
            ("PATCH /v1/users/me", #"{"display_name":"\#(long)"}"#, "display_name", "256 bytes"),
            ("PATCH /v1/users/me", #"{"email":"\#(long)"}"#, "email", "254 bytes"),
            ("PATCH /v1/users/me", #"{"about":"\#(long)"}"#, "about", "1024 bytes"),
            ("PATCH /v1/users/me", #"{"status":{"text":"\#(long)"}}"#, "status", "256 bytes"),
            ("PATCH \(scene.chat)", #"{"slow_s":90000}"#, "slow_s", "86400"),
            ("PUT /v1/users/me/data/a:b", #"{"value":1}"#, "key", "1 to 64 characters"),
            ("POST \(scene.chat)/invites", #"{"expires":1}"#, "expires", "in the future"),
            (
                "POST /v1/chats", #"{"kind":"group","members":[],"title":"\#(long)"}"#, "title",
                "1024 bytes"
            ),
        ]
        for (line, body, field, rule) in expected {
            let report = try #require(try scene.refusal(line, body))
            #expect(report.field == field && report.message.contains(rule), "\(report.message)")
        }
    }

    @Test func `no refusal tells of a block`() throws {
        var scene = try Scene()
        let (anna, carl) = (scene.anna.user.digits, scene.carl.user.digits)
        try scene.cluster.perform("PUT /v1/blocks/\(anna)", by: scene.carl)
        for (line, body) in [
            ("POST /v1/chats", #"{"kind":"direct","user":"\#(carl)"}"#),
            ("POST /v1/chats", #"{"kind":"group","members":["\#(carl)"]}"#),
            ("POST /v1/friends", #"{"user":"\#(carl)"}"#),
            ("PUT \(scene.chat)/members/\(carl)", "{}"),
        ] { #expect(try scene.refusal(line, body)?.message == "permission denied") }
    }

    @Test func `operators get the same words`() throws {
        var cluster = try Scene().cluster
        var last = ""
        for number in 0...16 {
            let hash = SHA256.hash(Bytes("\(number)"))
            let creation = KeyCreation(name: "shop", hash: hash, rights: [])
            last = try cluster.ask(AdminRoutes.createKey(creation), at: 0).body.text ?? ""
        }
        #expect(last.contains("limit of the bot reached: 16 server keys"), "\(last)")
        let user = UserImport(name: "dora", displayName: Self.long(300), hash: "$y$hash")
        let text = try cluster.ask(AdminRoutes.importUser(user), at: 0).body.text ?? ""
        #expect(text.contains("display_name: must have 256 bytes at most"), "\(text)")
    }

    @Test func `each field that the membership group refuses has a rule`() throws {
        let folder = URL(filePath: Repository.path("Sources"))
        let modules = ["Chat/Membership/", "Chat/MembershipWire/", "Node/CrossGroup/Accounts/"]
        var fields: Set<String> = []
        for name in try FileManager.default.subpathsOfDirectory(atPath: folder.path)
        where name.hasSuffix(".swift") && modules.contains(where: { name.hasPrefix($0) }) {
            let source = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
            for place in source.matches(of: /(?s)invalidField\([^)]*\)|var refusedField.*?nil\n/) {
                fields.formUnion(place.output.matches(of: /"(\w+)"/).map { String($0.1) })
            }
        }
        #expect(fields.isSuperset(of: ["name", "uses", "status", "reason"]))
        #expect(fields.filter { FieldRules.rule(of: $0) == FieldRules.unknown } == [])
    }

    @Test("an invite admits no banned user, and no more users than it allows")
    func invites() throws {
        var scene = try Scene()
        let (anna, members) = (scene.anna, "\(scene.chat)/members/")
        let invite = try scene.cluster.perform(
            "POST \(scene.chat)/invites", #"{"uses":1}"#, by: anna)
        let join = "POST /v1/invites/\(try InviteAnswer(decoding: invite.encoded()).code)"
        try scene.cluster.perform("DELETE \(members)\(scene.ben.user.digits)?ban=true", by: anna)
        #expect(try scene.refusal(join, by: scene.ben) != nil)
        try scene.cluster.perform(join, by: scene.carl)
        try scene.cluster.perform("DELETE \(members)\(scene.carl.user.digits)", by: anna)
        let dora = try scene.cluster.register("dora")
        #expect(try scene.refusal(join, by: dora) != nil)
    }
}
