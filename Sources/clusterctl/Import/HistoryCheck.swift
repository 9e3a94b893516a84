import Base
import ChatExports
import ChatTypes
import ChatWire
import Credentials
import Settings

/// Holds a history against the cluster's limits, and counts what a first import would store.
struct HistoryCheck {
    /// The same in every cluster.
    private static let userChatsMaximum = 10_000
    private static let quotaBytesMinimum: Int64 = 64 << 10

    /// Why the cluster would refuse a file, by its path.
    private(set) var refusedFiles: [String: String] = [:]
    private let history: OldHistory
    let limits: ImportLimits
    private let progress: ImportProgress
    private var tally: Tally
    /// By person.
    private var uploadedBytes: [String: Int64] = [:]
    private var chatsCounts: [String: Int] = [:]

    init(_ history: OldHistory, _ limits: ImportLimits, _ progress: ImportProgress) {
        (self.history, self.limits, self.progress) = (history, limits, progress)
        tally = history.tally
    }

    mutating func run() throws(ControlFailure) -> Tally {
        do throws(ExportFailure) {
            for person in history.people { try check(person) }
            // The largest chat says how far the limit must go up.
            for chat in history.chats.sorted(by: { $0.members.count > $1.members.count }) {
                try check(chat)
            }
            for chat in history.chats { try checkEntries(of: chat) }
        } catch { throw ControlFailure(error) }
        (tally[.people].stored, tally[.chats].stored) = (history.people.count, history.chats.count)
        return tally
    }

    private func check(_ person: Person) throws(ExportFailure) {
        try check(id: person.external, at: person.origin)
        guard person.email?.utf8.count ?? 0 <= 254 else {
            throw person.origin.failure("the e-mail address is longer than 254 bytes")
        }
        guard let password = person.password else {
            if person.name != nil { try needThirdFormat(at: person.origin) }
            return
        }
        do throws(PasswordRefusal) {
            let accepted = try PasswordRules.accept(Bytes(password))
            guard limits.isStrict else { return }
            try PasswordRules.checkStrictly(accepted, of: [person.name ?? "", person.email ?? ""])
        } catch { throw person.origin.failure("password: \(error.description)") }
    }

    private mutating func check(_ chat: OldChat) throws(ExportFailure) {
        try check(id: chat.external, at: chat.origin)
        try check(time: chat.time ?? 0, at: chat.origin)
        if !chat.former.isEmpty { try needThirdFormat(at: chat.origin) }
        let (count, maximum) = (chat.members.count, limits.chats.chatMembersMaximum)
        guard count <= maximum else {
            throw chat.origin.failure(
                "\(chat.title ?? chat.external) has \(count) members, and the cluster allows"
                    + " \(maximum): run \"clusterctl set chats.membersMaximum \(count)\"")
        }
        for member in chat.members {
            chatsCounts[member, default: 0] += 1
            guard chatsCounts[member] ?? 0 <= Self.userChatsMaximum else {
                throw chat.origin.failure("\(member) is in over \(Self.userChatsMaximum) chats")
            }
        }
    }

    private mutating func checkEntries(of chat: OldChat) throws(ExportFailure) {
        var (sources, pinsCount) = (Set<UInt64>(minimumCapacity: chat.entriesCount), 0)
        var threads = ThreadPlan(limits.format)
        for number in 0..<chat.entriesCount {
            var entry = try history.entry(number, of: chat)
            progress.show("checked \(tally[.messages].stored.groupedDigits) messages")
            guard sources.insert(OldEntry.key(of: entry.source)).inserted else {
                tally.leaveOut(entry, Tally.repeated)
                continue
            }
            try check(entry)
            for file in entry.files { try check(file, of: entry) }
            if let reference = entry.reference, !sources.contains(OldEntry.key(of: reference)) {
                tally.note(Tally.lostReplies)
            }
            if let note = threads.place(&entry, isKnown: { sources.contains($0) }) {
                tally.note(note)
            }
            if entry.kind == .message, let note = limits.retentionNote(at: entry.time) {
                tally.note(note)
            }
            if entry.kind == .pin {
                guard pinsCount < Amendment.pinsMaximum || !entry.isOn else {
                    tally.leaveOut(entry, "a chat can have \(Amendment.pinsMaximum) pins")
                    continue
                }
                pinsCount += entry.isOn ? 1 : -1
            }
            tally[entry.kind.item].stored += 1
        }
    }

    private func check(_ entry: OldEntry) throws(ExportFailure) {
        try check(id: entry.source, at: entry.origin)
        try check(time: entry.time, at: entry.origin)
        let maximum = limits.chats.textScalarsMaximum
        if entry.text.utf8.count > maximum, entry.text.unicodeScalars.count > maximum {
            throw entry.origin.failure(
                "text: has \(entry.text.unicodeScalars.count) characters, and"
                    + " chats.textScalarsMaximum allows \(maximum)")
        }
        guard entry.data?.count ?? 0 <= MessageExtras.dataBytesMaximum else {
            throw entry.origin.failure("data: has over \(MessageExtras.dataBytesMaximum) bytes")
        }
        guard !entry.attachments.isEmpty else { return }
        try needThirdFormat(at: entry.origin)
        let (count, bytes) = (MessageDraft.attachmentsMaximum, MessageDraft.attachmentBytesMaximum)
        guard entry.attachments.count <= count,
            entry.attachments.allSatisfy({ $0.utf8.count <= bytes })
        else { throw entry.origin.failure("attachments: must be up to \(count) ids of uploads") }
    }

    private mutating func check(_ file: OldFile, of entry: OldEntry) throws(ExportFailure) {
        try needThirdFormat(at: entry.origin)
        let used =
            uploadedBytes[entry.from, default: 0] + max(file.bytesCount, Self.quotaBytesMinimum)
        let setting: String? =
            if file.bytesCount > limits.attachments.bytesMaximum {
                "gateway.attachmentBytesMaximum"
            } else if !limits.attachments.allows(file.type) {
                "gateway.attachmentTypesAllowed"
            } else if used > limits.attachments.quotaBytes {
                "gateway.attachmentQuotaBytes"
            } else { nil }
        guard let setting else {
            // Reading it finds damage before anything is stored.
            let content = try history.files.content(of: file.path)
            while try content.next() != nil { progress.show("checking files") }
            uploadedBytes[entry.from] = used
            tally[.files].stored += 1
            return
        }
        guard limits.skipsRefusedFiles else {
            throw entry.origin.failure(
                "\(setting) does not allow the file \(file.name) (\(file.type), \(file.bytesCount)"
                    + " bytes): change that setting, or give --skip-refused-files")
        }
        let reason = "\(setting) does not allow them"
        refusedFiles[file.path] = reason
        tally.leaveOut(.files, reason)
    }

    private func check(id: String, at origin: Origin) throws(ExportFailure) {
        let maximum = ImportRequest.sourceBytesMaximum
        if id.utf8.count > maximum { throw origin.failure("an id is longer than \(maximum) bytes") }
    }

    private func check(time: Int64, at origin: Origin) throws(ExportFailure) {
        guard time > limits.now else { return }
        throw origin.failure(
            "time: must lie between 1973 and now, but is \(WallTime(milliseconds: time).iso8601)")
    }

    private func needThirdFormat(at origin: Origin) throws(ExportFailure) {
        if limits.format < .third { throw origin.failure(NewAccounts.upgradeAdvice) }
    }
}
