import Base
import ChatTypes
import ChatWire
import Coordination
import LogStorage
import Membership
import MembershipWire
import MessageWire
import Messages
import Peering
import Raft
import Replication
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("The largest legal values")
struct LargestSampleTests {
    /// The kinds that a decoder knows: it names an unknown one as invalid at its place.
    ///
    /// - Parameter start: what stands before the kind.
    private static func kinds(
        after start: [UInt8] = [], _ decode: (Bytes) throws(DecodeFailure) -> Void
    ) -> Set<UInt8> {
        Set(
            (0...UInt8.max).filter { kind in
                do throws(DecodeFailure) {
                    try decode(Bytes(start + [kind]))
                } catch .invalid(_, let offset) {
                    return offset != start.count
                } catch {
                    return true
                }
                return true
            })
    }

    /// Each kind has a sample, which decodes again and has at most `maximum` bytes.
    private static func check<Value: ByteCodable & Equatable>(
        _ samples: [Value], after start: [UInt8] = [], atMost maximum: Int
    ) throws {
        let known = kinds(after: start) { bytes throws(DecodeFailure) in
            _ = try Value(decoding: bytes)
        }
        let encoded = samples.map { $0.encoded() }
        #expect(Set(encoded.map { $0[start.count] }) == known, "kinds of \(Value.self)")
        for (sample, bytes) in zip(samples, encoded) {
            #expect(bytes.count <= maximum, "\(Value.self) \(bytes[start.count])")
            #expect(try Value(decoding: bytes) == sample)
        }
    }

    private static let section = PeerSection.encodedBytesMaximum - 64

    @Test("each command, query, answer and reply has a sample, and fits", .needsOptimizer)
    func machines() throws {
        try Self.check(LargestSamples.accounts, atMost: Limits.commandBytesMaximum)
        try Self.check(LargestSamples.accountQueries, atMost: Self.section)
        try Self.check(LargestSamples.accountAnswers, atMost: Self.section)
        try Self.check(LargestSamples.accountReplies, atMost: 1_300 << 10)
        try Self.check(LargestSamples.messages, atMost: Limits.commandBytesMaximum)
        try Self.check(LargestSamples.messageQueries, atMost: Self.section)
        try Self.check(LargestSamples.messageAnswers, atMost: Self.section)
        try Self.check(LargestSamples.messageReplies, atMost: 16 << 10)
        try Self.check(LargestSamples.events, atMost: Self.section)
        try Self.check(LargestSamples.znodes, after: [1], atMost: 4 << 20)
        try Self.check(LargestSamples.outcomes, atMost: 4 << 20)
    }

    @Test("each message between nodes has a sample, and fits one frame", .needsOptimizer)
    func peers() throws {
        try Self.check(LargestSamples.raft, atMost: Self.section)
        try Self.check(LargestSamples.connectedUsers, atMost: Self.section)
        let results = Self.kinds(after: [UInt8](repeating: 0, count: 8)) {
            bytes throws(DecodeFailure) in _ = try RequestResult.decode(bytes)
        }
        #expect(Set(LargestSamples.results.map { $0.encoded(for: RequestID(1))[8] }) == results)
        for kind in (0...UInt8.max).compactMap(PeerSection.Kind.init(rawValue:)) {
            let section = PeerSection(
                kind: kind, group: ReplicaGroupID(.max), body: LargestSamples.body(of: kind))
            #expect(section.encodedBytes <= PeerSection.encodedBytesMaximum, "\(kind)")
            let frame = PeerFrame(
                kind: .sections, sender: Incarnation(.max), receiver: Incarnation(.max),
                durableFrame: .max, wall: WallTime(milliseconds: .max),
                payload: PeerSection.encode([section]))
            var decoder = PeerFrameDecoder()
            decoder.append(frame.encoded())
            #expect(try decoder.next() == frame, "\(kind)")
        }
    }

    // MARK: The log and snapshots

    private static let group = ReplicaGroupID(.max)

    /// A sample of the same kind as `record`. A new kind does not compile without one.
    private static func largest(_ record: WriteAheadLogRecord) -> WriteAheadLogRecord {
        let last = LogIndex(2)
        let file = SnapshotFile.name(group: group, index: last)
        return switch record {
        case .replicaCreated: .replicaCreated(group, ReplicaID(.max))
        case .hardState: .hardState(group, term: Term(.max), vote: NodeID(.max))
        case .entries:
            .entries(
                group,
                (1...2).map {
                    LogEntry(
                        index: LogIndex($0), term: Term(5), kind: .command,
                        payload: LargestSamples.bytes(8 + 4 << 20))
                })
        case .snapshotInstalled:
            .snapshotInstalled(group, index: last, term: Term(5), file: file)
        case .compacted: .compacted(group, through: last)
        case .replicaRemoved: .replicaRemoved(group)
        }
    }

    @Test("each record of the log is written, however large its entries are")
    func records() throws {
        let samples = FormatSamples.records.joined().map(Self.largest)
        let files = try FormatCorpus.log(of: samples.map { [$0] })
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(files), identity: FormatCorpus.identity,
            settings: FormatCorpus.settings, random: SeededRandom(seed: 1))
        #expect(recovery.damage.isEmpty)
    }

    private static func check<Machine: ReplicatedMachine>(
        _ machine: Machine, atLeast bytes: Int
    ) throws {
        let body = machine.snapshot.encode()
        #expect(body.count >= bytes)
        let file = SnapshotFile(
            cluster: .max, group: group, index: LogIndex(9), term: Term(9),
            configuration: FormatSamples.configuration.encoded(), body: [body])
        let read = try SnapshotFile.decode(file.encode(), file: file.name, cluster: .max)
        let copy = try Machine(group: group, restoring: try #require(read.body.first))
        #expect(copy.digest == machine.digest)
    }

    @Test("snapshots of all state machines hold the largest values", .needsOptimizer)
    func snapshots() throws {
        var rules = MachineRules()
        rules.limits.chatMembersMaximum = LargestSamples.members.count
        var index: UInt64 = 0
        func position() -> AppliedPosition {
            index += 1
            return AppliedPosition(
                index: LogIndex(index), time: WallTime(milliseconds: 1_000), rules: rules)
        }
        var accounts = MembershipMachine(group: Self.group)
        var decided: [MembershipEffect] = []
        for number in 1...LargestSamples.members.count {
            let name = LargestSamples.text(58) + String(100_000 + number)
            let register = MembershipCommand.register(
                name: name, displayName: LargestSamples.text(256),
                email: LargestSamples.text(254), hash: LargestSamples.bytes(512))
            _ = accounts.apply(register.encoded(), at: position(), into: &decided)
        }
        let create = MembershipCommand.createGroup(
            CreateGroup(
                actor: UserID(1), title: LargestSamples.text(1_024),
                members: LargestSamples.members.map(\.user), key: LargestSamples.bytes(64)))
        _ = accounts.apply(create.encoded(), at: position(), into: &decided)
        try Self.check(accounts, atLeast: 10 << 20)

        var messages = MessageMachine(group: Self.group)
        var changes: [AppliedChange] = []
        guard case .outbox(let change)? = decided.first else {
            Issue.record("the group was refused")
            return
        }
        _ = messages.apply(
            MessageCommand.change(change).encoded(), at: position(), into: &changes)
        let post = Post(
            chat: change.chat, sender: UserID(1),
            clientID: ClientMessageID(time: WallTime(milliseconds: 1_000), random: (1, 1)),
            body: LargestSamples.body)
        let reply = messages.apply(
            MessageCommand.post(
                Post(
                    chat: post.chat, sender: post.sender, clientID: post.clientID,
                    body: MessageBody(
                        text: post.body.text, mentions: post.body.mentions,
                        attachments: post.body.attachments))
            ).encoded(), at: position(), into: &changes)
        guard case .posted = try MessageReply(decoding: reply.encoded()) else {
            Issue.record("the message was refused")
            return
        }
        try Self.check(messages, atLeast: 400_000)

        var tree = CoordinationMachine(group: Self.group)
        var effects: [CoordinationEffect] = []
        let path = ZnodePath(Bytes([47] + LargestSamples.bytes(500_000).array))
        let znode = CoordinationCommand.write(
            CoordinationWrite(
                .one(
                    .create(
                        CreateRequest(
                            path: path, data: LargestSamples.bytes(500_000), mode: .persistent))),
                by: CoordinationRequester(
                    session: .none,
                    owner: CoordinationOwner(
                        node: NodeID(1), incarnation: Incarnation(1), connection: ConnectionID(1)),
                    xid: Xid(1)), as: []))
        _ = tree.apply(znode.encoded(), at: position(), into: &effects)
        try Self.check(tree, atLeast: 1_000_000)
    }

    // MARK: Clients

    /// A request whose variable part has so many bytes; nil for operations without one.
    private static func request(_ operation: OperationCode, bytes count: Int) -> ZooKeeperRequest? {
        let bytes = LargestSamples.bytes(max(count, 0))
        let path = ZnodePath(bytes)
        return switch operation {
        case .create: .create(CreateRequest(path: path, data: nil, mode: .persistent))
        case .create2: .create(CreateRequest(.create2, path: path, data: nil, mode: .persistent))
        case .createContainer:
            .create(CreateRequest(.container, path: path, data: nil, mode: .container))
        case .createTTL:
            .create(
                CreateRequest(
                    .timeToLive, path: path, data: nil, mode: .timeToLive,
                    timeToLiveMilliseconds: 1))
        case .delete: .delete(DeleteRequest(path: path))
        case .exists: .exists(ReadRequest(path: path))
        case .getData: .getData(ReadRequest(path: path))
        case .setData: .setData(SetDataRequest(path: "/a", data: bytes))
        case .getACL: .getACL(path)
        case .setACL:
            .setACL(
                SetACLRequest(
                    path: "/a",
                    access: [
                        AccessEntry(
                            permissions: .all, identity: AccessIdentity(scheme: "ip", id: bytes))
                    ]))
        case .getChildren: .getChildren(ReadRequest(path: path))
        case .getChildren2: .getChildren2(ReadRequest(path: path))
        case .sync: .sync(path)
        case .multi: .multi([.delete(DeleteRequest(path: path))])
        case .multiRead: .multiRead([.getData(path)])
        case .reconfig:
            .reconfig(ReconfigRequest(joining: bytes, leaving: nil, newMembers: nil))
        case .checkWatches: .checkWatches(WatchSelectionRequest(path: path, selection: .any))
        case .removeWatches: .removeWatches(WatchSelectionRequest(path: path, selection: .any))
        case .auth: .auth(AuthenticationRequest(scheme: "digest", credentials: bytes))
        case .setWatches: .setWatches(SetWatchesRequest(relativeZxid: .zero, data: [path]))
        case .setWatches2: .setWatches2(SetWatchesRequest(relativeZxid: .zero, persistent: [path]))
        case .addWatch: .addWatch(AddWatchRequest(path: path, mode: .persistent))
        case .sasl: .sasl(token: bytes)
        case .getEphemerals: .getEphemerals(prefix: bytes)
        case .getAllChildrenNumber: .getAllChildrenNumber(path)
        case .ping, .whoAmI, .closeSession, .check: nil
        }
    }

    @Test("requests to the coordination port fill a frame", arguments: OperationCode.allCases)
    func requests(operation: OperationCode) throws {
        func frame(_ request: ZooKeeperRequest) -> Bytes {
            var writer = ByteWriter()
            writer.write(request: RequestFrame(request, xid: Xid(1)))
            return writer.take()
        }
        guard let empty = Self.request(operation, bytes: 0) else { return }
        let room = ZooKeeperFrame.requestBytesMaximum + 4 - frame(empty).count
        let largest = try #require(Self.request(operation, bytes: room))
        var handshake = ByteWriter()
        handshake.write(connect: ConnectRequest(timeoutMilliseconds: 1))
        for (request, isGood) in [
            (largest, true), (try #require(Self.request(operation, bytes: room + 1)), false),
        ] {
            var decoder = ZooKeeperFrameDecoder()
            decoder.append(Bytes(handshake.withUnsafeBytes { Array($0) } + frame(request).array))
            _ = try decoder.next()
            guard isGood else {
                #expect(throws: ZooKeeperStreamFailure.self) { try decoder.next() }
                continue
            }
            guard case .request(let bytes)? = try decoder.next() else {
                Issue.record("no request")
                return
            }
            #expect(try RequestFrame.decode(bytes).request == request)
        }
    }

    @Test("the longest message fits a client's frame, however it is escaped")
    func message() throws {
        let draft = MessageDraft(
            clientID: ClientMessageID(time: WallTime(milliseconds: 1_000), random: (1, 1)),
            text: LargestSamples.body.text)
        let plain = draft.encoded()
        // As other programs write such a character: \ud83d\ude00
        let escaped = plain.count + (12 - 4) * Limits.textScalarsMaximum
        #expect(escaped <= Limits.clientMessageBytesMaximum)
        #expect(try MessageDraft(decoding: plain).text.count == 400_000)
    }
}
