import Base
import ChatTypes
import ClusterRequests
import HTTPWire
import MembershipWire
import MessageWire
import Messages
import Placement
import Testing

/// A gateway in front of 64 real message groups, one of which has a file of user 500.
@Suite("Downloads")
struct DownloadTests {
    private static let partitions = PartitionMap.balanced(shardsCount: 64)
    private static let rules = MachineRules(
        version: MachineRules.newestVersion(in: .oldestServed), shardsCount: 64)
    private static let owner = UserID(500)
    private static let file = AttachmentID(from: 77, for: owner)

    private var rig = Rig()
    private var machines = SortedMap<ReplicaGroupID, MessageMachine>()
    private var chatsOfUsers = SortedMap<UserID, [ChatID]>()
    private var index: UInt64 = 0
    /// Replaces the answers about the expiry of files.
    private var expiryAnswer: ClusterResponse?

    init() {
        for group in Self.partitions.messageGroups {
            var machine = MessageMachine(group: group)
            machine.follow(Self.rules)
            machines[group] = machine
        }
        let upload = Upload(owner: Self.owner, name: "a", type: "b/c", bytesCount: 3)
        apply(.attachment(.create(Self.file, upload, quotaBytes: 1 << 20)))
        apply(.attachment(.append(Self.file, by: Self.owner, offset: 0, "abc", chunkEnd: 3)))
    }

    private mutating func apply(_ command: MessageCommand) {
        apply(command.encoded(), in: Self.partitions.group(of: command.chat ?? ChatID(0)))
    }

    private mutating func apply(_ command: Bytes, in group: ReplicaGroupID) {
        index += 1
        let position = AppliedPosition(
            index: LogIndex(index), time: rig.now.wall, rules: Self.rules)
        var effects: [AppliedChange] = []
        machines.update(group) {
            _ = $0.apply(command, at: position, into: &effects)
        }
    }

    private mutating func change(
        _ chat: ChatID, _ version: UInt64, _ action: MembershipChange.Action
    ) {
        apply(
            .change(
                MembershipChange(chat: chat, version: version, actor: Self.owner, action: action)))
    }

    /// Sends the file to new chats. Chat `n` has the owner and user `1000 + n`.
    private mutating func send(to numbers: ClosedRange<UInt64>) {
        for number in numbers {
            let (chat, reader) = (ChatID(number), UserID(1_000 + number))
            let members = [Self.owner, reader].map { ChatMember(user: $0, role: .member) }
            change(chat, 1, .create(kind: .group, history: .joined, title: "", members: members))
            chatsOfUsers[reader] = [chat]
            apply(.attachment(.claim(AttachmentClaim(Self.file, for: .messages(of: chat)))))
            let id = ClientMessageID(time: rig.now.wall, random: (number, number))
            let body = MessageBody(text: "", attachments: [Self.file.text])
            apply(.post(Post(chat: chat, sender: Self.owner, clientID: id, body: body)))
        }
    }

    /// The owner adds a message or an edit to chat 1.
    private mutating func post(_ amendment: Amendment.Action?, of seq: UInt64 = 0, files: [String])
    {
        var post = Post(
            chat: ChatID(1), sender: Self.owner,
            clientID: ClientMessageID(time: rig.now.wall, random: (index, 1_000 + index)),
            body: MessageBody(text: "text", attachments: files))
        post.extras = amendment.map {
            MessageExtras(amendment: Amendment($0, of: SequenceNumber(seq)))
        }
        if amendment == .edit { post.extras?.editedFields = .attachments }
        apply(.post(post))
    }

    private func response(to request: ClusterRequest) throws -> ClusterResponse {
        if case .lookUp(.chatList(let user, _, _, _)) = request {
            let partitions = (chatsOfUsers[user] ?? []).map(PartitionID.of(chat:)).sorted()
            let list = UserChatList(
                position: 1, count: UInt64(partitions.count), partitions: partitions,
                updates: UserUpdateList(through: .zero))
            return .found(.chatList(list))
        }
        guard case .query(let query, let chat) = request else { return .failed(.timeout) }
        if let expiryAnswer, case .attachment(.isUnexpired) = query { return expiryAnswer }
        let machine = try #require(machines[Self.partitions.group(of: chat)])
        return .page(try MessageAnswer(decoding: machine.answer(query.encoded())))
    }

    private mutating func download(by user: UInt64) throws -> (status: Int?, requestsCount: Int) {
        let connection = rig.connect()
        try rig.request(
            .get, "/v1/attachments/\(Self.file.text)", token: Rig.token(UserID(user)),
            on: connection)
        return try finishCall(on: connection)
    }

    private mutating func finishCall(on connection: ConnectionID) throws -> (
        status: Int?, requestsCount: Int
    ) {
        var count = 0
        while count < 1_000, let request = rig.asked.first?.question {
            count += 1
            rig.answer(try response(to: request))
        }
        return (try rig.response(on: connection)?.status, count)
    }

    @Test mutating func `take at most twice the requests with ten times the chats`() throws {
        var earlier: [Int]?
        for chats: ClosedRange<UInt64> in [1...2, 3...20, 21...200] {
            send(to: chats)
            let downloads = try [1_001, 1_000 + chats.upperBound, 9].map { try download(by: $0) }
            #expect(downloads.map(\.status) == [200, 200, 404])
            let counts = downloads.map(\.requestsCount)
            #expect(
                zip(counts, earlier ?? counts).allSatisfy { $0 <= 2 * $1 && $0 <= 4 }, "\(counts)")
            earlier = counts
        }
    }

    @Test mutating func `do not ask for the chat settings of the user`() throws {
        send(to: 1...3)
        let (user, connection) = (UserID(1_001), rig.connect())
        try rig.request(
            .get, "/v1/attachments/\(Self.file.text)", token: Rig.token(user), on: connection)
        var questions: [ClusterRequest] = []
        while questions.count < 10, let request = rig.asked.first?.question {
            questions.append(request)
            rig.answer(try response(to: request))
        }
        let bare = MembershipQuery.chatList(
            user: user, since: LogIndex(.max), known: KnownSettings.unwanted)
        #expect(questions.contains(ClusterRequest.lookUp(bare)))
    }

    @Test mutating func `by the owner need the chat's group`() throws {
        send(to: 1...1)
        expiryAnswer = .failed(.noQuorum)
        #expect(try download(by: Self.owner.rawValue).status == 503)
        expiryAnswer = nil
        #expect(try download(by: Self.owner.rawValue).status == 200)
    }

    /// All commands time out here.
    @Test(arguments: [500, 1_001] as [UInt64])
    mutating func `end a message whose hold of the file fails`(sender: UInt64) throws {
        send(to: 1...1)
        let (id, connection) = (ClientMessageID(time: rig.now.wall, random: (8, 9)), rig.connect())
        let body = #"{"client_id":"\#(id)","text":"a","attachments":["\#(Self.file.text)"]}"#
        try rig.request(
            .post, "/v1/chats/1/messages", body: body, token: Rig.token(UserID(sender)),
            on: connection)
        let call = try finishCall(on: connection)
        #expect(call.status == 504 && call.requestsCount <= 4)
    }

    /// The message may be the retry of one that was stored before its file expired. Only the chat
    /// knows that, and a retry must get its first answer.
    @Test mutating func `leave it to the chat to refuse a message whose file is gone`() throws {
        let id = ClientMessageID(time: rig.now.wall, random: (8, 9))
        let body = #"{"client_id":"\#(id)","text":"a","attachments":["\#(Self.file.text)"]}"#
        let connection = rig.connect()
        try rig.request(
            .post, "/v1/chats/1/messages", body: body, token: Rig.token(Self.owner), on: connection)
        rig.answer(.page(.refused(.attachmentMissing)))
        guard case .command(.post(let post), _)? = rig.asked.first?.question else {
            Issue.record("the chat is not asked")
            return
        }
        #expect(post.extras?.unseenAttachment == Self.file)
    }

    @Test mutating func `follow the edits of a message, for those who can read it`() throws {
        let files = [Self.file.text]
        send(to: 1...1)
        change(ChatID(1), 2, .join([ChatMember(user: UserID(9), role: .member)]))
        post(.edit, of: 2, files: [])
        #expect(try [1_001, 9].map { try download(by: $0).status } == [404, 404])
        post(.edit, of: 2, files: files + files)
        #expect(try [1_001, 9].map { try download(by: $0).status } == [200, 404])
        // An edit of the older message does not hide the newer one.
        post(nil, files: files)
        post(.edit, of: 2, files: files)
        #expect(try download(by: 9).status == 200)
        post(.delete, of: 6, files: [])
        #expect(try [1_001, 9].map { try download(by: $0).status } == [200, 404])
    }

    /// The rig's groups refuse a query that needs a run.
    @Test(arguments: [20, 200])
    mutating func `take three requests and read no entry`(editsCount: Int) throws {
        send(to: 1...1)
        for _ in 0..<editsCount { post(.edit, of: 2, files: [Self.file.text]) }
        let group = Self.partitions.group(of: ChatID(1))
        try #require(group != Self.partitions.group(of: Self.file.route))
        apply(try #require(machines[group]).flushCommand(stamp: index), in: group)
        var pendingFlush = try #require(machines[group]?.pendingFlush)
        while pendingFlush.nextChunk() != nil {}
        let rows = pendingFlush.packRows()
        machines.update(group) { _ = $0.adopt(rows: rows) }
        let found = try download(by: 1_001)
        #expect(found.status == 200 && found.requestsCount == 3)
    }

    @Test mutating func `ask each group once at most`() throws {
        send(to: 1...250)
        chatsOfUsers[UserID(9)] = (1...250).map { ChatID($0) }
        let found = try download(by: 9)
        #expect(found.status == 404 && found.requestsCount <= 2 + 64)
    }

    @Test mutating func `of a group's picture end with its use`() throws {
        send(to: 1...2)
        let chat = ChatID(2)
        apply(.attachment(.claim(AttachmentClaim(Self.file, for: .groupPicture(chat)))))
        #expect(try [1_001, 9].map { try download(by: $0).status } == [200, 404])
        change(chat, 2, .settings(GroupSettings(avatar: Self.file.text)))
        #expect(try download(by: 9).status == 200)
        change(chat, 3, .settings(GroupSettings(avatar: "")))
        #expect(try [1_002, 9].map { try download(by: $0).status } == [200, 404])
    }
}
