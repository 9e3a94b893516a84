import AdminWire
import Base
import ChatTypes

/// A value of each shape that lists its fields. No field is empty, and no two are equal.
enum ShapeSamples {
    static let all: [any AdminShape] = [
        storage, storage.groups[0], storage.events[0], ring, ring.nodes[0], group, member,
        placement, placement.groups[0], assignment, chat, chat.members[0], sessions,
        sessions.sessions[0], stat, settings, SettingsStatus.Setting(key: "key", value: -1), change,
        GroupChanged(group: ReplicaGroupID(1), change: change, outcome: .begun), device,
        DeviceList(devices: [device]), audit, AuditList(entries: [audit]),
        KeyList(keys: [
            KeyStatus(
                key: DeviceID(1), name: "bot", user: UserID(2), rights: [.read], created: time)
        ]),
        ReportList(reports: [
            ReportStatus(
                report: ReportID(1), time: time, from: UserID(2), user: UserID(3), reason: "spam")
        ]),
        UserImported(user: UserID(1)), TokenRequest(name: "anna", device: "phone"),
        IssuedToken(token: "token", user: UserID(1), device: DeviceID(2), expires: time),
        UpgradeStatus(
            node: NodeID(3), isFenced: true, format: .first,
            nodes: [UpgradeStatus.Node(node: NodeID(4), formats: .first ... .second)]),
        with(EventList(events: [])) { $0.missing = [NodeID(1)] },
        AdminError(code: "code", message: "message", leader: NodeID(1)),
    ]

    private static let time = WallTime(milliseconds: 1_700_000_000_000)

    private static let storage = with(StorageStatus(node: NodeID(1))) {
        ($0.freeBytes, $0.totalBytes, $0.cacheHits, $0.cacheMisses) = (2, 3, 4, 5)
        ($0.flushedBytes, $0.mergedBytes, $0.fetchedBytes, $0.scrubbedBytes) = (6, 7, 8, 9)
        ($0.scrubBytes, $0.scrubsCompleted, $0.damagedCount) = (10, 11, 12)
        ($0.repairedCount, $0.peerReads, $0.groups) = (13, 14, [storedGroup])
        $0.events = [StorageStatus.Event(time: time, file: "file", text: "text")]
    }
    private static let storedGroup = with(StorageStatus.Group(group: ReplicaGroupID(1))) {
        ($0.flushes, $0.unwrittenFlushes, $0.missingFlushes, $0.runs, $0.runBytes) = (2, 3, 4, 5, 6)
        ($0.openBytes, $0.rowBytes, $0.chats, $0.mergeDebtBytes) = (7, 8, 9, 10)
        ($0.unpurgedRuns, $0.attachments, $0.attachmentBytes, $0.missingParts) = (11, 12, 13, 14)
    }
    private static let ring = RingStatus(
        node: NodeID(1), isFenced: true, epoch: RingEpoch(2),
        nodes: [
            RingNodeStatus(
                node: NodeID(3), arcs: 4_096, weight: 5, host: "host", zone: "zone", url: "url",
                isRegistered: true)
        ], runs: [RingRun(first: ArcID(6), count: 7, owner: NodeID(8))], undecodable: ["/path"])
    private static let member = GroupMember(
        node: NodeID(1), replica: ReplicaID(2), standing: .learner, match: LogIndex(3),
        isInStep: false)
    private static let group = with(
        GroupStatus(
            group: ReplicaGroupID(1), kind: .messages, node: NodeID(2), role: .follower,
            leader: NodeID(3), term: Term(4))
    ) {
        ($0.commit, $0.applied) = (LogIndex(5), LogIndex(6))
        ($0.first, $0.last, $0.lastTerm) = (LogIndex(7), LogIndex(8), Term(9))
        ($0.digest, $0.replica, $0.members) = (10, ReplicaID(11), [member])
        ($0.isJoint, $0.preferred, $0.waitsFor) = (true, NodeID(12), [NodeID(13)])
    }
    private static let assignment = GroupPlacement.Assignment(
        epoch: 1, voters: [NodeID(2), NodeID(3)], preferred: NodeID(4))
    private static let placement = PlacementStatus(
        node: NodeID(5), isFenced: true, partitionsEpoch: 6,
        groups: [
            GroupPlacement(
                group: ReplicaGroupID(7), kind: .messages, shard: ShardID(8), partitions: 9,
                assignment: assignment, voters: [NodeID(10)], leader: NodeID(11))
        ], undecodable: ["/path"])
    private static let chat = with(
        ChatStatus(
            chat: ChatID(1), kind: .group, title: "Rooks", shard: ShardID(2),
            group: ReplicaGroupID(3), node: NodeID(4))
    ) {
        ($0.head, $0.ord, $0.digest, $0.membersVersion) = (SequenceNumber(5), 6, .max, 8)
        $0.members = [ChatMember(user: UserID(9), role: .admin)]
    }
    private static let sessions = SessionsReport(
        through: LogIndex(1), now: time, count: 2,
        sessions: [
            SessionStatus(
                session: "0x3", node: NodeID(4), timeoutMilliseconds: 5, openedAt: time,
                ephemerals: 6, isClosing: true)
        ])
    private static let stat = with(ZnodeStat()) {
        ($0.czxid, $0.mzxid, $0.pzxid, $0.ctime, $0.mtime) = (
            1, 2, 3, .init(milliseconds: -4), time
        )
        ($0.version, $0.cversion, $0.aversion, $0.dataLength, $0.numChildren) = (5, 6, -7, 8, 9)
        $0.ephemeralOwner = "0xa"
    }
    private static let settings = with(
        SettingsStatus(node: NodeID(1), isFenced: true, revision: 2, limits: MachineLimits())
    ) { $0.settings = [SettingsStatus.Setting(key: "key", value: 3)] }
    private static let change = with(GroupChange(.addLearner, NodeID(2), allowsFewerReplicas: true))
    { $0.nodesWithout = [NodeID(3)] }
    private static let device = DeviceStatus(
        device: DeviceID(1), client: "Harbor 2", lastSeen: time, hasPush: true)
    private static let audit = with(
        AuditStatus(number: 1, time: time, actor: .key, action: "ban", result: "done")
    ) { ($0.key, $0.user) = ("bot", UserID(2)) }

    private static func with<Value>(_ value: Value, _ change: (inout Value) -> Void) -> Value {
        var value = value
        change(&value)
        return value
    }
}
