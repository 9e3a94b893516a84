import Base
import ChatExports
import SystemIO
import Testing

/// An export that was written into a folder and read from there.
struct Sample {
    static let now = WallTime(milliseconds: 1_800_000_000_000)

    let history: OldHistory
    /// Of all chats.
    let entries: [OldEntry]

    var texts: [String] { entries.map(\.text) }
    var times: [String] {
        entries.map { String(WallTime(milliseconds: $0.time).iso8601.prefix(16)) }
    }

    /// A single file is named itself, not its folder.
    init(
        _ files: [String: Bytes], zone: String? = "UTC", dates: ExportOptions.DateOrder? = nil,
        encoding: String? = nil
    ) throws {
        var options = ExportOptions(now: Self.now)
        (options.zone, options.dates) = (zone, dates)
        let history = try Self.with(files) {
            try OldHistory(try ExportFiles($0, encoding: encoding), options)
        }
        self.history = history
        entries = try history.chats.flatMap { chat in
            try (0..<chat.entriesCount).map { try history.entry($0, of: chat) }
        }
    }

    static func with<Value>(_ files: [String: Bytes], _ body: (String) throws -> Value) throws
        -> Value
    {
        let folder = try Folder.temporary(prefix: "export")
        for (name, bytes) in files {
            try Folder(folder.path(of: name)).parent.create()
            try OpenFile(folder.path(of: name), .replace).write(bytes, at: 0)
        }
        let path = files.count == 1 ? folder.path(of: files.keys.joined()) : folder.path
        let result = Result { try body(path) }
        try folder.removeTree()
        return try result.get()
    }

    static func refusal(_ files: [String: Bytes], zone: String? = "UTC") -> String {
        #expect(throws: ExportFailure.self) { try Sample(files, zone: zone) }?.description ?? ""
    }
}
