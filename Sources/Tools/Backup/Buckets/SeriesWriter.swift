public import Base
import HistoryStorage
import LogStorage

/// The nodes' answer to whether a backup is still the cluster's current backup.
public enum BackupStanding: Hashable, Sendable {
    /// It is the only backup that the cluster is running.
    case running
    /// Another backup runs now.
    case superseded
    /// No node knows it any more, or none answers.
    case unknown
}

/// Adds one backup to an S3 bucket. The successive backups of a cluster form a *series*: they share
/// their files in one folder, and each has a manifest that lists the files it needs. These files
/// are the replica groups' snapshots (*states*), history files (*runs*) and attachment parts.
///
/// - The manifest is written last, and only if a listing of the folder shows all its files.
/// - Files are reused only within a series. A cluster *continues* a backup if it once had the state
///   in that backup. A cluster begins a new series if it does not continue a series' last backup,
///   or has been restored since.
/// - Before format 7, a purge did not give a file a unique name. That is why a history file in the
///   bucket is trusted only if the newest manifest lists it.
public struct SeriesWriter<Store: ObjectStore> {
    /// The limit of S3 for one PUT.
    public static var fileBytesMaximum: Int { 5 << 30 }
    /// How many bytes at the end of a history file are compared with its object. They include a
    /// checksum of the whole file.
    private static var comparedBytes: Int { 1 << 10 }

    private let store: Store
    /// All series in the bucket, the oldest first.
    private let all: [BackupSeries]
    private let now: TimeName
    /// Pruning keeps files written since this time, even if no manifest names them.
    private let graceStart: String
    private let cluster: String
    /// The name of the object with which this cluster reserves a new series; nil in a cluster
    /// format without cluster ids.
    private let reservation: String?
    private var isReserved = false
    /// The series that have backups and that this backup may still continue, the oldest first.
    private var candidates: [BackupSeries]
    /// Why the new backup cannot continue the newest backup in the bucket.
    private var firstObjection: String?
    /// The series' objects. After `publish` they include the new backup, so pruning needs no
    /// listing of its own.
    private(set) var listing = SeriesListing()
    /// The files that the series has with the right bytes.
    private var stored: Set<BackupFile> = []

    public private(set) var series: BackupSeries
    /// The series' last backup, which the new backup must continue; nil in a new series.
    public private(set) var previous: BackupManifest?
    /// The files whose uploads this backup has begun.
    public private(set) var sent: [BackupFile] = []

    /// Nil if a series is continued, or if the bucket has no backup.
    public var reasonForNewSeries: String? { previous == nil ? firstObjection : nil }
    public var otherSeries: [BackupSeries] { all.filter { $0.name != series.name } }

    /// Selects the newest series that has a backup. `chooseSeries` may reject that choice later.
    public init(to store: Store, cluster: String, id: ClusterID, at time: WallTime) throws {
        reservation = id.nonce == nil ? nil : BackupSeries.reservationPrefix + "\(id)"
        (self.store, self.cluster, now) = (store, cluster, TimeName(time))
        graceStart = SeriesPruning<Store>.graceStart(at: time)
        all = try BackupSeries.all(in: store)
        series = BackupSeries(now)
        candidates = all.filter { !$0.backups.isEmpty }
        // Backups are ordered by the times in their names. With a clock that is behind, the new
        // backup would look old and be pruned first.
        if let latest = candidates.flatMap({ [$0.name] + $0.backups }).max(), latest >= now {
            throw SeriesFailure.later(latest)
        }
        try continueNewestCandidate { _ in nil }
        try previous?.expect(cluster: cluster)
    }

    /// Selects the newest series whose last backup the cluster continues, or begins a new series.
    ///
    /// - Parameter objection: says why the cluster does not continue a backup; nil if it does.
    public mutating func chooseSeries(objection: (BackupManifest) -> String?) throws {
        guard let previous, let reason = objection(previous) else { return }
        try store.finishUploads()
        firstObjection = firstObjection ?? reason
        try continueNewestCandidate { [cluster] in
            $0.cluster == cluster ? objection($0) : "the backup is of another cluster"
        }
    }

    private mutating func continueNewestCandidate(objection: (BackupManifest) -> String?) throws {
        while let candidate = candidates.popLast(), let backup = candidate.backups.last {
            do {
                guard let manifest = try candidate.manifest(of: backup, in: store) else {
                    throw SeriesFailure.vanished(key: candidate.key(ofManifest: backup))
                }
                guard objection(manifest) == nil else { continue }
                (series, previous) = (candidate, manifest)
                listing = try candidate.listing(in: store)
                stored = Set(manifest.statesAndRuns.filter(listing.has))
                return
            } catch SeriesFailure.unreadable(let key, let failure) {
                firstObjection = firstObjection ?? "\(key): \(failure)"
            }
        }
        try beginSeries()
    }

    /// Begins a new series, and leaves the existing backups as they are. If the last series has no
    /// backup, it is used again, unless another cluster has reserved it.
    private mutating func beginSeries() throws {
        // Ignore a series with a name in the future, because `init` would refuse the next backups.
        let last = all.last { $0.name < now }
        series = last.flatMap { $0.backups.isEmpty ? $0 : nil } ?? BackupSeries(now)
        (previous, stored) = (nil, [])
        listing = try series.listing(in: store)
        if listing.reservations.contains(where: { $0 != reservation }) {
            (series, listing) = (BackupSeries(now), SeriesListing())
        }
    }

    /// A cluster and its restored copy have different history files under the same names, so only
    /// one of them may write into a series. Each writes its reservation and then lists the series.
    /// If both do so at the same time, at least one sees the other's reservation.
    private mutating func reserveNewSeries() throws {
        guard previous == nil, !isReserved, let reservation else { return }
        if !listing.reservations.contains(reservation) {
            try store.write(Bytes(cluster), to: series.key(of: reservation))
        }
        let found = try series.listing(in: store)
        guard found.backups.isEmpty, found.reservations.allSatisfy({ $0 == reservation }) else {
            throw SeriesFailure.taken(series.name)
        }
        isReserved = true
    }

    /// Whether the series is known to have the file, so that it need not be passed to `send`.
    public func has(_ file: BackupFile) -> Bool {
        // The names of states and attachment parts contain a hash of their bytes, so the listing is
        // enough for them. The name of a history file does not.
        stored.contains(file) || RunName(file.name) == nil && listing.has(file)
    }

    /// Uploads a file that the caller has checked, unless the series has it already. Returns
    /// whether an upload has started.
    @discardableResult
    public mutating func send(_ file: BackupFile, at path: String) throws -> Bool {
        guard file.bytes <= Self.fileBytesMaximum else { throw SeriesFailure.tooLarge(file) }
        guard !has(file) else { return false }
        try reserveNewSeries()
        // An interrupted backup may have uploaded a history file of this name. But the cluster may
        // have been restored since then, and its file may now have other messages purged. So the
        // ends of the two files are compared. If an older manifest of this series names the file,
        // the ends differ only if the object is damaged.
        let key = series.key(of: file.name.text)
        let end = max(0, file.bytes - Self.comparedBytes)..<file.bytes
        let isNeeded = try !listing.has(file) || !store.matches(key, fileAt: path, in: end)
        if isNeeded {
            try store.startUpload(fileAt: path, to: key)
            sent.append(file)
        }
        stored.insert(file)
        return isNeeded
    }

    /// The keys of two objects that this backup reuses from earlier backups: the oldest state or
    /// history file, and the oldest attachment part. The caller can try to read them, to detect a
    /// lifecycle rule that archives the bucket's objects. Such a rule affects the oldest objects
    /// first, and a listing does not always show that an object is archived.
    public func oldestReusedKeys(of manifest: BackupManifest) -> [String] {
        let written = { (file: BackupFile) in listing.objects[file.name.text]?.modified }
        let run = manifest.statesAndRuns.compactMap { file in written(file).map { ($0, file) } }
            .min { $0.0 < $1.0 }?.1
        let part = manifest.parts.filter(listing.parts.contains).min { $0.flush < $1.flush }
        return [run, part.map(BackupFile.init)].compactMap {
            $0.map { series.key(of: $0.name.text) }
        }
    }

    /// Writes the manifest, which completes the backup, and returns the backup's name.
    ///
    /// It first checks that all files are there and that no other backup has begun. A backup that
    /// begins just after that does not know this backup, and may prune its files. So the check is
    /// repeated after the manifest is written. Each backup that begins later finds the manifest.
    ///
    /// - Parameter standing: asks the nodes whether another backup has begun.
    public mutating func publish(
        _ manifest: BackupManifest, standing: () throws -> BackupStanding
    ) throws -> TimeName {
        let name = max(now, TimeName(manifest.time))
        let key = series.key(ofManifest: name)
        try store.finishUploads()
        if let failure = try obstacle(to: manifest, writtenAs: nil, standing()) { throw failure }
        try store.write(manifest.encoded(), to: key)
        guard let failure = try obstacle(to: manifest, writtenAs: name, standing()) else {
            return name
        }
        try store.delete([key])
        throw failure
    }

    /// Why the manifest must not be published, if there is a reason. A cluster that no longer
    /// answers is no reason, because it needs the backup all the more.
    private mutating func obstacle(
        to manifest: BackupManifest, writtenAs name: TimeName?, _ standing: BackupStanding
    ) throws -> SeriesFailure? {
        guard standing != .superseded else { return .superseded }
        listing = try series.listing(in: store, graceStart: graceStart)
        // Earlier releases, and clusters without an id, write no reservation, so look for their
        // backups too.
        if previous == nil, listing.backups.contains(where: { $0 != name }) {
            return .taken(series.name)
        }
        if let name,
            listing.objects["\(TimeName.manifestPrefix)\(name)"]?.bytes != manifest.encoded().count
        {
            return .missing(BackupManifest.file)
        }
        if let file = listing.archivedFiles(of: manifest).first { return .archived(file.name) }
        return listing.missingFiles(of: manifest).first.map { .missing($0.name) }
    }
}
