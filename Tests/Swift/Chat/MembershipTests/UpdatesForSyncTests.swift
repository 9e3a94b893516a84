import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Updates that an account stores only for chat lists")
struct UpdatesForSyncTests {
    private static let chat = ChatID(1)
    static let formats = [ClusterFormat.fifth, .sixth]

    @Test(arguments: formats)
    func `a new request is stored and not pushed`(format: ClusterFormat) throws {
        var registry = try Self.registry(in: format)
        try registry.askGroup(by: 1, [2])
        #expect(registry.updates.isEmpty)
        var settings = ChatSettings()
        settings.request = ChatRequest(from: UserID(1))
        let expected: [UserUpdate] = format == .sixth ? [.settings(Self.chat, settings)] : []
        #expect(try Self.storedByLastCommand(in: registry) == expected)
    }

    @Test(arguments: formats, [0, 5] as [UInt64])
    func `a removal stores that the settings are gone`(
        format: ClusterFormat, cleared: UInt64
    ) throws {
        var registry = try Self.pinnedChat(in: format, clearedThrough: cleared)
        _ = try registry.remove(2, by: 1)
        #expect(registry.updates.isEmpty)
        var expected: [UserUpdate] = []
        if format == .sixth { expected.append(.settings(Self.chat, ChatSettings())) }
        if format == .sixth, cleared > 0 { expected.append(.uncleared(Self.chat)) }
        #expect(try Self.storedByLastCommand(in: registry) == expected)
    }

    @Test(arguments: formats)
    func `the end of a clearing is stored beside the pushed settings`(
        format: ClusterFormat
    ) throws {
        var registry = try Self.pinnedChat(in: format, clearedThrough: 5)
        var (change, settings) = (ChatSettingsChange(), ChatSettings())
        change.hiddenThrough = SequenceNumber(0)
        settings.isPinned = true
        _ = try registry.change(2, .setChat(Self.chat, change))
        var expected = [UserUpdate.settings(Self.chat, settings)]
        #expect(registry.updates.map(\.1) == expected)
        if format == .sixth { expected.append(.uncleared(Self.chat)) }
        #expect(try Self.storedByLastCommand(in: registry) == expected)
    }

    private static func registry(in format: ClusterFormat) throws -> Registry {
        var registry = try Registry.upgraded(users: 2)
        registry.rules.version = MachineRules.newestVersion(in: format)
        registry.machine.follow(registry.rules)
        return registry
    }

    /// User 2 is a member of a group of user 1, and has pinned it.
    private static func pinnedChat(
        in format: ClusterFormat, clearedThrough seq: UInt64
    ) throws -> Registry {
        var registry = try Self.registry(in: format)
        _ = try registry.group(by: 1, [2])
        try registry.deliverAll()
        var change = ChatSettingsChange()
        change.isPinned = true
        change.hiddenThrough = SequenceNumber(seq)
        let reply = try registry.change(2, .setChat(chat, change))
        #expect(reply == .recorded)
        return registry
    }

    /// The updates of user 2, as a replica that starts from a snapshot has them.
    private static func storedByLastCommand(in registry: Registry) throws -> [UserUpdate]? {
        let query = MembershipQuery.updates(of: UserID(2), since: LogIndex(registry.index - 1))
        guard case .updates(let list) = try registry.restored().ask(query), list.isComplete else {
            return nil
        }
        return list.updates
    }
}
