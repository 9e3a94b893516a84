import Backup
import Base
import ChatTypes
import Coordination
import HistoryStorage
import LogStorage
import Membership
import MembershipWire
import MessageWire
import Messages
import Raft
import Replication
import Settings
import Testing
import ZooKeeperWire

/// A membership group and one message group, with one chat of anna. The test moves the changes.
private struct Groups {
    static let now = WallTime(milliseconds: 1_800_000_000_000)
    static let chat = ChatID(1)

    var accounts = MembershipMachine(group: ReplicaGroupID(1))
    var messages = MessageMachine(group: ReplicaGroupID(100))
    private var index: UInt64 = 0
    private var announced: [MembershipChange] = []

    init() {
        for name in ["anna", "ben", "cleo"] {
            decide(.register(name: name, displayName: "", email: "", hash: "$y$hash"))
        }
        decide(.createGroup(CreateGroup(actor: UserID(1), title: "Rooks", members: [])))
    }

    static func layout() throws -> BackupGroups {
        try #require(BackupGroups([GroupShare(ReplicaGroupID(100), partitions: .allPartitions)]))
    }

    mutating func decide(_ command: MembershipCommand) {
        index += 1
        var effects: [MembershipEffect] = []
        let position = AppliedPosition(index: LogIndex(index), time: Self.now)
        _ = accounts.apply(command.encoded(), at: position, into: &effects)
        for case .outbox(let change) in effects { announced.append(change) }
    }

    mutating func add(_ user: UInt64) {
        decide(.setMember(actor: UserID(1), chat: Self.chat, user: UserID(user), role: nil))
    }

    mutating func apply() {
        index += 1
        var effects: [AppliedChange] = []
        let position = AppliedPosition(index: LogIndex(index), time: Self.now)
        _ = messages.apply(
            MessageCommand.change(announced[0]).encoded(), at: position, into: &effects)
    }

    mutating func removeFromOutbox() {
        let version = announced.removeFirst().version
        decide(.delivered(chat: Self.chat, version: version, seq: SequenceNumber(version)))
    }
}

private struct Cut {
    let states: [Bytes]
    let manifest: BackupManifest
    let mismatches: [CutCheck.Mismatch]

    init(_ accounts: MembershipMachine, _ messages: MessageMachine) throws {
        let (index, rules) = (LogIndex(50), MachineRules(revision: 3, shardsCount: 1))
        states = [
            CapturedState(of: accounts, at: index, time: Groups.now, rules: rules).encode(),
            CapturedState(of: messages, at: index, time: Groups.now, rules: rules).encode(),
        ]
        var check = CutCheck(of: try Groups.layout())
        let groups = [
            try check.add(accounts.group, at: index, state: states[0]),
            try check.add(messages.group, at: index, state: states[1]),
        ]
        manifest = BackupManifest(cluster: "harbor", time: Groups.now, groups: groups)
        mismatches = check.mismatches
    }

    init() throws {
        let groups = Groups()
        try self.init(groups.accounts, groups.messages)
    }
}

struct CutCheckTests {
    @Test("states fit while the outbox has what the message group lacks")
    func held() throws {
        var groups = Groups()
        let before = groups.messages
        groups.apply()
        groups.add(2)
        #expect(try Cut(groups.accounts, before).mismatches.isEmpty)
        #expect(try Cut(groups.accounts, groups.messages).mismatches.isEmpty)
    }

    @Test("a change that left the outbox after the message group was captured is found")
    func lost() throws {
        var groups = Groups()
        let before = groups.messages
        groups.apply()
        groups.removeFromOutbox()
        let found = try Cut(groups.accounts, before).mismatches
        #expect(found.map { [$0.chat.rawValue, $0.delivered, $0.applied] } == [[1, 1, 0]])
    }

    @Test("a message group that is ahead of the decisions is found")
    func ahead() throws {
        var groups = Groups()
        groups.apply()
        groups.removeFromOutbox()
        let before = groups.accounts
        groups.add(2)
        groups.apply()
        #expect(try Cut(before, groups.messages).mismatches.map(\.applied) == [2])
    }

    @Test("a state with a changed or a missing byte is refused by the name of its file")
    func damage() throws {
        let cut = try Cut()
        let (group, state) = (cut.manifest.groups[0], cut.states[0])
        var changed = state.array
        changed[40] ^= 1
        for bytes in [Bytes(changed), state.slice(0..<state.count - 1), Bytes()] {
            var check = CutCheck(of: try Groups.layout())
            let failure = #expect(throws: BackupFailure.self) {
                try check.open(group, state: bytes)
            }
            #expect(failure?.description.hasPrefix("\(group.stateFile) is damaged") == true)
        }
    }
}

struct BackupManifestTests {
    @Test("it is read back, and refused with any changed or missing byte")
    func bytes() throws {
        let manifest = try Cut().manifest
        let bytes = manifest.encoded()
        #expect(try BackupManifest(decoding: bytes) == manifest)
        #expect(manifest.files.allSatisfy { BackupManifest.isStateFile($0.text) })
        for offset in 0..<bytes.count {
            var changed = bytes.array
            changed[offset] ^= 0x10
            for wrong in [Bytes(changed), bytes.slice(0..<offset)] {
                #expect(throws: BackupFailure.self) { try BackupManifest(decoding: wrong) }
            }
        }
    }

    @Test("a state needs runs for all its flushes, of its own history")
    func runs() throws {
        var groups = Groups()
        var effects: [AppliedChange] = []
        for stamp in [5, 6] as [UInt64] {
            let position = AppliedPosition(index: LogIndex(stamp), time: Groups.now)
            let flush = groups.messages.flushCommand(stamp: stamp)
            _ = groups.messages.apply(flush, at: position, into: &effects)
        }
        var listed = try Cut(groups.accounts, groups.messages).manifest.groups
        let (id, flush) = (listed[1].id, listed[1].flush)
        func read(from first: UInt64, to last: HistoryFlush) throws -> BackupManifest {
            listed[1].runs = [Run(RunName(group: id, first: first, last: last), bytes: 99)]
            let manifest = BackupManifest(cluster: "harbor", time: Groups.now, groups: listed)
            return try BackupManifest(decoding: manifest.encoded())
        }
        #expect(throws: BackupFailure.self) { try read(from: 2, to: flush) }
        #expect(throws: BackupFailure.self) {
            try read(from: 1, to: HistoryFlush(lineage: 5, number: 2, stamp: 7))
        }
        let manifest = try read(from: 1, to: flush)
        try manifest.expectContinuation(of: id, at: LogIndex(50), lineage: 5)
        #expect(throws: BackupFailure.otherHistory(id)) {
            try manifest.expectContinuation(of: id, at: LogIndex(99), lineage: 4)
        }
        #expect(throws: BackupFailure.otherHistory(id)) {
            try manifest.expectContinuation(of: id, at: LogIndex(49), lineage: 5)
        }
    }
}

struct RestorePlanTests {
    @Test("each voter's log names its snapshots, whose configurations name its replicas")
    func directories() throws {
        let cut = try Cut()
        let (one, two) = (NodeID(1), NodeID(2))
        var plan = RestorePlan(
            cluster: "harbor",
            groups: [
                GroupPlan(id: ReplicaGroupID(0), kind: .coordination, shard: nil, voters: [one]),
                GroupPlan(
                    id: ReplicaGroupID(1), kind: .membership, shard: nil, voters: [one, two]),
                GroupPlan(id: ReplicaGroupID(100), kind: .messages, shard: nil, voters: [two]),
            ])
        var snapshots: [SnapshotFile] = []
        for (group, state) in zip(cut.manifest.groups, cut.states) {
            snapshots.append(try plan.snapshot(of: group, state: state))
        }
        snapshots.append(try plan.coordinationSnapshot(of: cut.manifest, state: nil))
        // The tree begins at the backup's time, in microseconds since 2020.
        #expect(snapshots.map(\.index.rawValue) == [50, 50, 222_163_200_000_000])
        #expect(snapshots.allSatisfy { $0.format == .third })
        #expect(plan.log(of: NodeID(3)).isEmpty)
        var ids: Set<ClusterID> = []
        for (node, expected) in [(one, [0, 1] as [UInt32]), (two, [1, 100])] {
            let files = plan.log(of: node)
            #expect(files.count == 1)
            let recovery = try WriteAheadLog.recover(
                from: StoredFiles(files),
                identity: LogIdentity(
                    cluster: LogIdentity.hash(ofClusterName: "harbor"), node: node,
                    incarnation: Incarnation(1)), settings: LogStorageSettings(),
                random: SeededRandom(seed: 2))
            #expect(recovery.log.format == .fourth)
            // The origin keeps out the nodes from before the restore.
            #expect(!recovery.log.clusterID.fits(.legacy))
            #expect(recovery.log.clusterID.nonce == nil)
            ids.insert(recovery.log.clusterID)
            #expect(recovery.damage.isEmpty && recovery.groups.keys.map(\.rawValue) == expected)
            for snapshot in snapshots {
                guard let group = recovery.groups[snapshot.group] else { continue }
                #expect(group.snapshot?.file == snapshot.name)
                let configuration = try RaftConfiguration(decoding: snapshot.configuration)
                #expect(configuration.isVoter(RaftMember(node: node, replica: group.replica)))
            }
        }
        #expect(ids.count == 1)
    }
}

struct SavedTreeTests {
    /// A backup whose coordination group has the znode `/settings` at this log index.
    private func backUp(at index: UInt64) throws -> (manifest: BackupManifest, tree: Bytes) {
        var machine = CoordinationMachine(group: ReplicaGroupID(0))
        machine.beginCluster(at: LogIndex(index), tables: [(path: "/settings", data: "blue")])
        let rules = MachineRules(revision: 3, shardsCount: 1)
        let tree: Bytes = CapturedState(
            of: machine, at: LogIndex(index), time: Groups.now, rules: rules
        ).encode()
        let saved = try BackupManifest.Group.coordination(at: LogIndex(index), state: tree)
        let manifest = BackupManifest(
            cluster: "harbor", time: Groups.now, groups: try Cut().manifest.groups,
            coordination: saved)
        return (manifest, tree)
    }

    private func restore(_ manifest: BackupManifest, tree: Bytes?) throws -> SnapshotFile {
        let voters: [NodeID] = [NodeID(1)]
        var plan = RestorePlan(
            cluster: "harbor",
            groups: [
                GroupPlan(id: ReplicaGroupID(0), kind: .coordination, shard: nil, voters: voters),
                GroupPlan(id: ReplicaGroupID(1), kind: .membership, shard: nil, voters: voters),
                GroupPlan(id: ReplicaGroupID(100), kind: .messages, shard: nil, voters: voters),
            ])
        for (group, state) in zip(manifest.groups, try Cut().states) {
            _ = try plan.snapshot(of: group, state: state)
        }
        return try plan.coordinationSnapshot(of: manifest, state: tree)
    }

    @Test("the manifest lists the tree's file, also after a loss")
    func listed() throws {
        let manifest: BackupManifest = try backUp(at: 70).manifest
        let saved = try #require(manifest.coordination)
        #expect(try BackupManifest(decoding: manifest.encoded()) == manifest)
        #expect(manifest.files.contains(saved.stateFile))
        #expect(BackupManifest.isStateFile(saved.stateFile.text))
        #expect(manifest.without([]) == manifest)
    }

    @Test("a restore has the znodes, and its zxids are above those that the old cluster gave out")
    func restored() throws {
        let microseconds: UInt64 = 222_163_200_000_000
        let step: UInt64 = 1 << 32
        for (saved, first) in [(70, microseconds), (microseconds, microseconds + step)] {
            let (manifest, tree) = try backUp(at: saved)
            let snapshot: SnapshotFile = try restore(manifest, tree: tree)
            #expect(snapshot.index == LogIndex(first))
            #expect(try restore(manifest, tree: tree).encode() == snapshot.encode())
            let bytes: Bytes = try #require(snapshot.body.last)
            let machine = try CoordinationMachine(group: ReplicaGroupID(0), restoring: bytes)
            #expect(machine.zxid == Zxid(Int64(first)))
            #expect(try machine.data(at: "/settings", for: []).0 == Bytes("blue"))
        }
    }

    @Test("a missing or damaged tree is refused, and not replaced by an empty one")
    func damaged() throws {
        let (manifest, tree) = try backUp(at: 70)
        #expect(throws: BackupFailure.self) { try restore(manifest, tree: nil) }
        #expect(throws: BackupFailure.self) { try restore(manifest, tree: tree.suffix(from: 1)) }
    }
}

struct ContinuationTests {
    /// A backup of both groups at one log index.
    private func backUp(
        at index: UInt64, _ timelines: [Timeline], over previous: BackupManifest? = nil
    ) throws -> BackupManifest {
        try cut(at: index, timelines, over: previous).manifest
    }

    private func cut(
        at index: UInt64, _ timelines: [Timeline], over previous: BackupManifest? = nil
    ) throws -> (manifest: BackupManifest, check: CutCheck) {
        var rules = MachineRules(version: timelines.isEmpty ? 1 : 2, revision: 3, shardsCount: 1)
        for timeline in timelines { rules.timelines.begin(timeline) }
        let (index, groups) = (LogIndex(index), Groups())
        var check = CutCheck(of: try Groups.layout(), continuing: previous)
        let states = [
            CapturedState(of: groups.accounts, at: index, time: Groups.now, rules: rules),
            CapturedState(of: groups.messages, at: index, time: Groups.now, rules: rules),
        ]
        let listed = try zip(Groups.layout().ids, states).map {
            try check.add($0, at: index, state: $1.encode())
        }
        let manifest = BackupManifest(cluster: "harbor", time: Groups.now, groups: listed)
        return (try BackupManifest(decoding: manifest.encoded()), check)
    }

    private func timeline(_ id: UInt32, _ cause: Timeline.Cause, after index: UInt64) -> Timeline {
        Timeline(
            id: TimelineID(id), cause: cause, era: .first, shared: LogIndex(index), time: Groups.now
        )
    }

    @Test("a restored cluster continues its own backup, and not a later one", arguments: [0, 1])
    func restored(earlierTimelines: Int) throws {
        let before = Array([timeline(7, .creation, after: 0)].prefix(earlierTimelines))
        let (monday, tuesday) = (try backUp(at: 50, before), try backUp(at: 80, before))
        let restored = before + [timeline(8, .restore, after: 50)]
        let wednesday = try backUp(at: 200, restored, over: monday)
        _ = try backUp(at: 300, restored, over: wednesday)
        #expect(throws: BackupFailure.self) { try backUp(at: 200, restored, over: tuesday) }
        let again = before + [timeline(9, .restore, after: 50)]
        #expect(throws: BackupFailure.self) { try backUp(at: 900, again, over: wednesday) }
    }

    /// Both groups at one log index, after flushes with these stamps.
    private func backUp(stamps: [UInt64], over previous: BackupManifest? = nil) throws
        -> BackupManifest
    {
        let rules = MachineRules(
            version: MachineRules.newestVersion(in: .seventh), revision: 3, shardsCount: 1)
        var groups = Groups()
        let position = AppliedPosition(index: LogIndex(50), time: Groups.now, rules: rules)
        for stamp in stamps {
            var effects: [AppliedChange] = []
            let command = groups.messages.flushCommand(stamp: stamp)
            _ = groups.messages.apply(command, at: position, into: &effects)
        }
        var check = CutCheck(of: try Groups.layout(), continuing: previous)
        let states = [
            CapturedState(of: groups.accounts, at: position.index, time: Groups.now, rules: rules),
            CapturedState(of: groups.messages, at: position.index, time: Groups.now, rules: rules),
        ]
        let listed = try zip(Groups.layout().ids, states).map {
            try check.add($0, at: position.index, state: $1.encode())
        }
        return BackupManifest(cluster: "harbor", time: Groups.now, groups: listed)
    }

    @Test("a cluster that went back to copies of its directories continues no later backup")
    func copies() throws {
        let tuesday = try backUp(stamps: [1, 2, 3])
        _ = try backUp(stamps: [1, 2, 3, 4], over: tuesday)
        for stamps: [UInt64] in [[1, 2], [1, 2, 13], [1, 12, 13, 14]] {
            #expect(throws: BackupFailure.self) { try backUp(stamps: stamps, over: tuesday) }
        }
    }

    @Test("a manifest keeps the stamp of a purge, in a version that older programs refuse")
    func purged() throws {
        var groups = try backUp(stamps: [1, 2, 3]).groups
        let name = RunName(
            group: groups[1].id, first: 1, last: groups[1].flush, generation: 3, purgeStamp: 3)
        groups[1].runs = [Run(name, bytes: 99)]
        let manifest = BackupManifest(cluster: "harbor", time: Groups.now, groups: groups)
        #expect(try BackupManifest(decoding: manifest.encoded()) == manifest)
        #expect(manifest.encoded()[8] == 6)
    }

    @Test("a series goes on after a recovery, but not after a restore", arguments: [0, 1])
    func series(earlierTimelines: Int) throws {
        func objection(_ timelines: [Timeline], to backup: BackupManifest) throws -> String? {
            try cut(at: 300, timelines).check.objection(toSeriesOf: backup)
        }
        let before = Array([timeline(7, .creation, after: 0)].prefix(earlierTimelines))
        let restored = before + [timeline(8, .restore, after: 50)]
        let recovery = [timeline(9, .recovery, after: 250)]
        let (real, drill) = (try backUp(at: 50, before), try backUp(at: 200, restored))
        #expect(try objection(before + recovery, to: real) == nil)
        #expect(try objection(restored, to: real) == "the cluster was restored")
        #expect(try objection(restored + recovery, to: real) == "the cluster was restored")
        #expect(try objection(restored + recovery, to: drill) == nil)
        #expect(try objection(before, to: drill)?.contains("another or a longer") == true)
    }

    @Test("an upgraded cluster continues a backup of format 2, and a new one does not")
    func upgraded() throws {
        let old = try backUp(at: 50, [])
        #expect(old.encoded()[8] == 2)
        _ = try backUp(at: 70, [timeline(7, .upgrade, after: 60)], over: old)
        #expect(throws: BackupFailure.self) {
            try backUp(at: 70, [timeline(7, .creation, after: 0)], over: old)
        }
    }

    @Test("a backup of a forgotten timeline is kept")
    func forgotten() throws {
        let many = (1...UInt32(Timelines.keptMaximum) + 1).map {
            timeline($0, .recovery, after: 90)
        }
        for old in [try backUp(at: 50, []), try backUp(at: 50, [many[0]])] {
            #expect(throws: BackupFailure.self) { try backUp(at: 99, many, over: old) }
        }
        _ = try backUp(at: 99, many, over: try backUp(at: 50, Array(many.prefix(2))))
    }

    @Test("two restores make the same snapshots, so that each machine can make its own")
    func machineByMachine() throws {
        let cut = try Cut()
        let voters = [NodeID(1), NodeID(2)]
        let made = try (1...2).map { _ in
            var plan = RestorePlan(
                cluster: "harbor",
                groups: [
                    GroupPlan(
                        id: ReplicaGroupID(0), kind: .coordination, shard: nil, voters: voters),
                    GroupPlan(id: ReplicaGroupID(1), kind: .membership, shard: nil, voters: voters),
                    GroupPlan(id: ReplicaGroupID(100), kind: .messages, shard: nil, voters: voters),
                ])
            let stored = try zip(cut.manifest.groups, cut.states).map {
                try plan.snapshot(of: $0, state: $1).encode()
            }
            let tree = try plan.coordinationSnapshot(of: cut.manifest, state: nil)
            return stored + [tree.encode()]
        }
        #expect(made[0] == made[1])
    }
}
