import Backup
import Base

/// `clusterctl backups`
///
/// A series is a folder in the bucket whose backups continue each other and share their files. Each
/// backup has a manifest, which lists its files.
struct BackupListCommand: Command {
    static let description = CommandDescription(
        path: ["backups"], summary: "Lists the backups in a bucket.",
        operands: [.init("BUCKET", help: "s3://BUCKET/PREFIX")],
        columns: columns,
        details: """
            Lists the oldest first, each with the address that "restore" takes. Exits with 1 if a
            file is missing or in an archive storage class. "restore --check" also reads the files.
            It needs no cluster or configuration, only the environment variables that
            "clusterctl backup --help" lists.
            To use the proxy of a configuration, name that file with --config.
            It also names each series (a folder of backups) that a restored cluster has written.
            JSON: a list of {address, series, cluster, time, bytes, missing_files, archived_files,
            losses, series_restored_at}.
            """)

    private static let columns: [Table.Column] = [
        .init("TIME", means: "when the backup was made, in UTC"),
        .init("CLUSTER", means: "the name of its cluster"),
        .init("SIZE", .right, means: "of all its files"),
        .init("FILES", means: "complete, or how many are missing, archived, or accepted as lost"),
        .init("ADDRESS", means: "for \"clusterctl restore\""),
    ]

    private struct Row {
        let address: String
        let series: String
        let cluster: String
        let time: WallTime
        let bytes: Int
        let missingCount: Int
        /// How many files are in an archive storage class of S3, from which a restore cannot read.
        let archivedCount: Int
        /// How many attachment parts and ranges of history the backup lacks, because the cluster
        /// had lost them and the operator gave `--accept-loss`.
        let lossesCount: Int
        /// When the cluster that writes this series was restored from a backup; nil if it never
        /// was, or if that time cannot be read from the series' newest backup.
        var restoreTime: WallTime?

        var flaws: String {
            [(missingCount, "missing"), (archivedCount, "archived")].filter { $0.0 > 0 }
                .map { "\($0) \($1)" }.joined(separator: ", ")
        }
    }

    private let address: BucketAddress
    /// The series that the address names; nil for all series.
    private let chosen: TimeName?
    private let buckets: BucketOptions

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        guard var address = try BucketAddress(arguments.operands[0]) else {
            throw .usage(
                "name s3://BUCKET/PREFIX. A folder has one backup, which \"clusterctl restore"
                    + " FOLDER --check\" shows")
        }
        chosen = address.removeChoice()?.series
        self.address = address
        buckets = try BucketOptions(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let bucket = try buckets.bucket(at: address)
        var (rows, damage) = ([Row](), [String]())
        try address.access {
            for series in try BackupSeries.all(in: bucket)
            where series.name == chosen ?? series.name {
                rows += try self.rows(of: series, in: bucket, damage: &damage)
            }
        }
        console.write(options.printsJSON ? Self.json(rows) : text(rows))
        for line in damage { console.writeError(line) }
        return damage.isEmpty && rows.allSatisfy { $0.flaws.isEmpty } ? .good : .bad
    }

    private func rows(
        of series: BackupSeries, in bucket: Bucket, damage: inout [String]
    ) throws -> [Row] {
        let listing = try series.listing(in: bucket)
        var rows: [Row] = []
        var newest: BackupManifest?
        for backup in series.backups {
            do {
                // If the manifest is missing, `backup --keep` has deleted it a moment ago.
                guard let manifest = try series.manifest(of: backup, in: bucket) else { continue }
                newest = manifest
                rows.append(
                    Row(
                        address: "\(address)/\(series.key(ofManifest: backup))",
                        series: "\(address)/\(series.name)", cluster: manifest.cluster,
                        time: manifest.time, bytes: manifest.bytes,
                        missingCount: listing.missingFiles(of: manifest).count,
                        archivedCount: listing.archivedFiles(of: manifest).count,
                        lossesCount: manifest.losses.count))
            } catch let failure as SeriesFailure {
                damage.append("\(address)/\(failure)")
            }
        }
        let restoreTime = try newest.flatMap { try series.restoreTime(of: $0, in: bucket) }
        for index in rows.indices { rows[index].restoreTime = restoreTime }
        return rows
    }

    private func text(_ rows: [Row]) -> String {
        guard !rows.isEmpty else { return "\(address) has no backup\n" }
        var table = Table(columns: Self.columns)
        for row in rows {
            let whole = row.lossesCount == 0 ? "complete" : "\(row.lossesCount) lost"
            table.append([
                row.time.iso8601, row.cluster, Quantity.bytes(UInt64(clamping: row.bytes)),
                row.flaws.isEmpty ? whole : row.flaws, row.address,
            ])
        }
        let notes = rows.compactMap { row in
            row.restoreTime.map {
                "\(row.series) belongs to a cluster that was restored at \($0.iso8601)\n"
            }
        }
        return table.text + Set(notes).sorted().joined()
    }

    private static func json(_ rows: [Row]) -> String {
        let objects: [JSONValue] = rows.map { row in
            [
                "address": .text(row.address), "series": .text(row.series),
                "cluster": .text(row.cluster), "time": .integer(row.time.milliseconds),
                "bytes": .integer(Int64(row.bytes)),
                "missing_files": .integer(Int64(row.missingCount)),
                "archived_files": .integer(Int64(row.archivedCount)),
                "losses": .integer(Int64(row.lossesCount)),
                "series_restored_at": row.restoreTime.map { JSONValue.integer($0.milliseconds) }
                    ?? .null,
            ]
        }
        return JSONValue.array(objects).encoded().line
    }
}
