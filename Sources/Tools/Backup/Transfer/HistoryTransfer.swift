import AdminWire
import Base
import HistoryStorage
import LogStorage

/// Copies history files (runs) and attachment parts from the nodes to a backup's folder or bucket,
/// the target. Before that, each leader has captured its replica group's state for the backup.
/// These states decide which files are needed. Each file comes from an intact copy.
struct HistoryTransfer {
    private let target: any BackupTarget
    /// The history files of the target's earlier backup.
    private let earlier: [Run]
    /// The history files that are known to be intact in the target.
    private var present: Set<Run> = []
    /// A sentence for each file that the last `copy` could not get.
    private var missing: [String] = []

    /// For each captured group, what decides whether a history file belongs to the group's history.
    /// After a restore or a recovery, a group makes some flushes again with other messages, and the
    /// older files with those numbers must not be used.
    var known: [KnownHistory] = []
    private(set) var copiedRuns: [Run] = []
    /// The history files that only the target had intact during the last `copy`.
    private(set) var rescuedRuns: [Run] = []

    init(to target: any BackupTarget) {
        self.target = target
        earlier = target.previous?.runs ?? []
    }

    /// Copies the files, and records in `groups` which history files each group has and which files
    /// are lost. Returns a sentence for each file that it could not get.
    mutating func copy(
        for groups: inout [BackupManifest.Group], from sources: [BackupSession.Source],
        usesBucket: Bool, acceptsLoss: Bool, in session: inout BackupSession
    ) throws -> [String] {
        (missing, rescuedRuns) = ([], [])
        for (place, source) in sources.enumerated() where groups[place].flush.number > 0 {
            let runs = try copyRuns(of: groups[place], from: source, in: &session)
            groups[place].runs = runs
            var parts = PartTransfer(
                from: source.node, to: target, usesBucket: usesBucket, acceptsLoss: acceptsLoss)
            missing += try parts.copy(groups[place].parts, in: &session)
            groups[place] = groups[place].without(Set(parts.lostFiles))
        }
        return missing
    }

    // MARK: History files

    /// Copies a group's history files. Merges and repairs replace files meanwhile, so after each
    /// failure it asks the nodes for their lists again.
    private mutating func copyRuns(
        of group: BackupManifest.Group, from source: BackupSession.Source,
        in session: inout BackupSession
    ) throws -> [Run] {
        guard let history = known.first(where: { $0.scope.group == group.id }) else {
            unreachable("the state of \(group.id) was not read")
        }
        var choice = RunChoice(of: history, earlier: earlier)
        var deadline: Instant?
        while true {
            try list(into: &choice, from: source, in: &session)
            let pieces = choice.pieces
            var (runs, gaps) = ([Run](), [ClosedRange<UInt64>]())
            for piece in pieces {
                switch piece {
                case .run(let run): runs.append(run)
                case .gap(let flushes): gaps.append(flushes)
                }
            }
            if let (run, reason) = try obtain(runs, first: source.node, in: &session) {
                choice.giveUp(run, because: reason)
                continue
            }
            // A gap is a range of flushes without a file. If no node lists a file for it, wait,
            // because the nodes may still be writing that file.
            let end = deadline ?? session.environment.now.monotonic + BackupSession.waitMaximum
            deadline = end
            guard gaps.contains(where: { choice.failures(in: $0).isEmpty }), !session.hasLostNode,
                !session.hasLostGroup, session.environment.now.monotonic < end
            else {
                try Self.expectLoss(of: gaps, in: group.id, &session)
                rescuedRuns += runs.filter { choice.holder(of: $0) == .folder }
                missing += Self.describe(gaps, of: group.id, choice, session)
                return runs
            }
            try session.environment.pause(.milliseconds(50))
        }
    }

    /// Checks that the missing flushes are really lost. Throws if a node has one in memory, and has
    /// yet to write its file. The backup cannot always get such a file: only the node that has
    /// captured the group serves it from memory.
    private static func expectLoss(
        of gaps: [ClosedRange<UInt64>], in group: ReplicaGroupID, _ session: inout BackupSession
    ) throws {
        // After the loss of a node or a group, the groups are captured again anyway.
        guard !gaps.isEmpty, !session.hasLostNode, !session.hasLostGroup else { return }
        let nodes = try session.nodes(yetToWrite: gaps, of: group).map { "\($0)" }
        guard !nodes.isEmpty else { return }
        throw TransferFailure(
            "messages of \(group) wait in the memory of \(nodes.joined(separator: ", ")) for a disk"
                + " that is full or hangs. They are not lost, so --accept-loss does not leave them"
                + " out.\nNo backup was made. Free space or repair the disk, as \"clusterctl"
                + " problems\" says. Then run the command again: it keeps what it has copied.")
    }

    /// Asks each node which history files it has of the group, and adds them to `choice`.
    private func list(
        into choice: inout RunChoice, from source: BackupSession.Source,
        in session: inout BackupSession
    ) throws {
        for node in session.nodes {
            // Skip a node that gives no list, for example because it has left the backup.
            guard
                case .success(let body?) = try session.ask(.allRuns(source.capture.group), of: node)
            else { continue }
            let holder: RunChoice.Holder = node == source.node ? .source : .otherNode
            let status = try target.files.access { try BackupStatus.decode(body) }
            try session.record(status, of: node)
            for file in status.runs {
                guard let name = FileName(file.name).flatMap(RunName.init) else {
                    throw TransferFailure("\(node) lists an invalid history file, \"\(file.name)\"")
                }
                // A node's damaged copy is useless, so only the target (`folder`) may have it
                // intact.
                choice.add(Run(name, bytes: file.bytes), at: file.isDamaged ? .folder : holder)
            }
        }
    }

    private static func describe(
        _ gaps: [ClosedRange<UInt64>], of group: ReplicaGroupID, _ choice: RunChoice,
        _ session: BackupSession
    ) -> [String] {
        let sentences = gaps.flatMap { gap -> [String] in
            let failures = choice.failures(in: gap)
            guard failures.isEmpty else {
                return failures.map { run, reason in
                    "cannot copy \(run.name), without which older messages of the chats in"
                        + " \(group) cannot be read: \(reason)"
                }
            }
            return [
                "cannot copy the files history-… of the flushes \(gap.lowerBound) to"
                    + " \(gap.upperBound), without which older messages of the chats in \(group)"
                    + " cannot be read: \(session.explanation(["no node lists them"]))"
            ]
        }
        return Set(sentences).sorted()
    }

    /// Returns the first history file that cannot be obtained, and why; nil if all are in the
    /// target.
    private mutating func obtain(
        _ runs: [Run], first: NodeID, in session: inout BackupSession
    ) throws -> (Run, String)? {
        for run in runs where !present.contains(run) {
            if let reason = try obtain(run, first: first, in: &session) { return (run, reason) }
            present.insert(run)
        }
        return nil
    }

    /// Keeps the target's copy if it is intact, and otherwise tries all nodes, whose copies have
    /// the same bytes. Returns why that failed; nil if the file is in the target.
    private mutating func obtain(
        _ run: Run, first: NodeID, in session: inout BackupSession
    ) throws -> String? {
        // Tell the nodes that the backup still runs.
        try session.keep()
        guard !target.has(run) else { return nil }
        var reasons: [String] = []
        for node in session.nodes(beginningWith: first) {
            guard let reason = try copy(run, from: node, in: &session) else {
                try target.store(BackupFile(run))
                copiedRuns.append(run)
                return nil
            }
            reasons.append("\(node): \(reason)")
        }
        return session.explanation(reasons)
    }

    /// Copies a history file from one node, and checks it. Returns why that failed; nil on success.
    private func copy(
        _ run: Run, from node: NodeID, in session: inout BackupSession
    ) throws -> String? {
        let (files, name) = (target.files, run.name.file.text)
        guard let unfinished = FileName(name + BackupFolder.unfinishedSuffix) else {
            unreachable("the name \(name) is too long")
        }
        var (offset, reason): (Int, String?) = (0, nil)
        try files.disk.write(unfinished.text) {
            guard offset < run.bytes else { return nil }
            try target.advance()
            switch try session.read(.run(name, offset: offset), from: node) {
            case .success(let piece):
                offset += BackupRequest.pieceBytes
                return piece
            case .failure(let failure):
                reason = "\(failure)"
                return nil
            }
        }
        if let reason = reason ?? files.damage(of: run, in: unfinished) { return reason }
        try files.disk.rename(unfinished.text, to: name)
        return nil
    }
}

extension BackupSession {
    func nodes(beginningWith first: NodeID) -> [NodeID] {
        nodes.filter { $0 == first } + nodes.filter { $0 != first }
    }

    /// Joins the reasons why a file could not be copied, and names the nodes that could not be
    /// asked.
    func explanation(_ reasons: [String]) -> String {
        (reasons + absentNodes.map { "\($0) takes no part in the backup" }).joined(separator: "; ")
    }
}
