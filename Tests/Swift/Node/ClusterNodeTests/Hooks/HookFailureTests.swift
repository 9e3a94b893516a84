import Base
import ChatTypes
import Hooks
import Settings
import TestSupport
import Testing

extension HookPost {
    fileprivate var events: [JSONValue] {
        do {
            return try JSONValue.parse(body)["events"]?.array ?? []
        } catch {
            Issue.record(error)
            return []
        }
    }

    fileprivate func has(token: String) -> Bool { events.contains { $0["token"]?.string == token } }
}

@Suite("Nobody waits for another's failure at a hook")
struct HookFailureTests {
    @Test(arguments: [HookAnswer.none("closed without an answer"), .status(500)])
    func `one event that fails among many delays only its chat`(answer: HookAnswer) throws {
        var scene = try HookScene("message")
        let other = try scene.group(of: [scene.ben])
        let texts = (1...40).map(String.init)
        scene.cluster.hook.answer = { _ in .status(503, retryAfter: .seconds(20)) }
        try scene.write("before", "poison", "after")
        for text in texts { try scene.write(text, to: other) }
        scene.cluster.hook.answer = {
            $0.body.text?.contains("poison") == true ? answer : .status(204)
        }
        #expect(scene.texts(after: 21).filter { $0 != "before" } == texts)
        #expect(scene.cluster.hook.texts.contains("before"))
    }

    @Test(.needsOptimizer)
    func `requests shrink until a slow server gets through them, and grow again`() throws {
        var scene = try HookScene("message")
        let texts = (1...100).map(String.init)
        scene.cluster.hook.answer = { _ in .status(503, retryAfter: .seconds(60)) }
        for text in texts { try scene.write(text) }
        scene.cluster.hook = TestHook()
        scene.cluster.hook.answer = { $0.events.count > 7 ? .none("timed out") : .status(204) }
        #expect(scene.texts(after: 65) == texts)
        let sizes = scene.cluster.hook.posts.map(\.events.count)
        #expect(sizes.prefix(5) == [100, 50, 25, 12, 6] && sizes[5] > 6)
    }

    @Test(.needsOptimizer) func `nothing is sent before Retry-After is over`() throws {
        var scene = try HookScene(shards: 4, "message", "notify")
        scene.cluster.hook.answer = { _ in .status(429, retryAfter: .seconds(120)) }
        try scene.write("first")
        scene.cluster.pass(.seconds(1))
        for _ in 0..<4 {
            let group = try scene.group(of: [scene.ben])
            try scene.write("later", to: group)
        }
        scene.cluster.hook.answer = { _ in .status(204) }
        #expect(scene.texts(after: 115).isEmpty && scene.cluster.hook.posts.count == 1)
        #expect(scene.texts(after: 10).count == 10)
    }

    @Test(.needsOptimizer) func `a server that refuses everything gets about one request a second`()
        throws
    {
        var scene = try HookScene("notify")
        let group = try scene.group(tokens: (1...40).map(String.init))
        scene.cluster.hook.answer = { _ in .status(500) }
        try scene.write("hello", to: group)
        scene.cluster.pass(.seconds(10))
        let count = scene.cluster.hook.posts.count
        scene.cluster.pass(.seconds(20))
        #expect((1...21).contains(scene.cluster.hook.posts.count - count))
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 40).count == 40)
    }

    @Test(.needsOptimizer) func `a hook that accepts too little is a problem until it catches up`()
        throws
    {
        var scene = try HookScene("message")
        let refusal = HookAnswer.status(429, retryAfter: .seconds(100))
        scene.cluster.hook.answer = { _ in refusal }
        for number in 1...20 { try scene.write("text \(number)") }
        // The hook accepts one more message every 100 seconds.
        for number in 1...12 {
            scene.cluster.hook.answer = { (post: HookPost) -> HookAnswer? in
                let text: String = post.events.last?["entry"]?["text"]?.string ?? ""
                let last: Int = Int(text.dropFirst(5)) ?? 0
                return last <= number ? HookAnswer.status(204) : refusal
            }
            scene.cluster.pass(.seconds(100))
            if number == 5 { #expect(try scene.problems().isEmpty) }
        }
        #expect(try scene.problems().contains("hook app is more than 10 minutes behind"))
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 140).last == "text 20")
        #expect(try scene.problems().isEmpty)
    }

    @Test func `a request that hangs holds up no other chat`() throws {
        var scene = try HookScene("message")
        let other = try scene.group(of: [scene.ben])
        scene.cluster.hook.answer = { $0.body.text?.contains("hangs") == true ? nil : .status(204) }
        try scene.write("hangs")
        scene.cluster.pass(.seconds(1))
        try scene.write("behind it")
        try scene.write("other", to: other)
        #expect(scene.texts(after: 1) == ["other"])
    }

    @Test func `a dead token is removed, and delays nobody`() throws {
        var scene = try HookScene("notify")
        let group = try scene.group(tokens: ["a", "dead", "c", "d"])
        scene.cluster.hook.answer = { .status($0.has(token: "dead") ? 410 : 204) }
        try scene.write("one", to: group)
        #expect(scene.texts(after: 5) == ["one", "one", "one"])
        scene.cluster.hook = TestHook()
        try scene.write("two", to: group)
        #expect(scene.texts(after: 3) == ["two", "two", "two"])
    }

    @Test func `a request without events proves a dead token in a quiet cluster`() throws {
        var scene = try HookScene("notify")
        scene.cluster.hook.answer = { .status($0.has(token: "740f") ? 410 : 204) }
        for text in ["one", "two"] {
            try scene.write(text)
            scene.cluster.pass(.seconds(5))
            #expect(scene.cluster.hook.posts.map(\.events.count) == [1, 0, 1])
        }
    }

    @Test(.needsOptimizer)
    func `a hook that is gone for a while costs no token and no notification`() throws {
        var scene = try HookScene("notify")
        let tokens = ["a", "b", "c", "d", "e", "f"]
        let group = try scene.group(tokens: tokens)
        scene.cluster.hook.answer = { _ in .status(410) }
        try scene.write("one", to: group)
        scene.cluster.pass(.seconds(20))
        #expect(scene.cluster.hook.posts.count < 30)
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(40))
        #expect(scene.cluster.hook.accepted.compactMap { $0["token"]?.string }.sorted() == tokens)
    }

    @Test func `a notification that is refused delays no other of its device`() throws {
        var scene = try HookScene("notify")
        let group = try scene.group(of: [scene.ben])
        scene.cluster.hook.answer = {
            .status($0.body.text?.contains("poison") == true ? 500 : 204)
        }
        try scene.write("poison")
        scene.cluster.pass(.seconds(20))
        try scene.write("other", to: group)
        #expect(scene.texts(after: 3) == ["other"])
    }

    @Test(.needsOptimizer)
    func `a device that fails holds up neither its group nor later messages`() throws {
        var scene = try HookScene("notify")
        let group = try scene.group(tokens: ["bad", "good"])
        scene.cluster.hook.answer = { .status($0.has(token: "bad") ? 500 : 204) }
        try scene.write("one", to: group)
        #expect(scene.texts(after: 3) == ["one"])
        scene.cluster.pass(.seconds(70))
        try scene.write("two", to: group)
        #expect(scene.texts(after: 3) == ["one", "two"])
        scene.cluster.hook = TestHook()
        #expect(scene.texts(after: 120) == ["two"])
        #expect(scene.cluster.hook.accepted.map { $0["token"] } == ["bad"])
    }
}
