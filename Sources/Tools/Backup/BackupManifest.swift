public import Base
public import HistoryStorage
public import LogStorage
import Placement
import Replication
import Settings

/// The list of a backup's files. It is written last, so a backup with a manifest is complete.
///
/// magic | version | cluster | time | groups | further fields of each group | `g0` | CRC-32C
///
/// A group's further fields are its attachment parts, its timeline, its partitions and ancestors
/// (except for `g1`), and its lost flushes and parts.
///
/// Restored replicas begin with the lost flushes and parts as holes, so a copy that turns up later
/// still repairs them.
public struct BackupManifest: Hashable, Sendable {
    /// The state of one group, and the history files (runs) and attachment parts that it needs.
    public struct Group: Hashable, Sendable {
        public let id: ReplicaGroupID
        /// The log index at which the state was captured.
        public let index: LogIndex
        /// The group's last flush at that index.
        public let flush: HistoryFlush
        /// XXH64 of the state's file.
        let stateHash: UInt64
        public let stateBytes: Int
        public var runs: [Run] = []
        public internal(set) var parts: [AttachmentPart] = []
        /// The numbers of the flushes whose messages are missing from `runs`, ascending.
        public internal(set) var lostFlushes: [ClosedRange<UInt64>] = []
        /// The attachment parts that the state needs but the backup lacks. They are not among
        /// `parts`.
        public internal(set) var lostParts: [AttachmentPart] = []
        /// The timeline to which the log entry at `index` belongs.
        public internal(set) var timeline = TimelineID.unnamed
        /// Partitions of accounts for a membership group, and of chats for a message group.
        public internal(set) var partitions: PartitionRange = 0..<0
        /// The group's ancestors by splits; nil for a group with which the cluster began.
        public internal(set) var descent: Descent?

        /// The group's id with its partitions.
        var share: GroupShare { GroupShare(id, partitions: partitions) }

        init(_ share: GroupShare, at index: LogIndex, flush: HistoryFlush, state: Bytes) {
            (id, partitions) = (share.group, share.partitions)
            self.index = index
            self.flush = flush
            stateHash = XXH64.hash(state)
            stateBytes = state.count
        }

        /// The history files that the group can read: its own and those of its ancestors.
        public var scope: RunScope { RunScope(of: id, descent: descent) }

        /// The name of the state's file. It contains the hash of the content, so a later backup
        /// never replaces the file with other bytes.
        public var stateFile: FileName {
            FileName(
                made: "\(BackupManifest.statePrefix)\(id.digits)-\(HexDigits.encode(stateHash))")
        }

        /// Checks and decodes the group's saved state. The state machine's own bytes stay encoded.
        ///
        /// - Parameter bytes: the content of `stateFile`.
        func image(in bytes: Bytes) throws(BackupFailure) -> StateImage {
            guard bytes.count == stateBytes else {
                throw .damaged(stateFile, what: "it has \(bytes.count) of \(stateBytes) bytes")
            }
            guard XXH64.hash(bytes) == stateHash else {
                throw .damaged(stateFile, what: "its checksum is wrong")
            }
            do throws(DecodeFailure) {
                return try StateImage(captured: bytes)
            } catch {
                throw .undecodable(stateFile, error)
            }
        }

        func machine<Machine: ReplicatedMachine>(
            _ type: Machine.Type, in image: StateImage
        ) throws(BackupFailure) -> Machine {
            do throws(DecodeFailure) {
                return try Machine(group: id, restoring: image.machine)
            } catch {
                throw .undecodable(stateFile, error)
            }
        }
    }

    public static let file = FileName(made: "manifest")
    private static let statePrefix = "state-"
    private static let magic: UInt64 = 0x0A4B_4142_4B4F_4F52  // "ROOKBAK\n"
    /// Each version adds something: 2 attachment parts, 3 timelines, 4 the successors of splits, 5
    /// lost files, 6 the names of purged history files, which contain a random stamp, and 7 the
    /// coordination group. A manifest is written in the oldest version from 2 on that can express
    /// it, so that the previous release can restore it after a later one has added a version.
    private static let newestVersion: UInt8 = 7

    public let cluster: String
    /// The backup has everything that was acknowledged before this time.
    public let time: WallTime
    /// The membership groups and then the message groups, each kind in the order of its partitions.
    public let groups: [Group]
    /// The state with the znodes; nil in a backup of a format without `znodesInBackups`.
    public let coordination: Group?

    public init(cluster: String, time: WallTime, groups: [Group], coordination: Group? = nil) {
        self.coordination = coordination
        self.cluster = cluster
        self.time = time
        var groups = groups
        if isPlanted(.backupLacksNewestRun) {
            for index in groups.indices { _ = groups[index].runs.popLast() }
        }
        self.groups = groups
    }

    /// Whether `Group.stateFile` can have this name.
    public static func isStateFile(_ name: String) -> Bool {
        let parts = name.dropFirst(statePrefix.count).split(separator: "-")
        return name.hasPrefix(statePrefix) && parts.count == 2 && UInt32(parts[0]) != nil
            && HexDigits.decode(parts[1])?.count == 8
    }

    public var membershipGroups: [Group] { groups.filter { GroupNumbers.storesAccounts($0.id) } }
    public var messageGroups: [Group] { groups.filter { GroupNumbers.storesMessages($0.id) } }

    public var layout: BackupGroups {
        BackupGroups(valid: messageGroups.map(\.share), accounts: membershipGroups.map(\.share))
    }

    /// All history files. A file that several successors share is listed once.
    public var runs: [Run] {
        var seen = Set<Run>()
        return groups.flatMap(\.runs).filter { seen.insert($0).inserted }
    }
    public var parts: [AttachmentPart] { groups.flatMap(\.parts) }
    public var files: [FileName] { contents.map(\.name) }
    public var bytes: Int {
        parts.reduce(statesAndRuns.map(\.bytes).reduce(0, &+)) { $0 &+ $1.range.count }
    }

    /// Returns the saved state of a group, to rebuild that group after it has lost every replica.
    ///
    /// - Parameter partitions: the group's partitions in the running cluster; nil if unknown.
    public func group(
        _ id: ReplicaGroupID, with partitions: PartitionRange?
    ) throws(BackupFailure) -> Group {
        guard let group = groups.first(where: { $0.id == id }) else {
            let isOlder =
                GroupNumbers.isSuccessor(id)
                && (GroupNumbers.storesAccounts(id) ? membershipGroups : messageGroups).contains {
                    $0.id < id && $0.partitions.covers(partitions ?? $0.partitions)
                }
            throw isOlder ? .beforeSplit(id) : .lacksGroup(id)
        }
        guard group.partitions == partitions ?? group.partitions else { throw .lacksGroup(id) }
        return group
    }

    /// Refuses a backup of a cluster with another name. A restore cannot rename a cluster, because
    /// each history file contains the name.
    public func expect(cluster: String) throws(BackupFailure) {
        guard self.cluster.utf8.elementsEqual(cluster.utf8) else {
            throw .otherCluster(found: self.cluster, expected: cluster)
        }
    }

    // MARK: Bytes

    private var version: UInt8 {
        if coordination != nil { return Self.newestVersion }
        if runs.contains(where: { $0.name.purgeStamp != nil }) { return 6 }
        if hasLosses { return 5 }
        if groups.contains(where: { $0.descent != nil }) { return 4 }
        return groups.contains { $0.timeline != .unnamed } ? 3 : 2
    }

    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 4_096)
        writer.write(Self.magic)
        let version = version
        writer.write(version)
        writer.writeCounted(cluster)
        writer.write(time)
        writer.write(list: groups)
        for group in groups {
            writer.write(list: group.parts)
            if version > 2 { writer.write(group.timeline) }
            if version > 3, group.id != GroupNumbers.membership {
                writer.write(group.share, group.descent)
            }
            if version > 4 {
                writer.writeList(group.lostFlushes) { $0.write($1.lowerBound, $1.upperBound) }
                writer.write(list: group.lostParts)
            }
        }
        coordination?.encode(into: &writer)
        writer.write(writer.withUnsafeBytes { CRC32C.checksum(of: $0) })
        return writer.take()
    }

    public init(decoding bytes: Bytes) throws(BackupFailure) {
        let content = bytes.slice(0..<max(0, bytes.count - 4))
        var checksum = ByteWriter()
        checksum.write(CRC32C.checksum(of: content))
        guard bytes.suffix(from: content.count) == checksum.take(), !content.isEmpty else {
            throw .damaged(Self.file, what: "its checksum is wrong")
        }
        var reader = ByteReader(content)
        do throws(DecodeFailure) {
            let (magic, version): (UInt64, UInt8) = (try reader.read(), try reader.read())
            try reader.expect(magic == Self.magic, "another magic number")
            try reader.expect(
                (1...Self.newestVersion).contains(version), "a backup of version \(version)")
            let (cluster, time): (String, WallTime) = (
                try reader.readCountedText(), try reader.read()
            )
            let groups = try Self.readGroups(from: &reader, version: version)
            let coordination: Group? = try Self.readCoordination(from: &reader, version: version)
            self.init(cluster: cluster, time: time, groups: groups, coordination: coordination)
            try reader.expectEnd()
        } catch {
            throw .undecodable(Self.file, error)
        }
        // Each kind of group must cover all partitions, in order. 2^47 milliseconds are over 4,000
        // years, so a larger number is no plausible time.
        let layout = BackupGroups(
            messageGroups.map(\.share), accounts: membershipGroups.map(\.share))
        guard layout?.ids == groups.map(\.id),
            (0..<1 << 47).contains(time.milliseconds)
        else { throw .damaged(Self.file, what: "its groups or its time are not valid") }
    }

    private static func readCoordination(
        from reader: inout ByteReader, version: UInt8
    ) throws(DecodeFailure) -> Group? {
        guard version > 6 else { return nil }
        let group: Group = try Group(from: &reader)
        try reader.expect(
            group.id == GroupNumbers.coordination && group.runs.isEmpty, "the coordination group")
        return group
    }

    private static func readGroups(
        from reader: inout ByteReader, version: UInt8
    ) throws(DecodeFailure) -> [Group] {
        var groups: [Group] = try reader.readList()
        let shardsCount = groups.count { GroupNumbers.storesMessages($0.id) }
        try reader.expect(
            (1...Int(Limits.partitionsCount)).contains(shardsCount), "\(groups.count) groups")
        for index in groups.indices {
            var group = groups[index]
            if version > 1 { group.parts = try reader.readList() }
            if version > 2 { group.timeline = try reader.read() }
            // Before version 4 the partitions are not stored. No group was split then, so they
            // follow from the number of groups.
            group.partitions =
                group.id == GroupNumbers.membership
                ? .allPartitions
                : PartitionMap.balancedShare(of: group.id, shardsCount: shardsCount)
            if version > 3, group.id != GroupNumbers.membership {
                let (share, descent): (GroupShare, Descent?) = try reader.readFields()
                (group.partitions, group.descent) = (share.partitions, descent)
                try reader.expect(
                    share.group == group.id && descent?.share ?? share == share,
                    "the partitions of \(group.id)")
            }
            if version > 4 {
                group.lostFlushes = try reader.readList { (reader) throws(DecodeFailure) in
                    let (first, last): (UInt64, UInt64) = try reader.readFields()
                    try reader.expect(first <= last, "the lost flushes \(first) to \(last)")
                    return first...last
                }
                group.lostParts = try reader.readList()
            }
            let holes = group.runs.holes(through: group.flush, in: group.scope)
            try reader.expect(holes == group.lostFlushes, "the runs of \(group.id)")
            groups[index] = group
        }
        return groups
    }
}

extension BackupManifest.Group: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(id.rawValue)
        writer.write(index)
        writer.write(flush)
        writer.write(stateHash)
        writer.write(UInt64(stateBytes))
        writer.writeList(runs) { writer, run in
            writer.write(run.name)
            writer.write(UInt64(run.bytes))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let id = ReplicaGroupID(try reader.read())
        self.id = id
        index = try reader.read()
        flush = try reader.read()
        stateHash = try reader.read()
        stateBytes = Int(clamping: try reader.read(UInt64.self))
        runs = try reader.readList { (reader) throws(DecodeFailure) in
            Run(try reader.read(), bytes: Int(clamping: try reader.read(UInt64.self)))
        }
        try reader.expect(index > .zero && index.rawValue < 1 << 60, "the log index of \(id)")
    }
}
