import Base
import MembershipWire
import Testing

@Suite("Profiles, personal settings and own data")
struct OwnThingsTests {
    @Test("a profile changes where a value is given, and empty values clear it")
    func profile() throws {
        var registry = try Registry(users: 1)
        let status = UserStatus(emoji: "🌴", text: "Back on Monday", until: nil)
        let change = ProfileChange(displayName: "Anna", about: "Keeper", status: status)
        #expect(try registry.change(1, .editProfile(change)) == .recorded)
        var profile = Profile(user: UserID(1), name: "user1")
        profile.displayName = "Anna"
        profile.about = "Keeper"
        profile.status = status
        #expect(
            try registry.restored().ask(.profiles([UserID(1), UserID(2)])) == .profiles([profile]))
        let clear = ProfileChange(about: "", status: UserStatus(emoji: "", text: "", until: nil))
        _ = try registry.change(1, .editProfile(clear))
        profile.about = ""
        profile.status = nil
        #expect(try registry.ask(.profiles([UserID(1)])) == .profiles([profile]))
    }

    @Test("a field of a profile has a limit")
    func profileBounds() throws {
        var registry = try Registry(users: 1)
        func text(_ count: Int) -> String { String(repeating: "x", count: count) }
        let rows: [(ProfileChange, String)] = [
            (ProfileChange(displayName: text(257)), "display_name"),
            (ProfileChange(email: text(255)), "email"),
            (ProfileChange(about: text(1_025)), "about"),
            (ProfileChange(status: UserStatus(emoji: text(65), text: "", until: nil)), "status"),
            (ProfileChange(status: UserStatus(emoji: "", text: text(257), until: nil)), "status"),
        ]
        for (change, field) in rows {
            #expect(try registry.change(1, .editProfile(change)) == .refused(.invalidField(field)))
        }
        let largest = ProfileChange(
            displayName: text(256), email: text(254), about: text(1_024),
            status: UserStatus(emoji: text(64), text: text(256), until: nil))
        #expect(try registry.change(1, .editProfile(largest)) == .recorded)
    }

    @Test("settings of a chat belong to one member, until the member leaves")
    func settings() throws {
        var registry = try Registry(users: 3)
        _ = try registry.group(by: 1, [2])
        try registry.deliverAll()
        var change = ChatSettingsChange()
        change.isPinned = true
        change.mutedUntil = WallTime(milliseconds: 9)
        #expect(try registry.change(3, .setChat(ChatID(1), change)) == .refused(.notFound))
        #expect(try registry.change(2, .setChat(ChatID(1), change)) == .recorded)
        var settings = ChatSettings()
        settings.isPinned = true
        settings.mutedUntil = WallTime(milliseconds: 9)
        let until = WallTime(milliseconds: 9)
        #expect(
            registry.updates.map(\.1) == [
                .muted(ChatID(1), until: until), .settings(ChatID(1), settings),
            ])
        #expect(try registry.change(2, .setChat(ChatID(1), change)) == .recorded)
        #expect(registry.updates.isEmpty)
        func listed(_ registry: Registry) throws -> [ChatID] {
            let query = MembershipQuery.chatList(user: UserID(2), since: .zero)
            guard case .chatList(let list) = try registry.ask(query) else { return [] }
            return list.settings
        }
        #expect(try listed(registry.restored()) == [ChatID(1)])
        _ = try registry.remove(2, by: 1)
        #expect(try listed(registry).isEmpty)
        // Devices are told of the leave when it is in force.
        #expect(registry.updates.isEmpty)
        try registry.deliverAll()
        #expect(registry.updates.map(\.1) == [.left(ChatID(1))])
    }

    @Test("a chat list leaves out the settings that the caller has, until they change")
    func knownSettings() throws {
        var registry = try Registry(users: 2)
        _ = try registry.group(by: 1, [2])
        try registry.deliverAll()
        func list(_ registry: Registry, known: KnownSettings?) throws -> UserChatList? {
            let query = MembershipQuery.chatList(user: UserID(2), since: .zero, known: known)
            guard case .chatList(let list) = try registry.ask(query) else { return nil }
            return list
        }
        var change = ChatSettingsChange()
        change.isPinned = true
        _ = try registry.change(2, .setChat(ChatID(1), change))
        let first = try #require(try list(registry, known: nil))
        let known = KnownSettings(in: first)
        let same = try #require(try list(registry, known: known))
        #expect(same.hasSameSettings && same.settings.isEmpty)
        let bare = try #require(try list(registry, known: KnownSettings.unwanted))
        #expect(bare.settings.isEmpty && bare.values.isEmpty && bare.count == first.count)
        change.isArchived = true
        _ = try registry.change(2, .setChat(ChatID(1), change))
        let changed = try #require(try list(registry, known: known))
        #expect(!changed.hasSameSettings && changed.settings == [ChatID(1)])
        _ = try registry.change(2, .delete)
        let erased = try list(registry, known: KnownSettings(in: changed))
        #expect(erased?.hasSameSettings != true)
    }

    @Test("a value is replaced only where the version is the stored one")
    func versions() throws {
        var registry = try Registry(users: 1)
        func set(_ value: Bytes, _ version: UInt64?) throws -> MembershipReply {
            try registry.change(1, .setData(key: "draft.17", value: value, version: version))
        }
        #expect(try set("1", 4) == .refused(.versionConflict(0)))
        #expect(try set("1", 0) == .stored(version: 1))
        #expect(try set("2", 0) == .refused(.versionConflict(1)))
        #expect(try set("2", 1) == .stored(version: 2))
        #expect(try set("3", nil) == .stored(version: 3))
        let value = OwnValue(key: "draft.17", version: 3, value: "3")
        #expect(
            try registry.restored().ask(.data(of: UserID(1), key: "draft.17")) == .data([value]))
        #expect(try registry.change(1, .removeData(key: "draft.17")) == .recorded)
        #expect(registry.updates.map(\.1) == [.data(key: "draft.17", version: 0)])
        // A version is never used again, so an old one cannot be taken for the present one.
        #expect(try set("4", 0) == .stored(version: 4))
    }

    @Test("own data have limits")
    func dataBounds() throws {
        var registry = try Registry(users: 1)
        func set(_ key: String, _ bytes: Int = 1) throws -> MembershipReply {
            let value = Bytes([UInt8](repeating: 49, count: bytes))
            return try registry.change(1, .setData(key: key, value: value, version: nil))
        }
        for key in ["", "a b", "ä", "a/b", String(repeating: "x", count: 65)] {
            #expect(try set(key) == .refused(.invalidField("key")))
        }
        #expect(try set("a", 16_385) == .refused(.tooLarge))
        #expect(try set("a", 16_384) == .stored(version: 1))
        for number in 2...64 { _ = try set("k\(number)") }
        #expect(try set("k65") == .refused(.limitReached))
        #expect(try set("k64") == .stored(version: 65))
    }

    @Test("devices that were away get what has changed, or learn that something is missing")
    func updates() throws {
        var registry = try Registry(users: 2)
        func missed(_ since: UInt64) throws -> UserUpdateList? {
            guard
                case .updates(let list) = try registry.restored().ask(
                    .updates(of: UserID(1), since: LogIndex(since)))
            else { return nil }
            return list
        }
        _ = try registry.change(1, .setData(key: "a", value: "1", version: nil))
        _ = try registry.change(1, .setData(key: "a", value: "2", version: nil))
        _ = try registry.change(2, .requestFriend(UserID(1)))
        let request = UserUpdate.friend(UserID(2), .requested)
        let through = LogIndex(5)
        #expect(
            try missed(0)
                == UserUpdateList(through: through, [.data(key: "a", version: 2), request]))
        #expect(try missed(4) == UserUpdateList(through: through, [request]))
        #expect(try missed(5) == UserUpdateList(through: through))
        var settings = ChatSettingsChange()
        for chat: UInt64 in 1...255 {
            _ = try registry.group(by: 1, [])
            settings.hiddenThrough = SequenceNumber(chat)
            _ = try registry.change(1, .setChat(ChatID(chat), settings))
        }
        #expect(try missed(3)?.isComplete == false)
        #expect(try missed(4)?.updates.count == 256)
    }

    @Test("a deleted account leaves its groups, and its name stays taken")
    func deletion() throws {
        var registry = try Registry(users: 3)
        for _ in 0..<70 { _ = try registry.group(by: 1, [2]) }
        _ = try registry.direct(1, 2)
        _ = try registry.change(1, .requestFriend(UserID(3)))
        #expect(try registry.change(1, .delete) == .unfinished)
        #expect(try registry.ask(.account(name: "user1")) != .refused(.notFound))
        #expect(try registry.change(1, .delete) == .revoked(at: LogIndex(registry.index)))
        #expect(try registry.chats(of: 1) == [71])
        #expect(try registry.roster(of: 1) == "2o")
        for copy in [registry, try registry.restored()] {
            #expect(try copy.ask(.account(name: "user1")) == .refused(.notFound))
            guard case .profiles(let found) = try copy.ask(.profiles([UserID(1)])) else { return }
            #expect(found.map(\.isDeleted) == [true] && found.map(\.name) == [""])
            #expect(try copy.ask(.friends(of: UserID(3))) == .friends([], [], []))
        }
        #expect(try registry.register("user1") == .refused(.nameTaken))
        #expect(try registry.change(1, .delete) == .refused(.notFound))
        #expect(try registry.group(by: 2, [1]) == .refused(.notFound))
        #expect(try registry.direct(3, 1) == .refused(.notFound))
    }
}
