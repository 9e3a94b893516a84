import Base
import ChatWire
import Peering
import PushWire
import Settings
import Testing

@Suite("A destination without badges")
struct WithoutBadgesTests {
    @Test(arguments: [true, false])
    func `a notification asks other message groups only for a badge`(hasBadges: Bool) throws {
        var scene = try HookScene(nodes: 3, shards: 2, hasBadges: hasBadges, "notify")
        let own = scene.cluster.group(of: scene.chat)
        var other = own
        while other == own {
            let chat = try scene.group(of: [scene.ben])
            other = scene.cluster.group(of: chat)
        }
        // Only requests between nodes can be watched.
        let isApart = scene.cluster.run(atMost: .seconds(60)) {
            $0.leader(of: own) != $0.leader(of: other)
        }
        try #require(isApart)
        scene.cluster.pass(.seconds(3))
        scene.cluster.watched = [.request]
        try scene.write("one")
        #expect(scene.texts(after: 3) == ["one"])
        let totals = scene.cluster.hook.accepted.map { $0["unread_total"]?.integer }
        #expect(totals == [hasBadges ? 1 : nil])
        #expect(scene.cluster.seen.count { $0.group == other } == (hasBadges ? 1 : 0))
    }

    @Test func `reading sends a silent event without a total, and muting sends none`() throws {
        var scene = try HookScene(hasBadges: false, "notify", "unread")
        try scene.write("one", "two")
        #expect(scene.texts(after: 3) == ["two"])
        for until in ["4000000000000", "0"] {
            try scene.change("settings", #"{"muted_until":\#(until)}"#)
            scene.cluster.pass(.seconds(3))
        }
        try scene.change("marks", #"{"read":3}"#)
        scene.cluster.pass(.seconds(30))
        let events = scene.cluster.hook.accepted
        #expect(events.map { $0["kind"]?.string } == ["notify", "unread"])
        #expect(events.last?["read"] == 3 && events.allSatisfy { $0["unread_total"] == nil })
    }

    @Test func `a push service loses only its own badges`() throws {
        var push = PushSettings()
        push.apns = PushSettings.APNs(keyID: "ABC123DEFG", team: "DEF123GHIJ", topic: "chat")
        push.providersWithoutBadges = [.apns]
        var scene = try HookScene(push: push, "notify")
        let other = try scene.group(tokens: ["other"], provider: "fcm")
        try scene.write("one")
        try scene.write("two", to: other)
        #expect(scene.texts(after: 3) == ["two"])
        #expect(scene.cluster.hook.accepted.map { $0["unread_total"]?.integer } == [1])
        #expect(scene.cluster.hook.delivered.map(\.unreadTotal) == [nil])
    }
}
