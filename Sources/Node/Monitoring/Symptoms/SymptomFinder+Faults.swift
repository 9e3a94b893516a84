import AdminWire
import Base
import HistoryStorage
import LogStorage
import Peering
import Settings

/// Symptoms (signs of trouble) of stalled disks, lost history, broken links, and of things that
/// will fail later, such as a certificate that expires. `own` makes a symptom about this node.
extension SymptomFinder {
    /// How long before its expiry a certificate causes a warning. A short-lived certificate is
    /// normally renewed later than this, so the warning begins no earlier than the last quarter of
    /// its lifetime.
    private static let certificateWarningMilliseconds: Int64 = 14 * 86_400_000
    /// A longer list of files ends with a count.
    private static let filesNamedMaximum = 3

    var stallSymptoms: [Symptom] {
        if isPlanted(.stallNotReported) { return [] }
        guard let since = readings.stalls.map(\.since).min() else { return [] }
        let works = readings.stalls.map(\.work).joined(separator: ", ")
        return [aged(own(.diskStalled, "no progress in \(works)"), since: since)]
    }

    /// The history files and attachment parts that no replica could supply, by group.
    var historySymptoms: [Symptom] {
        readings.shortfalls.filter(\.isUnsupplied).map { shortfall in
            let flushes = shortfall.unsuppliedFlushes.map { flushes in
                let damaged = shortfall.damagedRuns.first { $0.flushes.overlaps(flushes) }
                return damaged?.file.text
                    ?? "the file of flushes \(flushes.lowerBound) to \(flushes.upperBound)"
            }
            let detail = Self.list(flushes + shortfall.unsuppliedParts.map(\.file.text))
            return Symptom(.historyUnreadable, node: node, group: shortfall.group, detail: detail)
        }
    }

    /// The files that this node keeps only because they may be the last copies.
    var keptHistorySymptoms: [Symptom] {
        let files = readings.keptHistory.lazy.map(\.name)
        return files.isEmpty ? [] : [own(.historyKept, "keeps \(Self.list(files))")]
    }

    var bucketSymptoms: [Symptom] {
        guard let failure = readings.bucket.failure else { return [] }
        var symptom = aged(own(.bucketFailing, failure.cause), since: failure.since)
        symptom.isCritical = failure.isCritical
        return [symptom]
    }

    private static func list(_ files: some Collection<String>) -> String {
        let rest = files.count - filesNamedMaximum
        return files.prefix(filesNamedMaximum).joined(separator: ", ")
            + (rest > 0 ? " and \(rest) more" : "")
    }

    /// One symptom for each peer whose direct connection does not work. That includes peers that
    /// are down: `Diagnosis`, which combines the symptoms of all nodes, leaves those out later.
    var linkSymptoms: [Symptom] {
        readings.links.compactMap { link in
            var facts: [String]
            switch link.condition {
            case .works: return nil
            case .down: facts = ["no connection"]
            case .stuck: facts = ["connections open and carry nothing"]
            case .losesLargeFrames: facts = ["large packets are lost"]
            }
            if let refusal = link.refusal { facts.append(refusal.explanation) }
            facts += link.helpers.map { "detour through \($0)" }
            let detail = facts.joined(separator: ", ")
            return aged(Symptom(.linkBroken, node: link.peer, detail: detail), since: link.since)
        }
    }

    var restartSymptoms: [Symptom] {
        readings.vitals.restartObstacles.map { own(.restartBlocked, $0) }
            + readings.vitals.certificates.compactMap(symptom)
    }

    private func symptom(of certificate: CertificateInUse) -> Symptom? {
        let (end, now) = (certificate.end, readings.agreedTime)
        let quarter = (end.milliseconds - certificate.begin.milliseconds) / 4
        guard
            end.milliseconds - now.milliseconds < min(quarter, Self.certificateWarningMilliseconds)
        else { return nil }
        let name =
            switch certificate.role {
            case .node: "the certificate"
            case .chain: "the certificate \"\(certificate.subject)\" in its chain"
            case .authority: "the certificate of the authority \"\(certificate.subject)\""
            }
        var symptom = own(
            .certificateEnds, "\(name) \(end < now ? "ended" : "ends") at \(end.iso8601)")
        symptom.isCritical = end < now
        return symptom
    }

    var backupSymptoms: [Symptom] {
        guard let since = readings.withoutBackupSince else { return [] }
        let what =
            readings.lastBackup == nil
            ? "the cluster has had no backup, and has expected one since"
            : "the last backup was completed at"
        return [Symptom(.backupOld, detail: "\(what) \(since.iso8601)")]
    }

    private func aged(_ symptom: Symptom, since: Instant) -> Symptom {
        var aged = symptom
        aged.seconds = UInt32(clamping: (readings.moment.monotonic - since).components.seconds)
        return aged
    }
}
