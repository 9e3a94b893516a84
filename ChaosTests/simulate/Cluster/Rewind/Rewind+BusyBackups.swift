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
/// of them while all disks are full, and restores each. Then commands are interrupted, and files
/// are damaged.
///
/// - *BackupsAreWhole*: the nodes supply all history files and attachment parts of the states that
///   they have captured. The restored cluster has each message that was acknowledged before the
///   backup began, and each file that one of its messages uses.
/// - *BackupsOpen*: A backup succeeds unless faults prevent it, and passes `restore --check`.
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
            let backup: SavedBackup = try backUpBesideUploads()
            limitDisks(to: nil)
            try putBack(backup)
            try expectWholeBackup()
        }
        let bucket = VirtualStore()
        try extendSeries(in: bucket, restoresCount: 0)
        let backup: SavedBackup = try interruptBackups(of: try backUp())
        try expectErasure(after: backup)
        let later: SavedBackup = try backUp()
        try damageFolder(of: later)
        try interruptRestore(of: backup)
        try expectWholeBackup()
        try expectRefusal(into: VirtualFolder("later", later.disk), naming: "history")
        try extendSeries(in: bucket, restoresCount: 1)
        try damageCluster()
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
            if hasUnwrittenFlush() { return }
        }
    }

    private mutating func hasUnwrittenFlush() -> Bool {
        let flushes: [HistoryFlush] = cluster.growth.messageGroups.compactMap { group in
            cluster.leaders(of: group).first.flatMap {
                cluster.nodes[$0.node].process.first?.captured(group)?.flush
            }
        }
        return flushes.contains(where: isUnwritten)
    }

    private func isUnwritten(_ flush: HistoryFlush) -> Bool {
        let runs = cluster.nodes.indices.flatMap(cluster.history).compactMap(RunName.init)
        return flush.number > 0
            && !runs.contains {
                $0.last.lineage == flush.lineage && $0.flushes.contains(flush.number)
            }
    }

    mutating func limitDisks(to bytes: Int?) {
        for node in cluster.nodes.indices {
            cluster.nodes[node].capacityBytes = bytes
            cluster.measureDisk(node)
        }
    }

    /// Starts the restored nodes, and checks *BackupsAreWhole*.
    private mutating func expectWholeBackup() throws(Violation) {
        try startAll()
        // Waits until the nodes have deleted the uploads that they take for unused.
        pass(nanoseconds: FilesAreWhole.unusedLifetime.nanoseconds)
        for person in people.indices { people[person] = try logIn(people[person].name) }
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

    mutating func writeWithFile() throws(Violation) {
        let (chat, text) = (random.choice(of: chats), newText)
        guard let response = tryOnce(post(text, with: try upload(), to: chat)) else { return }
        let seq: SequenceNumber = try decode(response, SendReceipt.init(decoding:)).seq
        messages.append(Message(chat: chat, seq: seq, text: text))
    }

    // MARK: The operator

    /// Between the captures of two nodes, a user sends an older file and a new one to all chats.
    private mutating func backUpBesideUploads() throws(Violation) -> SavedBackup {
        var older: [String?] = []
        for _ in cluster.members { older.append(try upload()) }
        var last: BackupRequest.Step?
        let backup = try backUp(into: VirtualFolder("backup")) { rewind, step in
            defer { last = step }
            guard last == .captureMessages, let file = older.popLast() else { return }
            for file in [file, try rewind.upload()].compactMap(\.self) {
                for chat in rewind.chats {
                    let request: Request = rewind.post("a file", with: file, to: chat)
                    rewind.send(request.with(rewind.people[0].session.token))
                }
                rewind.cluster.count(.filesSentInBackups)
            }
            rewind.pass(nanoseconds: rewind.random.within(1...Self.userTimeout))
        }
        for group in backup.manifest.groups where isUnwritten(group.flush) {
            cluster.count(.unwrittenRuns)
        }
        return backup
    }
}
