import AdminWire
import Base
import SystemIO

/// Prints a user's data as JSON lines, for `clusterctl user export`. It reads the client API as
/// that user, one page at a time, and keeps only the fields that `ExportedFields` lists.
///
/// The entries come from the logs of all message groups, because a user cannot read a chat after
/// leaving it. A chat that only its entries name gets a line with `left: true`.
struct UserExport {
    /// The account's log-ins and outside identities, as the operator sees them. The client API
    /// would hide the ids that an app's server or an import has given the account.
    typealias Access = (logIns: LogInStatusList, identities: IdentityList)

    private let folder: Folder?
    private var calls: ExportCalls
    private var attachments = Set<AttachmentID>()
    /// The chats whose lines have been printed.
    private var chats: Set<ChatID> = []
    private var entriesCount = 0
    /// False once a page of the chat list was incomplete.
    private var hasAllChats = true
    /// Whether something could not be read. Standard error names it.
    private(set) var hasLosses = false

    /// - Parameter folder: for the files; nil to leave them out.
    init(_ calls: ExportCalls, folder: Folder?) { (self.calls, self.folder) = (calls, folder) }

    mutating func write(
        _ devices: DeviceList, _ access: Access, to console: inout some Console
    ) throws(ControlFailure) {
        try writeAccount(devices, to: &console)
        console.write(access.logIns.encoded().line)
        console.write(access.identities.encoded().line)
        try writeUploads(to: &console)
        try writeChats(to: &console)
        try writeEntries(to: &console)
        for id in attachments.sorted() where !console.hasFailed {
            guard let folder, let count = try save(id, in: folder, &console) else { continue }
            let file: JSONValue = ["attachment": .text(id.text), "bytes": .integer(Int64(count))]
            console.write(Self.line("file", file.encoded()))
        }
        var totals = JSONObject()
        totals.set("chats", to: .integer(Int64(chats.count)))
        totals.set("entries", to: .integer(Int64(entriesCount)))
        if hasLosses { totals.set("incomplete", to: .bool(true)) }
        console.write(Self.line("end", JSONValue.object(totals).encoded()))
    }

    private mutating func recordLoss(of what: String, _ console: inout some Console) {
        hasLosses = true
        console.writeError("the export lacks \(what)")
    }

    // MARK: The account

    private mutating func writeAccount(
        _ devices: DeviceList, to console: inout some Console
    ) throws(ControlFailure) {
        let account = try get("/v1/users/me")
        recordAttachments([account["avatar"] ?? .null])
        console.write(Self.line("account", .account, of: account))
        console.write(devices.encoded().line)
        console.write(Self.line("friends", .friends, of: try get("/v1/friends")))
        console.write(Self.line("blocks", .blocks, of: try get("/v1/blocks")))
        let values = try get("/v1/users/me/data")["data"]?.array ?? []
        for key in values.compactMap({ $0["key"]?.string }) {
            let target = "/v1/users/me/data/" + PercentText.encode(key)
            guard var value = try calls.get(target)?.object else { continue }
            value.set("key", to: .text(key))
            console.write(Self.line("data", .data, of: .object(value)))
        }
    }

    /// Prints the user's uploads, including those that no message uses.
    private mutating func writeUploads(to console: inout some Console) throws(ControlFailure) {
        var cursor = ""
        while !console.hasFailed, let page = try calls.get("/v1/attachments?cursor=" + cursor) {
            for upload in page["attachments"]?.array ?? [] {
                recordAttachments([upload["attachment"] ?? .null])
                console.write(Self.line("upload", .upload, of: upload))
            }
            guard page["done"]?.bool != true else { return }
            guard let next = page["cursor"]?.string.map(PercentText.encode), next != cursor else {
                throw .bad("the cursor of the uploads does not advance")
            }
            cursor = next
        }
    }

    // MARK: Chats and entries

    /// Prints the user's chats. The pages of a chat list leave out the chats of a group that does
    /// not answer, and those that move to its top while it is read. So after the last page, a
    /// second pass from that page's cursor gets the chats that have moved.
    private mutating func writeChats(to console: inout some Console) throws(ControlFailure) {
        var (cursor, listsCount) = ("", 0)
        while listsCount < 2 {
            var page = JSONValue.null
            if case .bytes(let body) = try calls.view("/v1/chats?limit=100" + cursor) {
                page = try ExportCalls.parse(body, from: "the list of chats")
            }
            // A page has no `unread_total` if a message group has not answered.
            if page["unread_total"] == nil, hasAllChats {
                hasAllChats = false
                recordLoss(
                    of: "the details of some chats: a message group cannot list them", &console)
            }
            for row in page["chats"]?.array ?? [] {
                guard let chat = Self.chat(of: row), chats.insert(chat).inserted else { continue }
                console.write(Self.line("chat", .chat, of: row))
            }
            guard let next = page["cursor"]?.string,
                hasAllChats || page["chats"]?.array?.isEmpty == false
            else { return }
            cursor = "&cursor=" + PercentText.encode(next)
            if page["done"]?.bool == true { listsCount += 1 }
        }
    }

    private mutating func writeEntries(to console: inout some Console) throws(ControlFailure) {
        var cursor: EntriesCursor?
        repeat {
            let page: EntriesPage
            switch try calls.entries(from: cursor) {
            case .page(let found): page = found
            case .unreadable(let chat, let lost):
                let range = "\(lost.lowerBound) to \(lost.upperBound)"
                recordLoss(
                    of: "the entries \(range) of \(chat), which no replica can read", &console)
                cursor?.seq = SequenceNumber(lost.upperBound)
                continue
            }
            guard page.next == nil || page.next != cursor else {
                throw .bad("the cursor of the entries does not advance")
            }
            for text in page.entries {
                try write(entry: try ExportCalls.parse(Bytes(text), from: "an entry"), to: &console)
            }
            cursor = page.next
        } while cursor != nil && !console.hasFailed
    }

    private mutating func write(
        entry: JSONValue, to console: inout some Console
    ) throws(ControlFailure) {
        guard let chat = Self.chat(of: entry), entry["seq"]?.integer != nil else {
            throw .bad("a node has sent an entry without chat or seq")
        }
        if chats.insert(chat).inserted {
            // The chat list lacks this chat, so the user has probably left it. Its title and
            // members may have changed since, so they are not exported.
            var row: JSONObject = ["chat": .text(chat.digits)]
            if hasAllChats { row.set("left", to: .bool(true)) }
            console.write(Self.line("chat", JSONValue.object(row).encoded()))
        }
        console.write(Self.line("entry", .entry, of: entry))
        recordAttachments(entry["attachments"]?.array ?? [])
        entriesCount += 1
    }

    private static func chat(of object: JSONValue) -> ChatID? {
        object["chat"]?.string.flatMap { ChatID(digits: $0) }
    }

    // MARK: Files

    /// Remembers the attachments to save. Ids that are not Rookery's belong to the app, which has
    /// their files.
    private mutating func recordAttachments(_ ids: [JSONValue]) {
        attachments.formUnion(ids.compactMap { $0.string.flatMap { AttachmentID(text: $0) } })
    }

    /// Saves an attachment under its id, since a name that a user chose could be a path. Returns
    /// its size; nil if it is unreadable, was removed meanwhile, or is another user's and no longer
    /// visible.
    private mutating func save(_ id: AttachmentID, in folder: Folder, _ console: inout some Console)
        throws(ControlFailure) -> Int?
    {
        // A failure must not leave a truncated file under the final name.
        let draft = id.text + ".unfinished"
        var count = 0
        var content = try calls.read(id, from: 0)
        while case .bytes(let bytes) = content {
            do throws(SystemCallFailure) {
                let file = try OpenFile(
                    folder.path(of: draft), count == 0 ? .replace : .readAndWrite)
                try file.write(bytes, at: count)
                if bytes.isEmpty { try folder.rename(draft, to: id.text) }
            } catch { throw .bad("--files: \(error)") }
            if bytes.isEmpty { return count }
            count += bytes.count
            content = try calls.read(id, from: count)
        }
        do throws(SystemCallFailure) {
            _ = try folder.remove(draft)
        } catch { throw .bad("--files: \(error)") }
        if case .unreadable(let reason) = content {
            recordLoss(of: "the file \(id.text): \(reason)", &console)
            return nil
        }
        guard count == 0 else { throw .bad("\(id.text) was removed while it was saved: run again") }
        return nil
    }

    private mutating func get(_ target: String) throws(ControlFailure) -> JSONValue {
        guard let answer = try calls.get(target) else { throw .bad("GET \(target): not found") }
        return answer
    }

    private static func line(_ key: StaticString, _ fields: ExportedFields, of object: JSONValue)
        -> String
    {
        line(key, fields.taken(from: object).encoded())
    }

    private static func line(_ key: StaticString, _ value: Bytes) -> String {
        var json = JSONWriter(reserving: value.count + 16)
        json.beginObject()
        json.key(key)
        json.raw(value)
        json.endObject()
        return json.take().line
    }
}
