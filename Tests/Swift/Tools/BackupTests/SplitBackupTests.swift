import Backup
import Base
import Controller
import Coordination
import HistoryStorage
import LogStorage
import Membership
import MessageWire
import Messages
import Placement
import Replication
import Settings
import Testing
import ZooKeeperWire

/// A cluster of `g1` and one message group with one flush. Each may be split at index 60.
private struct Split {
    static let now = WallTime(milliseconds: 1_800_000_000_000)
    static let parent = GroupShare(ReplicaGroupID(100), partitions: .allPartitions)
    static let halves = [
        GroupShare(ReplicaGroupID(2_000), partitions: 0..<512),
        GroupShare(ReplicaGroupID(2_001), partitions: 512..<1_024),
    ]

    static let firstAccounts = GroupShare(ReplicaGroupID(1), partitions: .allPartitions)
    static let accountHalves = [
        GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
        GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
    ]

    private var messages = MessageMachine(group: parent.group)
    private var rules = MachineRules(version: 2, revision: 3, shardsCount: 1)
    /// In the order of the last manifest's groups.
    private(set) var states: [Bytes] = []

    init(timeline: UInt32 = 7) {
        var effects: [AppliedChange] = []
        let position = AppliedPosition(index: LogIndex(5), time: Self.now)
        _ = messages.apply(messages.flushCommand(stamp: 5), at: position, into: &effects)
        rules.timelines.begin(
            Timeline(
                id: TimelineID(timeline), cause: .creation, era: .first, shared: .zero,
                time: Self.now))
    }

    func run(of group: ReplicaGroupID = parent.group, _ partitions: PartitionRange? = nil) -> Run {
        let name = RunName(group: group, first: 1, last: messages.lastFlush, partitions: partitions)
        return Run(name, bytes: 99)
    }

    /// - Parameter runs: a history file for each share; the parent's file by default.
    mutating func backUp(
        _ shares: [GroupShare], accounts: [GroupShare] = [firstAccounts], at index: UInt64,
        runs: [Run]? = nil,
        over previous: BackupManifest? = nil
    ) throws -> BackupManifest {
        let (index, machine) = (LogIndex(index), MembershipMachine(group: ReplicaGroupID(1)))
        let layout = try #require(BackupGroups(shares, accounts: accounts))
        var check = CutCheck(of: layout, continuing: previous)
        var groups: [BackupManifest.Group] = []
        states = []
        for share in accounts {
            var rules = rules
            let ancestor = Ancestor(Self.firstAccounts, lastIndex: LogIndex(60), lastFlush: .none)
            if share != Self.firstAccounts { rules.descent = Descent(of: share, from: [ancestor]) }
            let part = machine.successor(share)
            let state = CapturedState(of: part, at: index, time: Self.now, rules: rules).encode()
            try previous?.expectContinuation(of: share.group, at: index, lineage: 0)
            groups.append(try check.add(share.group, at: index, state: state))
            states.append(state)
        }
        for (place, share) in shares.enumerated() {
            var rules = rules
            let ancestor = Ancestor(
                Self.parent, lastIndex: LogIndex(60), lastFlush: messages.lastFlush)
            if share != Self.parent { rules.descent = Descent(of: share, from: [ancestor]) }
            let state = CapturedState(of: messages, at: index, time: Self.now, rules: rules)
                .encode()
            try previous?.expectContinuation(of: share.group, at: index, lineage: 5)
            var group = try check.add(share.group, at: index, state: state)
            group.runs = [runs?[place] ?? run()]
            groups.append(group)
            states.append(state)
        }
        let manifest = BackupManifest(cluster: "harbor", time: Self.now, groups: groups)
        return try BackupManifest(decoding: manifest.encoded())
    }
}

struct SplitBackupTests {
    private var cluster = Split()

    @Test("a manifest has the partitions and ancestors of successors, and a shared run once")
    mutating func manifest() throws {
        let old = try cluster.backUp([Split.parent], at: 50)
        #expect(old.encoded()[8] == 3 && old.groups[1].partitions == .allPartitions)
        let manifest = try cluster.backUp(Split.halves, at: 70)
        #expect(manifest.layout == BackupGroups(Split.halves))
        #expect(manifest.groups.map(\.descent?.parent.share) == [nil, Split.parent, Split.parent])
        #expect(manifest.runs == [cluster.run()])
    }

    @Test("a lost group comes only from a backup that has this very group")
    mutating func oneGroup() throws {
        let (lower, other) = (Split.halves[0], ReplicaGroupID(101))
        let before = try cluster.backUp([Split.parent], at: 50)
        let after = try cluster.backUp(Split.halves, at: 70)
        #expect(try after.group(lower.group, with: lower.partitions).runs == [cluster.run()])
        #expect(throws: BackupFailure.beforeSplit(lower.group)) {
            try before.group(lower.group, with: lower.partitions)
        }
        #expect(throws: BackupFailure.lacksGroup(other)) { try before.group(other, with: 0..<512) }
        #expect(throws: BackupFailure.lacksGroup(lower.group)) {
            try after.group(lower.group, with: 0..<256)
        }
    }

    @Test("a successor's run is its ancestor's, and has its partitions")
    mutating func runs() throws {
        let (whole, lower) = (cluster.run(), cluster.run(0..<512))
        #expect(try cluster.backUp(Split.halves, at: 70, runs: [lower, whole]).runs.count == 2)
        for wrong in [[whole, lower], [cluster.run(of: ReplicaGroupID(2_000)), whole]] {
            #expect(throws: BackupFailure.self) {
                try cluster.backUp(Split.halves, at: 70, runs: wrong)
            }
        }
    }

    @Test("successors continue a backup of their parent, unless that is of another history")
    mutating func continuation() throws {
        let before = try cluster.backUp([Split.parent], at: 50)
        let after = try cluster.backUp(Split.halves, at: 70, over: before)
        _ = try cluster.backUp(Split.halves, at: 80, over: after)
        #expect(throws: BackupFailure.otherHistory(Split.parent.group)) {
            try cluster.backUp([Split.parent], at: 90, over: after)
        }
        let beyondTheEnd = try cluster.backUp([Split.parent], at: 61)
        #expect(throws: BackupFailure.otherHistory(Split.halves[0].group)) {
            try cluster.backUp(Split.halves, at: 70, over: beyondTheEnd)
        }
        var other = Split(timeline: 8)
        #expect(throws: BackupFailure.self) { try other.backUp(Split.halves, at: 70, over: before) }
    }

    @Test("membership groups continue a backup of g1, and a manifest has their partitions")
    mutating func accounts() throws {
        let (messages, halves) = ([Split.parent], Split.accountHalves)
        let before = try cluster.backUp(messages, at: 50)
        let after = try cluster.backUp(messages, accounts: halves, at: 70, over: before)
        #expect(after.layout == BackupGroups(messages, accounts: halves))
        #expect(after.layout.ids.map(\.rawValue) == [100_000, 100_001, 100])
        #expect(before.layout.merged(with: after.layout) == after.layout)
        #expect(throws: BackupFailure.otherHistory(Split.firstAccounts.group)) {
            try cluster.backUp(messages, at: 90, over: after)
        }
        let beyondTheEnd = try cluster.backUp(messages, at: 61)
        #expect(throws: BackupFailure.otherHistory(halves[0].group)) {
            try cluster.backUp(messages, accounts: halves, at: 70, over: beyondTheEnd)
        }
        let halfOfFirst = GroupShare(Split.firstAccounts.group, partitions: 0..<512)
        for wrong in [[halves[0]], [halfOfFirst, halves[1]], Split.halves] {
            #expect(BackupGroups(messages, accounts: wrong) == nil)
        }
    }

    @Test("groups must have each partition once, and the newer ones of two nodes count")
    func groups() throws {
        let accounts = GroupShare(ReplicaGroupID(1), partitions: .allPartitions)
        for wrong in [[], [Split.halves[0]], Split.halves.reversed(), [accounts]] {
            #expect(BackupGroups(wrong) == nil)
        }
        let old = try #require(BackupGroups([Split.parent]))
        let new = try #require(BackupGroups(Split.halves))
        #expect(old.merged(with: new) == new && new.merged(with: old) == new)
        #expect(new.ids.map(\.rawValue) == [1, 2_000, 2_001])
    }

    @Test("a restore places the manifest's groups, and writes them into the tree")
    mutating func restore() throws {
        let manifest = try cluster.backUp(Split.halves, accounts: Split.accountHalves, at: 70)
        let (nodes, first) = (
            (1...3).map { NodeDescription(id: NodeID($0), clientURL: "") }, NodeID(1)
        )
        var plan = RestorePlan(
            of: manifest, on: nodes,
            configured: [
                GroupPlan(id: ReplicaGroupID(0), kind: .coordination, shard: nil, voters: [first]),
                GroupPlan(id: ReplicaGroupID(1), kind: .membership, shard: nil, voters: [first]),
                GroupPlan(id: Split.parent.group, kind: .messages, shard: nil, voters: [first]),
            ])
        for (group, state) in zip(manifest.groups, cluster.states) {
            let image = try Self.image(of: try plan.snapshot(of: group, state: state))
            #expect(image.rules.descent == group.descent)
        }
        let image = try Self.image(of: try plan.coordinationSnapshot(of: manifest, state: nil))
        #expect(image.rules.descent == nil && image.rules.shardsCount == 1)
        let tree = try CoordinationMachine(group: ReplicaGroupID(0), restoring: image.machine)
        func data(_ path: ZnodePath) throws -> Bytes {
            try tree.data(at: path, for: []).0 ?? Bytes()
        }
        #expect(
            try PartitionMap(decoding: try data(RookeryPaths.partitions)).shares == Split.halves)
        let accounts = try PartitionMap(decoding: try data(RookeryPaths.accounts))
        #expect(accounts.shares == Split.accountHalves)
        let names = try tree.children(at: RookeryPaths.groups, for: []).names
        #expect(names.compactMap(\.text).sorted() == ["0", "100000", "100001", "2000", "2001"])
        var used = Set<NodeID>()
        for share in Split.accountHalves + Split.halves {
            let assignment = try GroupAssignment(
                decoding: try data(RookeryPaths.group(share.group)))
            #expect(assignment.partitions == share.partitions && assignment.parent == nil)
            #expect(
                assignment.voters.count == 1 && assignment.voters == plan.voters(of: share.group))
            used.formUnion(assignment.voters)
        }
        #expect(used.count == nodes.count)
    }

    private static func image(of snapshot: SnapshotFile) throws -> StateImage {
        var writer = ByteWriter()
        for piece in snapshot.body { writer.writeRaw(piece) }
        writer.write(writer.withUnsafeBytes { CRC32C.checksum(of: $0) })
        return try StateImage(captured: writer.take())
    }
}
