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
/// - Files are reused only within a series, and a series has one history of one cluster.
public struct SeriesWriter<Store: ObjectStore> {
    /// The limit of S3 for one PUT.
    public static var fileBytesMaximum: Int { 5 << 30 }
    /// The end of a run has a checksum that depends on all its other bytes.
    private static var comparedBytes: Int { 1 << 10 }

    private let store: Store
    private let all: [BackupSeries]
    private let now: TimeName
    private let graceStart: String
    private let cluster: String
    /// The name of this cluster's reservation; nil in a format without cluster ids.
    private let reservation: String?
    private var isReserved = false
    /// The series with backups that were not tried yet, the oldest first.
    private var candidates: [BackupSeries]
    /// Why the newest backup in the bucket is not continued.
    private var firstObjection: String?
    /// After `publish` it has the new backup, so pruning needs no listing of its own.
    private(set) var listing = SeriesListing()
    /// The files that the series has with the right bytes.
    private var stored: Set<BackupFile> = []

    public private(set) var series: BackupSeries
    /// The backup that the new one must continue.
    public private(set) var previous: BackupManifest?
    public private(set) var sent: [BackupFile] = []

    /// Nil if a series is continued, or if the bucket has no backup.
    public var reasonForNewSeries: String? { previous == nil ? firstObjection : nil }
    public var otherSeries: [BackupSeries] { all.filter { $0.name != series.name } }

    /// Goes on with the newest series that has a backup, until `chooseSeries` rejects it.
    public init(to store: Store, cluster: String, id: ClusterID, at time: WallTime) throws {
        reservation = id.nonce == nil ? nil : BackupSeries.reservationPrefix + "\(id)"
        (self.store, self.cluster, now) = (store, cluster, TimeName(time))
        graceStart = SeriesPruning<Store>.graceStart(at: time)
        all = try BackupSeries.all(in: store)
        series = BackupSeries(now)
        candidates = all.filter { !$0.backups.isEmpty }
        // Names decide which backup is the newest, and so which ones are pruned.
        if let latest = candidates.flatMap({ [$0.name] + $0.backups }).max(), latest >= now {
            throw SeriesFailure.later(latest)
        }
        try continueNewestCandidate { _ in nil }
        try previous?.expect(cluster: cluster)
    }

    /// Goes on with the newest series whose last backup the cluster continues, or begins one.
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

    /// Leaves the backups in the bucket as they are. A series without any is used again, unless
    /// another cluster has reserved it.
    private mutating func beginSeries() throws {
        // A name from the future would make the next backups look early.
        let last = all.last { $0.name < now }
        series = last.flatMap { $0.backups.isEmpty ? $0 : nil } ?? BackupSeries(now)
        (previous, stored) = (nil, [])
        listing = try series.listing(in: store)
        if listing.reservations.contains(where: { $0 != reservation }) {
            (series, listing) = (BackupSeries(now), SeriesListing())
        }
    }

    /// A cluster and its restored copy have different runs under the same names, so only one may
    /// write into a series. Each writes its reservation and then lists: of two that do so at the
    /// same time, at least one sees the other.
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

    /// Whether the backup can name the file without a `send`.
    public func has(_ file: BackupFile) -> Bool {
        // Other names have a hash of the file's bytes.
        stored.contains(file) || RunName(file.name) == nil && listing.has(file)
    }

    /// Makes the series have a file that was checked. Returns whether that has started an upload.
    @discardableResult
    public mutating func send(_ file: BackupFile, at path: String) throws -> Bool {
        guard file.bytes <= Self.fileBytesMaximum else { throw SeriesFailure.tooLarge(file) }
        guard !has(file) else { return false }
        try reserveNewSeries()
        // An interrupted backup may have sent the run. But the cluster may have been restored since
        // then, and a run of this name may now have other messages purged. A run that an older
        // manifest names is of this history, so it differs only if the object is damaged.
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

    /// The oldest run and the oldest part that the backup takes from earlier ones. A lifecycle rule
    /// reaches these first, and a listing does not always show that.
    public func oldestReusedKeys(of manifest: BackupManifest) -> [String] {
        let written = { (file: BackupFile) in listing.objects[file.name.text]?.modified }
        let run = manifest.statesAndRuns.compactMap { file in written(file).map { ($0, file) } }
            .min { $0.0 < $1.0 }?.1
        let part = manifest.parts.filter(listing.parts.contains).min { $0.flush < $1.flush }
        return [run, part.map(BackupFile.init)].compactMap {
            $0.map { series.key(of: $0.name.text) }
        }
    }

    /// Makes the backup count, and returns its name.
    ///
    /// A backup that began later does not know this one, and may prune its files. So the check is
    /// repeated once the manifest is there: each backup that begins after that finds the manifest.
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

    /// A cluster that has failed meanwhile is no obstacle: it needs the backup all the more.
    private mutating func obstacle(
        to manifest: BackupManifest, writtenAs name: TimeName?, _ standing: BackupStanding
    ) throws -> SeriesFailure? {
        guard standing != .superseded else { return .superseded }
        listing = try series.listing(in: store, graceStart: graceStart)
        // Earlier versions, and clusters without an id, reserve nothing.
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
