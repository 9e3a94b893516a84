import Base
import HistoryStorage
public import LogStorage

/// An operator can accept that a backup lacks history files (runs) and attachment parts. The
/// groups' states in the backup still refer to these files. So a restored cluster reports them as
/// lost, and uses a copy if one turns up.
extension BackupManifest {
    public var hasLosses: Bool {
        groups.contains { !$0.lostFlushes.isEmpty || !$0.lostParts.isEmpty }
    }

    public var losses: [String] { groups.flatMap(\.losses) }

    /// Whether this backup may replace `older`. A backup with losses never replaces a complete
    /// backup, or a backup that has one of its lost files.
    public func mayReplace(_ older: BackupManifest) -> Bool {
        guard hasLosses else { return true }
        let runs = older.runs.map(\.name)
        // Whether `older` has a history file with a flush that this backup has lost.
        let lacksRun = groups.contains { group in
            group.lostFlushes.contains { lost in
                runs.contains { group.scope.includes($0) && $0.flushes.overlaps(lost) }
            }
        }
        return older.hasLosses && !lacksRun
            && Set(groups.flatMap(\.lostParts)).isDisjoint(with: older.parts)
    }

    /// Returns this manifest with `files` recorded as lost.
    public func without(_ files: Set<FileName>) -> BackupManifest {
        BackupManifest(
            cluster: cluster, time: time, groups: groups.map { $0.without(files) },
            coordination: coordination)
    }
}

extension BackupManifest.Group {
    /// Describes each lost attachment part, and each range of flushes whose messages are lost.
    public var losses: [String] {
        lostFlushes.map {
            "the messages of \(id) in the flushes \($0.lowerBound) to \($0.upperBound)"
        }
            + lostParts.map { "\($0.name) of the attachment \($0.attachment.text)" }
    }

    /// Returns the group with these files recorded as lost, and with them all flushes that no
    /// remaining history file covers.
    public func without(_ files: Set<FileName>) -> Self {
        var group = self
        let lost = Set(files.compactMap(AttachmentPart.init))
        group.lostParts += parts.filter(lost.contains)
        group.parts.removeAll(where: lost.contains)
        group.runs.removeAll { files.contains($0.name.file) }
        guard let holes = group.runs.holes(through: flush, in: scope) else {
            unreachable("the runs of \(id) do not fit its state")
        }
        group.lostFlushes = holes
        return group
    }
}
