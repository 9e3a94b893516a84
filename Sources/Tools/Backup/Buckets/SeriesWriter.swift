public import Base
import HistoryStorage
import LogStorage

/// What the nodes say of a backup that they have begun.
public enum BackupStanding: Hashable, Sendable {
    /// It is the one backup that the cluster runs.
    case running
    /// Another backup runs now.
    case superseded
    /// No node knows it any more, or none answers.
    case unknown
}

/// Adds one backup to a bucket.
///
/// - The manifest is written last, and only if a listing shows all its files.
/// - Files are reused only within a series, and a series has one history.
public struct SeriesWriter<Store: ObjectStore> {
    /// The limit of S3 for one PUT.
    public static var fileBytesMaximum: Int { 5 << 30 }
    /// The end of a run has a checksum that depends on all its other bytes.
    private static var comparedBytes: Int { 1 << 10 }

    private let store: Store
    private let all: [BackupSeries]
    private let now: TimeName
    private var listing = SeriesListing()
    /// The files that the series has with the right bytes.
    private var stored: Set<BackupFile> = []

    public private(set) var series: BackupSeries
    /// The backup that the new one must continue.
    public private(set) var previous: BackupManifest?
    /// Why the newest backup in the bucket is not continued.
    public private(set) var reasonForNewSeries: String?
    public private(set) var sent: [BackupFile] = []

    public var otherSeries: [BackupSeries] { all.filter { $0.name != series.name } }

    /// Goes on with the newest series that has a backup.
    public init(to store: Store, cluster: String, at time: WallTime) throws {
        (self.store, now) = (store, TimeName(time))
        all = try BackupSeries.all(in: store)
        series = BackupSeries(now)
        let used = all.filter { !$0.backups.isEmpty }
        // Names decide which backup is the newest, and so which ones are pruned.
        if let latest = used.flatMap({ [$0.name] + $0.backups }).max(), latest >= now {
            throw SeriesFailure.later(latest)
        }
        guard let newest = used.last, let backup = newest.backups.last else {
            try beginSeries()
            return
        }
        do {
            previous = try newest.manifest(of: backup, in: store)
        } catch SeriesFailure.unreadable(let key, let failure) {
            try beginSeries(because: "\(key): \(failure)")
            return
        }
        guard let previous else {
            throw SeriesFailure.vanished(key: newest.key(ofManifest: backup))
        }
        try previous.expect(cluster: cluster)
        (series, listing) = (newest, try newest.listing(in: store))
        stored = Set(previous.contents.filter(listing.has))
    }

    /// Leaves the backups in the bucket as they are. A series without any is used again.
    public mutating func beginSeries(because reason: String? = nil) throws {
        // A name from the future would make the next backups look early.
        let last = all.last { $0.name < now }
        series = last.flatMap { $0.backups.isEmpty ? $0 : nil } ?? BackupSeries(now)
        (previous, stored, reasonForNewSeries) = (nil, [], reason)
        listing = try series.listing(in: store)
    }

    /// Whether the backup can name the file without a `send`.
    public func has(_ file: BackupFile) -> Bool {
        // Other names have a hash of the file's bytes.
        stored.contains(file) || RunName(file.name) == nil && listing.has(file)
    }

    /// Makes the series have a file that was checked.
    public mutating func send(_ file: BackupFile, at path: String) throws {
        guard file.bytes <= Self.fileBytesMaximum else { throw SeriesFailure.tooLarge(file) }
        guard !has(file) else { return }
        // An interrupted backup may have sent the run. But the cluster may have been restored since
        // then, and a run of this name may now have other messages purged. A run that an older
        // manifest names is of this history, so it differs only if the object is damaged.
        let key = series.key(of: file.name.text)
        let end = max(0, file.bytes - Self.comparedBytes)..<file.bytes
        if try !listing.has(file) || !store.matches(key, fileAt: path, in: end) {
            try store.upload(fileAt: path, to: key)
            sent.append(file)
        }
        stored.insert(file)
    }

    /// Makes the backup count, and returns its name.
    ///
    /// A backup that began later does not know this one, and may prune its files. So the check is
    /// repeated once the manifest is there: each backup that begins after that finds the manifest.
    public func publish(
        _ manifest: BackupManifest, standing: () throws -> BackupStanding
    ) throws -> TimeName {
        let name = max(now, TimeName(manifest.time))
        let key = series.key(ofManifest: name)
        if let failure = try obstacle(to: manifest, standing()) { throw failure }
        try store.write(manifest.encoded(), to: key)
        guard let failure = try obstacle(to: manifest, standing()) else { return name }
        try store.delete(key)
        throw failure
    }

    /// A cluster that has failed meanwhile is no obstacle: it needs the backup all the more.
    private func obstacle(
        to manifest: BackupManifest, _ standing: BackupStanding
    ) throws -> SeriesFailure? {
        guard standing != .superseded else { return .superseded }
        let listing = try series.listing(in: store)
        return manifest.contents.first { !listing.has($0) }.map { .missing($0.name) }
    }
}
