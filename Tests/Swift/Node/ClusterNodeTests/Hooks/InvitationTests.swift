import Base
import ChatTypes
import ChatWire
import ClusterNode
import Hooks
import PushWire
import Settings
import TestSupport
import Testing

extension HookScene {
    /// Cleo is a stranger to Ben.
    fileprivate static func withCleo(nodes: Int = 1) throws -> (scene: HookScene, cleo: Person) {
        var scene = try HookScene(nodes: nodes, "notify", "added", "friend_request")
        let cleo = try scene.cluster.register("cleo")
        return (scene, cleo)
    }

    mutating func ask(_ other: Person, by person: Person) throws {
        try cluster.perform("POST /v1/friends", #"{"user":"\#(other.user.digits)"}"#, by: person)
    }

    fileprivate mutating func kinds(after seconds: Int) -> [String] {
        cluster.pass(.seconds(seconds))
        return cluster.hook.accepted.compactMap { $0["kind"]?.string }
    }
}

@Suite("Notifications of additions and friend requests")
struct InvitationTests {
    @Test func `a stranger's group rings with the join, and then no more`() throws {
        var (scene, cleo) = try HookScene.withCleo()
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        #expect(scene.kinds(after: 3) == ["added"])
        let event = try #require(scene.cluster.hook.accepted.first)
        let id: String = try #require(event["event"]?.string)
        #expect(id.dropLast(16) == "\(group.digits)-1-2-" && event["request"] == true)
        #expect(event["sender"]?.string == cleo.user.digits && event["name"] == "cleo")
        _ = try scene.cluster.post(1, "buy", to: group, by: cleo, at: 0)
        _ = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        try scene.ask(scene.ben, by: cleo)
        #expect(scene.kinds(after: 5) == ["added"])
    }

    @Test func `a message that follows at once rings in place of the join`() throws {
        var (scene, cleo) = try HookScene.withCleo()
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        scene.cluster.pass(.seconds(1))
        _ = try scene.cluster.post(1, "hello", to: group, by: cleo, at: 0)
        #expect(scene.kinds(after: 6) == ["notify"])
    }

    @Test func `a friend's addition rings, and so do the messages after it`() throws {
        var (scene, cleo) = try HookScene.withCleo()
        try scene.ask(cleo, by: scene.ben)
        try scene.ask(scene.ben, by: cleo)
        let group = try scene.cluster.createGroup(cleo, [scene.anna], at: 0)
        let members = "PUT /v1/chats/\(group.digits)/members/"
        try scene.cluster.perform(members + scene.ben.user.digits, "{}", by: cleo)
        #expect(scene.kinds(after: 6) == ["added"])
        #expect(scene.cluster.hook.accepted.map { $0["request"] } == [nil])
        _ = try scene.cluster.post(1, "hello", to: group, by: cleo, at: 0)
        _ = try scene.cluster.createGroup(scene.ben, [cleo], at: 0)
        #expect(scene.kinds(after: 5) == ["added", "notify"])
    }

    @Test func `neither a key's addition nor an invite rings`() throws {
        var (scene, cleo) = try HookScene.withCleo()
        try scene.ask(cleo, by: scene.ben)
        try scene.ask(scene.ben, by: cleo)
        // Cleo's own addition makes the node look at the authors of Ben's further joins.
        _ = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        #expect(scene.kinds(after: 3) == ["added"])
        try scene.ask(scene.anna, by: scene.ben)
        try scene.ask(scene.ben, by: scene.anna)
        let key = try scene.cluster.createKey("shop", may: [.members])
        _ = try scene.cluster.createGroup(key.acting(for: scene.anna.user), [scene.ben], at: 0)
        let group = try scene.cluster.createGroup(cleo, [scene.anna], at: 0)
        let created = try scene.cluster.perform(
            "POST /v1/chats/\(group.digits)/invites", "{}", by: cleo)
        let invite = try #require(created["invite"]?.string)
        try scene.cluster.perform("POST /v1/invites/\(invite)", "", by: scene.ben)
        #expect(scene.kinds(after: 5) == ["added"])
    }

    @Test(arguments: ["block", "mute", "accept", "decline"])
    func `a join does not ring after the user has dealt with it`(act: String) throws {
        var (scene, cleo) = try HookScene.withCleo()
        let chat = "/v1/chats/\(try scene.cluster.createGroup(cleo, [scene.ben], at: 0).digits)"
        let (call, body) =
            switch act {
            case "block": ("PUT /v1/blocks/\(cleo.user.digits)", "")
            case "mute":
                ("PUT \(chat)/settings", #"{"muted_until":\#(Cluster.wallStart + 90_000)}"#)
            default: ("POST \(chat)/\(act)", "")
            }
        try scene.cluster.perform(call, body, by: scene.ben)
        #expect(scene.kinds(after: 5).isEmpty)
    }

    @Test(arguments: [false, true])
    func `a silent event follows a decline or a removal`(isDeclined: Bool) throws {
        var scene = try HookScene("notify", "added", "unread")
        let cleo = try scene.cluster.register("cleo")
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0).digits
        #expect(scene.kinds(after: 3) == ["added"])
        if isDeclined {
            try scene.cluster.perform("POST /v1/chats/\(group)/decline", "", by: scene.ben)
        } else {
            try scene.cluster.perform(
                "DELETE /v1/chats/\(group)/members/\(scene.ben.user.digits)", "", by: cleo)
        }
        #expect(scene.kinds(after: 3) == ["added", "unread"])
        let event = try #require(scene.cluster.hook.accepted.last)
        let id: String = try #require(event["event"]?.string)
        #expect(id.hasPrefix("\(group)-2-2-") && id.hasSuffix("-unread"))
        #expect(event["unread_total"] == 0)
    }

    @Test func `a removal from a group that has not rung causes no silent event`() throws {
        var scene = try HookScene("notify", "added", "unread")
        let cleo = try scene.cluster.register("cleo")
        _ = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        let second = try scene.cluster.createGroup(cleo, [scene.ben], at: 0).digits
        #expect(scene.kinds(after: 3) == ["added"])
        try scene.cluster.perform(
            "DELETE /v1/chats/\(second)/members/\(scene.ben.user.digits)", "", by: cleo)
        #expect(scene.kinds(after: 3) == ["added"])
    }

    @Test func `a hook that lists neither kind still gets a request's first message`() throws {
        var scene = try HookScene("notify")
        let cleo = try scene.cluster.register("cleo")
        try scene.ask(scene.ben, by: cleo)
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        #expect(scene.kinds(after: 5).isEmpty)
        _ = try scene.cluster.post(1, "hello", to: group, by: cleo, at: 0)
        #expect(scene.texts(after: 3) == ["hello"])
    }

    @Test func `a friend request rings once, however often it is made`() throws {
        var (scene, cleo) = try HookScene.withCleo()
        for _ in 0..<2 {
            try scene.ask(scene.ben, by: cleo)
            #expect(scene.kinds(after: 3) == ["friend_request"])
            try scene.cluster.perform("DELETE /v1/friends/\(scene.ben.user.digits)", "", by: cleo)
        }
        let event = try #require(scene.cluster.hook.accepted.first)
        #expect(event["sender"]?.string == cleo.user.digits && event["name"] == "cleo")
        #expect(event["token"] == "740f")
    }

    @Test(arguments: [nil, "PUT /v1/blocks/", "DELETE /v1/requests/"])
    func `a friend request is tried again while it is open`(answer: String?) throws {
        var (scene, cleo) = try HookScene.withCleo()
        scene.cluster.hook.answer = { _ in .status(500) }
        try scene.ask(scene.ben, by: cleo)
        scene.cluster.pass(.seconds(4))
        #expect(!scene.cluster.hook.posts.isEmpty)
        if let answer { try scene.cluster.perform(answer + cleo.user.digits, "", by: scene.ben) }
        scene.cluster.hook = TestHook()
        #expect(scene.kinds(after: 10) == (answer == nil ? ["friend_request"] : []))
    }

    @Test(.needsOptimizer, arguments: 0..<3)
    func `both kinds outlive the death of any node`(node: Int) throws {
        var (scene, cleo) = try HookScene.withCleo(nodes: 3)
        _ = try scene.cluster.createGroup(try scene.cluster.register("dan"), [scene.ben], at: 0)
        try scene.ask(scene.ben, by: cleo)
        scene.cluster.pass(.milliseconds(500))
        scene.cluster.kill(node)
        // A new leader may repeat an event, with the same id.
        #expect(Set(scene.kinds(after: 20)) == ["added", "friend_request"])
        #expect(Set(scene.cluster.hook.accepted.compactMap { $0["event"]?.string }).count == 2)
    }

    @Test(.needsOptimizer) func `a node that starts again does not repeat an old friend request`()
        throws
    {
        var (scene, cleo) = try HookScene.withCleo()
        try scene.ask(scene.ben, by: cleo)
        #expect(scene.kinds(after: 40) == ["friend_request"])
        scene.cluster.kill(0)
        try scene.cluster.start(0)
        #expect(scene.kinds(after: 15) == ["friend_request"])
    }

    @Test func `push services get both kinds`() throws {
        var push = PushSettings()
        push.apns = PushSettings.APNs(keyID: "K", team: "T", topic: "org.example")
        var scene = try HookScene(push: push, "notify")
        let (cleo, dan) = (try scene.cluster.register("cleo"), try scene.cluster.register("dan"))
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        scene.cluster.pass(.seconds(1))
        try scene.ask(scene.ben, by: dan)
        scene.cluster.pass(.seconds(3))
        let invitations = scene.cluster.hook.notices.map { notice -> PushNotice.Invitation? in
            if case .invitation(let invitation) = notice.content { invitation } else { nil }
        }
        #expect(invitations.map { $0?.senderName } == ["cleo", "dan"])
        #expect(invitations.map { $0?.group?.chat } == [group, nil])
    }
}
