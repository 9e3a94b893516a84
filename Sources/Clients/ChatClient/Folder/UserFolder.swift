#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// The files of one user, in a folder below `ClientOptions.folder`.
///
/// A file is replaced whole, by renaming, so a killed process leaves the old one or the new one. No
/// file is locked: iOS kills a suspended app that holds a lock in a shared folder.
///
///     version (1 byte) | user (8) | content | CRC-32C of all before (4)
struct UserFolder {
    /// What a file holds: an unsent message, a chat's newest messages, the whole list of chats,
    /// some of its rows, its cursor, the offset of the cluster's clock, or the record of an ended
    /// log-in. It is the extension of the file's name. Files with other names are left alone.
    enum Kind: String {
        case unsent, history, list, rows, cursor, clock, ended
    }

    private enum ReadFailure: Error {
        case damaged, laterVersion, otherUser
    }

    /// The version of the files' format. If it is raised, later releases must still read the unsent
    /// messages of this version, because they exist nowhere else.
    private static let version: UInt8 = 1
    private static let fileBytesMaximum = 64 << 20
    private static let checksumBytes = 4
    /// Foundation writes to a file with such a name, and then renames it.
    private static let temporaryPrefix = ".dat.nosync"
    private static let endedName: String = "\(EndedLogIn(cursor: nil).name).\(Kind.ended.rawValue)"

    private let parent: String
    private let path: String
    private let user: UserID
    /// The names of the files that the folder had when the client started.
    private let namesAtStart: [String]
    /// Tells the app of a problem with a file.
    let report: @Sendable (String) -> Void

    /// Nil if the options name no folder.
    init?(of user: UserID, _ options: ClientOptions) throws(ChatClientFailure) {
        guard let parent = options.folder else { return nil }
        let path = "\(parent)/rookery-\(user.digits)"
        try Self.create(parent)
        try Self.create(path)
        do {
            namesAtStart = try FileManager.default.contentsOfDirectory(atPath: path).sorted()
        } catch {
            throw .invalid("cannot list the folder \(path): \(Self.reason(of: error))")
        }
        self.parent = parent
        self.path = path
        self.user = user
        report = { options.reportFolderProblem?($0) }
        for name in namesAtStart where name.hasPrefix(Self.temporaryPrefix) {
            reporting { try Self.remove(at: "\(path)/\(name)") }
        }
    }

    static func create(_ path: String) throws(ChatClientFailure) {
        guard !path.isEmpty else { throw .invalid("folder is empty: give a path, or nil") }
        do {
            try FileManager.default.createDirectory(
                atPath: path, withIntermediateDirectories: true,
                attributes: [.posixPermissions: UInt(0o700)])
        } catch {
            throw .invalid("cannot create the folder \(path): \(reason(of: error))")
        }
    }

    /// The values that the folder had at the start. Unusable files are reported and skipped.
    func load<Value: FolderFile>(_ type: Value.Type) -> [Value] {
        namesAtStart.filter { $0.hasSuffix(".\(Value.kind.rawValue)") }.compactMap { name in
            let file = "\(path)/\(name)"
            do {
                var reader = try content(of: file)
                let value = try Value(from: &reader)
                // Under a wrong name, the file would never be replaced or removed.
                guard file == path(of: value.name, Value.kind) else { throw ReadFailure.damaged }
                return value
            } catch {
                handleUnusable(file, Value.kind, after: error)
                return nil
            }
        }
    }

    /// Nil if the last log-in has not ended. A record that is empty or damaged has lost only its
    /// cursor.
    func loadEndedLogIn() -> EndedLogIn? {
        guard namesAtStart.contains(Self.endedName) else { return nil }
        return load(EndedLogIn.self).first ?? EndedLogIn(cursor: nil)
    }

    func write<Value: FolderFile>(_ value: Value) throws(ChatClientFailure) {
        let file = path(of: value.name, Value.kind)
        var writer = ByteWriter()
        writer.writeChecked {
            $0.write(Self.version)
            $0.write(user.rawValue)
            value.encode(into: &$0)
        }
        guard writer.count <= Self.fileBytesMaximum else {
            throw .invalid("cannot write \(file): more than \(Self.fileBytesMaximum) bytes")
        }
        do {
            try Data(writer.take().array).write(to: URL(fileURLWithPath: file), options: .atomic)
        } catch {
            throw .invalid("cannot write \(file): \(Self.reason(of: error))")
        }
    }

    func remove(_ name: String, _ kind: Kind) throws(ChatClientFailure) {
        try Self.remove(at: path(of: name, kind))
    }

    func erase() { reporting { try Self.remove(at: path) } }

    /// Erases the folder, unless another client has added or removed a file.
    func erase(ifItStillHas names: Set<String>) {
        if presentNames() == names { erase() }
    }

    /// Creates an empty `EndedLogIn` if there is none, which works on a full disk too. Without that
    /// record, the next log-in would send the unsent messages to any cluster.
    func markLogInAsEnded() {
        let record: String = "\(path)/\(Self.endedName)"
        if !FileManager.default.fileExists(atPath: record) {
            reporting { try Data().write(to: URL(fileURLWithPath: record)) }
        }
    }

    /// Erases all files but the unsent messages, which then wait for the user's next log-in.
    ///
    /// - Returns: the names of the files that stay.
    func eraseAllButUnsent(_ ended: EndedLogIn) -> Set<String> {
        // A full disk may take the record's cursor only once the other files are gone.
        markLogInAsEnded()
        let kept: [String] = [Kind.unsent, Kind.ended].map { ".\($0.rawValue)" }
        for name in presentNames() where !kept.contains(where: { name.hasSuffix($0) }) {
            reporting { try Self.remove(at: "\(path)/\(name)") }
        }
        reporting { try write(ended) }
        return presentNames()
    }

    /// Erases the unsent messages that the ended log-ins of other users have left. The files of
    /// users who are still logged in stay.
    func eraseEndedLogInsOfOthers() {
        reporting {
            for name in try FileManager.default.contentsOfDirectory(atPath: parent) {
                let other: String = "\(parent)/\(name)"
                guard name.hasPrefix("rookery-"), other != path,
                    FileManager.default.fileExists(atPath: "\(other)/\(Self.endedName)")
                else { continue }
                reporting { try Self.remove(at: other) }
            }
        }
    }

    /// Runs background work, and reports its failure to the app, since no caller would get it.
    func reporting(_ work: () throws -> Void) {
        do {
            try work()
        } catch {
            report("\(error)")
        }
    }

    /// Empty if the folder is gone.
    private func presentNames() -> Set<String> {
        guard FileManager.default.fileExists(atPath: path) else { return [] }
        var names: [String] = []
        reporting { names = try FileManager.default.contentsOfDirectory(atPath: path) }
        return Set(names)
    }

    private func path(of name: String, _ kind: Kind) -> String {
        "\(path)/\(name).\(kind.rawValue)"
    }

    private func content(of file: String) throws -> ByteReader {
        let attributes = try FileManager.default.attributesOfItem(atPath: file)
        let size = attributes[.size] as? UInt64 ?? UInt64(attributes[.size] as? UInt ?? 0)
        guard attributes[.type] as? FileAttributeType == .typeRegular,
            size <= Self.fileBytesMaximum
        else { throw ReadFailure.damaged }
        var whole = ByteReader(Bytes([UInt8](try Data(contentsOf: URL(fileURLWithPath: file)))))
        let checked = try whole.readRaw(whole.left - Self.checksumBytes)
        guard try whole.read(UInt32.self) == CRC32C.checksum(of: checked) else {
            throw ReadFailure.damaged
        }
        var reader = ByteReader(checked)
        guard try reader.read(UInt8.self) <= Self.version else { throw ReadFailure.laterVersion }
        guard try reader.read(UInt64.self) == user.rawValue else { throw ReadFailure.otherUser }
        return reader
    }

    /// Handles a file that cannot be used. An unsent message exists nowhere else, so its file
    /// stays. Other files are removed. The cluster still has their content, and the client could
    /// never take expired messages out of a file that it cannot read.
    private func handleUnusable(_ file: String, _ kind: Kind, after error: any Error) {
        let problem =
            switch error {
            case ReadFailure.laterVersion: "is from a later release"
            case ReadFailure.otherUser: "belongs to another user"
            case is CocoaError: "cannot be read (\(Self.reason(of: error)))"
            default: "is damaged"
            }
        guard kind != .unsent else { return report("\(file) \(problem), so it is not sent") }
        report("\(file) \(problem), so it is removed")
        reporting { try Self.remove(at: file) }
    }

    private static func remove(at path: String) throws(ChatClientFailure) {
        do {
            try FileManager.default.removeItem(atPath: path)
        } catch {
            if (error as? CocoaError)?.code == .fileNoSuchFile { return }
            throw .invalid("cannot remove \(path): \(reason(of: error))")
        }
    }

    private static func reason(of error: any Error) -> String {
        "\((error as? CocoaError)?.underlying ?? error)"
    }
}
