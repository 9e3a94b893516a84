import Base

/// The messenger that has made an export of its chats.
public enum ExportService: String, CaseIterable, Sendable {
    case slack, telegram, whatsapp, mattermost, discord
    /// Rookery's own JSON lines.
    case lines

    /// How many bytes at the start of a file are read to detect its service.
    private static let startBytes = 256 << 10

    /// Detects the service, and returns it with the files that have its chats. `unreadable` has the
    /// texts with zero bytes. They are not refused here, because they may be attachments.
    ///
    /// - Parameter expected: the service that the operator has named with `--from`, if any.
    static func recognize(
        _ files: ExportFiles, expecting expected: ExportService?
    ) throws(ExportFailure) -> (ExportService, paths: [String], unreadable: [String]) {
        var found: [(service: ExportService, path: String)] = []
        var (folders, unknownPaths) = (Set<String>(), [String]())
        var unreadable: [String] = []
        // Skip the folders below a recognized file, unless it is WhatsApp's. They hold files that
        // people have sent, which could be mistaken for exports.
        for path in files.paths.sorted(by: { $0.folderPart.count < $1.folderPart.count })
        where !liesBelow(folders, path) {
            if let service = try service(of: path, in: files, &unreadable) {
                found.append((service, path))
                guard service != .whatsapp else { continue }
                folders.insert(service == .discord ? path + "_Files/" : path.folderPart)
            } else if path.fileEnding == "json" {
                unknownPaths.append(path)
            }
        }
        let wanted = found.filter { $0.service == expected ?? $0.service }
        guard let service = wanted.first?.service else {
            guard let expected, let other = found.first?.service else {
                let hasPages: Bool = files.paths.contains { $0.fileEnding == "html" }
                if found.isEmpty, !hasPages, let path: String = unreadable.first {
                    throw files.refusalForZeroBytes(in: path)
                }
                if let expected, expected != .slack, try isOneText(files) {
                    return (expected, files.paths, [])
                }
                throw try refusal(of: files)
            }
            throw ExportFailure("\(files.name) is an export of \(other), not of \(expected)")
        }
        if let other = wanted.first(where: { $0.service != service }) {
            throw ExportFailure(
                "\(files.name) has exports of \(service) and \(other.service): choose with --from")
        }
        // An unrecognized JSON file among Discord's channels is probably a damaged channel. The
        // reader gets it too, so that the import is refused instead of silently leaving it out.
        let places = Set(wanted.map(\.path.folderPart))
        let damaged = unknownPaths.filter { service == .discord && places.contains($0.folderPart) }
        return (service, wanted.map(\.path) + damaged, unreadable)
    }

    /// Reads the files into `history`. The readers of Slack and Discord take all files in one call.
    func read(_ paths: [String], into history: OldHistory) throws(ExportFailure) {
        for path in paths {
            switch self {
            case .slack: return try SlackReader.read(into: history)
            case .telegram: try TelegramReader.read(path, into: history)
            case .whatsapp: try WhatsAppReader.read(path, into: history)
            case .mattermost: try MattermostReader.read(path, into: history)
            case .discord: return try DiscordReader.read(paths, into: history)
            case .lines: try HistoryLines.read(path, into: history)
            }
        }
    }

    /// Whether the file is in a subfolder of one of `folders`, or directly in one of them that is
    /// Discord's folder for sent files, whose name ends with `_Files/`.
    private static func liesBelow(_ folders: Set<String>, _ path: String) -> Bool {
        var folder = path.folderPart
        if folder.hasSuffix("_Files/"), folders.contains(folder) { return true }
        while !folder.isEmpty {
            folder = String(folder.dropLast()).folderPart
            if folders.contains(folder) { return true }
        }
        return false
    }

    private static func service(
        of path: String, in files: ExportFiles, _ unreadable: inout [String]
    ) throws(ExportFailure) -> ExportService? {
        if !files.isOneFile {
            // In WhatsApp's export from an iPhone, all files beside `_chat.txt` are attachments.
            let chat = path.folderPart + "_chat.txt"
            if files.bytesCount(of: chat) != nil { return path == chat ? .whatsapp : nil }
            if SlackReader.listings.contains(path.lastPathPart) { return .slack }
            guard ["json", "jsonl", "txt"].contains(path.fileEnding) else { return nil }
        }
        guard let text: TextStream = try files.textIfAny(of: path) else {
            unreadable.append(path)
            return nil
        }
        let start = start(of: text)
        let first = String(start.prefix { !$0.isNewline })
        guard first.hasPrefix("{") else { return WhatsAppStamp(first) == nil ? nil : .whatsapp }
        let keys = topKeys(in: start)
        if keys.contains("kind") { return .lines }
        if !keys.isDisjoint(with: ["version", "team", "user", "post"]) { return .mattermost }
        if !keys.isDisjoint(with: ["guild", "channel"]) { return .discord }
        // The files of the tool slackdump also have `messages`, but with a `channel_id`.
        let isTelegram = !keys.isDisjoint(with: ["messages", "chats", "about"])
        return isTelegram && !keys.contains("channel_id") ? .telegram : nil
    }

    private static func start(of text: TextStream) -> String {
        text.unread.withUnsafeBytes {
            String(decoding: $0.drop { $0 <= 0x20 }.prefix(startBytes), as: UTF8.self)
        }
    }

    /// The keys of the object with which a text begins. The object need not be whole or valid.
    private static func topKeys(in text: String) -> Set<String> {
        var (keys, word, depth) = (Set<String>(), [UInt8](), 0)
        var bytes = text.utf8.makeIterator()
        while let byte = bytes.next() {
            switch Unicode.Scalar(byte) {
            case "{", "[": depth += 1
            case "}", "]": depth -= 1
            case ":" where depth == 1: keys.insert(String(decoding: word, as: UTF8.self))
            case "\"":
                word.removeAll(keepingCapacity: true)
                while let next = bytes.next(), next != byte {
                    word.append(next == UInt8(ascii: "\\") ? bytes.next() ?? 0 : next)
                }
            default: break
            }
            if depth == 0 { break }
        }
        return keys
    }

    /// Whether the export is a single text file that is not HTML. If the operator has named a
    /// service, that service's reader then gives the most precise error.
    private static func isOneText(_ files: ExportFiles) throws(ExportFailure) -> Bool {
        guard files.isOneFile, let path = files.paths.first else { return false }
        return try !start(of: files.text(of: path)).hasPrefix("<")
    }

    private static func refusal(of files: ExportFiles) throws(ExportFailure) -> ExportFailure {
        var start: String?
        if files.isOneFile, let path = files.paths.first {
            start = Self.start(of: try files.text(of: path))
        }
        let endings = Set(files.paths.map(\.fileEnding))
        let cause =
            if files.paths.isEmpty || start == "" {
                "is empty"
            } else if start?.hasPrefix("<") ?? endings.contains("html") {
                "is made of web pages: export again, and choose the format JSON"
            } else if start == nil, endings.contains("zip") {
                "has zip files in it: import each of them"
            } else if let start, ["#", "//", "/*", "```"].contains(where: start.hasPrefix) {
                "begins with a comment or a fence of Markdown, which no export has: remove them"
            } else if let start, start.hasPrefix("["),
                topKeys(in: String(start.drop { $0 != "{" })).contains("kind")
            {
                "is a JSON array: put each object on a line of its own, as jq -c '.[]' does"
            } else if start?.hasPrefix("[") == true, endings == ["json"] {
                "may be one file of Slack's export: name the whole zip file or folder"
            } else {
                """
                is no known export. Expected are Slack's zip file with channels.json, Telegram's \
                result.json, WhatsApp's text whose line 1 begins with a date and a time, \
                Mattermost's bulk export, DiscordChatExporter's JSON, or JSON lines with "kind". \
                "clusterctl user import" takes lists of accounts
                """
            }
        return ExportFailure("\(files.name) \(cause)")
    }
}
