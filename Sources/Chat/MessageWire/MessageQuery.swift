public import Base
public import ChatTypes

/// A question to a message group. Queries with a `user` return only what this user may read. A
/// "row" is what a chat list shows of one chat. A "reader" is a named consumer of the entries of
/// all chats, such as a hook or the sender of push notifications.
public enum MessageQuery: Hashable, Sendable {
    case page(chat: ChatID, user: UserID, anchor: PageAnchor, limit: UInt16)
    /// The row of each chat in `chats` that has changed for the user after log index `since`.
    case heads(user: UserID, chats: [ChatID], since: LogIndex)
    case members(chat: ChatID, user: UserID)
    /// How far the other members have received and read the chat.
    case positions(chat: ChatID, user: UserID)
    /// A chat's members and counters, for operators.
    case describe(chat: ChatID)
    /// Totals, for operators.
    case counts
    /// The newest chats of `user` in this group that changed after log index `since`, starting
    /// below `before`. The unread totals leave out the chats in `uncounted`, which must be
    /// ascending.
    case list(
        user: UserID, since: LogIndex, before: ListPlace?, limit: UInt16, uncounted: [ChatID] = [])
    /// What a device of `user` has missed in this group after log index `since`: the chats with ids
    /// above `after` that have changed.
    case updates(user: UserID, since: LogIndex, after: ChatID)
    /// The members who get a transient notice, such as typing, from `user`; with `among`, only
    /// those in that list. `at` is the caller's time. It decides whether a moderator's silencing of
    /// `user` has ended, since log time stands still without commands.
    case recipients(
        chat: ChatID, user: UserID, among: [UserID]?, at: WallTime = WallTime(milliseconds: 0))
    /// The row of one chat. The answer is `list`.
    case row(chat: ChatID, user: UserID)
    /// Where the part of the chat begins that `user` may read.
    case start(chat: ChatID, user: UserID)
    case search(Search)
    /// The unread totals of each of these users.
    case totals([CountedChats])
    /// The entries that a reader has not processed yet, beginning with the chat ids above `after`.
    case backlog(reader: Bytes, after: ChatID, except: [ChatID])
    /// The entries in these spans, with edits and deletions applied, for a reader.
    case entries([ChatSpan])
    /// Asks which members have not read these entries. With a reader, it leaves out the members
    /// whose notifications that reader has dealt with already (see `Postponement`).
    case unread([ChatSpan], reader: Bytes? = nil)
    case attachment(AttachmentQuery)
    /// Hashes of the chats' members and settings, to compare after a recovery or a restore.
    case survey(ChatSurvey)

    /// Like `list`, but with all details of each row. Messages that the user has cleared from their
    /// own view of a chat, or whose senders they have blocked, do not count as unread. The group
    /// checks `seen`, a cursor's position, which needs `Feature.electionTimelines`.
    case shownList(
        ShownChats, since: LogIndex, before: ListPlace?, limit: UInt16,
        seen: TimelinePosition? = nil)
    /// Like `shownList`, with the `ShownChats` of the user's last such query, which can be large.
    /// The refusal `notFound` says that the replica has not kept one with this digest. Needs
    /// `Feature.knownSettings`.
    case keptList(
        user: UserID, digest: UInt64, since: LogIndex, before: ListPlace?, limit: UInt16,
        seen: TimelinePosition?)
    /// Like `row`, with the differences of `shownList`.
    case shownRow(chat: ChatID, user: UserID, cleared: SequenceNumber, blocked: [UserID] = [])
    /// Like `totals`, but what the user has cleared does not count as unread.
    case shownTotals([ShownChats])
    /// The message that each of these push notifications should show.
    case notices([WantedNotice])
    /// A page of one user's entries, for an operator's export.
    case authored(AuthoredEntries)
    /// A `page` that leaves some entries out.
    indirect case filtered(
        chat: ChatID, user: UserID, anchor: PageAnchor, limit: UInt16, PageFilter)
    /// The MLS welcomes with which this device can join an end-to-end encrypted chat.
    case welcomes(chat: ChatID, for: CommitWelcome.Recipient)

    indirect case threads(ThreadQuery)
    /// Like `positions`, with `read` in the thread of this first message.
    case threadPositions(chat: ChatID, user: UserID, thread: SequenceNumber)
    /// The copy of a message for an abuse report, which only operators may see.
    case reported(WantedReport)
    /// Asks for the MLS GroupInfos that the chat keeps. They come in the answer `welcomes`.
    case groupInfos(chat: ChatID, user: UserID)
    /// The messages and reactions of one user that a moderator can remove. Only admins and server
    /// keys may ask.
    indirect case removals(WantedRemovals)
    /// Wraps a query about one chat whose user is the bot of a server key. The bot need not be a
    /// member, and can read the whole chat. Queries about a member's own state still need a member.
    indirect case byKey(MessageQuery)
    /// Asks whether the chat would add this post now. It does not check whether the sender's
    /// previous message (`Post.follows`) has arrived.
    indirect case dryRun(Post)
}

extension MessageQuery {
    /// The chat that the query is about; nil if it is about several or none.
    public var chat: ChatID? {
        switch self {
        case .page(let chat, _, _, _), .members(let chat, _), .positions(let chat, _),
            .describe(let chat), .recipients(let chat, _, _, _), .row(let chat, _),
            .start(let chat, _), .shownRow(let chat, _, _, _), .threadPositions(let chat, _, _),
            .filtered(let chat, _, _, _, _), .welcomes(let chat, _), .groupInfos(let chat, _):
            chat
        case .search(let search): search.chat
        case .threads(let query): query.chat
        case .reported(let wanted): wanted.chat
        case .removals(let wanted): wanted.chat
        case .byKey(let query): query.chat
        case .dryRun(let post): post.chat
        case .attachment(let query): query.chat
        case .heads, .counts, .list, .updates, .totals, .backlog, .entries, .unread, .survey: nil
        case .shownList, .keptList, .shownTotals, .notices, .authored: nil
        }
    }
}

/// Which entries a page leaves out.
public struct PageFilter: Hashable, Sendable, ByteCodable {
    public var isOnlyMessages: Bool
    public var threads: ThreadFilter
    /// What the unread counts of threads leave out. The page still has these messages.
    public var uncounted = HiddenMessages()

    public init(isOnlyMessages: Bool = false, threads: ThreadFilter = .everything) {
        self.isOnlyMessages = isOnlyMessages
        self.threads = threads
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        uncounted = try reader.readAddition() ?? HiddenMessages()
        (isOnlyMessages, threads) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(addition: uncounted.isEmpty ? nil : uncounted)
        writer.write(isOnlyMessages, threads)
    }
}

public enum PageAnchor: Hashable, Sendable {
    case newest
    /// `after` and `before` do not include the named entry.
    case after(SequenceNumber)
    case before(SequenceNumber)
    /// A page around this entry, which it includes.
    case at(SequenceNumber)
}

extension MessageQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .page(let chat, let user, let anchor, let limit):
            writer.write(tag: 0, chat, user, anchor, limit)
        case .heads(let user, let chats, let since): writer.write(tag: 1, user, chats, since)
        case .members(let chat, let user): writer.write(tag: 2, chat, user)
        case .describe(let chat): writer.write(tag: 3, chat)
        case .counts: writer.write(tag: 4)
        case .positions(let chat, let user): writer.write(tag: 5, chat, user)
        case .list(let user, let since, let before, let limit, let uncounted):
            writer.write(tag: 6, user, since, before, limit, uncounted)
        case .updates(let user, let since, let after): writer.write(tag: 7, user, since, after)
        case .recipients(let chat, let user, let users, let time):
            writer.write(tag: 8, chat, user, users, time)
        case .row(let chat, let user): writer.write(tag: 9, chat, user)
        case .start(let chat, let user): writer.write(tag: 10, chat, user)
        case .search(let search):
            guard !search.cleared.isEmpty else { return writer.write(tag: 11, search) }
            writer.write(tag: 234, search, search.cleared)
        case .totals(let users): writer.write(tag: 12, users)
        case .backlog(let name, let chat, let except): writer.write(tag: 13, name, chat, except)
        case .entries(let spans): writer.write(tag: 14, spans)
        case .unread(let spans, nil): writer.write(tag: 15, spans)
        case .unread(let spans, let name?): writer.write(tag: 237, spans, name)
        case .attachment(let query): writer.write(tag: 16, query)
        case .survey(let survey): writer.write(tag: 96, survey)
        case .shownList(let chats, let since, let before, let limit, let seen):
            writer.write(tag: seen == nil ? 97 : 233, chats, since, before, limit)
            if let seen { writer.write(seen) }
        case .keptList(let user, let digest, let since, let before, let limit, let seen):
            writer.write(tag: 232, user, digest, since, before)
            writer.write(limit, seen)
        case .shownRow(let chat, let user, let cleared, let blocked):
            guard !blocked.isEmpty else { return writer.write(tag: 98, chat, user, cleared) }
            writer.write(tag: 128, chat, user, cleared, blocked)
        case .threads(let query): writer.write(tag: 129, query)
        case .threadPositions(let chat, let user, let first):
            writer.write(tag: 130, chat, user, first)
        case .shownTotals(let users): writer.write(tag: 99, users)
        case .notices(let wanted): writer.write(tag: 101, wanted)
        case .reported(let wanted): writer.write(tag: 140, wanted)
        case .authored(let query): writer.write(tag: 115, query)
        case .filtered(let chat, let user, let anchor, let limit, let filter):
            writer.write(tag: 102, chat, user, anchor, limit, filter)
        case .welcomes(let chat, let recipient): writer.write(tag: 103, chat, recipient)
        case .groupInfos(let chat, let user): writer.write(tag: 150, chat, user)
        case .byKey(let query): writer.write(tag: 160, query)
        case .removals(let wanted): writer.write(tag: 161, wanted)
        case .dryRun(let post): writer.write(tag: 190, MessageCommand.post(post))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.page)
        case 1: self = try reader.readCase(Self.heads)
        case 2: self = try reader.readCase(Self.members)
        case 3: self = .describe(chat: try reader.read())
        case 4: self = .counts
        case 5: self = try reader.readCase(Self.positions)
        case 6: self = try reader.readCase(Self.list)
        case 7: self = try reader.readCase(Self.updates)
        case 8: self = try reader.readCase(Self.recipients)
        case 9: self = try reader.readCase(Self.row)
        case 10: self = try reader.readCase(Self.start)
        case 11: self = .search(try reader.read())
        case 234:
            var search = try Search(from: &reader)
            search.cleared = try reader.readList()
            self = .search(search)
        case 12: self = .totals(try reader.readList())
        case 13: self = try reader.readCase(Self.backlog)
        case 14: self = .entries(try reader.readList())
        case 15: self = .unread(try reader.readList())
        case 237: self = .unread(try reader.readList(), reader: try reader.readCounted())
        case 16: self = .attachment(try reader.read())
        case 140: self = .reported(try reader.read())
        case 96: self = .survey(try reader.read())
        case 97:
            self = .shownList(
                try reader.read(), since: try reader.read(), before: try reader.readOptional(),
                limit: try reader.read())
        case 233:
            self = .shownList(
                try reader.read(), since: try reader.read(), before: try reader.readOptional(),
                limit: try reader.read(), seen: try TimelinePosition(from: &reader))
        case 232:
            self = .keptList(
                user: try reader.read(), digest: try reader.read(), since: try reader.read(),
                before: try reader.readOptional(), limit: try reader.read(),
                seen: try reader.readOptional())
        case 98:
            self = .shownRow(
                chat: try reader.read(), user: try reader.read(), cleared: try reader.read())
        case 128: self = try reader.readCase(Self.shownRow)
        case 129: self = .threads(try reader.read())
        case 130: self = try reader.readCase(Self.threadPositions)
        case 99: self = .shownTotals(try reader.readList())
        case 101: self = .notices(try reader.readList())
        case 102: self = try reader.readCase(Self.filtered)
        case 103: self = try reader.readCase(Self.welcomes)
        case 150: self = try reader.readCase(Self.groupInfos)
        case 115: self = .authored(try reader.read())
        case 160:
            // Nesting without a bound would exhaust the stack.
            var ahead = reader
            try reader.expect(try ahead.read(UInt8.self) != 160, "a nested byKey query")
            self = .byKey(try reader.read())
        case 161: self = .removals(try reader.read())
        case 190:
            guard case .post(let post) = try MessageCommand(from: &reader) else {
                throw reader.unknown("command of a dry run", tag: 190)
            }
            self = .dryRun(post)
        case let tag: throw reader.unknown("message query", tag: tag)
        }
    }
}

extension PageAnchor: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .newest: writer.write(tag: 0)
        case .after(let seq): writer.write(tag: 1, seq)
        case .before(let seq): writer.write(tag: 2, seq)
        case .at(let seq): writer.write(tag: 3, seq)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .newest
        case 1: self = .after(try reader.read())
        case 2: self = .before(try reader.read())
        case 3: self = .at(try reader.read())
        case let tag: throw reader.unknown("page anchor", tag: tag)
        }
    }
}
