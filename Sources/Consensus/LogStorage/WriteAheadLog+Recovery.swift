public import Base
import Settings

/// What a starting node has found in its write-ahead log, and what it must do before it takes part
/// in the cluster.
public struct Recovery: Sendable {
    /// A last batch that was being written when the node stopped. Recovery cuts it off.
    public struct TornTail: Hashable, Sendable {
        public let segment: FileName
        public let offset: Int
    }

    /// The log takes appends at once, but writes them only after `token` has completed.
    public internal(set) var log: WriteAheadLog
    public internal(set) var groups: SortedMap<ReplicaGroupID, RecoveredGroup>
    /// To be carried out in the log's own queue of disk operations (the log lane), before anything
    /// else and before the node answers anyone.
    public let directives: [StorageDirective]
    /// Completes when `directives` are done. They begin a new segment, as each start does.
    public let token: StorageToken
    /// Whether there was no log.
    public let isNew: Bool
    public let tornTail: TornTail?
    /// Damage that was found, and the groups that continue as new replicas because of it.
    public internal(set) var damage: [LogDamage]
}

extension WriteAheadLog {
    /// Reads the log from the files of a data directory, and returns the state of each group.
    ///
    /// Damage does not stop the node. It is reported, with the groups that may have lost a vote or
    /// an acknowledged entry. The node rejoins each of these groups as a learner, with a new
    /// replica id and what could be saved of its log. The damaged segments are set aside.
    ///
    /// - Parameters:
    ///   - stored: must have the bytes of all segments. Of snapshots only the names count:
    ///     snapshots without a log are refused.
    ///   - formats: those that this program reads. A file in another format is refused before
    ///     anything is changed.
    ///   - random: for the ids of new replicas; not to be used for anything else.
    /// - Throws: why the node must not start with these files.
    public static func recover(
        from stored: StoredFiles, identity: LogIdentity, settings: LogStorageSettings,
        formats: ClosedRange<ClusterFormat> = ClusterFormat.supported, random: SeededRandom
    ) throws(LogStorageFailure) -> Recovery {
        invariant(
            identity.incarnation.rawValue < LogLimits.numbersEnd,
            "incarnation \(identity.incarnation) would not be read back")
        do throws(LogStorageSettingsFailure) {
            try settings.validate()
        } catch {
            throw .settings(error.message)
        }
        let files = stored.contents
        let format = try newestFormat(of: files, among: formats)
        let sequences = files.keys.compactMap { SegmentNames.sequence(ofSegment: $0) }
        guard let newest = sequences.last else {
            guard !files.keys.contains(where: { SnapshotFile.identify($0) != nil }) else {
                throw .missingSegment(SegmentNames.segment(1))
            }
            return begin(stored, identity: identity, settings: settings)
        }
        // Each start begins a new segment, whose number must be below `numbersEnd` too.
        guard newest < LogLimits.numbersEnd - 1 else {
            throw .damaged(
                segment: SegmentNames.segment(newest), offset: 0, what: "its number is too high")
        }
        var reader = LogReader(
            identity: identity, settings: settings, formats: formats, newest: newest)
        try reader.read(stored, sequences: sequences)
        let history = LogHistory(of: reader, tailInto: newest + 1)
        guard history.damage.isEmpty else {
            return resumeDamaged(history, reader: reader, stored, format, random: random)
        }
        return resume(history, reader: reader, stored, format)
    }

    /// Begins a new log in a directory that has none.
    public static func begin(
        _ stored: StoredFiles, identity: LogIdentity, settings: LogStorageSettings,
        format: ClusterFormat = .first, clusterID: ClusterID = .unknown
    ) -> Recovery {
        var log = WriteAheadLog(
            settings: settings, identity: identity, position: .start, format: format)
        log.clusterID = clusterID
        log.freeBytes = stored.freeBytes ?? .max
        var directives: [StorageDirective] = []
        log.adoptSpares(of: stored, into: &directives)
        let token = log.beginSegment(
            tail: [], groups: SortedMap(), releasing: [], into: &directives)
        return Recovery(
            log: log, groups: SortedMap(), directives: directives, token: token, isNew: true,
            tornTail: nil, damage: [])
    }

    /// Continues an undamaged log.
    private static func resume(
        _ history: LogHistory, reader: LogReader, _ stored: StoredFiles, _ format: ClusterFormat
    ) -> Recovery {
        var log = WriteAheadLog(
            settings: reader.settings, identity: reader.nextIdentity,
            position: reader.newest.durablePosition, format: format)
        log.clusterID = reader.clusterID
        log.lastingFrameAtStart = reader.newest.lastingFrame
        log.freeBytes = stored.freeBytes ?? .max
        log.segments = segments(among: stored.contents)
        log.ledgers = history.ledgers
        // The previous process may have ended after it renamed a segment, but before it synced the
        // directory. Sync now, or a power cut could keep the next segment and lose that one.
        var directives = reader.cut + [.synchronizeDirectory]
        log.adoptSpares(of: stored, into: &directives)
        let token = log.beginSegment(
            tail: history.tail, groups: history.summariesBeforeTail, releasing: [],
            into: &directives)
        return Recovery(
            log: log, groups: history.groups, directives: directives, token: token, isNew: false,
            tornTail: reader.tornTail, damage: [])
    }

    /// Continues a damaged log. All that could be saved is written into a new segment, so that no
    /// old segment is needed any more.
    private static func resumeDamaged(
        _ history: LogHistory, reader: LogReader, _ stored: StoredFiles, _ format: ClusterFormat,
        random: SeededRandom
    ) -> Recovery {
        let files = stored.contents
        var log = WriteAheadLog(
            settings: reader.settings, identity: reader.nextIdentity,
            position: reader.lastPosition, format: format)
        log.clusterID = reader.clusterID
        log.lastingFrameAtStart = reader.newest.lastingFrame
        log.freeBytes = stored.freeBytes ?? .max
        log.segments = segments(among: files)
        var salvage = Salvage(history, settings: reader.settings, random: random)
        let segment = log.segments[log.segments.count - 1].sequence + 1
        let tail = salvage.rewrite(into: segment, from: log.position.next)
        log.ledgers = salvage.ledgers
        var directives: [StorageDirective] = [.synchronizeDirectory]
        log.adoptSpares(of: stored, into: &directives)
        let damaged = log.segments.map(\.name).filter { name in
            salvage.damage.contains { $0.file == name }
        }
        let token = log.beginSegment(
            tail: tail, groups: salvage.summaries,
            releasing: setAside(damaged, of: files, keeping: reader.settings.damagedSegmentsKept),
            into: &directives)
        log.segments.removeAll { damaged.contains($0.name) }
        return Recovery(
            log: log, groups: salvage.groups, directives: directives, token: token, isNew: false,
            tornTail: nil, damage: salvage.damage)
    }

    private static func segments(among files: SortedMap<FileName, Bytes>) -> [Segment] {
        files.compactMap { name, bytes in
            SegmentNames.sequence(ofSegment: name).map {
                Segment(sequence: $0, capacity: bytes.count)
            }
        }
    }

    /// Renames the damaged segments to `damaged-…`, and removes the oldest of such files beyond
    /// `count`.
    private static func setAside(
        _ damaged: [FileName], of files: SortedMap<FileName, Bytes>, keeping count: Int
    ) -> [StorageDirective] {
        var aside = files.keys.compactMap { name in
            SegmentNames.number(ofSetAside: name).map { (number: $0, name: name) }
        }
        aside.sort { $0.number < $1.number }
        var directives: [StorageDirective] = []
        for name in damaged {
            let number = (aside.last?.number ?? 0) + 1
            aside.append((number, SegmentNames.setAside(number, name)))
            directives.append(.rename(name, to: aside[aside.count - 1].name))
        }
        // After earlier damage, the node keeps files named `left-…` (`LeftFiles`) until it has new
        // replicas of all its groups. While such files exist, nothing is removed here, because an
        // old damaged segment may have the last copy of some entries.
        if !files.keys.contains(where: LeftFiles.contains) {
            directives += aside.dropLast(max(count, damaged.count)).map { .remove($0.name) }
        }
        if !directives.isEmpty { directives.append(.synchronizeDirectory) }
        return directives
    }

    private init(
        settings: LogStorageSettings, identity: LogIdentity, position: ChainPosition,
        format: ClusterFormat
    ) {
        self.format = format
        segmentFormat = format
        self.settings = settings
        self.identity = identity
        ledgers = SortedMap()
        segments = []
        self.position = position
        offset = 0
        durableFrame = position.next - 1
        confirmedFrame = durableFrame
        released = 0
        nextToken = 1
        spares = []
        nextSpare = 1
    }

    /// Keeps the spare files, which wait to become segments, if they have the right size, and
    /// removes the others. While space is short, it also keeps one smaller file as `remnant`, which
    /// reserves space for later starts.
    private mutating func adoptSpares(
        of stored: StoredFiles, into directives: inout [StorageDirective]
    ) {
        for (name, content) in stored.contents {
            guard let number = SegmentNames.number(ofSpare: name) else { continue }
            nextSpare = max(nextSpare, number &+ 1)
            let bytes = stored.unreadBytes[name] ?? content.count
            if bytes == settings.segmentBytes, spares.count < sparesMaximum {
                spares.append(name)
            } else if isShortOfSpace, remnant == nil, bytes < settings.segmentBytes {
                remnant = (name, bytes)
            } else {
                directives.append(.remove(name))
            }
        }
    }

    /// Begins this incarnation's first segment with `tail`: the batches that were found but may
    /// never have been synced or, after damage, all that could be saved. Afterwards the whole log
    /// is durable, whatever the kernel had kept in memory.
    ///
    /// - Parameters:
    ///   - groups: the groups' states before the tail. `ledgers` has those after the tail.
    ///   - last: directives that may run only once the segment has its name.
    private mutating func beginSegment(
        tail: [LogHistory.Batch], groups: SortedMap<ReplicaGroupID, GroupSummary>,
        releasing last: [StorageDirective], into directives: inout [StorageDirective]
    ) -> StorageToken {
        // Derive the format from the records, because the header of their old segment may be lost.
        for record in tail.flatMap(\.records) { raiseFormat(to: record.format) }
        let bytes = tail.reduce(0) { $0 + Frame.paddedBytes(ofPayload: $1.payloadBytes) }
        let (header, headerBytes) = nextHeader(
            initialFrames: tail.count, bytes: bytes, groups: groups,
            isShortOfSpace ? .scarce : .ordinary)
        let spare = takeSpare(bytes: header.capacity, into: &directives)
        enter(segment: header)
        var writer = ByteWriter(reserving: headerBytes.count + bytes)
        writer.writeRaw(headerBytes)
        for batch in tail {
            writeFrame(batch.records, at: writer.count, oldest: header.oldest, into: &writer)
        }
        offset = writer.count
        if isReserveSpent { enlargeRemnant(into: &directives) }
        writeSegment(of: header.sequence, from: spare, bytes: writer.take(), into: &directives)
        directives += last

        let token = StorageToken(.log, number: nextToken)
        nextToken += 1
        directives.append(.complete(token))
        flight = Flight(token: token, frame: position.next - 1, oldest: header.oldest)
        confirmedFrame = position.next - 1
        return token
    }
}
