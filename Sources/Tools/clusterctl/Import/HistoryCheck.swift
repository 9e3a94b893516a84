import Base
import ChatExports
import ChatTypes
import ChatWire
import Credentials
import MembershipWire
import Settings

/// Checks the people, chats, entries and files of another messenger's export (its history) against
/// the cluster's limits, before an import stores anything.
struct HistoryCheck {
    /// A smaller file still takes this much of its owner's quota, in every cluster.
    private static let quotaBytesMinimum: Int64 = 64 << 10

    /// Why the cluster would refuse a file, by its path.
    private(set) var refusedFiles: [String: String] = [:]
    private let history: OldHistory
    let limits: ImportLimits
    private let progress: ProgressLines
    private var entriesCount = 0
    /// The bytes of each person's files so far, by the person's id in the export.
    private var uploadedBytes: [String: Int64] = [:]
    /// The number of each person's chats so far, by the same id.
    private var chatsCounts: [String: Int] = [:]

    init(_ history: OldHistory, _ limits: ImportLimits, _ progress: ProgressLines) {
        (self.history, self.limits, self.progress) = (history, limits, progress)
    }

    mutating func run() throws(ControlFailure) {
        do throws(ExportFailure) {
            for person in history.people { try check(person) }
            // Check the largest chat first, so that an error tells how far the limit must be
            // raised.
            for chat in history.chats.sorted(by: { $0.members.count > $1.members.count }) {
                try check(chat)
            }
            for chat in history.chats { try checkEntries(of: chat) }
        } catch { throw ControlFailure(error) }
    }

    private func check(_ person: Person) throws(ExportFailure) {
        try check(id: person.external, at: person.origin)
        guard person.email?.utf8.count ?? 0 <= 254 else {
            throw person.origin.failure("the e-mail address is longer than 254 bytes")
        }
        guard let password = person.password else { return }
        do throws(PasswordRefusal) {
            let accepted = try PasswordRules.accept(Bytes(password))
            try PasswordRules.check(accepted, unlike: [person.name ?? "", person.email ?? ""])
        } catch { throw person.origin.failure("password: \(error.description)") }
    }

    private mutating func check(_ chat: OldChat) throws(ExportFailure) {
        try check(id: chat.external, at: chat.origin)
        try check(time: chat.time ?? 0, at: chat.origin)
        let (count, maximum) = (chat.members.count, limits.chats.chatMembersMaximum)
        guard count <= maximum else {
            throw chat.origin.failure(
                "\(chat.title ?? chat.external) has \(count) members, and the cluster allows"
                    + " \(maximum): run \"clusterctl set chats.membersMaximum \(count)\"")
        }
        for member in chat.members {
            chatsCounts[member, default: 0] += 1
            let maximum: Int = MembershipBounds.chatsMaximum
            guard chatsCounts[member] ?? 0 <= maximum else {
                throw chat.origin.failure("\(member) is in over \(maximum) chats")
            }
        }
    }

    private mutating func checkEntries(of chat: OldChat) throws(ExportFailure) {
        var sources = Set<UInt64>(minimumCapacity: chat.entriesCount)
        for number in 0..<chat.entriesCount {
            let entry = try history.entry(number, of: chat)
            entriesCount += 1
            progress.show("checked \(entriesCount.groupedDigits) entries")
            // `source` is the entry's id in the export. The import leaves out any later entry with
            // the same id.
            guard sources.insert(OldEntry.key(of: entry.source)).inserted else { continue }
            try check(entry)
            for file in entry.files { try check(file, of: entry) }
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
        let (count, bytes) = (MessageDraft.attachmentsMaximum, MessageDraft.attachmentBytesMaximum)
        guard entry.attachments.count <= count,
            entry.attachments.allSatisfy({ $0.utf8.count <= bytes })
        else { throw entry.origin.failure("attachments: must be up to \(count) ids of uploads") }
    }

    private mutating func check(_ file: OldFile, of entry: OldEntry) throws(ExportFailure) {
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
            // Read the whole file, to find damage before anything is stored.
            let content = try history.files.content(of: file.path)
            while try content.next() != nil { progress.show("checking files") }
            uploadedBytes[entry.from] = used
            return
        }
        guard limits.skipsRefusedFiles else {
            throw entry.origin.failure(
                "\(setting) does not allow the file \(file.name) (\(file.type), \(file.bytesCount)"
                    + " bytes): change that setting, or give --skip-refused-files")
        }
        refusedFiles[file.path] = "\(setting) does not allow them"
    }

    private func check(id: String, at origin: Origin) throws(ExportFailure) {
        let maximum = ImportRequest.sourceBytesMaximum
        if id.utf8.count > maximum { throw origin.failure("an id is longer than \(maximum) bytes") }
    }

    /// Refuses a time in the future. `OldHistory` has already refused entries from before 1973,
    /// whose times are more likely seconds than milliseconds.
    private func check(time: Int64, at origin: Origin) throws(ExportFailure) {
        guard time > limits.now else { return }
        throw origin.failure(
            "time: must lie between 1973 and now, but is \(WallTime(milliseconds: time).iso8601)")
    }
}
