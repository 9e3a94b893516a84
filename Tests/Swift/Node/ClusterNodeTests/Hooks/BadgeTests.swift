import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import Hooks
import Placement
import TestSupport
import Testing

@Suite("Badges")
struct BadgeTests {
    private var scene: HookScene

    /// Ben's phone shows 2.
    init() throws {
        scene = try HookScene("notify", "unread")
        try scene.write("one", "two")
        #expect(badges() == [2])
    }

    /// The totals that Ben's phone gets in the next three seconds.
    private mutating func badges() -> [Int64?] {
        let earlier = scene.cluster.hook.accepted.count
        scene.cluster.pass(.seconds(3))
        return scene.cluster.hook.accepted[earlier...].map { $0["unread_total"]?.integer }
    }

    private func expectNewIDsAndOldPosition() {
        let silent = scene.cluster.hook.accepted.dropFirst()
        #expect(silent.allSatisfy { $0["read"] == 1 && $0["chat"]?.string == scene.chat.digits })
        #expect(Set(silent.map { $0["event"]?.string }).count == silent.count)
    }

    @Test(arguments: [
        ("archived", "true", "false"), ("muted_until", "4000000000000", "0"),
        ("hidden_through", "3", "0"),
    ])
    mutating func `a badge follows a setting`(key: String, on: String, off: String) throws {
        try scene.change("settings", #"{"\#(key)":\#(on)}"#)
        #expect(badges() == [0])
        try scene.change("settings", #"{"\#(key)":\#(off)}"#)
        #expect(badges() == [2])
        expectNewIDsAndOldPosition()
    }

    @Test mutating func `a badge follows a block`() throws {
        for (method, total): (String, Int64) in [("PUT", 0), ("DELETE", 2)] {
            try scene.cluster.perform("\(method) /v1/blocks/1", "", by: scene.ben)
            #expect(badges() == [total])
        }
        expectNewIDsAndOldPosition()
    }

    /// A silent event must name one of the user's chats. After a split of the accounts, the user's
    /// own membership group may have none of them.
    @Test mutating func `a badge follows a block if another group has the user's chats`() throws {
        let first = GroupNumbers.membership
        try #require(try scene.cluster.ask(AdminRoutes.splitGroup(first), at: 0).status == 200)
        let isSplit = scene.cluster.run { $0.replica(of: first, at: 0) == nil }
        try #require(isSplit)
        let partitions: [PartitionID] = [.inAccounts(scene.chat), .inAccounts(scene.ben.user)]
        try #require(partitions.map { $0.rawValue < 512 } == [true, false])
        for (method, total): (String, Int64) in [("PUT", 0), ("DELETE", 2)] {
            try scene.cluster.perform("\(method) /v1/blocks/1", "", by: scene.ben)
            #expect(badges() == [total])
        }
    }

    @Test(arguments: [true, false])
    mutating func `deletions that no badge has counted cause no event`(isBlocked: Bool) throws {
        let group = try scene.group(of: [scene.ben])
        try scene.write("three", to: group)
        #expect(badges() == [3])
        if isBlocked {
            try scene.cluster.perform("PUT /v1/blocks/1", "", by: scene.ben)
        } else {
            try scene.cluster.perform(
                "PUT /v1/chats/\(group.digits)/settings", #"{"muted_until":4000000000000}"#,
                by: scene.ben)
        }
        #expect(badges() == [isBlocked ? 0 : 2])
        try scene.write("four", to: group)
        try scene.amend(3, .delete, in: group)
        #expect(badges().isEmpty)
    }

    @Test mutating func `a stranger who posts and deletes causes three events`() throws {
        scene = try HookScene(isRequest: true, "notify", "unread")
        try scene.write("hello")
        #expect(badges() == [1])
        for round: UInt64 in 1...5 {
            try scene.write("again")
            try scene.amend(2 * round + 1, .delete)
            #expect(badges() == (round <= 3 ? [1] : []))
        }
    }

    @Test mutating func `a stranger who removes and adds a user causes three events`() throws {
        let cleo = try scene.cluster.register("cleo")
        let group = try scene.cluster.createGroup(cleo, [scene.ben], at: 0)
        for round: UInt64 in 0...5 {
            for method in ["DELETE", "PUT"] where round > 0 {
                try scene.cluster.perform(
                    "\(method) /v1/chats/\(group.digits)/members/2", "{}", by: cleo)
            }
            _ = try scene.cluster.post(round + 1, "hello", to: group, by: cleo, at: 0)
            #expect(badges() == (round <= 3 ? [3] : []))
        }
    }

    @Test mutating func `a badge follows each deletion`() throws {
        try scene.amend(3, .delete)
        #expect(badges() == [1])
        try scene.amend(2, .delete)
        #expect(badges() == [0])
        expectNewIDsAndOldPosition()
    }

    @Test mutating func `a badge follows the erasure of the sender`() throws {
        let erasure = AdminRoutes.changeUser(.id(scene.anna.user), AccountChange(.erase))
        #expect(try scene.cluster.ask(erasure, at: 0).status < 300)
        #expect(badges() == [0])
    }

    @Test mutating func `a badge follows a declined request`() throws {
        try scene.cluster.perform("PUT /v1/chats/1/marks", #"{"read":3}"#, by: scene.ben)
        let cleo = try scene.cluster.register("cleo")
        let chat = try scene.cluster.createDirect(cleo, scene.ben, at: 0)
        _ = try scene.cluster.post(9, "hello", to: chat, by: cleo, at: 0)
        #expect(badges().last == 1)
        try scene.cluster.perform("POST /v1/chats/\(chat.digits)/decline", "", by: scene.ben)
        #expect(badges() == [0])
    }

    @Test mutating func `a chat that counts without having rung leaves the badge`() throws {
        try scene.change("marks", #"{"read":3}"#)
        try scene.change("settings", #"{"notify":"mentions"}"#)
        #expect(badges() == [0])
        try scene.write("chatter")
        try scene.write("rings", to: scene.group(of: [scene.ben]))
        #expect(badges() == [2])
        try scene.change("marks", #"{"read":4}"#)
        #expect(badges() == [1])
    }

    @Test mutating func `an event that fails is repeated only for its own device`() throws {
        let logIn = SessionRequest(name: "ben", password: "correct horse battery")
        let session: SessionAnswer = try scene.cluster.get(.openSession, logIn.encoded(), at: 0)
        let tablet = Person(user: scene.ben.user, token: session.token, home: 0)
        let token = #"{"provider":"apns","token":"7ab1"}"#
        try scene.cluster.perform("PUT /v1/devices/3/push", token, by: tablet)
        scene.cluster.hook.answer = { .status($0.body.text?.contains("7ab1") == true ? 500 : 204) }
        try scene.change("marks", #"{"read":3}"#)
        scene.cluster.pass(.seconds(12))
        scene.cluster.hook.answer = { _ in .status(204) }
        scene.cluster.pass(.seconds(20))
        #expect(scene.cluster.hook.accepted.dropFirst().map { $0["token"] } == ["740f", "7ab1"])
    }

    @Test mutating func `changes within a second cause one event`() throws {
        let group = try scene.group(of: [scene.ben])
        try scene.write("three", to: group)
        #expect(badges() == [3])
        for chat in [scene.chat, group] {
            try scene.cluster.perform(
                "PUT /v1/chats/\(chat.digits)/settings", #"{"archived":true}"#, by: scene.ben)
        }
        #expect(badges() == [0])
    }

    @Test mutating func `what leaves the badge right causes no event`() throws {
        try scene.change("settings", #"{"pinned":true}"#)
        #expect(badges().isEmpty)
        try scene.change("marks", #"{"read":3}"#)
        #expect(badges() == [0])
        try scene.write("wrong chat")
        for seq: UInt64 in [2, 4] { try scene.amend(seq, .delete) }
        try scene.change("settings", #"{"archived":true}"#)
        try scene.cluster.perform("PUT /v1/blocks/1", "", by: scene.ben)
        #expect(badges().isEmpty)
    }
}
