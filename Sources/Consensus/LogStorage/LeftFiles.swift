import Base

/// Names the files that a node has stopped using but must not delete yet, because they may have the
/// last copy of some data. The names begin with `left-`, as in "left behind". There are two kinds:
///
/// - The whole log that a node has abandoned (left) because its disk went back to an older copy.
/// - Segments and snapshots that cannot be replayed because of damage.
///
/// The node keeps them until it has new replicas of all its groups.
public enum LeftFiles {
    private static let prefix = "left-"
    private static let markerPrefix = "left-through-"

    public static func contains(_ name: FileName) -> Bool { name.text.hasPrefix(prefix) }

    /// Whether the file belongs to the abandoned log with this number.
    public static func contains(_ name: FileName, under number: UInt64) -> Bool {
        name.text.hasPrefix(prefix(of: number))
    }

    fileprivate static func prefix(of number: UInt64) -> String { "\(prefix)\(number)-" }

    /// The name of a file that is kept after damage. It has no log number, because such files do
    /// not make a whole log that could be put back.
    public static func name(keeping file: FileName) -> FileName {
        FileName(made: prefix + file.text)
    }

    /// An empty file which says that the segments up to `sequence` are from before damage.
    fileprivate static func marker(through sequence: UInt64) -> FileName {
        FileName(made: "\(markerPrefix)\(sequence)")
    }

    fileprivate static func sequence(ofMarker name: FileName) -> UInt64? {
        name.text.hasPrefix(markerPrefix) ? UInt64(name.text.dropFirst(markerPrefix.count)) : nil
    }

    /// Abandons a log by renaming its files. If the node crashes halfway, the next start finds a
    /// log without its beginning, and abandons the rest as well.
    ///
    /// - Parameter number: goes into the new names. It must not have been used on this disk before.
    public static func leave(
        _ files: [FileName], number: UInt64, into directives: inout [StorageDirective]
    ) {
        // Snapshots go first, because a node refuses to start if it finds snapshots but no log.
        let snapshots = files.filter { SnapshotFile.identify($0) != nil }.sorted()
        let segments = files.filter { SegmentNames.sequence(ofSegment: $0) != nil }.sorted()
        for file in snapshots + segments {
            directives.append(
                .rename(file, to: FileName(made: prefix(of: number) + file.text)))
        }
        directives.append(.synchronizeDirectory)
    }
}

extension Recovery {
    /// After damage, makes the log rename its old segments to `left-…` instead of recycling them.
    /// Entries that follow an unreadable part of the log, or a lost snapshot, cannot be replayed,
    /// but they may be the last copy in the cluster.
    ///
    /// Later starts find no damage, so a marker file tells them which segments to keep. The marker
    /// is added to `files` at once.
    ///
    /// - Returns: the steps that create the marker. They must run before `Recovery.directives`.
    public mutating func keepSegmentsAfterDamage(in files: inout StoredFiles) -> [StorageDirective]
    {
        // The last old segment. The newest one was begun by this start.
        let last = log.segments[log.segments.count - 1].sequence - 1
        guard !damage.isEmpty else {
            let marked = files.contents.keys.compactMap(LeftFiles.sequence(ofMarker:))
            log.keptThrough = min(marked.max() ?? 0, last)
            return []
        }
        let marker = LeftFiles.marker(through: last)
        log.keptThrough = last
        files.contents[marker] = Bytes()
        return [.create(marker, zeroFilledBytes: 0), .synchronizeDirectory]
    }
}

extension StoredFiles {
    /// Takes the abandoned log with this `number` into use again, and abandons the present log
    /// instead. This value changes at once, and the directives do the same on the disk.
    ///
    /// A marker file records that the present log has been renamed. Without it, a second attempt
    /// after a crash would mistake the files that are already back for the present log.
    ///
    /// - Parameter present: the number under which the present log is kept.
    /// - Returns: no directives if there is no abandoned log with this `number`.
    public mutating func putBackLog(_ number: UInt64, leaving present: UInt64) -> [StorageDirective]
    {
        let prefix = LeftFiles.prefix(of: number)
        let marker = FileName(made: "\(prefix)returning")
        let returning = contents.keys.filter {
            LeftFiles.contains($0, under: number) && $0 != marker
        }
        guard !returning.isEmpty else { return [] }
        var directives: [StorageDirective] = []
        if contents[marker] == nil {
            LeftFiles.leave(contents.keys, number: present, into: &directives)
            directives += [.create(marker, zeroFilledBytes: 0), .synchronizeDirectory]
        }
        directives += returning.map {
            .rename($0, to: FileName(made: String($0.text.dropFirst(prefix.count))))
        }
        directives += [.synchronizeDirectory, .remove(marker)]
        for case .rename(let old, let new) in directives {
            let (bytes, failure) = (contents.removeValue(forKey: old), unreadable[old])
            (contents[new], unreadable[new], unreadable[old]) = (bytes, failure, nil)
        }
        contents[marker] = nil
        return directives
    }
}
