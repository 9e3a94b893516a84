import AdminWire
import Base
import ChatTypes
import ChatWire
import Foundation
import HTTPWire
import Hooks
import Settings
import TestSupport
import Testing

@Suite("Hooks")
struct HookTests {
    @Test func `events have the members that the manual shows, and a signature`() throws {
        var scene = try HookScene("message", "notify")
        try scene.write("hello")
        #expect(scene.texts(after: 3) == ["hello", "hello"])
        let page = URL(filePath: Repository.path("Sources/Manual/hooks.md"))
        let example = try String(contentsOf: page, encoding: .utf8).components(separatedBy: "```")
            .first { $0.contains(#"{"events""#) }
        let shown = try JSONValue.parse(
            Bytes(String(try #require(example).drop { $0 != "{" }).replacing(", ...", with: "")))
        let keys = { (event: JSONValue) in event.object?.members.map(\.key) }
        #expect(shown["events"]?.array?.map(keys) == scene.cluster.hook.accepted.map(keys))
        #expect(scene.cluster.hook.ids == ["1-2-DIGEST", "1-2-2-DIGEST"])
        let post = try #require(scene.cluster.hook.posts.first)
        let code = HMAC(key: "key").code(for: Bytes("17." + (post.body.text ?? "")))
        #expect(
            post.signature(with: "key", at: WallTime(milliseconds: 17_999)) == "17."
                + HexDigits.encode(code))
    }

    @Test func `a request has both signatures while its secret is being replaced`() throws {
        let address = try #require(HookAddress("http://app"))
        let post = HookPost(
            documents: ["{}"], to: HookSettings(name: "app", address: address, events: []))
        let time = WallTime(milliseconds: 17_999)
        let (old, new) = (
            post.standardHeaders(with: "old", at: time), post.standardHeaders(with: "new", at: time)
        )
        let both = post.standardHeaders(with: "old", and: "new", at: time)
        #expect(both.dropLast() == old.dropLast() && old != new)
        #expect(both[2] == old[2] + new[2].dropFirst("webhook-signature:".count))
    }

    @Test(.needsOptimizer) func `events wait through failures, snapshots and the end of all nodes`()
        throws
    {
        var scene = try HookScene(nodes: 3, "message")
        scene.cluster.hook.answer = { _ in .unreached("connection refused") }
        let texts = (1...30).map(String.init)
        for text in texts { try scene.write(text) }
        for node in 0..<3 { scene.cluster.kill(node) }
        scene.cluster.hook = TestHook()
        for node in 1..<3 { try scene.cluster.start(node) }
        #expect(scene.texts(after: 15) == texts)
    }

    @Test(.needsOptimizer) func `a dead hook is parked and reported, and harms no other`() throws {
        var scene = try HookScene(hooks: ["dead", "hangs", "good"], "message")
        scene.cluster.hook.answer = {
            ["dead": .unreached("refused"), "good": .status(204)][$0.hook.name]
        }
        try scene.write("one", "two")
        #expect(scene.texts(after: 1) == ["one", "two"])
        scene.cluster.pass(.seconds(590))
        #expect(try scene.problems().isEmpty)
        scene.cluster.pass(.seconds(300))
        #expect(try scene.problems().contains("hook dead is parked"))
        #expect(scene.cluster.hook.posts.count { $0.hook.name == "dead" } == 32)
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 300) == ["one", "two"])
        #expect(try scene.problems().isEmpty)
    }

    @Test(.needsOptimizer)
    func `an event that is refused holds up only its chat, until it is accepted`()
        throws
    {
        var scene = try HookScene("message")
        let other = try scene.group(of: [scene.ben])
        scene.cluster.hook.answer = {
            .status($0.body.text?.contains("poison") == true ? 500 : 204)
        }
        try scene.write("before", "poison", "after")
        try scene.write("other", to: other)
        #expect(scene.texts(after: 10).sorted() == ["before", "other"])
        for seconds in [3_500, 600] {
            try scene.write("alive", to: other)
            #expect(scene.texts(after: 1).last == "alive")
            #expect(!scene.cluster.hook.texts.contains("after"))
            scene.cluster.pass(.seconds(seconds))
        }
        try scene.write("alive", to: other)
        #expect(!scene.texts(after: 300).contains("after"))
        #expect(try scene.problems().contains("hook app is parked at event 1-3-"))
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 40) == ["poison", "after"])
        #expect(try scene.problems().isEmpty)
    }

    @Test func `a request has up to 256 KiB, or one event`() throws {
        var scene = try HookScene("message")
        let (small, large) = (
            String(repeating: "x", count: 100_000), String(repeating: "界", count: 100_000)
        )
        scene.cluster.hook.answer = { _ in .unreached("refused") }
        try scene.write(small, small, small, large)
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 5).count == 4)
        #expect(scene.cluster.hook.posts.map { $0.body.count / 100_000 } == [2, 1, 3])
    }

    @Test(.needsOptimizer)
    func `several messages become one notification, with the total of all groups`() throws {
        var scene = try HookScene(nodes: 3, shards: 4, "notify")
        try scene.write("one", "two", "three")
        for _ in 0..<5 {
            try scene.write(
                "other", to: try scene.group(of: [scene.ben]))
        }
        #expect(scene.texts(after: 1).isEmpty)
        #expect(scene.texts(after: 9).filter { $0 != "other" } == ["three"])
        #expect(
            scene.cluster.hook.accepted.map { $0["unread_total"] } == Array(repeating: 8, count: 6))
    }

    @Test(arguments: [0, 5])
    func `reading cancels a notification, also between attempts`(seconds: Int) throws {
        var scene = try HookScene("notify")
        scene.cluster.hook.answer = { _ in .status(503) }
        try scene.write("one")
        scene.cluster.pass(.seconds(seconds) + .milliseconds(500))
        #expect(scene.cluster.hook.posts.isEmpty == (seconds == 0))
        try scene.change("marks", #"{"read":2}"#)
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 30).isEmpty)
    }

    @Test func `personal settings decide`() throws {
        var scene = try HookScene("notify")
        try scene.change(
            "settings", #"{"muted_until":\#(Cluster.wallStart + 20_000),"notify":"mentions"}"#)
        try scene.write("muted", mentions: [scene.ben.user])
        #expect(scene.texts(after: 20).isEmpty)
        try scene.write("@ben", mentions: [scene.ben.user])
        try scene.write("chatter")
        #expect(scene.texts(after: 9) == ["@ben"])
    }

    @Test func `a deleted message gives way to the present text of the one before`() throws {
        var scene = try HookScene("notify")
        try scene.write("at nine", "wrong chat")
        try scene.amend(3, .delete)
        try scene.amend(2, .edit, text: "at ten")
        #expect(scene.texts(after: 9) == ["at ten"])
    }

    @Test func `what is cleared neither rings nor counts`() throws {
        var scene = try HookScene("notify")
        try scene.write("one")
        try scene.change("settings", #"{"hidden_through":2}"#)
        #expect(scene.texts(after: 9).isEmpty)
        try scene.write("two")
        #expect(scene.texts(after: 9) == ["two"])
        #expect(scene.cluster.hook.accepted.map { $0["unread_total"] } == [1])
    }

    @Test func `a blocked user does not ring in a group`() throws {
        var scene = try HookScene("notify")
        let group = try scene.group(of: [scene.ben])
        try scene.write("before", to: group)
        #expect(scene.texts(after: 9) == ["before"])
        try scene.cluster.perform("PUT /v1/blocks/\(scene.anna.user.digits)", "", by: scene.ben)
        try scene.write("after", to: group, mentions: [scene.ben.user])
        #expect(scene.texts(after: 9) == ["before"])
    }

    @Test(.needsOptimizer, arguments: 0..<3)
    func `a person at a device that answers is not notified, all others are`(node: Int) throws {
        var scene = try HookScene(nodes: 3, "notify")
        var phone = try Phone(scene.ben, at: node, in: &scene.cluster)
        for text in ["idle", "seen"] {
            try scene.write(text)
            scene.cluster.pass(.milliseconds(1_500))
            try phone.read(&scene.cluster)
            #expect(scene.texts(after: 5) == ["idle"])
            phone.say(.ping(push: nil, front: true), in: &scene.cluster)
        }
        try scene.write("missed")
        #expect(scene.texts(after: 3) == ["idle", "missed"])
    }
}
