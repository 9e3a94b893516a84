import AdminWire
import Base
import ChatExports
import ChatTypes
import Credentials
import HTTPWire
import SystemIO

/// An import's access to the cluster: its server key, and look-ups that change nothing.
///
/// A person's or a chat's external id is its id in the other messenger's export. The cluster stores
/// it, so that a later import finds the same account or chat.
final class ImportCluster {
    enum Purpose { case dryRun, upload }

    private static let bot = "rookery-import"

    let progress: ProgressLines
    var accounts: NewAccounts
    let purpose: Purpose
    private let token = ServerKeyToken(
        secret: Bytes(SystemRandom.bytes(ServerKeyToken.secretBytes)))
    private var calls: UserCalls
    /// The id of the server key; nil until `createKey`.
    private var key: DeviceID?
    /// The profiles looked up so far, by external id; null for a person without an account.
    private var profiles: [String: JSONValue] = [:]
    private var chatLists: [String: [(id: String, partner: String?)]] = [:]
    private var blockLists: [String: Set<String>] = [:]

    init(
        _ options: GlobalOptions, for purpose: Purpose, _ progress: ProgressLines
    ) throws(ControlFailure) {
        (self.purpose, self.progress) = (purpose, progress)
        let endpoints = try options.endpoints()
        calls = try UserCalls(endpoints, token: token.text.text ?? "", timeout: options.timeout)
        accounts = NewAccounts(endpoints)
    }

    /// Creates the import's server key. That is put off until the first call, so that an export
    /// which is refused earlier leaves no trace.
    func createKey() throws(ControlFailure) {
        guard key == nil else { return }
        var rights: [KeyRight] = [.read]
        if purpose == .upload {
            // Revoke the keys that killed imports have left behind, because a bot can have only a
            // few.
            if try accounts.ask(AdminRoutes.keys()).keys.contains(where: { $0.name == Self.bot }) {
                try revoke(nil)
            }
            rights += [.write, .members, .users, .import]
        }
        rights.append(.chats)
        let creation = KeyCreation(name: Self.bot, hash: token.hash, rights: rights)
        key = try accounts.ask(AdminRoutes.createKey(creation)).key
    }

    /// Revokes only this run's key, so that a dry run does not stop a running import.
    func revokeKey(_ console: inout some Console) {
        guard let key else { return }
        do throws(ControlFailure) {
            try revoke(key)
        } catch {
            console.writeError("run \"clusterctl key revoke \(Self.bot)\": \(error.message)")
        }
    }

    /// Calls the client API with the server key, as `user` if one is given. A refusal is returned
    /// in the answer, and not thrown.
    func attempt(
        _ method: HTTPMethod, _ target: String, _ body: Bytes = Bytes(), as user: String? = nil
    ) throws(ControlFailure) -> UserCalls.Answer {
        try createKey()
        return try calls.attempt(method, target, body, as: user)
    }

    /// The account that a person had before this import.
    func profile(of external: String) throws(ControlFailure) -> JSONValue {
        if let known = profiles[external] { return known }
        progress.show("looked for \(profiles.count.groupedDigits) people")
        let answer = try attempt(.get, "/v1/users?external=\(PercentText.encode(external))")
        let profile = try answer.get()["users"]?.array?.first ?? .null
        profiles[external] = profile
        return profile
    }

    /// The id of the account with this external id; nil if there is none.
    func user(_ external: String) throws(ControlFailure) -> String? {
        try profile(of: external)["user"]?.string
    }

    /// Whether an account with this id exists and is not deleted. The author of a stored message
    /// may have been deleted since.
    func hasAccount(_ user: String) throws(ControlFailure) -> Bool {
        let profiles = try attempt(.get, "/v1/users?ids=\(user)").get()["users"]?.array ?? []
        return profiles.contains { $0["deleted"]?.bool != true }
    }

    /// The accounts of the chat's present and former members, by external id.
    func users(of chat: OldChat) throws(ControlFailure) -> [String: String] {
        var users: [String: String] = [:]
        for external in chat.members + chat.former { users[external] = try user(external) }
        return users
    }

    /// The id of the stored chat with this external id.
    func chat(_ external: String) throws(ControlFailure) -> String? {
        let answer = try attempt(.get, "/v1/chats/ext:\(PercentText.encode(external))")
        return answer.status == 404 ? nil : try answer.get()["chat"]?.string
    }

    /// Each chat of the user, with the other member if it is a direct one.
    func chats(of user: String) throws(ControlFailure) -> [(id: String, partner: String?)] {
        if let known = chatLists[user] { return known }
        var (list, query) = ([(id: String, partner: String?)](), "")
        while true {
            let page = try attempt(.get, "/v1/chats" + query, as: user).get()
            for row in page["chats"]?.array ?? [] {
                guard let id = row["chat"]?.string else { continue }
                list.append(
                    (id, row["kind"] == "direct" ? row["users"]?.array?.first?.string : nil))
            }
            guard page["done"]?.bool != true, let cursor = page["cursor"]?.string else { break }
            query = "?cursor=\(PercentText.encode(cursor))"
        }
        chatLists[user] = list
        return list
    }

    func blockedUsers(of user: String) throws(ControlFailure) -> Set<String> {
        if let known = blockLists[user] { return known }
        let list = try attempt(.get, "/v1/blocks", as: user).get()["blocks"]?.array ?? []
        let blocked: Set<String> = Set(list.compactMap { $0.string })
        blockLists[user] = blocked
        return blocked
    }

    /// Finds the stored direct chat of the same two people. They can have only one, whatever its
    /// external id is.
    func directChat(like chat: OldChat) throws(ControlFailure) -> String? {
        guard chat.isDirect, let one = try user(chat.members[0]),
            let other = try user(chat.members[1])
        else { return nil }
        return try chats(of: one).first { $0.partner == other }?.id
    }

    /// The chat with its members, but without its entries. Nil if none of `users` is a member.
    func open(_ id: String, for users: [String]) throws(ControlFailure) -> StoredChat? {
        var chat = StoredChat(id: id)
        guard try chat.readMembers(self), users.contains(where: { chat.roles[$0] != nil })
        else { return nil }
        try chat.readSettings(self)
        return chat
    }

    /// Revokes one key of the import's bot, or with nil all of them.
    private func revoke(_ key: DeviceID?) throws(ControlFailure) {
        _ = try accounts.ask(AdminRoutes.revokeKeys(KeyRevocation(name: Self.bot, key: key)))
    }
}
