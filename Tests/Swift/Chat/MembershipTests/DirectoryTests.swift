import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("The directory of format 4")
struct DirectoryTests {
    private let anna = UserID(1)

    private func registry(_ names: [String]) throws -> Registry {
        var registry = try Registry.upgraded(users: names.count)
        for (user, name) in zip(1..., names) {
            _ = try registry.change(UInt64(user), .editProfile(ProfileChange(displayName: name)))
        }
        return registry
    }

    /// Both queries must find the same users.
    private func search(_ text: String, for viewer: Viewer, _ registry: Registry) throws -> [UInt64]
    {
        let query = PrivacyQuery.directoryByWords(text, position: 0, for: viewer)
        guard case .directory(let profiles, nil) = try registry.ask(.privacy(query)) else {
            throw MissingAnswer()
        }
        let among = PrivacyQuery.directoryMatches(
            text, among: (1...20).map { UserID($0) }, for: viewer)
        #expect(try registry.ask(.privacy(among)) == .users(profiles.map(\.user).sorted()))
        return profiles.map(\.user.rawValue)
    }

    @Test(
        "each word begins a word of either name, in any order",
        arguments: [
            ("ben", [2, 3]), ("ode ben", [2]), ("Ode, B", [2]), ("ben ben", [2, 3]),
            ("user2 ode", [2]), ("ben ost", []), ("OST zoe", [1]), ("lena", [4]), ("anna-le", [4]),
            ("strauss", [4]), ("uben", []), ("小明", [6]), ("明小", []), ("?", []),
        ] as [(String, [UInt64])])
    func words(text: String, found: [UInt64]) throws {
        let names = ["Zoë Øst", "Ben Ode", "BENITA", "Anna-Lena Strauß", "Ruben", "王小明"]
        #expect(try search(text, for: Viewer(anna), try registry(names)) == found)
    }

    @Test("a friend is hidden like anybody else")
    func hidden() throws {
        var registry = try registry(["Anna"] + Array(repeating: "Ben", count: 5))
        for user: UInt64 in 2...6 { try registry.makeFriends(1, user) }
        _ = try registry.group(by: 1, [3, 4, 5, 6])
        _ = try registry.change(4, .setDisabled(true))
        try registry.choose(PrivacyChange(isInDirectory: false), by: 5)
        _ = try registry.change(6, .block(anna))
        #expect(try search("ben", for: Viewer(anna), registry) == [2, 3])
        #expect(try search("ben", for: Viewer(anna, needsSharedChat: true), registry) == [3])
    }

    @Test("contacts are friends, then partners who neither ask nor are blocked")
    func contacts() throws {
        var registry = try Registry.upgraded(users: 7)
        try registry.makeFriends(1, 6)
        for user: UInt64 in [2, 3, 6] { _ = try registry.direct(1, user) }
        _ = try registry.change(1, .block(UserID(3)))
        _ = try registry.askDirect(4, 1)
        _ = try registry.change(5, .requestFriend(anna))
        #expect(try registry.ask(.privacy(.contacts(of: anna))) == .users([UserID(6), UserID(2)]))
        #expect(try registry.ask(.privacy(.contacts(of: UserID(99)))) == .users([]))
    }
}
