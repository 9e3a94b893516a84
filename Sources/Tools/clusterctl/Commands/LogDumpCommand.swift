import Base
import LogStorage
import SystemIO

/// `clusterctl log dump`
struct LogDumpCommand: Command {
    static let description = CommandDescription(
        path: ["log", "dump"], summary: "Lists a group's log entries from a stopped node's files.",
        operands: [.init("DIRECTORY", help: "the node's data directory")],
        options: [
            .init("--group", "GROUP", help: "the group's number, such as 100 or g100 (required)"),
            .init("--from", "INDEX", help: "the first entry (default: the oldest in the log)"),
            .init("--bytes", help: "also print each entry in Base64. That has users' texts"),
        ],
        columns: columns + [bytesColumn],
        details: """
            It needs no cluster or configuration, and changes no file. The last entries of a log may
            not be committed. If the log is damaged, it lists what is left, and exits with 1.
            JSON: a list of {index, term, time, kind, user, chat}, with --bytes also {bytes}.
            """)

    private static let columns: [Table.Column] = [
        .init("INDEX", .right, means: "the entry's place in the group's log"), .term,
        .init("TIME", means: "when the leader took the command, in UTC"),
        .init("KIND", means: "the kind of command, or of Raft's own entry"),
        .init("USER", means: "the first user that the command names"),
        .init("CHAT", means: "the first chat that the command names"),
    ]
    private static let bytesColumn = Table.Column("BYTES", means: "the entry's payload in Base64")

    private let folder: Folder
    private let group: ReplicaGroupID
    private let start: LogIndex?
    private let showsBytes: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        guard !arguments.operands[0].isEmpty else { throw .usage("DIRECTORY is empty") }
        guard let group: ReplicaGroupID = try arguments.id("--group", "a group's number") else {
            throw .usage("--group GROUP is missing")
        }
        self.group = group
        folder = Folder(arguments.operands[0])
        start = try arguments.id("--from", "a log index")
        showsBytes = arguments.has("--bytes")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let (groups, damage) = try readLog()
        for one in damage {
            console.writeError("\(one.file) is damaged at offset \(one.offset): \(one.what)")
        }
        guard let found = groups[group], found.replica != .none else {
            let known: [String] = groups.keys.filter { groups[$0]?.replica != ReplicaID.none }
                .map { "\($0)" }
            let list: String = known.isEmpty ? "" : ", only of " + known.joined(separator: ", ")
            throw .bad("\(folder.path) has no replica of \(group)\(list)")
        }
        let entries: [LogEntry] = try chosen(from: found.retained + found.entries)
        console.write(options.printsJSON ? json(entries) : text(entries))
        return damage.isEmpty ? .good : .bad
    }

    private func readLog() throws(ControlFailure) -> (
        groups: SortedMap<ReplicaGroupID, RecoveredGroup>, damage: [LogDamage]
    ) {
        let files: StoredFiles?
        do throws(SystemCallFailure) {
            files = try segments()
        } catch {
            throw .bad("\(error)")
        }
        guard let files else { throw .bad("another process uses \(folder.path): stop its node") }
        do throws(LogStorageFailure) {
            if let log = try WriteAheadLog.inspect(files) { return log }
        } catch {
            throw .bad("\(folder.path): \(error)")
        }
        throw .bad("\(folder.path) has no log: name a node's data directory")
    }

    /// Nil while a node runs. Its writes would look like damage.
    private func segments() throws(SystemCallFailure) -> StoredFiles? {
        let names: [String] = try folder.names()
        if names.contains(FolderLock.name), try LockFile.isHeld(folder.path(of: FolderLock.name)) {
            return nil
        }
        var files = StoredFiles()
        for text in names {
            guard let name = FileName(text), SegmentNames.isLogFile(name),
                !SegmentNames.isSpare(name)
            else { continue }
            let read = try folder.readPartially(of: text)
            files.contents[name] = read.bytes
            if let failure = read.failure {
                files.unreadable[name] = ReadFailure(offset: failure.offset, code: failure.code)
            }
        }
        return files
    }

    private func chosen(from entries: [LogEntry]) throws(ControlFailure) -> [LogEntry] {
        guard let start else { return entries }
        guard let place = entries.firstIndex(where: { $0.index == start }) else {
            var range = "no entries"
            if let first = entries.first, let last = entries.last {
                range = "the entries \(first.index.digits) to \(last.index.digits)"
            }
            throw .bad(
                "this log has \(range) of \(group): look for \(start.digits) on another node")
        }
        return Array(entries[place...])
    }

    private func text(_ entries: [LogEntry]) -> String {
        var table = Table(columns: showsBytes ? Self.columns + [Self.bytesColumn] : Self.columns)
        for entry in entries {
            let summary = EntrySummary(entry, of: group)
            let time: String = summary.time?.iso8601 ?? Table.nothing
            let user: String = summary.user?.description ?? Table.nothing
            let chat: String = summary.chat?.description ?? Table.nothing
            let bytes: String = showsBytes ? Base64.text(of: entry.payload) : ""
            table.append([
                entry.index.digits, entry.term.digits, time, summary.kind, user, chat, bytes,
            ])
        }
        return table.text
    }

    private func json(_ entries: [LogEntry]) -> String {
        var json = JSONWriter(reserving: 256)
        json.beginArray()
        for entry in entries {
            let summary = EntrySummary(entry, of: group)
            json.beginObject()
            json.member("index", entry.index.rawValue)
            json.member("term", entry.term.rawValue)
            json.key("time")
            if let time = summary.time { json.value(time.milliseconds) } else { json.null() }
            json.member("kind", summary.kind)
            json.key("user")
            if let user = summary.user { json.value(user.digits) } else { json.null() }
            json.key("chat")
            if let chat = summary.chat { json.value(chat.digits) } else { json.null() }
            if showsBytes { json.member("bytes", Base64.text(of: entry.payload)) }
            json.endObject()
        }
        json.endArray()
        return json.take().line
    }
}
