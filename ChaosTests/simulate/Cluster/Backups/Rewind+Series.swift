import Backup
import Base
import FaultTesting

/// Backups into a bucket, with `--keep`.
extension Rewind {
    /// Makes backups while the bucket and the cluster have faults, and then one without faults.
    ///
    /// - Parameter restoresCount: how often the cluster was restored since the bucket was empty.
    ///   Each restore must begin a series.
    mutating func extendSeries(in bucket: VirtualStore, restoresCount: Int) throws(Violation) {
        let id = ClusterID(origin: UInt64(restoresCount), nonce: 1)
        let (rounds, checksBefore): (Int, Int) = (restoresCount == 0 ? 4 : 2, bucket.checksCount)
        for round in 1...rounds {
            for _ in 0..<2 { try writeWithFile() }
            let (fault, keptCount, isLast) = (drawFault(), 1 + random.below(2), round == rounds)
            bucket.failingChange = !isLast && random.chance(0.5) ? 1 + random.below(12) : 0
            bucket.now = world.wall
            let result = try operate { machine in
                if !isLast { machine.meanwhile = fault }
                let target = try VirtualSeries(
                    in: bucket, cluster: machine.cluster, id: id, keeping: keptCount)
                return try machine.backUp(to: target)
            }
            if isLast { _ = try expecting("BackupsOpen", result.get) }
            try heal()
        }
        cluster.tally.count("SeriesStaysWhole", bucket.checksCount - checksBefore)
        try expecting("SeriesStaysWhole") {
            let all = try BackupSeries.all(in: bucket).filter { !$0.backups.isEmpty }
            guard all.count == restoresCount + 1, let series = all.last, series.backups.count <= 2
            else { throw Violation("SeriesStaysWhole", "after \(restoresCount) restores: \(all)") }
            let backups: [SavedBackup] = try all.map {
                try SavedBackup(in: try bucket.download($0), checker: "SeriesStaysWhole")
            }
            let time = try series.restoreTime(of: backups[restoresCount].manifest, in: bucket)
            guard restoresCount > 0, time == nil else { return }
            throw Violation("SeriesStaysWhole", "the new series does not show its restore")
        }
        if restoresCount > 0 { try damageSeries(in: bucket, id: id) }
    }

    /// Gives the bucket an abandoned series, and damages the oldest manifest of the newest series.
    /// Pruning must remove both. Then the newest manifest is damaged, which must begin a series.
    private mutating func damageSeries(in bucket: VirtualStore, id: ClusterID) throws(Violation) {
        let past: WallTime = world.wall.adding(milliseconds: -30 * 86_400_000)
        let abandoned: String = "\(TimeName(past))/\(BackupSeries.reservationPrefix)another"
        let before: [BackupSeries] = try expecting("BackupsOpen") {
            try BackupSeries.all(in: bucket)
        }
        guard let series = before.last else { unreachable("the bucket has no series") }
        let oldest: String = series.key(ofManifest: TimeName(past))
        bucket.now = past
        for key in [abandoned, oldest] { bucket.damage(key) }
        guard case .failure(SeriesFailure.later) = try backUp(to: bucket, id: id) else {
            throw Violation("SeriesStaysWhole", "a clock that is behind adds a backup")
        }
        bucket.now = world.wall
        _ = try expecting("BackupsOpen", try backUp(to: bucket, id: id).get)
        guard bucket.read(abandoned) == nil, bucket.read(oldest) == nil,
            let newest = bucket.newest[series.name]
        else { throw Violation("SeriesStaysWhole", "pruning leaves useless objects") }
        bucket.damage(newest)
        pass(seconds: 1)
        bucket.now = world.wall
        _ = try expecting("BackupsOpen", try backUp(to: bucket, id: id).get)
        guard bucket.newest[series.name] != newest else { return }
        throw Violation("SeriesStaysWhole", "a series with a damaged manifest is continued")
    }

    private mutating func backUp(to bucket: VirtualStore, id: ClusterID) throws(Violation)
        -> Result<BackupManifest, any Error>
    {
        try operate { machine in
            try machine.backUp(
                to: try VirtualSeries(in: bucket, cluster: machine.cluster, id: id, keeping: 1))
        }
    }
}
