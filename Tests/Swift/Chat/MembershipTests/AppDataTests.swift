import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import Testing

private func data(_ json: String) -> AppData { AppData(json: Bytes(json)) }

/// An object of this many bytes.
private func filler(_ name: String, bytes: Int) -> AppData {
    data(#"{"\#(name)":"\#(String(repeating: "x", count: bytes - 7 - name.utf8.count))"}"#)
}

@Suite("The data of chats and users")
struct AppDataTests {
    private static let merges: [[String]] = [
        ["{}", "{}", "{}"],
        ["{}", #"{"a":1,"b":null}"#, #"{"a":1}"#],
        [#"{"a":1,"b":2}"#, #"{"c":3,"a":4}"#, #"{"a":4,"b":2,"c":3}"#],
        [#"{"a":1}"#, #"{"a":null}"#, "{}"],
        [#"{"a":{"b":1,"c":2}}"#, #"{"a":{"c":null}}"#, #"{"a":{"c":null}}"#],
        [#"{"a":[1,{"b":2}],"b":3}"#, #"{"b":"null"}"#, #"{"a":[1,{"b":2}],"b":"null"}"#],
        [#"{"a,\":":"}\\","":1e+30}"#, #"{"a,\":":null}"#, #"{"":1e+30}"#],
    ]

    @Test("a change replaces, adds and removes top-level fields", arguments: merges)
    func merging(row: [String]) {
        #expect(data(row[0]).merging(data(row[1])) == data(row[2]))
    }

    @Test("bytes that are no object are merged without a trap")
    func anyBytes() {
        var random = SeededRandom(seed: 1)
        let alphabet = Array(#"{}[]",:\a"#.utf8)
        for _ in 0..<2_000 {
            let bytes = (0..<random.below(10)).map { _ in alphabet[random.below(alphabet.count)] }
            let value = AppData(json: Bytes(bytes))
            #expect(value.merging(value)?.json.count ?? 0 >= 2)
        }
    }

    @Test("a new chat has its data in its first change, and a change carries the whole result")
    func chats() throws {
        var registry = try Registry.upgraded(users: 2)
        registry.rules.version = MachineRules.newestVersion(in: .fourth)
        var chat = AppChat(.direct(actor: UserID(1), other: UserID(2)), external: nil)
        chat.data = data(#"{"a":1,"b":null}"#)
        #expect(try registry.apply(.app(chat.command)) == pending(1, 1, isNew: true))
        let members = [1, 2].map { ChatMember(user: UserID($0), role: .member) }
        let creation = MembershipChange.Action.create(
            kind: .direct, history: .all, title: "", members: members,
            settings: GroupSettings(data: data(#"{"a":1}"#)))
        #expect(registry.records.map(\.action) == [creation])
        registry = try registry.restored()
        try registry.deliverAll()

        #expect(try registry.edit(data(#"{"c":2}"#), by: 2) == pending(1, 2))
        let whole = GroupSettings(data: data(#"{"a":1,"c":2}"#))
        #expect(registry.records.map(\.action) == [.settings(whole)])
        #expect(try registry.edit(data(#"{"c":2,"d":null}"#), by: 1) == pending(1, 2))
        try registry.deliverAll()
        #expect(try registry.edit(data(#"{"a":null,"c":null}"#), by: 1) == pending(1, 3))
        #expect(registry.records.map(\.action) == [.settings(GroupSettings(data: .empty))])
    }

    @Test("data that is too long after the merge changes nothing, and members of a group set none")
    func refusals() throws {
        var registry = try Registry.upgraded(users: 2)
        registry.rules.version = MachineRules.newestVersion(in: .fourth)
        _ = try registry.group(by: 1, [2])
        #expect(try registry.edit(filler("a", bytes: 1_024), by: 2) == .refused(.notAllowed))
        #expect(try registry.edit(filler("a", bytes: 1_024), by: 1) == pending(1, 2))
        let tooLong = MembershipReply.refused(.invalidField("data"))
        #expect(try registry.edit(data(#"{"b":1}"#), title: "New", by: 1) == tooLong)
        #expect(try registry.edit(data(#"{"b":1,"a":null}"#), by: 1) == pending(1, 3))
        #expect(try registry.edit(filler("b", bytes: 1_025), by: 1) == tooLong)
    }

    @Test(
        "a user's data outlasts snapshots and splits, is not in people, and ends with the account")
    func users() throws {
        var cluster = SplitRegistry()
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
        var new = AppUser(external: "4711")
        new.data = data(#"{"tier":"gold"}"#)
        let reply = try cluster.decide(.app(.createUser(new, name: "", hash: Bytes())))
        guard case .app(.user(let user, _)) = reply else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        func shown(_ query: MembershipQuery) throws -> [AppData?] {
            guard case .profiles(let profiles) = try cluster.lookUp(query) else { return [] }
            return profiles.map(\.app.data)
        }
        try cluster.restart(0)
        try cluster.split(0)
        #expect(try cluster.decide(.app(.editData(user, data(#"{"age":3}"#)))) == .recorded)
        let refusal = try cluster.decide(.app(.editData(user, filler("a", bytes: 1_020))))
        #expect(refusal == .refused(.invalidField("data")))
        #expect(try shown(.profiles([user])) == [data(#"{"tier":"gold","age":3}"#)])
        #expect(try shown(.people([user])) == [nil])
        try cluster.decide(.account(AccountCommand(user, .delete)))
        #expect(try shown(.profiles([user])) == [nil])
        #expect(try cluster.decide(.app(.editData(user, .empty))) == .refused(.notFound))
    }
}

extension Registry {
    fileprivate mutating func edit(
        _ data: AppData, title: String? = nil, by user: UInt64
    ) throws -> MembershipReply {
        let edit = GroupEdit(title: title, settings: GroupSettings(data: data))
        return try apply(.group(GroupCommand(.edit(edit), in: ChatID(1), by: UserID(user))))
    }
}
