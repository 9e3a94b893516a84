public import Base

/// Why stored files cannot be used.
public enum LogStorageFailure: Error, Hashable, Sendable {
    /// Bytes that were durable are not what was written.
    case damaged(segment: FileName, offset: Int, what: String)
    /// There are snapshots, but no write-ahead log at all: somebody has removed the log.
    case missingSegment(FileName)
    case otherCluster(file: FileName, found: UInt64, expected: UInt64)
    case otherNode(file: FileName, found: NodeID, expected: NodeID)
    /// The file is intact, but in a format that this program does not read. `found` is a plain
    /// number, because a newer program may have written it.
    case otherFormat(file: FileName, found: Int, supported: ClosedRange<ClusterFormat>)
    /// A snapshot's file is not what was written.
    case damagedSnapshot(file: FileName, what: String)
    /// The log's settings are invalid, for the reason given.
    case settings(String)
}

extension LogStorageFailure: CustomStringConvertible {
    public var description: String {
        switch self {
        case .damaged(let segment, let offset, let what):
            "the write-ahead log is damaged in \(segment) at offset \(offset): \(what)"
        case .missingSegment(let segment):
            "the write-ahead log lacks its segment \(segment)"
        case .otherCluster(let file, let found, let expected):
            "\(file) belongs to cluster \(Self.hex(found)), this is \(Self.hex(expected))"
        case .otherNode(let file, let found, let expected):
            "\(file) belongs to node \(found), this is \(expected)"
        case .otherFormat(let file, let found, let supported):
            "\(file) has format \(found), this program reads \(supported.text)"
                + (found > Int(supported.upperBound.rawValue)
                    ? ": a newer program wrote it. All files are left as they are" : "")
        case .damagedSnapshot(let file, let what):
            "the snapshot \(file) is damaged: \(what)"
        case .settings(let what): what
        }
    }

    static func hex(_ value: UInt64) -> String {
        let digits = String(value, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
