import Base
import ChatTypes
import Coordination
import LogStorage
import MembershipWire
import MessageWire
import Peering
import Raft
import Replication
import ZooKeeperWire

/// What clusters wrote in format 1, as values. `Formats/1` holds the bytes that commit 66b1e09 made
/// of exactly these. Never change a sample; add new ones for new formats.
enum FormatSamples {
    static let cluster = LogIdentity.hash(ofClusterName: "formats")
    static let time: Int64 = 1_700_000_000_000

    static let accounts: [(String, MembershipCommand)] = [
        (
            "register",
            .register(name: "anna", displayName: "Anna", email: "anna@example.org", hash: "$y$1")
        ),
        ("registerPlain", .register(name: "ben", displayName: "", email: "", hash: "$y$2")),
        ("registerThird", .register(name: "cleo", displayName: "Cleo", email: "", hash: "$y$3")),
        ("openDevice", .openDevice(user: UserID(1), device: nil, label: "phone")),
        ("renameDevice", .openDevice(user: UserID(1), device: DeviceID(1), label: "Anna's phone")),
        ("createDirect", .createDirect(actor: UserID(1), other: UserID(2))),
        (
            "createGroup",
            .createGroup(
                CreateGroup(
                    actor: UserID(1), title: "Rooks", members: [UserID(2)], history: .joined,
                    reuses: true, key: "key-1"))
        ),
        (
            "addMember",
            .setMember(actor: UserID(1), chat: ChatID(2), user: UserID(3), role: .admin)
        ),
        ("joinPlain", .setMember(actor: UserID(1), chat: ChatID(2), user: UserID(3), role: nil)),
        ("removeMember", .removeMember(actor: UserID(1), chat: ChatID(2), user: UserID(2))),
        ("delivered", .delivered(chat: ChatID(2), version: 1, seq: SequenceNumber(1))),
    ]

    static let messages: [(String, MessageCommand)] = [
        (
            "create",
            .change(
                change(
                    1,
                    .create(
                        kind: .group, history: .joined, title: "Rooks",
                        members: [
                            ChatMember(user: UserID(1), role: .owner),
                            ChatMember(user: UserID(2), role: .member),
                        ])))
        ),
        (
            "post",
            .post(
                Post(
                    chat: ChatID(2), sender: UserID(1), clientID: id(1),
                    body: MessageBody(text: "h\u{E9}llo")))
        ),
        (
            "postAll",
            .post(
                Post(
                    chat: ChatID(2), sender: UserID(2), clientID: id(2),
                    body: MessageBody(
                        text: "see @1", replyTo: SequenceNumber(2), mentions: [UserID(1)],
                        attachments: ["a1"]), seen: SequenceNumber(2)))
        ),
        ("join", .change(change(2, .join([ChatMember(user: UserID(3), role: .admin)])))),
        ("role", .change(change(3, .role(UserID(2), .admin)))),
        ("leave", .change(change(4, .leave(UserID(2))))),
        (
            "mark",
            .mark([
                Mark(chat: ChatID(2), user: UserID(1), delivered: SequenceNumber(3)),
                Mark(
                    chat: ChatID(2), user: UserID(3), delivered: SequenceNumber(4),
                    read: SequenceNumber(4)),
            ])
        ),
    ]

    private static func change(
        _ version: UInt64, _ action: MembershipChange.Action
    ) -> MembershipChange {
        MembershipChange(chat: ChatID(2), version: version, actor: UserID(1), action: action)
    }

    private static func id(_ number: UInt64) -> ClientMessageID {
        ClientMessageID(time: WallTime(milliseconds: time), random: (number, number))
    }

    static let znodes: [(String, CoordinationCommand)] = [
        ("openSession", .openSession(session, timeoutMilliseconds: 6_000, owner: owner)),
        ("attachSession", .attachSession(session, timeoutMilliseconds: 4_000, owner: owner)),
        (
            "create",
            write(
                .one(.create(CreateRequest(path: "/app", data: "1", mode: .persistent))), 1)
        ),
        (
            "createEphemeral",
            write(
                .one(
                    .create(
                        CreateRequest(.create2, path: "/app/n-", data: nil, mode: .ephemeral))), 2)
        ),
        (
            "createContainer",
            write(
                .one(
                    .create(
                        CreateRequest(.container, path: "/box", data: "", mode: .container))), 3)
        ),
        (
            "createTimed",
            write(
                .one(
                    .create(
                        CreateRequest(
                            .timeToLive, path: "/soon", data: "x", mode: .timeToLive,
                            timeToLiveMilliseconds: 60_000))), 4)
        ),
        ("setData", write(.one(.setData(SetDataRequest(path: "/app", data: "2", version: 0))), 5)),
        (
            "setACL",
            write(
                .setACL(
                    SetACLRequest(
                        path: "/box",
                        access: [
                            AccessEntry(
                                permissions: .all,
                                identity: AccessIdentity(scheme: "digest", id: "a:b"))
                        ])), 6)
        ),
        (
            "multi",
            write(
                .multi([
                    .check(CheckRequest(path: "/app", version: 1)),
                    .create(CreateRequest(path: "/app/a", data: "a", mode: .persistent)),
                    .delete(DeleteRequest(path: "/soon")),
                ]), 7)
        ),
        ("publish", .publishConfiguration("server.1=127.0.0.1:1", requester: nil)),
        ("reap", .reap(["/box"])),
        (
            "openSecondSession",
            .openSession(
                CoordinationSessionID(78), timeoutMilliseconds: 5_000, owner: owner)
        ),
        (
            "expireSessions",
            .expireSessions(
                [ExpiringSession(CoordinationSessionID(78), attachment: Zxid(12))], term: Term(3))
        ),
        ("continueClosing", .continueClosing),
        (
            "closeSession",
            .closeSession(CoordinationRequester(session: session, owner: owner, xid: Xid(8)))
        ),
    ]

    private static let session = CoordinationSessionID(77)
    private static let owner = CoordinationOwner(
        node: NodeID(1), incarnation: Incarnation(7), connection: ConnectionID(3))

    private static func write(
        _ operation: CoordinationOperation, _ xid: Int32
    ) -> CoordinationCommand {
        .write(
            CoordinationWrite(
                operation, by: CoordinationRequester(session: session, owner: owner, xid: Xid(xid)),
                as: [AccessIdentity(scheme: "ip", id: "127.0.0.1")]))
    }

    // MARK: Raft, the log and peers

    static let configuration = RaftConfiguration(
        voters: [
            RaftMember(node: NodeID(1), replica: ReplicaID(11)),
            RaftMember(node: NodeID(2), replica: ReplicaID(12)),
        ], outgoing: [RaftMember(node: NodeID(1), replica: ReplicaID(11))],
        learners: [RaftMember(node: NodeID(3), replica: ReplicaID(13))])

    static let entries = [
        LogEntry(index: LogIndex(1), term: Term(1), kind: .noop, payload: Bytes()),
        LogEntry(
            index: LogIndex(2), term: Term(1), kind: .configuration,
            payload: configuration.encoded()),
        LogEntry(index: LogIndex(3), term: Term(2), kind: .command, payload: "12345678command"),
    ]

    static let raft: [(String, RaftMessage)] = [
        (
            "preVoteRequest",
            .preVoteRequest(
                .init(term: Term(2), lastIndex: LogIndex(3), lastTerm: Term(1), isTransfer: false))
        ),
        ("preVoteResponse", .preVoteResponse(.init(term: Term(2), isGranted: true))),
        (
            "voteRequest",
            .voteRequest(
                .init(term: Term(2), lastIndex: LogIndex(3), lastTerm: Term(1), isTransfer: true))
        ),
        ("voteResponse", .voteResponse(.init(term: Term(2), isGranted: false))),
        (
            "append",
            .append(
                .init(
                    term: Term(2), previous: SnapshotPosition(index: .zero, term: .zero),
                    commit: LogIndex(1), round: 9, entries: entries))
        ),
        (
            "appendMatched",
            .appendResponse(.init(term: Term(2), round: 9, outcome: .matched(LogIndex(3))))
        ),
        (
            "appendRejected",
            .appendResponse(
                .init(
                    term: Term(2), round: 9,
                    outcome: .rejected(
                        previous: LogIndex(5),
                        hint: SnapshotPosition(index: LogIndex(3), term: Term(1)))))
        ),
        ("heartbeat", .heartbeat(.init(term: Term(2), commit: LogIndex(3), round: 10))),
        ("heartbeatResponse", .heartbeatResponse(.init(term: Term(2), round: 10))),
        ("timeoutNow", .timeoutNow(.init(term: Term(2), round: 11))),
        ("announcement", .announcement(.init(term: Term(2)))),
        ("removalNotice", .removalNotice(.init(term: Term(2), index: LogIndex(3)))),
        ("bootstrapProbe", .bootstrapProbe),
        ("bootstrapProbeResponse", .bootstrapProbeResponse(.init(hasGroupData: true))),
    ]

    /// Written to the log in these batches.
    static let records: [[WriteAheadLogRecord]] = [
        [
            .replicaCreated(ReplicaGroupID(1), ReplicaID(11)),
            .replicaCreated(ReplicaGroupID(2), ReplicaID(21)),
            .hardState(ReplicaGroupID(1), term: Term(2), vote: NodeID(2)),
        ],
        [
            .entries(ReplicaGroupID(1), entries),
            .hardState(ReplicaGroupID(2), term: Term(1), vote: nil),
        ],
        [
            .snapshotInstalled(
                ReplicaGroupID(1), index: LogIndex(2), term: Term(1), file: snapshot.name),
            .compacted(ReplicaGroupID(1), through: LogIndex(1)),
            .replicaRemoved(ReplicaGroupID(2)),
        ],
    ]

    static let snapshot = SnapshotFile(
        cluster: cluster, group: ReplicaGroupID(1), index: LogIndex(2), term: Term(1),
        configuration: configuration.encoded(), body: ["machine"])

    static let frames: [(String, PeerFrame)] = [
        ("hello", frame(.hello, hello.encoded())),
        ("challenge", frame(.challenge, proof.encoded())),
        ("proof", frame(.proof, proof.encoded())),
        ("welcome", frame(.welcome, Bytes())),
        ("sections", frame(.sections, PeerSection.encode(sections))),
    ]

    static let hello = PeerHello(
        cluster: cluster, dialer: NodeID(1), acceptor: NodeID(2), channel: .bulk,
        formats: .first ... .first,
        nonce: PeerNonce(high: 5, low: 6))
    static let proof = PeerProof(
        nonce: PeerNonce(high: 7, low: 8), code: Bytes([UInt8](repeating: 9, count: 32)))
    static let sections = [
        PeerSection(
            kind: .consensus, group: ReplicaGroupID(1),
            body: ReplicaEnvelope(from: ReplicaID(11), to: ReplicaID(12), content: raft[4].1)
                .encoded()),
        PeerSection(
            kind: .snapshot, group: ReplicaGroupID(1),
            body: SnapshotPiece(
                position: SnapshotPosition(index: LogIndex(2), term: Term(1)), offset: 0,
                totalBytes: 7, checksum: 1, bytes: "machine"
            ).encoded()),
        PeerSection(
            kind: .snapshotResult, group: ReplicaGroupID(1),
            body: SnapshotPieceResult(
                position: SnapshotPosition(index: LogIndex(2), term: Term(1)), nextOffset: 7,
                outcome: .done
            ).encoded()),
    ]

    private static func frame(_ kind: PeerFrame.Kind, _ payload: Bytes) -> PeerFrame {
        PeerFrame(
            kind: kind, sender: Incarnation(3), receiver: Incarnation(4), durableFrame: 1,
            wall: WallTime(milliseconds: time), payload: payload)
    }
}
