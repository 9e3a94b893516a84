import AdminWire
import Base
import SystemIO

/// `clusterctl user export`
struct UserExportCommand: Command {
    static let description = CommandDescription(
        path: ["user", "export"], summary: "Prints an account, its chats and its own entries.",
        operands: [UserOperand.operand],
        options: [
            UserOperand.option,
            .init("--files", "FOLDER", help: "save the picture and the sent files there, by id"),
        ],
        details: """
            Prints JSON lines with one member each: account, devices, friends, blocks, data, chat,
            entry, with --files file, and last end. Reads through the client ports as the user, on a
            device that it removes afterwards. So it needs an account that is not disabled, and leaves
            out the chats that the user has left.
            """)

    private let operand: UserOperand
    private let folder: Folder?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        operand = try UserOperand(arguments)
        folder = arguments.options["--files"].map { Folder($0) }
        guard folder?.path.isEmpty != true else { throw .usage("--files: FOLDER is empty") }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let account = try UserOperand.ask(AdminRoutes.user(operand.user), options)
        guard !account.isDisabled else {
            throw .bad("the account is disabled: an export needs \"clusterctl user enable\" first")
        }
        do throws(SystemCallFailure) {
            try folder?.create()
        } catch { throw .usage("--files: \(error)") }
        let user = UserReference.id(account.user)
        let devices = try UserOperand.ask(AdminRoutes.userDevices(user), options)
        let request = TokenRequest(name: account.name, device: "export")
        let issued = try UserOperand.ask(AdminRoutes.issueToken(request), options)
        var failure: ControlFailure?
        do throws(ControlFailure) {
            var export = UserExport(
                user: account.user, folder: folder,
                calls: try UserCalls(
                    try options.endpoints(), token: issued.token, timeout: options.timeout))
            try export.write(devices, to: &console)
        } catch {
            failure = error
        }
        let removal = AccountChange(.revoke, device: issued.device)
        do throws(ControlFailure) {
            _ = try UserOperand.ask(AdminRoutes.changeUser(user, removal), options)
        } catch {
            console.writeError("the device \(issued.device) of the export may still exist")
            throw failure ?? error
        }
        if let failure { throw failure }
        return .good
    }
}

/// Passes the objects of the client protocol on as they are, one page at a time.
private struct UserExport {
    private static let chunkBytes = 4 << 20

    let user: UserID
    let folder: Folder?
    var calls: UserCalls
    var attachments = Set<AttachmentID>()

    mutating func write(
        _ devices: DeviceList, to console: inout some Console
    ) throws(ControlFailure) {
        let account = try get("/v1/users/me")
        noteAttachments([account["avatar"] ?? .null])
        console.write(Self.line("account", account.encoded()))
        console.write(devices.encoded().line)
        console.write(Self.line("friends", try get("/v1/friends").encoded()))
        console.write(Self.line("blocks", try get("/v1/blocks").encoded()))
        let values = try get("/v1/users/me/data")["data"]?.array ?? []
        for key in values.compactMap({ $0["key"]?.string }) {
            let target = "/v1/users/me/data/" + PercentText.encode(key)
            guard var value = try calls.get(target)?.object else { continue }
            value.set("key", to: .text(key))
            console.write(Self.line("data", JSONValue.object(value).encoded()))
        }
        var entriesCount = 0
        let chats = try writeChats(to: &console)
        for chat in chats where !console.hasFailed {
            entriesCount += try writeEntries(of: chat, to: &console)
        }
        for id in attachments.sorted() where !console.hasFailed {
            guard let folder, let count = try save(id, in: folder) else { continue }
            let file: JSONValue = ["attachment": .text(id.text), "bytes": .integer(Int64(count))]
            console.write(Self.line("file", file.encoded()))
        }
        let totals: JSONValue = [
            "chats": .integer(Int64(chats.count)), "entries": .integer(Int64(entriesCount)),
        ]
        console.write(Self.line("end", totals.encoded()))
    }

    /// A list leaves out the chats of a group that does not answer, and those that move to its top
    /// meanwhile. A second list from its cursor has the latter.
    private mutating func writeChats(
        to console: inout some Console
    ) throws(ControlFailure) -> [ChatID] {
        var (chats, cursor, listsCount) = (Set<ChatID>(), "", 0)
        while listsCount < 2 {
            let page = try get("/v1/chats?limit=100" + cursor)
            guard page["unread_total"] != nil, let next = page["cursor"]?.string else {
                throw .bad("a message group does not answer, so the list of chats is incomplete")
            }
            for row in page["chats"]?.array ?? [] {
                guard let chat = row["chat"]?.string.flatMap({ ChatID(digits: $0) }),
                    chats.insert(chat).inserted
                else { continue }
                // The newest entry may be somebody else's.
                var own = JSONObject()
                for member in row.object?.members ?? [] where member.key != "last" {
                    own.set(member.key.text ?? "", to: member.value)
                }
                console.write(Self.line("chat", JSONValue.object(own).encoded()))
            }
            cursor = "&cursor=" + PercentText.encode(next)
            if page["done"]?.bool == true { listsCount += 1 }
        }
        return chats.sorted()
    }

    /// Returns how many there are. Ends at the head of the first page, or when the user leaves.
    private mutating func writeEntries(
        of chat: ChatID, to console: inout some Console
    ) throws(ControlFailure) -> Int {
        var (count, after, head) = (0, Int64(0), Int64.max)
        while after < head {
            let target = "/v1/chats/\(chat.digits)/messages?limit=200&after=\(after)"
            guard let page = try calls.get(target), let entries = page["entries"]?.array,
                let last = entries.last?["seq"]?.integer, last > after
            else { break }
            let own = entries.filter { $0["from"]?.string == user.digits }
            console.write(own.map { Self.line("entry", $0.encoded()) }.joined())
            noteAttachments(own.flatMap { $0["attachments"]?.array ?? [] })
            (count, after) = (count + own.count, last)
            head = min(head, page["head"]?.integer ?? last)
        }
        return count
    }

    /// Other ids belong to the app, which has their files.
    private mutating func noteAttachments(_ ids: [JSONValue]) {
        attachments.formUnion(ids.compactMap { $0.string.flatMap { AttachmentID(text: $0) } })
    }

    /// The id is the file's name, since a name that a user chose could be a path. Returns its size;
    /// nil if it was removed meanwhile.
    private mutating func save(_ id: AttachmentID, in folder: Folder) throws(ControlFailure) -> Int?
    {
        var count = 0
        while let bytes = try calls.read(count..<count + Self.chunkBytes, of: id) {
            do throws(SystemCallFailure) {
                let file = try OpenFile(
                    folder.path(of: id.text), count == 0 ? .replace : .readAndWrite)
                try file.write(bytes, at: count)
            } catch { throw .bad("--files: \(error)") }
            count += bytes.count
            if bytes.count < Self.chunkBytes { return count }
        }
        guard count == 0 else { throw .bad("\(id.text) was removed while it was saved: run again") }
        return nil
    }

    private mutating func get(_ target: String) throws(ControlFailure) -> JSONValue {
        guard let answer = try calls.get(target) else { throw .bad("GET \(target): not found") }
        return answer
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
