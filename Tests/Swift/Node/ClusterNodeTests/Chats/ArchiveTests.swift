import Base
import ChatTypes
import ChatWire
import ClusterNode
import MembershipWire
import Testing

@Suite("Chats that are archived until a message")
struct ArchiveTests {
    /// Anna has one unread message in a chat with Ben, and has just archived that chat.
    private struct Scene {
        static let untilMessage = #"{"archived":true,"until_message":true}"#
        var cluster: Cluster
        let anna: Person
        let ben: Person
        let chat: ChatID
        private var sentCount: UInt64 = 0

        init(isDirect: Bool = false) throws {
            cluster = try Cluster(1, shards: 1)
            cluster.waitForFormat(.newest)
            (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
            chat =
                try isDirect
                ? cluster.createDirect(ben, anna, at: 0) : cluster.createGroup(ben, [anna], at: 0)
            try write()
            try set(Self.untilMessage)
        }

        mutating func set(_ body: String) throws {
            try cluster.perform("PUT /v1/chats/\(chat.digits)/settings", body, by: anna)
        }

        @discardableResult
        mutating func write() throws -> WallTime {
            sentCount += 1
            cluster.pass(.milliseconds(5))
            return try cluster.post(sentCount, "hi", to: chat, by: ben, at: 0).time
        }

        /// Also checks that the total and a single row agree with the list.
        mutating func isArchived() throws -> Bool {
            let page: ConversationPage = try cluster.get(
                .chats(cursor: nil, limit: 9), by: anna, at: 0)
            let row: ConversationHead = try cluster.get(.chat(chat), by: anna, at: 0)
            let isCounted = !row.settings.isArchived && row.settings.mutedUntil == nil
            #expect(page.chats.map(\.settings) == [row.settings])
            #expect(page.unreadTotal == (isCounted ? row.unread : 0))
            return row.settings.isArchived
        }

        /// `archived` in each `settings` frame that the phone has got.
        mutating func told(_ phone: inout Phone, after time: Duration = .seconds(1)) throws
            -> [Bool]
        {
            cluster.pass(time)
            try phone.read(&cluster)
            return phone.frames.compactMap {
                guard case .change(_, .chat(let news)) = $0, news.change == .settings else {
                    return nil
                }
                return news.settings?.isArchived
            }
        }
    }

    private static let muted = #"{"muted_until":9000000000000}"#

    @Test func `return with the next message, but only with the field`() throws {
        var scene = try Scene()
        #expect(try scene.isArchived())
        try scene.write()
        #expect(try !scene.isArchived())
        try scene.set(Scene.untilMessage)
        try scene.set(#"{"archived":true}"#)
        try scene.write()
        #expect(try scene.isArchived())
    }

    @Test func `return with a message that has the time of the one before`() throws {
        var scene = try Scene()
        scene.cluster.nodes[0].wallOffset = -5_000
        let time = try scene.write()
        for _ in 0..<2 {
            try scene.set(Scene.untilMessage)
            #expect(try scene.isArchived())
            #expect(try scene.write() == time)
            #expect(try !scene.isArchived())
        }
    }

    @Test func `tell a session that asks for nothing, once for each return`() throws {
        var scene = try Scene()
        var phone = try Phone(scene.anna, at: 0, in: &scene.cluster)
        for _ in 0..<2 { try scene.write() }
        #expect(try scene.told(&phone) == [false])
        try scene.set(Scene.untilMessage)
        #expect(try scene.told(&phone) == [false, true])
        try scene.write()
        #expect(try scene.told(&phone) == [false, true, false])
    }

    @Test func `are not archived again by an older change in the same sync`() throws {
        var scene = try Scene()
        let before: ConversationPage = try scene.cluster.get(
            .chats(cursor: nil, limit: 9), by: scene.anna, at: 0)
        try scene.write()
        try scene.set(#"{"pinned":true}"#)
        let page: ConversationPage = try scene.cluster.get(
            .chats(cursor: before.cursor, limit: 9), by: scene.anna, at: 0)
        let own = try #require(page.chats.first?.settings)
        #expect(own.isPinned && !own.isArchived)
        #expect(
            page.changes == [
                .chat(ConversationChange(chat: scene.chat, change: .settings, settings: own))
            ])
    }

    @Test func `are not archived again by a later muting`() throws {
        var scene = try Scene()
        try scene.write()
        try scene.set(Self.muted)
        #expect(try !scene.isArchived())
    }

    @Test(arguments: [false, true])
    func `stay archived until their muting ends`(isEndedByCall: Bool) throws {
        var scene = try Scene()
        let end = try scene.write().milliseconds + 4_000
        try scene.set(#"{"archived":true,"until_message":true,"muted_until":\#(end)}"#)
        var phone = try Phone(scene.anna, at: 0, in: &scene.cluster)
        try scene.write()
        #expect(try scene.told(&phone) == [] && scene.isArchived())
        if isEndedByCall { try scene.set(#"{"muted_until":0}"#) }
        #expect(try scene.told(&phone, after: .seconds(isEndedByCall ? 1 : 5)) == [false])
    }

    @Test func `stay archived when a blocked user writes`() throws {
        var scene = try Scene()
        try scene.cluster.perform("PUT /v1/blocks/\(scene.ben.user.digits)", by: scene.anna)
        var phone = try Phone(scene.anna, at: 0, in: &scene.cluster)
        try scene.write()
        #expect(try scene.told(&phone) == [] && scene.isArchived())
    }

    @Test func `stay archived when they are declined`() throws {
        var scene = try Scene(isDirect: true)
        try scene.write()
        try scene.cluster.perform("POST /v1/chats/\(scene.chat.digits)/decline", by: scene.anna)
        #expect(try scene.isArchived())
    }

    @Test func `are not brought back by a late command about an earlier archiving`() {
        var (settings, late) = (ChatSettings(), ChatSettingsChange())
        (settings.isArchived, settings.archivedAt) = (true, ActivityPoint(time: FormatValues.time))
        late.returnedAt = ActivityPoint(time: FormatValues.time)
        settings.apply(late)
        #expect(settings.isArchived)
        late.returnedAt = ActivityPoint(time: FormatValues.laterTime)
        settings.apply(late)
        #expect(settings == ChatSettings())
    }
}
