import Base
import ChatTypes
public import ChatWire
public import ClusterRequests
import MessageWire

/// One page of a user's chat list, the most recent chats first.
///
/// Chats change while a client reads the pages. A changed chat moves to the top, so later pages do
/// not show it. To lose none, the cursor keeps the log index that each message group had at the
/// first page. The next `sync` returns all chats that changed after these indexes. So a chat can
/// appear twice, but never be missing.
struct ChatList: Sendable {
    struct Page: Sendable {
        /// The page's chats, already encoded as JSON.
        let rows: Bytes
        /// The other fields of the page: all but `chats` and `people`.
        var rest: ConversationPage

        func encoded(people: [UserProfile]) -> Bytes {
            var page = rest
            page.people = people
            return page.encoded(rows: rows)
        }
    }

    let cursor: SyncCursor
    let limit: Int

    private static let pageBytesMaximum = 512 << 10
    /// An estimate of the largest size of one profile in `people`.
    private static let profileBytes = 700

    /// - Parameter text: the client's cursor. A cursor that does not decode leads to a full sync.
    init(cursor text: Bytes?, limit: Int) {
        self.init(cursor: text.flatMap(SyncCursor.init(decoding:)) ?? SyncCursor(), limit: limit)
    }

    init(cursor: SyncCursor, limit: Int) {
        self.cursor = cursor
        self.limit = limit
    }

    /// Whether this is a later page of a list.
    var isContinued: Bool { cursor.unfinished != nil }

    /// Asks for the chats that have changed after the cursor's log indexes, and that come after the
    /// last chat of the previous page.
    func request(of user: UserID) -> ListRequest {
        ListRequest(
            user: user, since: cursor.headsPositions,
            before: cursor.unfinished.map { ListPlace(time: $0.time, chat: $0.chat) }, limit: limit)
    }

    /// Builds the page, with a row for each chat of `found.heads` that fits. Also returns the users
    /// whose profiles the caller must add to it, as `ProfileQuery.named` takes them.
    func page(of found: ListedChats) -> (page: Page, actors: [UserID], others: [UserID]) {
        // The value says whether the user has written a message or sent a chat request.
        var people = HashTable<UserID, Bool>()
        var rows = JSONWriter(reserving: 512 * found.heads.count)
        var (count, bytes) = (0, 0)
        for row in found.heads {
            // The fixed fields of a row, or of an entry, are estimated at 256 bytes.
            bytes += 256 + row.title.utf8.count
            // A last entry with only a short text is written straight from its stored bytes.
            var plain = row.encodedLast?.plain(in: row.chat)
            if plain?.text.count ?? 0 >= EntryFrame.previewScalarsCount { plain = nil }
            let last = plain == nil ? row.last : nil
            bytes += plain?.text.count ?? last.map(Self.textBytes) ?? 0
            bytes += Self.weight(of: row.details?.settings)
            let message = row.details?.lastMessage
            if let message { bytes += 256 + Self.textBytes(of: message) }
            if let preview = row.details?.news?.preview {
                bytes += 256 + Self.textBytes(of: preview)
            }
            if bytes + people.count * Self.profileBytes > Self.pageBytesMaximum, count > 0 { break }
            var head = ConversationHead(row, last: last)
            if let settings = found.settings[row.chat] { head.apply(settings, to: row) }
            if let sender = plain?.from { people[sender] = true }
            Self.recordPeople(in: head, &people)
            head.write(into: &rows, plainLast: plain)
            count += 1
        }
        let next = cursor(after: count, of: found)
        var page = ConversationPage(
            chats: [], cursor: next.encoded(), isDone: next.unfinished == nil)
        // Only the first page has the user's other changes, such as new friends, since the whole
        // list is based on the moment of that page.
        if !isContinued { page.changes = found.updates.compactMap(UserChange.init) }
        (page.unreadTotal, page.unreadChats) = (found.totals?.messages, found.totals?.chats)
        if found.accountVersion > 0 { page.accountVersion = found.accountVersion }
        var (actors, others): ([UserID], [UserID]) = ([], [])
        for user in people.sortedKeys() {
            if people[user] == true { actors.append(user) } else { others.append(user) }
        }
        return (Page(rows: rows.take(), rest: page), actors, others)
    }

    private static func recordPeople(
        in row: ConversationHead, _ people: inout HashTable<UserID, Bool>
    ) {
        if let sender = row.settings.requestedBy { people[sender] = true }
        if let sender = row.lastMessage?.from { people[sender] = true }
        if case .message(let preview) = row.preview { people[preview.from] = true }
        for user in row.users where people[user] == nil { people[user] = false }
        guard let last = row.last else { return }
        people[last.from] = last.kind == .message || people[last.from] == true
        // An entry can name many users. Only the first few get a profile, to limit the page's size.
        for user in last.users.prefix(4) where people[user] == nil { people[user] = false }
    }

    /// About what an entry's text adds to a row.
    private static func textBytes(of entry: ChatEntry) -> Int {
        for case .settings(let settings) in entry.details { return weight(of: settings) }
        return min(entry.body?.text.count ?? 0, EntryFrame.wholeBytesMaximum)
    }

    /// The bytes that a chat's `data`, a JSON object from the app's server, counts for: four times
    /// its size. The object can have a JSON value in every two bytes, and the Swift library parses
    /// only `JSONValue.valuesMaximum` values in a page.
    private static func weight(of settings: GroupSettings?) -> Int {
        4 * (settings?.data?.json.count ?? 0)
    }

    /// The cursor for the next page, or for the next `sync` if there is none.
    ///
    /// - Parameter count: how many of the found chats are in this page.
    func cursor(after count: Int, of found: ListedChats) -> SyncCursor {
        var groups = cursor.unfinished?.groups ?? cursor.raised(by: found)
        if !found.missing.isEmpty {
            // Some message groups did not answer, so their chats are missing. Keep the index from
            // which each was asked, so that the next `sync` has these chats. That index is zero if
            // all rows were needed again, as after a block, which can change any unread count.
            groups = groups.compactMap { position in
                guard let part = found.missing.first(where: { $0.group == position.group }) else {
                    return position
                }
                return cursor.groups.first { $0.group == part.group }.map {
                    SyncCursor.GroupPosition(
                        group: $0.group, index: part.index, timeline: $0.timeline)
                }
            }
        }
        // `stream` counts the changes of the user's chat list in the membership group.
        let stream = cursor.unfinished?.stream ?? found.stream
        let isDone = found.isDone && count == found.heads.count
        guard !isDone, count > 0 else { return SyncCursor(groups: groups, stream: stream) }
        let last = found.heads[count - 1].place
        var next = cursor
        next.unfinished = SyncCursor.Unfinished(
            groups: groups, stream: stream, time: last.time, chat: last.chat)
        return next
    }
}

extension SyncCursor {
    /// The cursor's log index for each message group, in the form that a query takes.
    public var headsPositions: [HeadsPosition] {
        groups.map { HeadsPosition(group: $0.group, index: $0.index, timeline: $0.timeline) }
    }

    /// Merges the cursor's positions with those of the answer, keeping the higher one for each
    /// message group. A position in an earlier timeline is kept if the cursor is outdated, so that
    /// the client gets a `reset`, which tells it to load everything anew. Groups that were split,
    /// or in which the user has no chat left (`found.ended`), are dropped.
    public func raised(by found: ListedChats) -> [GroupPosition] {
        var merged: SortedMap<ReplicaGroupID, HeadsPosition> = SortedMap()
        for next in headsPositions + found.positions where !found.ended.contains(next.group) {
            let known = merged[next.group] ?? next
            if known.timeline == next.timeline {
                merged[next.group] = max(known, next)
            } else if !found.isOutdated {
                merged[next.group] = next
            }
        }
        return merged.values.map {
            GroupPosition(group: $0.group, index: $0.index, timeline: $0.timeline)
        }
    }
}
