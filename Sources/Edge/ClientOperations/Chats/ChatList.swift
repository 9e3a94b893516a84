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

    /// Builds the page, with the rows of `found.written`.
    func page(of found: ListedChats) -> Page {
        let next = cursor(after: found.written.count, of: found)
        var page = ConversationPage(
            chats: [], cursor: next.encoded(), isDone: next.unfinished == nil)
        // Only the first page has the user's other changes, such as new friends, since the whole
        // list is based on the moment of that page.
        if !isContinued { page.changes = found.updates.compactMap(UserChange.init) }
        (page.unreadTotal, page.unreadChats) = (found.totals?.messages, found.totals?.chats)
        if found.accountVersion > 0 { page.accountVersion = found.accountVersion }
        return Page(rows: found.written.json, rest: page)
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
        merged.reserveCapacity(groups.count + found.positions.count)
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
