import Base
import ChatTypes
import MessageWire

/// Every case that a message group reads or writes in format 2. Never change a sample; add new ones
/// at the end of their lists.
extension FormatValues {
    static let attachment = AttachmentID(31)
    static let claim = AttachmentClaim(attachment, for: .messages(of: chat))
    static let upload = Upload(owner: anna, name: "a.txt", type: "text", bytesCount: 6)
    private static let body = MessageBody(
        text: "h\u{E9}llo", replyTo: seq, mentions: [ben], attachments: ["a1"])
    static let extras = MessageExtras(
        amendment: Amendment(.edit, of: seq), type: "poll", data: "{}")
    static let post = Post(
        chat: chat, sender: anna, clientID: clientID(1), body: body, seen: laterSeq)
    private static let mark = Mark(chat: chat, user: anna, delivered: laterSeq, read: seq)
    private static let span = ChatSpan(chat: chat, after: seq, through: laterSeq)
    private static let place = EntryPlace(time: time, chat: otherChat, seq: seq)
    private static let totals = UnreadTotals(messages: 32, chats: 33)
    static let entry = with(
        ChatEntry(
            seq: laterSeq, ord: 34, time: time, from: anna, kind: .message, clientID: clientID(1),
            body: with(body) { $0.mentionsAll = true }, users: [cleo], role: .admin, digest: 35)
    ) { $0.details = [.type("poll"), .edited(seq)] }
    static let head = ChatHead(
        chat: chat, kind: .group, title: "Rooks", head: laterSeq, ord: 36, read: seq, unread: 37,
        last: entry, membersVersion: 38)
    static let details = with(
        RowDetails(mentions: 39, role: .admin, membersCount: 40, others: [ben])
    ) { ($0.pins, $0.settings) = ([seq], groupSettings) }

    static func clientID(_ number: UInt64) -> ClientMessageID {
        ClientMessageID(time: time, random: (number, number))
    }

    // MARK: Commands

    static let messageCommands: [MessageCommand] = [
        .post(post), .post(with(post) { $0.follows = clientID(2) }),
        .post(with(post) { ($0.follows, $0.extras) = (clientID(2), extras) }),
        .post(with(post) { $0.extras = MessageExtras() }),
        .change(MembershipChange(chat: chat, version: 21, actor: anna, action: .leave(ben))),
        .mark([mark, Mark(chat: otherChat, user: ben)]), .moveHook(reader: "hook", past: [span]),
        .importEntries(
            EntryImport(
                chat: chat, isDryRun: true,
                entries: [
                    ImportedEntry(source: "m1", time: time, from: anna, body: body, extras: extras)
                ])),
        .attachment(.claim(claim)), .erase(anna), .purge,
    ]

    static let amendments: [Amendment.Action] = [
        .edit, .delete, .react(emoji: "x", isOn: false), .react(emoji: "x", isOn: true),
        .pin(isOn: false), .pin(isOn: true),
    ]

    static let attachmentCommands: [AttachmentCommand] = [
        .create(attachment, upload, quotaBytes: 21),
        .append(attachment, by: anna, offset: 21, "abc", chunkEnd: 22), .claim(claim),
        .release([claim], madeBefore: time),
    ]

    static let attachmentPlaces: [AttachmentPlace] = [
        .upload, .messages(of: chat), .groupPicture(chat), .userPicture(anna),
    ]

    // MARK: Replies and events

    static let messageReplies: [MessageReply] = [
        .posted(Posted(seq: seq, ord: 21, time: time, isDuplicate: true, recipients: [ben])),
        .changed(seq: seq, membersVersion: 21), .marked, .refused(.notFound),
        .imported([.stored(seq)], head: laterSeq), .stored(bytesCount: 21),
    ]

    static let importResults: [ImportResult] = [.stored(seq), .refused(.tooLong)]

    static let messageRefusals: [MessageRefusal] = [
        .notFound, .notAllowed, .clientIDEarly(time: time), .clientIDExpired(time: time),
        .clientIDConflict, .tooLong, .invalidField("text"), .outOfOrder(expected: 21),
        .undecodable, .notHere, .previousMissing, .unreadable, .targetMissing, .tooManyReactions,
        .tooManyPins, .silenced(until: time), .adminsOnly, .tooSoon(afterMilliseconds: 21),
        .attachmentMissing, .quotaExceeded, .tooManyClaims, .chunkTooLong, .chunkTooShort,
    ]

    static let deliveryEvents: [DeliveryEvent] = [
        .appended(chat: chat, entry: entry, readers: [anna, ben], removed: cleo),
        .marked(
            mark, left: UnreadCounts(messages: 21, mentions: 22), others: [ben], membersCount: 23),
    ]

    static let entryDetails: [EntryDetail] = [
        .amendment(Amendment(.delete, of: seq)), .type("poll"), .data("{}"), .title("Ravens"),
        .settings(groupSettings), .banned, .silencedUntil(time), .source("m1"), .edited(seq),
        .deleted, .reactions([Reaction(emoji: "x", count: 21, users: [ben])]), .bodyHash(21),
    ]

    // MARK: Queries and answers

    static let messageQueries: [MessageQuery] = [
        .page(chat: chat, user: anna, anchor: .at(seq), limit: 21),
        .heads(user: anna, chats: [chat], since: index), .members(chat: chat, user: anna),
        .positions(chat: chat, user: anna), .describe(chat: chat), .counts,
        .list(
            user: anna, since: index, before: ListPlace(time: time, chat: chat), limit: 21,
            uncounted: [otherChat]),
        .updates(user: anna, since: index, after: chat),
        .recipients(chat: chat, user: anna, among: [ben], at: time),
        .recipients(chat: chat, user: anna, among: nil), .row(chat: chat, user: anna),
        .start(chat: chat, user: anna),
        .search(Search(user: anna, words: "rook", chat: chat, before: place, limit: 21)),
        .totals([CountedChats(user: anna, except: [chat])]),
        .backlog(reader: "hook", after: chat, except: [otherChat]), .entries([span]),
        .unread([span]), .attachment(.describe(attachment)),
    ]

    static let pageAnchors: [PageAnchor] = [.newest, .after(seq), .before(seq), .at(seq)]

    static let attachmentQueries: [AttachmentQuery] = [
        .describe(attachment), .bytes(attachment, offset: 21, count: 22),
        .isReadable(attachment, in: chat, by: anna), .unused([claim]),
    ]

    static let messageAnswers: [MessageAnswer] = [
        .page(entries: [EncodedEntry(entry)], head: seq), .heads(index: index, [head]),
        .members(version: 21, members),
        .silencedMembers(
            SilencedMembers(
                version: 21, members: members, silences: with(UserTimes()) { $0[ben] = time })),
        .positions([MemberPositions(user: ben, delivered: laterSeq, read: seq)]),
        .description(
            ChatDescription(
                chat: chat, kind: .group, title: "Rooks", head: seq, ord: 21, digest: 22,
                membersVersion: 23, members: members)),
        .counts(chats: 21, entries: 22, remembered: 23), .refused(.notFound),
        .list(index: index, [with(head) { $0.details = details }], isDone: true, totals: totals),
        .updates([.left(chat)], isDone: true), .recipients([ben]), .start(seq, digestBefore: 21),
        .found(SearchPage(hits: [FoundEntry(chat: chat, entry: entry)], reached: place)),
        .totals([totals]), .backlog([span]), .entries([FoundEntry(chat: chat, entry: entry)]),
        .unread([UnreadMessage(chat: chat, user: ben, seq: laterSeq, mention: seq)]),
        .attachment(.readable),
    ]

    static let chatUpdates: [ChatUpdate] = [.changed(chat, head: laterSeq, read: seq), .left(chat)]

    static let attachmentAnswers: [AttachmentAnswer] = [
        .description(upload, isComplete: true, places: [.userPicture(anna)]), .bytes("abc"),
        .readable, .unused([claim]),
    ]

    // MARK: Stored rows

    /// Leaves something in every kind of row of a snapshot.
    static let messageHistory: [MessageCommand] = [
        .moveHook(reader: "hook", past: []),
        change(1, .create(kind: .group, history: .all, title: "Rooks", members: members)),
        message(1, MessageBody(text: "one", mentions: [ben])),
        amendment(2, .react(emoji: "x", isOn: true)), amendment(3, .pin(isOn: true)),
        change(2, .join([ChatMember(user: cleo, role: .member)])),
        change(3, .settings(GroupSettings(about: "about", slowSeconds: 10))),
        message(4, MessageBody(text: "two"), by: cleo),
        change(4, .silence(cleo, until: laterTime)),
        .attachment(.create(attachment, upload, quotaBytes: 1 << 20)),
        .attachment(.append(attachment, by: anna, offset: 0, "abcdef", chunkEnd: 6)),
        .attachment(.claim(claim)),
        message(5, MessageBody(text: "three", attachments: [attachment.text])),
        .mark([Mark(chat: chat, user: ben, delivered: SequenceNumber(1))]),
        change(
            1, .create(kind: .direct, history: .all, title: "", members: members, time: earlier),
            in: otherChat),
        imported("m1"),
    ]

    /// Follows a flush of `messageHistory`, so the leader first reads the history files.
    static let messageHistoryAfterFlush: [MessageCommand] = [
        message(1, MessageBody(text: "one", mentions: [ben])),
        .post(
            with(
                Post(chat: chat, sender: anna, clientID: clientID(6), body: MessageBody(text: "4"))
            ) { $0.follows = clientID(5) }),
        amendment(7, .react(emoji: "y", isOn: true)),
        .mark([Mark(chat: chat, user: ben, read: SequenceNumber(2))]), imported("m1"),
        amendment(8, .delete), .erase(cleo), change(5, .leave(cleo)),
    ]

    private static let earlier = WallTime(milliseconds: time.milliseconds - 1_000)

    private static func change(
        _ version: UInt64, _ action: MembershipChange.Action, in chat: ChatID = chat
    ) -> MessageCommand {
        .change(MembershipChange(chat: chat, version: version, actor: anna, action: action))
    }

    private static func message(
        _ number: UInt64, _ body: MessageBody, by sender: UserID = anna
    ) -> MessageCommand {
        .post(Post(chat: chat, sender: sender, clientID: clientID(number), body: body))
    }

    /// Amends the first message.
    private static func amendment(_ number: UInt64, _ action: Amendment.Action) -> MessageCommand {
        var post = Post(
            chat: chat, sender: anna, clientID: clientID(number), body: MessageBody(text: ""))
        post.extras = MessageExtras(amendment: Amendment(action, of: SequenceNumber(2)))
        return .post(post)
    }

    private static func imported(_ source: Bytes) -> MessageCommand {
        let entry = ImportedEntry(
            source: source, time: earlier, from: anna, body: MessageBody(text: "old"))
        return .importEntries(EntryImport(chat: otherChat, isDryRun: false, entries: [entry]))
    }
}
