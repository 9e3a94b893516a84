import AdminWire
import Backup
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import HistoryStorage
import LogStorage
import Placement

/// The end of a run with `suppliedRuns`, in which an operator supplies the wrong history files.
///
/// A restore uses flush numbers again. Suppose that Monday's backup ends at flush 3, and Tuesday's
/// has a history file of the flushes 1 to 8. Restoring Monday's backup abandons Tuesday's history,
/// and that file contradicts the new flushes 4 to 8.
///
/// The restored cluster lacks a history file. The operator first supplies Tuesday's files and then
/// the right ones, and nodes restart. At last each copy of one file gets a different bad block.
///
/// - *NoMessageIsReplaced*: a position shows its acknowledged message, or the request fails while
///   the file is lost. No replica reads a file of the abandoned history. A node may ignore such a
///   file, or refuse to start until the operator takes it away.
/// - *DamageIsRepaired*: the right files end the loss, and damaged copies repair each other if each
///   block is intact in one of them.
extension Rewind {
    private static let group: ReplicaGroupID = GroupNumbers.messages(of: ShardID(0))

    mutating func supplyRuns() throws(Violation) {
        cluster.isRestored = true
        try live(steps: 0)
        for _ in 0..<2 { chats.append(try createChat()) }
        try write(untilFlush: lastFlush + 2)
        let (saved, monday) = (messages, try backUp())
        let fork: UInt64 = monday.manifest.messageGroups[0].flush.number
        try write(untilFlush: fork + UInt64(2 + random.below(10)))
        let tuesday: SavedBackup = try backUp()
        let abandoned: [RunName] = tuesday.manifest.runs.map(\.name).filter {
            $0.last.number > fork
        }
        cluster.runs.abandoned = abandoned.map(\.file)
        messages = saved
        // The kind of loss follows from the seed's number, so that two consecutive seeds try both.
        let (rightful, lost) =
            world.seed.isMultiple(of: 2)
            ? try restoreWithLoss(monday)
            : try loseRun(afterRestoring: monday, in: random.choice(of: abandoned))
        let suppliesAll: Bool = random.chance(0.5)
        let wrong = abandoned.filter { suppliesAll || $0.flushes.overlaps(lost) }
        try supply(wrong.isEmpty ? abandoned : wrong, from: tuesday)
        put(rightful.manifest.runs.map(\.name).filter { $0.flushes.overlaps(lost) }, from: rightful)
        try awaitRepair("the supplied runs are not used")
        stop(Array(cluster.nodes.indices))
        try startAll()
        try expectMessages(mayFail: false)
        for _ in 0..<8 {
            if try damageDifferentBlocks() { return }
            for chat in chats { try write(to: chat) }
            pass(seconds: 2)
        }
    }

    /// The number of the newest flush that any replica has in a history file.
    private var lastFlush: UInt64 {
        cluster.nodes.flatMap { $0.process.first?.runs(of: Self.group) ?? [] }
            .map(\.name.last.number).max() ?? 0
    }

    private mutating func write(untilFlush flush: UInt64) throws(Violation) {
        for _ in 0..<200 where lastFlush < flush { try write(to: random.choice(of: chats)) }
    }

    // MARK: Losses

    /// Restores the backup without one history file, as `restore --accept-loss` does. Returns a
    /// backup that has the lost flushes, and their numbers.
    private mutating func restoreWithLoss(_ backup: SavedBackup) throws(Violation)
        -> (SavedBackup, ClosedRange<UInt64>)
    {
        // Loses one of the newest files, because Tuesday's backup may have merged these into a
        // larger one.
        let lost: RunName = random.choice(of: Array(backup.manifest.runs.suffix(2))).name
        cluster.recordLine("the restore lacks \(lost)")
        var rest: SavedBackup = backup
        rest.manifest = backup.manifest.without([lost.file])
        try putBack(rest)
        try startWithLoss()
        return (backup, lost.flushes)
    }

    /// Restores the backup, writes on, and makes a new backup. Then deletes each history file that
    /// has the last flush number of `abandoned`. No file is then left whose stamp would show that
    /// `abandoned` belongs to another history.
    private mutating func loseRun(afterRestoring backup: SavedBackup, in abandoned: RunName)
        throws(Violation) -> (SavedBackup, ClosedRange<UInt64>)
    {
        try putBack(backup)
        try startWithLoss()
        let flush: UInt64 = abandoned.last.number
        try write(untilFlush: flush + UInt64(1 + random.below(4)))
        let wednesday: SavedBackup = try backUp()
        let saved: UInt64 = wednesday.manifest.messageGroups[0].flush.number
        var lost: ClosedRange<UInt64> = flush...flush
        stop(Array(cluster.nodes.indices))
        for node in cluster.nodes.indices {
            for run in cluster.history(on: node).compactMap(RunName.init)
            where run.flushes.contains(flush) && run.last.number <= saved {
                cluster.recordLine("n\(node + 1): \(run) is lost")
                cluster.nodes[node].disk.perform(.remove(run.file))
                lost = min(lost.lowerBound, run.first)...max(lost.upperBound, run.last.number)
            }
            cluster.nodes[node].disk.perform(.synchronizeDirectory)
        }
        try startWithLoss()
        return (wednesday, lost)
    }

    /// Starts all nodes. Unlike `startAll`, it does not wait for lost history files.
    private mutating func startWithLoss() throws(Violation) {
        for node in cluster.nodes.indices { start(node, after: 1) }
        pass(seconds: 5)
        people[0] = try logIn(people[0].name)
    }

    // MARK: Supplies

    /// Supplies these history files to one node, before or after the cluster has used their flush
    /// numbers again. A node may restart in between, and the node with the files restarts at last.
    private mutating func supply(_ runs: [RunName], from backup: SavedBackup) throws(Violation) {
        let end: UInt64 = (runs.map(\.last.number).max() ?? 0) + UInt64(1 + random.below(8))
        if random.chance(0.5) { try write(untilFlush: end) }
        let node: Int = put(runs, from: backup)
        cluster.tally.count(.abandonedRunsSupplied, runs.count)
        // A node looks for supplied files every 5 s.
        pass(seconds: random.choice(of: [0, 7]))
        if random.chance(0.5) { try restart(random.choice(of: cluster.members)) }
        try write(untilFlush: end)
        try restart(node)
    }

    /// Puts the history files into the data directory of one voter, and returns that node.
    @discardableResult
    private mutating func put(_ runs: [RunName], from backup: SavedBackup) -> Int {
        let node: Int = random.choice(of: cluster.members)
        for run in runs where cluster.nodes[node].disk.byteCount(of: run.file) == 0 {
            cluster.recordLine("the operator puts \(run) on n\(node + 1)")
            cluster.nodes[node].disk.save(backup[run.file] ?? Bytes(), as: run.file)
        }
        return node
    }

    private mutating func restart(_ node: Int) throws(Violation) {
        cluster.end(node, by: random.chance(0.5) ? .kill : .powerLoss)
        pass(seconds: 6)
        try expectMessages(mayFail: true)
    }

    // MARK: Bad blocks

    /// Damages a different block in each node's copy of one history file. A block has the entries
    /// of one chat, so each node gets a flipped bit in a text of a different chat. Returns false if
    /// no file has texts of that many chats.
    private mutating func damageDifferentBlocks() throws(Violation) -> Bool {
        let nodes: [Int] = cluster.members
        let disks = nodes.map { cluster.nodes[$0].disk.contents { RunName($0) != nil } }
        for run in cluster.nodes[nodes[0]].process.first?.runs(of: Self.group) ?? [] {
            let file: FileName = run.name.file
            guard let intact = disks[0][file], disks.allSatisfy({ $0[file] != nil }) else {
                continue
            }
            let bytes: [UInt8] = intact.array
            let offsets: [Int] = chats.compactMap { chat in
                messages.lazy.filter { $0.chat == chat }
                    .compactMap { bytes.firstRange(of: $0.text.array)?.lowerBound }.first
            }
            guard offsets.count >= nodes.count else { continue }
            for (node, offset) in zip(nodes, offsets) {
                cluster.recordLine("n\(node + 1): a bit flips at \(offset) of \(file)")
                cluster.nodes[node].disk.flipBit(in: file, at: offset)
                cluster.sendAdminRequest(AdminRoutes.scrub(), to: node)
            }
            cluster.count(.differentBlocksDamaged)
            // Compares hashes, because `hasAllRuns` does not notice damage that no node has read
            // yet.
            try wait(seconds: 30) { caller in
                let isWhole = nodes.allSatisfy {
                    [nil, XXH64.hash(intact)].contains(caller.cluster.hash(of: file, on: $0))
                }
                return isWhole ? nil : Violation("DamageIsRepaired", "\(file) has bad blocks")
            }
            try awaitRepair("\(file) is gone")
            return true
        }
        return false
    }

    // MARK: Checks

    private mutating func awaitRepair(_ complaint: String) throws(Violation) {
        cluster.tally.count("DamageIsRepaired")
        try wait(seconds: 30) {
            $0.cluster.isSound ? nil : Violation("DamageIsRepaired", complaint)
        }
        try expectMessages(mayFail: false)
    }

    /// Checks *NoMessageIsReplaced*.
    ///
    /// - Parameter mayFail: whether a history file is still lost, so that a read may fail.
    private mutating func expectMessages(mayFail: Bool) throws(Violation) {
        let requests: [Request] = messages.map {
            Request(.messages($0.chat, .after(SequenceNumber($0.seq.rawValue - 1)), limit: 1))
                .with(people[0].session.token)
        }
        let responses: [HTTPResponse?] = attempt(requests.map { ($0, chooseNode()) })
        for (place, message) in messages.enumerated() {
            let first: HTTPResponse? = responses[place].flatMap { $0.isDefinite ? $0 : nil }
            if first == nil, mayFail { continue }
            let response: HTTPResponse = if let first { first } else { try call(requests[place]) }
            let entry = try decode(response, EntryPage.init(decoding:)).entries.first
            cluster.tally.count("NoMessageIsReplaced")
            guard entry?.seq != message.seq || entry?.text != message.text else { continue }
            throw Violation("NoMessageIsReplaced", "\(message.seq) of \(message.chat) has changed")
        }
        // Looks at all replicas, because clients would notice a follower's wrong file only once it
        // leads, or passes the file on.
        for node in cluster.nodes {
            let read: [FileName] = node.process.first?.runs(of: Self.group).map(\.name.file) ?? []
            guard let file = read.first(where: cluster.runs.abandoned.contains) else { continue }
            throw Violation("NoMessageIsReplaced", "n\(node.index + 1) reads the abandoned \(file)")
        }
    }
}

extension SimulatedCluster {
    /// What the operator does if a node refuses to start because of a history file. Returns false
    /// if the node has no file of an abandoned history.
    mutating func takeAwayAbandonedRuns(from node: Int) -> Bool {
        let files: [FileName] = history(on: node).filter(runs.abandoned.contains)
        for file in files {
            recordLine("the operator takes \(file) away from n\(node + 1)")
            nodes[node].disk.perform(.remove(file))
            nodes[node].disk.perform(.synchronizeDirectory)
        }
        return !files.isEmpty
    }
}
