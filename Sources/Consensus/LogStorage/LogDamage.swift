public import Base

/// Damage in the data directory: bytes that were synced, but now differ from what was written.
public struct LogDamage: Hashable, Sendable {
    /// The damaged or missing file.
    public let file: FileName
    /// The offset of the first byte that cannot be trusted.
    public let offset: Int
    public let what: String
    /// The groups whose replicas may have forgotten a vote or an acknowledgement, ascending. Each
    /// continues under a new replica id, with what could be saved. A group of which no trace is
    /// left appears neither here nor among the recovered groups.
    public internal(set) var affected: [ReplicaGroupID] = []

    init(_ file: FileName, offset: Int, _ what: String) {
        self.file = file
        self.offset = offset
        self.what = what
    }
}

extension LogDamage: CustomStringConvertible {
    public var description: String {
        let groups = affected.map { "\($0)" }.joined(separator: ", ")
        return "\(file) is damaged at offset \(offset): \(what)"
            + (affected.isEmpty ? "" : "; the replicas of \(groups) get new ids")
    }
}
