import ChatExports

/// Recognizes the people and channels that were renamed between two exports of Mattermost. An
/// export identifies them only by name, so they would otherwise be imported twice. They are
/// recognized by the times and texts of their posts.
struct MattermostRenames {
    /// Posts by their time.
    private typealias Posts = [Int64: [MessageMatch.Message]]

    private let history: OldHistory
    private let cluster: ImportCluster
    /// The accounts of the export's people, by external id, which is a person's id in the export.
    private var users: [String: String] = [:]
    /// The existing accounts of renamed people, by their new external ids.
    private var renamed: [String: String] = [:]
    /// Stored chats by id, each with only its first page of entries.
    private var beginnings: [String: StoredChat] = [:]

    init(_ history: OldHistory, _ cluster: ImportCluster) {
        (self.history, self.cluster) = (history, cluster)
    }

    /// Points each renamed channel to the chat that an earlier import has created, and records the
    /// existing accounts and stored posts of renamed authors.
    ///
    /// - Parameter destinations: where each chat of the export (`history`) is imported to.
    mutating func apply(to destinations: inout [ChatDestination]) throws(ControlFailure) {
        let chats = history.chats.enumerated().filter { $0.element.isOf(.mattermost) }
        guard !chats.isEmpty else { return }
        for person in history.people { users[person.external] = try cluster.user(person.external) }
        var taken = Set(destinations.compactMap(\.id))
        for (place, chat) in chats where destinations[place].id == nil {
            destinations[place].id = try earlierChat(like: chat, except: taken)
            if let id = destinations[place].id { taken.insert(id) }
        }
        // The stored posts whose authors the export does not know, by the index of their chat.
        var orphans: [Int: [StoredChat.Entry]] = [:]
        let known = Set(users.values)
        for (place, chat) in chats {
            guard let id = destinations[place].id,
                (chat.members + chat.former).contains(where: { users[$0] == nil }),
                var stored = try cluster.open(id, for: accounts(in: chat))
            else { continue }
            try stored.catchUp(cluster)
            let entries = stored.imported.filter { $0.kind == .message && !known.contains($0.from) }
            guard !entries.isEmpty else { continue }
            orphans[place] = entries
            learnNames(from: entries, try posts(of: chat))
        }
        var existing: [String: String] = [:]
        for (external, user) in renamed where try cluster.hasAccount(user) {
            existing[external] = user
        }
        for (place, entries) in orphans {
            destinations[place].renamed = existing
            destinations[place].storedKeys = keys(of: entries, try posts(of: history.chats[place]))
        }
    }

    private func accounts(in chat: OldChat) -> [String] {
        (chat.members + chat.former).compactMap { users[$0] }
    }

    private func posts(of chat: OldChat) throws(ControlFailure) -> Posts {
        Dictionary(grouping: try history.messages(of: chat), by: \.time)
    }

    /// Finds a stored chat whose first posts are mostly in `chat` too.
    private mutating func earlierChat(like chat: OldChat, except taken: Set<String>)
        throws(ControlFailure) -> String?
    {
        var ids: Set<String> = []
        for user in accounts(in: chat) {
            let rows = try cluster.chats(of: user).filter { ($0.partner != nil) == chat.isDirect }
            ids.formUnion(rows.map(\.id))
        }
        ids.subtract(taken)
        guard !ids.isEmpty else { return nil }
        let posts = try posts(of: chat)
        for id in ids.sorted() {
            if beginnings[id] == nil, var stored = try cluster.open(id, for: accounts(in: chat)) {
                _ = try stored.readPage(cluster)
                beginnings[id] = stored
            }
            let entries = beginnings[id]?.imported.filter { $0.kind == .message } ?? []
            let shared = entries.filter { entry in
                posts[entry.time]?.contains { $0.textHash == entry.textHash } == true
            }
            // Require two authors, because a bot may post to several chats in one millisecond.
            if shared.count * 2 > entries.count, Set(shared.map(\.from)).count >= 2 { return id }
        }
        return nil
    }

    /// Finds the renamed authors. If a post's author has no account yet, and a stored entry has the
    /// post's time and text, the author gets that entry's account in `renamed`.
    private mutating func learnNames(from entries: [StoredChat.Entry], _ posts: Posts) {
        for entry in entries {
            guard let found = posts[entry.time], found.count == 1, let post = found.first,
                users[post.from] == nil, post.textHash == entry.textHash, post.key != entry.key
            else { continue }
            renamed[post.from] = entry.from
        }
    }

    /// The stored key of each post of a renamed author, by the post's key in the export. A key is
    /// the hash of a post's id.
    private func keys(of entries: [StoredChat.Entry], _ posts: Posts) -> [UInt64: UInt64] {
        var keys: [UInt64: UInt64] = [:]
        for entry in entries {
            let post = posts[entry.time]?.first {
                renamed[$0.from] == entry.from && keys[$0.key] == nil
            }
            if let post { keys[post.key] = entry.key }
        }
        return keys
    }
}
