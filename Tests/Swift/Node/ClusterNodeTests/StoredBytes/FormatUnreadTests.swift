import Base
import ChatTypes
import MembershipWire
import MessageWire
import Messages
import Testing

@Suite("Bytes of unread messages and thread positions in format 4")
struct FormatUnreadTests {
    private static let chat = FormatValues.chat
    private static let anna = FormatValues.anna
    private static let ben = FormatValues.ben
    private static let first = SequenceNumber(3)
    private static let state = ThreadState(
        read: FormatValues.seq, unread: 11, mentions: 12, isFollowing: true)
    private static let counts = FormatValues.with(UnreadCounts(messages: 13, mentions: 14)) {
        ($0.replies, $0.repliesMentions, $0.hasMore) = (15, 16, true)
    }
    private static let place = EntryPlace(time: FormatValues.time, chat: chat, seq: first)
    private static let replies = Replies(count: 17, last: FormatValues.laterSeq, users: [ben])
    private static let entry = ChatEntry(
        seq: first, ord: 2, time: FormatValues.time, from: anna, kind: .message,
        clientID: FormatValues.clientID(1), body: MessageBody(text: "first"), users: [], digest: 18)

    private static var rules: MachineRules {
        var rules = MachineRules(version: MachineRules.newestVersion(in: .fourth))
        (rules.limits.recentMessagesCount, rules.limits.threadPositionsMaximum) = (2, 3)
        return rules
    }

    private static func post(
        _ number: UInt64, by user: UserID, in thread: SequenceNumber? = nil,
        naming named: [UserID] = [], seen: SequenceNumber? = nil
    ) -> MessageCommand {
        var post = Post(
            chat: chat, sender: user, clientID: FormatValues.clientID(number),
            body: MessageBody(text: "text", mentions: named), seen: seen)
        guard thread != nil || seen != nil else { return .post(post) }
        post.extras = FormatValues.with(MessageExtras()) {
            ($0.thread, $0.limitsSeenToColumn) = (thread, seen != nil)
        }
        return .post(post)
    }

    private static func follow(_ isOn: Bool, by user: UserID) -> MessageCommand {
        .follow(Following(chat: chat, user: user, thread: first, isOn: isOn))
    }

    @Test("commands are read and written the same")
    func commands() throws {
        let (seq, later) = (FormatValues.seq, FormatValues.laterSeq)
        let threads: [Mark.Threads] = [
            .unchanged, .all(through: seq), .one(Self.first, through: seq),
        ]
        let marks = threads.map { threads in
            FormatValues.with(Mark(chat: Self.chat, user: Self.anna, read: later)) {
                $0.threads = threads
            }
        }
        let commands =
            marks.map { MessageCommand.mark([$0]) } + [
                Self.post(1, by: Self.anna, seen: seq),
                Self.post(2, by: Self.anna, in: Self.first, seen: seq),
                Self.follow(true, by: Self.ben),
            ]
        var recording = FormatRecording()
        recording.tags = 128...139
        try recording.add(cases: "command", commands)
        recording.tags = 0...255
        try recording.add(cases: "threads", threads + [.likeRead])
        #expect(try MachineRules(decoding: Self.rules.encoded()) == Self.rules)
        recording.add("rules", Self.rules.encoded())
        try recording.compare(with: "unread-commands.txt", of: .fourth)
    }

    @Test("queries, answers and events are read and written the same")
    func answers() throws {
        let (chat, anna, seq) = (Self.chat, Self.anna, FormatValues.seq)
        let shown = ShownChats(
            CountedChats(user: anna, except: [FormatValues.otherChat]),
            cleared: [ClearedChat(chat: chat, through: seq)], blocked: [Self.ben])
        let queries: [MessageQuery] = [
            .shownRow(chat: chat, user: anna, cleared: seq, blocked: [Self.ben]),
            .shownTotals([shown]),
            .threads(
                ThreadQuery(shown, chat: chat, isUnreadOnly: true, before: Self.place, limit: 19)),
            .threadPositions(chat: chat, user: anna, thread: Self.first),
            .filtered(
                chat: chat, user: anna, anchor: .newest, limit: 20,
                FormatValues.with(PageFilter()) { $0.uncounted = shown[chat] }),
        ]
        let found = FoundThread(
            at: Self.place, first: Self.entry, replies: Self.replies, state: Self.state)
        var details = RowDetails(mentions: 21, role: .member, membersCount: 22, others: [])
        details.news = FormatValues.with(RowNews(active: FormatValues.time)) {
            ($0.recount, $0.replies, $0.repliesMentions) = (FormatValues.laterTime, 23, 24)
            ($0.hasMore, $0.showsNewest, $0.preview) = (true, false, Self.entry)
        }
        let member = ThreadUpdate.Member(
            user: anna, read: seq, left: Self.counts, state: Self.state)
        let events: [DeliveryEvent] = [
            .marked(
                Mark(chat: chat, user: anna, read: seq, in: .withoutReplies), left: Self.counts),
            .threadChanged(
                ThreadUpdate(
                    chat: chat, thread: Self.first, isAfterReading: true, members: [member])),
            .receipts(
                [Mark(chat: chat, user: anna, delivered: seq)], readers: [anna, Self.ben],
                membersCount: 33),
        ]
        var account = UserChatList(
            position: 25, count: 26, partitions: [],
            updates: UserUpdateList(through: FormatValues.index))
        account.blocked = [Self.ben]

        var recording = FormatRecording()
        recording.tags = 128...139
        try recording.add(cases: "query", queries)
        try recording.add(
            cases: "answer", [MessageAnswer.threads(FoundThreads([found], reached: Self.place))])
        try recording.add(cases: "accountAnswer", [MembershipAnswer.chatList(account)])
        try recording.add(
            cases: "entryDetail",
            [EntryDetail.replies(FormatValues.with(Self.replies) { $0.state = Self.state })])
        recording.tags = 2...255
        try recording.add(cases: "event", except: [180, 234], events)
        #expect(try RowDetails(decoding: details.encoded()) == details)
        recording.add("rowDetails", details.encoded())
        try recording.compare(with: "unread-answers.txt", of: .fourth)
    }

    /// A flush follows each part. Cleo has older messages in the main conversation and in the
    /// thread of entry 3, and the last part needs findings about that entry and about an import.
    private static var history: [[MessageCommand]] {
        let cleo = FormatValues.cleo
        let members = [anna, ben, cleo].map { ChatMember(user: $0, role: .owner) }
        func change(_ version: UInt64, _ action: MembershipChange.Action) -> MessageCommand {
            .change(MembershipChange(chat: chat, version: version, actor: anna, action: action))
        }
        let imported = ImportedEntry(
            source: "s", time: WallTime(milliseconds: FormatValues.time.milliseconds + 1),
            from: anna, body: MessageBody(text: "old"), extras: MessageExtras())
        var deletion = Post(
            chat: chat, sender: anna, clientID: FormatValues.clientID(9),
            body: MessageBody(text: ""))
        deletion.extras = MessageExtras(amendment: Amendment(.delete, of: SequenceNumber(2)))
        return [
            [
                change(1, .create(kind: .group, history: .all, title: "Rooks", members: members)),
                .importEntries(EntryImport(chat: chat, isDryRun: false, entries: [imported])),
                post(1, by: anna), change(2, .settings(GroupSettings(expireSeconds: 72))),
                post(2, by: ben, in: first, naming: [cleo]), post(3, by: ben, in: first),
                post(4, by: anna, naming: [cleo]), post(5, by: ben, in: first),
                post(6, by: ben, seen: SequenceNumber(7)),
            ],
            [follow(false, by: anna), follow(true, by: ben), .post(deletion)],
        ]
    }

    @Test("rows and findings are read and written the same")
    func rows() throws {
        var replica = RecordedReplica(rules: Self.rules)
        for commands in Self.history {
            for command in commands { try replica.apply(command) }
            try replica.recordSnapshot("open")
            try replica.flush()
        }
        try replica.recording.compare(with: "unread-rows.txt", of: .fourth)
    }

    @Test("a stored snapshot of format 3 is upgraded without a change of any number")
    func upgrade() throws {
        let stored = try FormatCorpus(.third, file: "privacy-rows.txt").values["snapshot.whole"]
        var machine = try MessageMachine(group: ReplicaGroupID(1), restoring: try #require(stored))
        let users = [Self.anna, Self.ben, FormatValues.cleo]
        func totals() throws -> [UnreadTotals] {
            let query = MessageQuery.totals(users.map { CountedChats(user: $0, except: []) })
            let bytes: Bytes
            switch machine.respond(to: query.encoded()) {
            case .now(let answer): bytes = answer
            case .reading(let reading):
                bytes = try reading.run { (place) throws(FlushedPlace) in throw place }
            }
            return if case .totals(let all) = try MessageAnswer(decoding: bytes) { all } else { [] }
        }
        machine.follow(MachineRules(version: MachineRules.newestVersion(in: .third)))
        let before = try totals()
        #expect(before.contains { $0.messages > 0 })
        machine.follow(Self.rules)
        #expect(try totals() == before)
        // The chat's first command in format 4.
        let mark = MessageCommand.mark(users.map { Mark(chat: Self.chat, user: $0) })
        var effects: [AppliedChange] = []
        let position = AppliedPosition(
            index: LogIndex(999), time: FormatValues.time, rules: Self.rules)
        #expect(
            machine.apply(mark.encoded(), at: position, into: &effects).encoded()
                == MessageReply.marked.encoded())
        #expect(try totals() == before && machine.snapshot.encode() != stored)
        machine.checkInvariants()
    }
}
