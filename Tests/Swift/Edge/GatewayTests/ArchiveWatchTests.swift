import Base
import ChatTypes
import ClusterRequests
import Gateway
import MembershipWire
import MessageWire
import Testing

@Suite("Watching archived chats")
struct ArchiveWatchTests {
    private let ada = Rig.user(0)
    private let chat = ChatID(4)
    private var rig = Rig()

    private var archived: ChatSettings {
        var settings = ChatSettings()
        settings.isArchived = true
        settings.archivedAt = ActivityPoint(time: WallTime(milliseconds: 1))
        return settings
    }

    /// Delivers a message, and returns what the gateway then asks.
    private mutating func questions(after seq: UInt64) -> [ClusterRequest] {
        let message = entry(seq, from: Rig.user(1), "x")
        rig.deliver(.appended(chat: chat, entry: message, readers: [ada], removed: nil))
        rig.pass(.seconds(1))
        return rig.asked.map(\.question)
    }

    @Test mutating func `a user without archived chats costs one look-up`() throws {
        _ = try rig.session(ada)
        let first = questions(after: 1)
        rig.answerArchive(of: ada)
        let second = questions(after: 2)
        #expect(first == [.lookUp(.chatList(of: ada))] && second.isEmpty)
    }

    @Test mutating func `a slow list from before the archiving does not end the watch`() throws {
        let client = try rig.session(ada)
        rig.text(#"{"op":"sync","id":2}"#, on: client)
        let settings = archived
        let (update, user) = (UserUpdate.settings(chat, settings), ada)
        rig.act { $0.delivered(update, to: user, at: $1, into: &$2) }
        rig.pass(.milliseconds(300))
        try #require(rig.asked.count == 2)
        rig.answerList([])
        rig.answerArchive(of: ada, with: [(chat, settings)])
        try #require(rig.asked.count == 1)
        rig.answer(.page(.refused(.notFound)))
        let asked = questions(after: 1)
        #expect(asked == [.lookUp(.settings(of: ada, chat))])
    }

    @Test mutating func `a later review reads one chat, until it has left the archive`() throws {
        let (settings, blocked) = (archived, [UserID(9)])
        _ = try rig.session(ada)
        _ = questions(after: 1)
        rig.answerArchive(of: ada, with: [(chat, settings)])
        rig.answer(.page(.refused(.notFound)))

        let second = questions(after: 2)
        try #require(second == [.lookUp(.settings(of: ada, chat))])
        rig.answerSettings(settings, blocking: blocked)
        let row = MessageQuery.shownRow(chat: chat, user: ada, cleared: .zero, blocked: blocked)
        try #require(rig.asked.map(\.question) == [.query(row, chat: chat)])
        rig.answer(.page(.refused(.notFound)))

        let third = questions(after: 3)
        try #require(third == second)
        rig.answer(.found(.settings(ChatSettings())))
        let fourth = questions(after: 4)
        #expect(fourth.isEmpty)
    }
}
