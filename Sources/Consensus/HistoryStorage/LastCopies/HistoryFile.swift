public import Base
import LogStorage

/// A file that replicas exchange: a history file (run) or an attachment part.
public enum HistoryFile: Hashable, Sendable, ByteCodable {
    case run(RunName)
    case part(AttachmentPart)

    public var name: String {
        switch self {
        case .run(let name): name.file.text
        case .part(let part): part.file.text
        }
    }

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .run(let name): writer.write(tag: 0, name)
        case .part(let part): writer.write(tag: 1, part)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .run(try reader.read())
        case 1: self = .part(try reader.read())
        case let tag: throw reader.unknown("file of history", tag: tag)
        }
    }
}

/// A node whose replica has moved away may have the last intact copy of a file. So it offers its
/// files to the group's leader before it deletes them. This is the leader's answer. The answer
/// leaves out the files that the leader is still verifying.
public struct OfferReply: Hashable, Sendable, ByteCodable {
    /// The node may delete these. The leader has just read their contents from its own disk, or its
    /// group does not use them.
    var released: [HistoryFile] = []
    /// The leader lacks them, and will fetch them.
    var wanted: [HistoryFile] = []
    /// The node must keep these. The leader lacks their contents, but cannot use the files now, for
    /// example because they may have messages that a recovery has given up.
    var retained: [HistoryFile] = []

    init() {}

    public func encode(into writer: inout ByteWriter) {
        for files in [released, wanted, retained] { writer.writeList(files) { $0.write($1) } }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        released = try reader.readOfferedFiles()
        wanted = try reader.readOfferedFiles()
        retained = try reader.readOfferedFiles()
    }
}

extension ByteReader {
    mutating func readOfferedFiles() throws(DecodeFailure) -> [HistoryFile] {
        let files = try readList(of: HistoryFile.self)
        try expect(files.count <= HistoryMessage.offeredFilesMaximum, "\(files.count) files")
        return files
    }
}
