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
import Replication

/// The end of a run with `busyBackups`. The operator makes two backups while users send files, one
/// of them while all disks are full, and restores each. These backups use only the nodes' admin
/// routes, as `clusterctl` does, and never look at a disk.
///
/// - *BackupsAreWhole*: the nodes supply all history files and attachment parts of the states that
///   they have captured. The restored cluster has each message that was acknowledged before the
///   backup began, and each file that one of its messages uses.
extension Rewind {
    /// Shorter than the time for which nodes may hold changes back during a backup. A call that
    /// they hold is given up, so that the backup can go on.
    private static let userTimeout: Int64 = 300 * Nanoseconds.millisecond

    mutating func restoreBusyBackups() throws(Violation) {
        cluster.isRestored = true
        try live(steps: 0)
        for _ in 0..<5 { chats.append(try createChat()) }
        for round in 0..<2 as Range<UInt64> {
            for _ in 0..<3 { try writeWithFile() }
            if (world.seed &+ round).isMultiple(of: 2) { try fillDisks() }
            let backup: SimulatedBackup = try backUpBesideUploads()
            limitDisks(to: nil)
            try putBack(backup)
            try startAll()
            // Waits until the nodes have deleted the uploads that they take for unused.
            pass(nanoseconds: FilesAreWhole.unusedLifetime.nanoseconds)
            for person in people.indices { people[person] = try logIn(people[person].name) }
            try expectWholeBackup()
        }
    }

    /// Fills all disks, as a program would that also takes any space that the nodes free. Users
    /// then write until a flush has no history file on any disk. If the nodes reject writes before
    /// that, they get space again and the attempt starts over.
    private mutating func fillDisks() throws(Violation) {
        for _ in 0..<5 {
            limitDisks(to: nil)
            try settle()
            try writeWithFile()
            cluster.recordLine("all disks are full")
            limitDisks(to: 1)
            for _ in 0..<8 { try writeWithFile() }
            let flushes: [HistoryFlush] = cluster.growth.messageGroups.compactMap { group in
                cluster.leaders(of: group).first.flatMap {
                    cluster.nodes[$0.node].process.first?.captured(group)?.flush
                }
            }
            if flushes.contains(where: isUnwritten) { return }
        }
    }

    private func isUnwritten(_ flush: HistoryFlush) -> Bool {
        let runs = cluster.nodes.indices.flatMap(cluster.history).compactMap(RunName.init)
        return flush.number > 0
            && !runs.contains {
                $0.last.lineage == flush.lineage && $0.flushes.contains(flush.number)
            }
    }

    private mutating func limitDisks(to bytes: Int?) {
        for node in cluster.nodes.indices {
            cluster.nodes[node].capacityBytes = bytes
            cluster.measureDisk(node)
        }
    }

    private mutating func expectWholeBackup() throws(Violation) {
        cluster.tally.count("BackupsAreWhole", messages.count)
        for message in messages where !(try isThere(message)) {
            throw Violation("BackupsAreWhole", "\(message.seq) of \(message.chat) is missing")
        }
        for chat in chats {
            let response = try call(Request(.readWhole(chat)), as: people[1])
            for entry in try decode(response, EntryPage.init(decoding:)).entries {
                for file in entry.attachments {
                    cluster.tally.count("BackupsAreWhole")
                    let download = try call(Request(.attachment(file)), as: people[1])
                    guard download.status != 200 || download.body != uploads[file] else { continue }
                    throw Violation(
                        "BackupsAreWhole",
                        "\(entry.seq) of \(chat) uses \(file), which gets \(download.status)")
                }
            }
        }
    }

    // MARK: Users

    /// One attempt of the first person; nil unless it succeeds. A full disk may refuse it.
    private mutating func tryOnce(_ request: Request) -> HTTPResponse? {
        let call = (request.with(people[0].session.token), chooseNode())
        let response: HTTPResponse? = world.attempt([call], within: Self.userTimeout)[0]
        return response.flatMap { $0.status < 300 ? $0 : nil }
    }

    /// Returns the file's id; nil if the upload has failed.
    private mutating func upload() throws(Violation) -> String? {
        let content = Bytes((0...random.below(400)).map { _ in UInt8(random.below(256)) })
        guard let created = tryOnce(ColdFiles.creation(ofBytes: content.count)) else { return nil }
        let file: String = try decode(created, UploadAnswer.init(decoding:)).attachment
        uploads[file] = content
        return tryOnce(Request(.putChunk(of: file, at: 0), body: content)).map { _ in file }
    }

    private mutating func post(_ text: Bytes, with file: String?, to chat: ChatID) -> Request {
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        var draft = MessageDraft(clientID: id, text: text)
        if let file { draft.attachments = [file] }
        return Request(.post(draft, to: chat, send: 0))
    }

    private mutating func writeWithFile() throws(Violation) {
        let (chat, text) = (random.choice(of: chats), newText)
        guard let response = tryOnce(post(text, with: try upload(), to: chat)) else { return }
        let seq: SequenceNumber = try decode(response, SendReceipt.init(decoding:)).seq
        messages.append(Message(chat: chat, seq: seq, text: text))
    }

    // MARK: The operator

    private mutating func backUpBesideUploads() throws(Violation) -> SimulatedBackup {
        let layout: BackupGroups = try currentLayout()
        for _ in 0..<10 {
            guard let captures = try captureBesideUploads(layout) else {
                pass(seconds: 1)
                continue
            }
            let bare: SimulatedBackup = try backup(of: layout, from: captures)
            var (groups, files) = (bare.manifest.groups, SortedMap<FileName, Bytes>())
            for (place, group) in groups.enumerated() {
                if isUnwritten(group.flush) { cluster.count(.unwrittenRuns) }
                let runs: [Run] = try listRuns(of: group)
                groups[place].runs = runs
                for file in runs.map(\.name.file) + group.parts.map(\.file) {
                    let step = { BackupRequest.Step.run(file.text, offset: $0) }
                    files[file] = try copy(file.text, from: cluster.members, step)
                }
            }
            try askAll(.end)
            let manifest = BackupManifest(
                cluster: bare.manifest.cluster, time: bare.manifest.time, groups: groups,
                coordination: bare.manifest.coordination)
            return SimulatedBackup(
                manifest: manifest, states: bare.states, files: files, tree: bare.tree)
        }
        throw Violation("BackupsOpen", "ten captures have failed:" + cluster.unfinished)
    }

    /// Captures all groups for a backup. The nodes get the request at different times, as after
    /// lost packets. In between, a user sends an older file and a new one to all chats.
    ///
    /// - Returns: nil if a group had no leader, or if the nodes may have stopped holding changes
    ///   back before the last capture.
    private mutating func captureBesideUploads(_ layout: BackupGroups) throws(Violation)
        -> SortedMap<ReplicaGroupID, Capture>?
    {
        var older: [String?] = []
        for _ in cluster.members { older.append(try upload()) }
        let holdEnds: WorldTime = cluster.now.advanced(by: BackupRequest.holdMaximum.nanoseconds)
        try askAll(.begin)
        for (node, file) in zip(random.shuffled(cluster.members), older) {
            _ = try status(after: .captureMessages, at: node)
            for file in [file, try upload()].compactMap(\.self) {
                for chat in chats {
                    send(post("a file", with: file, to: chat).with(people[0].session.token))
                }
                cluster.count(.filesSentInBackups)
            }
            pass(nanoseconds: random.within(1...Self.userTimeout))
        }
        var sources: [(node: Int, capture: BackupStatus.Capture)] = []
        for node in cluster.members {
            sources += try status(after: .captureAccounts, at: node).captures.map { (node, $0) }
        }
        guard cluster.now < holdEnds else { return nil }
        try askAll(.keep)
        for node in cluster.members {
            sources += try status(after: .captureCoordination, at: node).captures
                .filter { $0.group == GroupNumbers.coordination }.map { (node, $0) }
        }
        var captures = SortedMap<ReplicaGroupID, Capture>()
        for id in layout.ids + [GroupNumbers.coordination] {
            let found = sources.filter { $0.capture.group == id }
            guard let (node, capture) = found.max(by: { $0.capture.index < $1.capture.index })
            else { return nil }
            let state = try copy("the state of \(id)", from: [node]) { .state(id, offset: $0) }
            captures[id] = Capture(index: capture.index, state: state, runs: [], files: SortedMap())
        }
        return captures
    }

    /// Chooses history files that cover all flushes of the group without a gap. Of the files that
    /// the nodes name, it prefers the longest.
    private mutating func listRuns(of group: BackupManifest.Group) throws(Violation) -> [Run] {
        var reached: UInt64 = 0
        for _ in 0..<20 {
            var named: [Run] = []
            for node in cluster.members {
                for file in try status(after: .allRuns(group.id), at: node).runs {
                    guard let name = FileName(file.name).flatMap(RunName.init) else {
                        throw Violation("AnswersAreWellFormed", "\(file.name) is called a run")
                    }
                    if name.last.number <= group.flush.number {
                        named.append(Run(name, bytes: file.bytes))
                    }
                }
            }
            named.sort { $0.name.last.number > $1.name.last.number }
            var runs: [Run] = []
            reached = 0
            while let run = named.first(where: { $0.name.first == reached + 1 }) {
                runs.append(run)
                reached = run.name.last.number
            }
            if reached == group.flush.number { return runs }
            pass(nanoseconds: 500 * Nanoseconds.millisecond)
        }
        throw Violation(
            "BackupsAreWhole",
            "\(group.id) is at flush \(group.flush.number), but no node has \(reached + 1)")
    }

    /// All pieces of a state or a file, from the first node that supplies them.
    private mutating func copy(
        _ name: String, from nodes: [Int], _ piece: (_ offset: Int) -> BackupRequest.Step
    ) throws(Violation) -> Bytes {
        for node in nodes {
            var copied = ByteWriter()
            for _ in 0..<200 {
                guard let response = ask(piece(copied.count), of: node), response.status < 300
                else { break }
                guard response.status != BackupRequest.laterStatus else {
                    pass(nanoseconds: 50 * Nanoseconds.millisecond)
                    continue
                }
                copied.writeRaw(response.body)
                if response.body.count < BackupRequest.pieceBytes { return copied.take() }
            }
        }
        throw Violation("BackupsAreWhole", "no node supplies \(name)")
    }

    private mutating func status(after step: BackupRequest.Step, at node: Int) throws(Violation)
        -> BackupStatus
    {
        let response: HTTPResponse? = ask(step, of: node)
        do throws(AdminFailure) {
            return try BackupStatus.decode(response?.body ?? Bytes())
        } catch {
            throw Violation(
                "BackupsOpen",
                "n\(node + 1) answers \(step) with \(response?.status ?? 0): \(error)")
        }
    }

    private mutating func ask(_ step: BackupRequest.Step, of node: Int) -> HTTPResponse? {
        attempt([(Request(AdminRoutes.backup(BackupRequest(step, of: Self.backupNumber))), node)])[
            0]
    }
}
