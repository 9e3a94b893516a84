import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Placement
import Settings
import Testing

/// A gateway with a clock and clients, and a list of the requests that it makes.
struct Rig {
    let node: NodeID
    var gateway: GatewayInstance
    var clock: Int64 = 1_000_000_000
    var asked: [(request: RequestID, question: ClusterRequest)] = []
    var works: [(request: RequestID, work: GatewayWork)] = []
    var told: [(peer: NodeID, message: ConnectedUsersMessage)] = []
    var closed: Set<ConnectionID> = []
    /// Users who have answered a probe.
    var present: [UserID] = []
    var hurried: [UserID] = []
    var audited: [AuditEntry] = []
    var observations: [GatewayObservation] = []
    /// Whether `awaitRevocations` appears in `asked`. Otherwise it is answered at once.
    var showsWaits = false
    /// Nodes that acknowledge at once what they are told.
    private var attentive: Set<NodeID> = []
    private var sent: [ConnectionID: [Bytes]] = [:]
    private var decoders: [ConnectionID: WebSocketDecoder] = [:]
    private var lastConnection: UInt64 = 0

    static let ring = Ring.balanced(over: [NodeID(1), NodeID(2)], epoch: RingEpoch(3))
    static let signer = TokenSigner(key: Bytes([UInt8](repeating: 7, count: 32)), keyID: 1)
    static let wallStart: Int64 = 1_700_000_000_000

    init(
        node: UInt16 = 1, streams: Bool = true, ofAccounts: Bool = false,
        push: PushOffer = PushOffer(),
        _ change: (inout GatewaySettings) -> Void = { _ in }
    ) {
        var settings = GatewaySettings()
        settings.messagesPerSecond = 0
        settings.isRegistrationOpen = true
        change(&settings)
        var urls: SortedMap<NodeID, String> = SortedMap()
        for node in 1...3 { urls[NodeID(UInt16(node))] = "http://127.0.0.1:808\(node)" }
        self.node = NodeID(node)
        gateway = GatewayInstance(
            node: NodeID(node),
            groups: ofAccounts
                ? StreamingGroups(messageGroupsCount: 0, accounts: Self.group)
                : StreamingGroups(messageGroupsCount: 1), ring: Self.ring,
            urls: urls, tokens: Self.signer,
            settings: settings, random: SeededRandom(seed: UInt64(node)), push: push)
        gateway.format = .newest
        gateway.serve([StaticPage(path: "/", contentType: "text/html", body: "<p>hello</p>")])
        if streams { stream(through: 1) }
    }

    static let group = ReplicaGroupID(1)

    /// The stream of the only group comes to a log index.
    mutating func stream(through index: UInt64) {
        act { $0.streamed(Self.group, through: LogIndex(index), at: $1, into: &$2) }
    }

    /// Opens a link to another node, which knows everybody here.
    ///
    /// - Parameter isAttentive: whether it acknowledges later changes at once.
    mutating func link(_ node: UInt16, isAttentive: Bool = true) {
        act { $0.peerLinked(NodeID(node), at: $1, into: &$2) }
        acknowledge(.max, by: node)
        if isAttentive { attentive.insert(NodeID(node)) }
    }

    mutating func acknowledge(_ change: UInt64, by node: UInt16) {
        act { $0.receive(.acknowledged(change: change), from: NodeID(node), at: $1, into: &$2) }
    }

    mutating func interrupt(since index: UInt64) {
        act {
            $0.deliveryInterrupted(Self.group, since: LogIndex(index), at: $1, into: &$2)
        }
    }

    /// The nth user whose home is node `home`.
    static func user(_ number: Int, home: UInt16 = 1) -> UserID {
        var left = number
        for raw in UInt64(1)... {
            guard ring.owner(of: UserID(raw)) == NodeID(home) else { continue }
            if left == 0 { return UserID(raw) }
            left -= 1
        }
        return UserID(0)
    }

    static func token(
        _ user: UserID, device: UInt64 = 5, expires: Int64 = wallStart + 86_400_000
    ) -> String {
        signer.issue(
            AccessToken(
                user: user, device: DeviceID(device), issued: WallTime(milliseconds: wallStart),
                expires: WallTime(milliseconds: expires), nonce: TokenNonce(high: 1, low: 2)))
    }

    // MARK: - Events

    var now: Moment {
        Moment(
            monotonic: Instant(nanoseconds: clock),
            wall: WallTime(milliseconds: Self.wallStart + clock / 1_000_000))
    }

    mutating func act(
        _ event: (inout GatewayInstance, Moment, inout [GatewayDirective]) -> Void
    ) {
        var directives: [GatewayDirective] = []
        clock += 1_000
        event(&gateway, now, &directives)
        gateway.endTurn(into: &directives)
        for directive in directives {
            switch directive {
            case .send(let connection, let bytes): sent[connection, default: []].append(bytes)
            case .close(let connection): closed.insert(connection)
            case .tell(let peer, let message), .tellSoon(let peer, let message):
                told.append((peer, message))
                if case .changed(let change, _, _) = message, attentive.contains(peer) {
                    acknowledge(change, by: peer.rawValue)
                }
            case .ask(let request, let question): asked.append((request, question))
            case .hurryMarks(let user): hurried.append(user)
            case .work(let request, let work): works.append((request, work))
            case .recordPresence(let user): present.append(user)
            case .audit(let entry): audited.append(entry)
            case .observe(let observation): observations.append(observation)
            }
        }
        if !showsWaits { endWait() }
    }

    private mutating func endWait() {
        let index = asked.firstIndex {
            if case .lookUp(.awaitRevocations) = $0.question { true } else { false }
        }
        guard let index else { return }
        let request = asked.remove(at: index).request
        act { $0.answered(request, .found(.revokedAt(.zero)), at: $1, into: &$2) }
    }

    mutating func connect(from host: String = "127.0.0.1") -> ConnectionID {
        lastConnection += 1
        let connection = ConnectionID(lastConnection)
        let client = ClientAddress(host: host)
        act { $0.clientConnected(connection, from: client, at: $1, into: &$2) }
        return connection
    }

    mutating func receive(_ bytes: Bytes, on connection: ConnectionID) {
        act { $0.clientReceived(connection, bytes, at: $1, into: &$2) }
    }

    mutating func backlog(_ queued: Int, on connection: ConnectionID) {
        act { $0.clientBacklogChanged(connection, queuedBytes: queued, at: $1, into: &$2) }
    }

    mutating func deliver(_ effect: DeliveryEvent) {
        let delivery = Delivery(group: Self.group, event: effect)
        act { $0.delivered(delivery, at: $1, into: &$2) }
    }

    /// Advances the clock and calls the gateway at each of its deadlines.
    mutating func pass(_ duration: Duration) {
        let end = clock + duration.nanoseconds
        while let due = gateway.nextDeadline, due.nanoseconds <= end {
            clock = max(clock, due.nanoseconds)
            act { $0.timeDidAdvance(to: $1, into: &$2) }
        }
        clock = max(clock, end)
    }

    /// The commands of the open requests; nil for all but decisions.
    var commands: [MembershipCommand?] {
        asked.map { if case .decide(let command) = $0.question { command } else { nil } }
    }

    /// Answers the oldest open request.
    mutating func answer(_ answer: ClusterResponse) {
        let request = asked.removeFirst().request
        act { $0.answered(request, answer, at: $1, into: &$2) }
    }

    /// Answers the oldest open request for a chat list with a page of `heads`, as the groups would.
    mutating func answerList(
        _ heads: [ChatHead], stream: UInt64 = 1, positions: [HeadsPosition] = [],
        missing: [HeadsPosition] = []
    ) {
        guard case .list(let wanted)? = asked.first?.question else {
            Issue.record("no chat list is wanted")
            return
        }
        let rows = heads.filter { head in wanted.before.map { head.place < $0 } ?? true }
            .sorted { $1.place < $0.place }
        var found = ListedChats(
            user: wanted.user, stream: stream, positions: positions,
            heads: rows.prefix(wanted.limit).map { EncodedRow($0) },
            isDone: rows.count <= wanted.limit)
        found.missing = missing
        answer(.list(found))
        if case .lookUp(.privacy(.profiles(let query, _)))? = asked.last?.question,
            case .people = query.plain
        {
            let request = asked.removeLast().request
            act { $0.answered(request, .found(.profiles([])), at: $1, into: &$2) }
        }
    }

    /// Answers the look-up of archived chats, if one is open. It follows the first message to a
    /// session that has asked for no chat list.
    mutating func answerArchive(of user: UserID, with settings: [(ChatID, ChatSettings)] = []) {
        let question = ClusterRequest.lookUp(.chatList(of: user))
        guard let index = asked.firstIndex(where: { $0.question == question }) else { return }
        let account = UserChatList(
            position: 1, count: 1, partitions: [], settings: settings.map(\.0),
            values: settings.map(\.1), updates: UserUpdateList(through: .zero))
        let request = asked.remove(at: index).request
        act { $0.answered(request, .found(.chatList(account)), at: $1, into: &$2) }
    }

    /// Answers the look-up of one chat's settings, and then that of the user's blocks.
    mutating func answerSettings(_ settings: ChatSettings, blocking blocked: [UserID] = []) {
        answer(.found(.settings(settings)))
        answer(.found(.blocked(blocked)))
    }

    mutating func finishWork(_ result: GatewayWorkResult) {
        let request = works.removeFirst().request
        act { $0.workDone(request, result, at: $1, into: &$2) }
    }

    // MARK: - HTTP

    mutating func request(
        _ method: HTTPMethod, _ target: String, body: String = "", token: String? = nil,
        headers: [(String, String)] = [], on connection: ConnectionID
    ) throws {
        var fields = HTTPHeaders()
        if let token { fields.append("Authorization", "Bearer \(token)") }
        for (name, value) in headers { fields.append(name, value) }
        let request = HTTPRequest(
            method: method, target: try HTTPTarget(target), host: "127.0.0.1:8081",
            headers: fields, body: Bytes(body))
        receive(request.encoded(), on: connection)
    }

    /// The bytes that were sent since the last call.
    mutating func takeSent(on connection: ConnectionID) -> Bytes {
        var writer = ByteWriter()
        for bytes in sent[connection] ?? [] { writer.writeRaw(bytes) }
        sent[connection] = nil
        return writer.take()
    }

    mutating func response(on connection: ConnectionID) throws -> HTTPResponse? {
        var decoder = HTTPResponseDecoder()
        decoder.append(takeSent(on: connection))
        return try decoder.next()
    }

    // MARK: - WebSocket

    mutating func openSocket() throws -> ConnectionID {
        let connection = connect()
        try request(
            .get, "/v1/socket",
            headers: [
                ("Upgrade", "websocket"), ("Connection", "Upgrade"),
                ("Sec-WebSocket-Version", "13"),
                ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
                ("Sec-WebSocket-Protocol", "rookery.v1"),
            ], on: connection)
        var decoder = HTTPResponseDecoder()
        decoder.append(takeSent(on: connection))
        guard try decoder.next()?.status == 101 else { throw RigFailure.noUpgrade }
        decoders[connection] = WebSocketDecoder(
            role: .client, limits: WebSocketLimits(messageBytesMaximum: 4 << 20))
        return connection
    }

    mutating func text(_ text: String, on connection: ConnectionID) {
        receive(WebSocketEncoder.text(Bytes(text), mask: 0x0102_0304), on: connection)
    }

    /// Opens a session.
    mutating func session(
        _ user: UserID, device: UInt64 = 5, cursor: String? = nil,
        resume: (ClientSessionID, push: Int)? = nil
    ) throws -> ConnectionID {
        let connection = try openSocket()
        var extra = cursor.map { #","cursor":"\#($0)""# } ?? ""
        if let (session, push) = resume {
            extra += #","resume":{"session":"\#(session.digits)","push":\#(push)}"#
        }
        text(
            #"{"op":"hello","id":1,"token":"\#(Self.token(user, device: device))"\#(extra)}"#,
            on: connection)
        return connection
    }

    /// The WebSocket messages that were sent since the last call.
    mutating func messages(on connection: ConnectionID) throws -> [WebSocketMessage] {
        let arrived = takeSent(on: connection)
        decoders[connection]?.append(arrived)
        var messages: [WebSocketMessage] = []
        while let message = try decoders[connection]?.next() { messages.append(message) }
        return messages
    }

    /// The frames that were sent since the last call.
    mutating func frames(on connection: ConnectionID) throws -> [ServerFrame] {
        var frames: [ServerFrame] = []
        for case .text(let text) in try messages(on: connection) {
            frames.append(try ServerFrame.decode(text))
        }
        return frames
    }
}

enum RigFailure: Error { case noUpgrade }

extension ClusterRequest {
    /// What a group is asked for a user who may have missed something.
    static func updates(
        _ user: UserID, since: UInt64 = 0, after: UInt64 = 0
    ) -> ClusterRequest {
        .groupQuery(
            .updates(user: user, since: LogIndex(since), after: ChatID(after)), Rig.group)
    }
}

/// An entry of a chat's log.
func entry(
    _ seq: UInt64, from user: UserID, _ text: String, kind: ChatEntry.Kind = .message,
    users: [UserID] = []
) -> ChatEntry {
    ChatEntry(
        seq: SequenceNumber(seq), ord: seq, time: WallTime(milliseconds: 1_000 + Int64(seq)),
        from: user, kind: kind, clientID: ClientMessageID(high: 0x7000, low: 1 << 63 | seq),
        body: kind == .message ? MessageBody(text: Bytes(text)) : nil, users: users,
        digest: seq * 3)
}

let clientID = "01890a5d-ac96-774b-bcce-b302099a8057"
