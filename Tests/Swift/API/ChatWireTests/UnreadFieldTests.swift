import Base
import ChatTypes
import ChatWire
import Testing

@Suite("The fields of unread replies and of threads")
struct UnreadFieldTests {
    private static let first = SequenceNumber(3)
    private static let state = ThreadState(
        read: SequenceNumber(5), unread: 2, mentions: 1, isFollowing: true)

    private func expectRoundTrip<Value: Body & Equatable>(_ value: Value) throws {
        #expect(try Value(decoding: value.encoded()) == value)
    }

    private func expectRoundTrip(_ frame: ServerFrame) throws {
        var writer = ByteWriter()
        frame.encode(into: &writer)
        #expect(try ServerFrame.decode(writer.take()) == frame)
    }

    private func expectRoundTrip(_ frame: ClientFrame) throws {
        var writer = ByteWriter()
        frame.encode(into: &writer)
        #expect(try ClientFrame.decode(writer.take()) == frame)
    }

    @Test(arguments: [ThreadFilter.everything, .withoutReplies, .replies(to: SequenceNumber(3))])
    func `a mark keeps its read scope`(readScope: ThreadFilter) throws {
        var frame = MarkFrame(chat: ChatID(1), read: SequenceNumber(9))
        var body = MarksRequest(read: SequenceNumber(9))
        (frame.threads, body.threads) = (readScope, readScope)
        try expectRoundTrip(ClientFrame.mark(frame))
        try expectRoundTrip(body)
    }

    @Test(arguments: [
        (#""thread":"a""#, "thread"), (#""threads":0"#, "threads"),
        (#""thread":2,"threads":false"#, "threads"),
    ])
    func `a wrong read scope is refused with its field`(members: String, field: String) {
        let failure = #expect(throws: FrameFailure.self) {
            try MarksRequest(decoding: Bytes(#"{"read":9,\#(members)}"#))
        }
        #expect(failure?.report.field == field)
    }

    @Test func `an otherwise plain message keeps the limit of its seen`() throws {
        var draft = MessageDraft(clientID: Sample.clientID, text: "a", seen: SequenceNumber(4))
        var extras = MessageExtras()
        extras.limitsSeenToColumn = true
        draft.extras = extras
        try expectRoundTrip(draft)
        let send = SendFrame(id: .number(1), chat: ChatID(1), draft: draft)
        try expectRoundTrip(ClientFrame.send(send))
    }

    @Test(arguments: [RowPreview.newest, .nothing, .message(Sample.entry())])
    func `a row keeps its counts, times and preview`(preview: RowPreview) throws {
        var row = Sample.head()
        (row.repliesUnread, row.repliesMentions, row.hasMoreUnread) = (3, 1, true)
        (row.active, row.recount) = (WallTime(milliseconds: 7), WallTime(milliseconds: 8))
        row.preview = preview
        try expectRoundTrip(row)
    }

    @Test func `a change of the read position keeps that of one thread or of all`() throws {
        var change = ConversationChange(chat: ChatID(1), change: .read, read: SequenceNumber(9))
        (change.unread, change.mentions) = (1, 0)
        (change.repliesUnread, change.repliesMentions, change.hasMoreUnread) = (3, 1, true)
        change.threadRead = Self.state.read
        try expectRoundTrip(ServerFrame.change(push: 1, .chat(change)))
        (change.thread, change.threadState) = (Self.first, Self.state)
        try expectRoundTrip(ServerFrame.change(push: 1, .chat(change)))
    }

    @Test(arguments: [nil, SequenceNumber(3)])
    func `a receipt keeps the position in threads`(thread: SequenceNumber?) throws {
        var receipt = Receipt(chat: ChatID(1), user: UserID(2))
        (receipt.thread, receipt.threadRead) = (thread, SequenceNumber(9))
        try expectRoundTrip(ServerFrame.receipt(receipt))
    }

    @Test func `a first message and a list of threads keep the reader's state`() throws {
        var replies = Replies(count: 2, last: SequenceNumber(8), users: [UserID(3)])
        let newcomers = ThreadRow(
            chat: ChatID(4), thread: Self.first, replies: replies, state: Self.state,
            active: WallTime(milliseconds: 7))
        var whole = newcomers
        whole.first = Sample.entry()
        try expectRoundTrip(ThreadPage(threads: [whole, newcomers], cursor: "next"))
        try expectRoundTrip(ThreadPage(threads: [], cursor: nil))

        var entry = Sample.entry()
        replies.state = Self.state
        entry.replies = replies
        try expectRoundTrip(EntryPage(entries: [entry], head: entry.seq))
    }

    @Test func `a change of following must say which`() throws {
        try expectRoundTrip(FollowingRequest(isFollowing: false))
        let failure = #expect(throws: FrameFailure.self) { try FollowingRequest(decoding: "{}") }
        #expect(failure?.report.field == "following")
    }
}
