import Base
import ChatTypes
import MessageWire
import Messages
import Settings
import Testing

extension TestGroup {
    /// All pages.
    fileprivate func exportPages(of user: UInt64) throws -> [[FoundEntry]] {
        var (pages, place) = ([[FoundEntry]](), AuthoredPlace?.none)
        repeat {
            let answer = try ask(.authored(AuthoredEntries(of: UserID(user), after: place)))
            guard case .authored(let page) = answer else { return [] }
            pages.append(page.entries)
            place = page.next
        } while place != nil
        return pages
    }

    fileprivate func export(of user: UInt64) throws -> [ChatEntry] {
        try exportPages(of: user).flatMap { $0.map(\.entry) }
    }

    fileprivate func exportedTexts(of user: UInt64) throws -> [Bytes?] {
        try export(of: user).filter { $0.kind == .message }.map { $0.body?.text }
    }
}

@Suite("The export of a user's entries")
struct ExportTests {
    private static func member(_ user: UInt64) -> ChatMember {
        ChatMember(user: UserID(user), role: .member)
    }

    @Test(arguments: [false, true])
    func `has the present state of what she wrote in a chat that she has left`(isFlushed: Bool)
        throws
    {
        var group = try TestGroup(users: [1, 2])
        for text: Bytes in ["typo", "secret", "kept"] { _ = try group.post(text, by: 2) }
        _ = try group.post("of another", by: 1)
        _ = try group.amend(2, .edit, by: 2, text: "draft")
        _ = try group.amend(2, .edit, by: 2, text: "final")
        _ = try group.change(2, .ban(UserID(2)))
        _ = try group.amend(3, .delete, by: 1)
        if isFlushed {
            group.flush()
            group.writeRun()
        }
        group = try group.restored()
        #expect(try group.exportedTexts(of: 2) == ["final", nil, "kept"])
        #expect(try group.export(of: 2).map(\.seq.rawValue) == [2, 3, 4, 6, 7])
        #expect(try group.export(of: 3).isEmpty)
    }

    @Test func `has reactions only where she can still read them`() throws {
        var group = try TestGroup(users: [1, 2], history: .joined)
        _ = try group.post(by: 2)
        _ = try group.amend(2, .react(emoji: "+", isOn: true), by: 1)
        #expect(try group.export(of: 2).map(\.details.count) == [1])
        _ = try group.change(2, .leave(UserID(2)))
        #expect(try group.export(of: 2).map(\.details.count) == [0])
        _ = try group.change(3, .join([Self.member(2)]))
        #expect(try group.export(of: 2).map(\.details.count) == [0])
    }

    private func chat(of usersCount: UInt64, in format: ClusterFormat) throws -> TestGroup {
        var group = TestGroup()
        group.rules.version = MachineRules.newestVersion(in: format)
        group.machine.follow(group.rules)
        _ = try group.create(users: Array(1...usersCount))
        return group
    }

    @Test(arguments: [ClusterFormat.first, .eighth])
    func `has a chat that has forgotten her`(format: ClusterFormat) throws {
        var group = try chat(of: 1_030, in: format)
        _ = try group.post("long ago", by: 2)
        for user: UInt64 in 2...1_030 { _ = try group.change(user, .leave(UserID(user))) }
        // The list of former members is no longer full.
        _ = try group.change(1_031, .join((1_000...1_030).map(Self.member)))
        #expect(try group.restored().exportedTexts(of: 2) == ["long ago"])
    }

    @Test(arguments: [(2, .first), (1_500, .eighth)] as [(UInt64, ClusterFormat)])
    func `reads nothing of a chat of others that has many reactions`(
        usersCount: UInt64, format: ClusterFormat
    ) throws {
        var group = try chat(of: usersCount, in: format)
        _ = try group.post(by: 2)
        for number in 0..<1_100 {
            _ = try group.amend(2, .react(emoji: "+", isOn: number % 2 == 0), by: 1)
        }
        try group.restart(isFlushed: true)
        let stranger = UserID(9_999)
        #expect(group.loadsCount(of: .authored(AuthoredEntries(of: stranger, after: nil))) == 0)
        #expect(group.loadsCount(of: .authored(AuthoredEntries(of: UserID(2), after: nil))) > 0)
    }

    @Test func `has each of many chats once`() throws {
        var group = TestGroup()
        for number: UInt64 in 1...1_400 {
            let (chat, isHers) = (ChatID(number), number <= 300)
            _ = try group.create(chat, users: isHers ? [1, 2] : [1])
            guard isHers else { continue }
            _ = try group.post(by: 2, in: chat)
            _ = try group.change(2, .leave(UserID(2)), in: chat)
        }
        let chats = try group.exportPages(of: 2).joined().map(\.chat.rawValue)
        #expect(chats.sorted() == Array(1...300))
        #expect(try group.exportPages(of: 3).map(\.count) == [0, 0])
    }

    @Test func `has bounded pages, also if edits have made short messages long`() throws {
        var group = try TestGroup(users: [1, 2])
        let long = Bytes([UInt8](repeating: 0x61, count: 16_000))
        for _ in 0..<80 { _ = try group.post(by: 2) }
        for seq: UInt64 in 2...81 { _ = try group.amend(seq, .edit, by: 2, text: long) }
        let pages = try group.exportPages(of: 2)
        #expect(pages.joined().map(\.entry.seq.rawValue) == Array(2...161))
        #expect(pages.allSatisfy { $0.count < 40 })
    }
}
