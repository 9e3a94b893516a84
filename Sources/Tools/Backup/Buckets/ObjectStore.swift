public import Base

/// An object of a bucket, as a listing shows it.
public struct StoredObject: Hashable, Sendable {
    public let key: String
    public let bytes: Int
    /// ISO 8601 in UTC, so the order of these texts is that of their times.
    public let modified: String
    /// Whether its storage class allows no reads.
    public let isArchived: Bool

    public init(key: String, bytes: Int, modified: String, isArchived: Bool = false) {
        self.key = key
        self.bytes = bytes
        self.modified = modified
        self.isArchived = isArchived
    }
}

/// What backups need of a bucket. Keys begin after the prefix that the operator has named.
///
/// An object appears whole or not at all, and a listing shows all earlier changes. A request that
/// fails may still have had its effect.
public protocol ObjectStore {
    /// The top-level folders: the text before the first slash of each key that has a slash.
    func folders() throws -> [String]
    /// Visits the objects page by page, so that a long listing is never in memory as a whole.
    func forEachObject(startingWith prefix: String, _ visit: (StoredObject) -> Void) throws
    /// Nil if there is no such object.
    func read(_ key: String) throws -> Bytes?
    /// Whether the object has the same bytes in this range as the local file.
    func matches(_ key: String, fileAt path: String, in range: Range<Int>) throws -> Bool
    func write(_ bytes: Bytes, to key: String) throws
    /// Begins to upload a local file. The upload may still run when this returns, and any later
    /// call may throw its failure.
    func startUpload(fileAt path: String, to key: String) throws
    /// Waits for all uploads that were begun.
    func finishUploads() throws
    /// Deletes these objects at the same time. A missing object is no failure.
    func delete(_ keys: [String]) throws
}

extension ObjectStore {
    /// How many requests run at a time. Objects are small, so the time of a backup is mostly that
    /// of its round trips.
    public static var transfersMaximum: Int { 16 }
}
