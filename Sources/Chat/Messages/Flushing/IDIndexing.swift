public import Base
internal import MessageWire

/// The part of a `Lookup` that reads the entries which a chat's `FlushedIDs` lacks.
struct IDIndexing: Sendable {
    let history: ChatHistory
    /// What is indexed already.
    let known: FlushedIDs
    /// The newest entry to index. It is in a history file.
    let last: SequenceNumber
    /// After a recovery, the same positions can have other entries.
    let timeline: Timeline?

    /// The segments that follow those of `known`, ascending. It reads the chat backwards.
    func newSegments(_ load: ChunkLoader) throws(FlushedPlace) -> [FlushedIDs.Segment] {
        var cursor = EntryCursor(history)
        var segments: [FlushedIDs.Segment] = []
        var hashes: [UInt32] = []
        var open: FlushedIDs.Segment?
        var next = last
        var bytesCount = 0
        while next > known.head {
            let end = next
            let scanned = try cursor.withChunk(at: end, load) {
                (chunk) throws(DecodeFailure) in try scan(chunk, through: end)
            }
            var segment = open ?? FlushedIDs.Segment(after: end, last: end, time: scanned.time)
            guard bytesCount <= FlushedIDs.hashBytesMaximum else {
                (segment.after, segment.isIndexed) = (known.head, false)
                segments.append(segment)
                break
            }
            segment.after = max(scanned.after, known.head)
            hashes += scanned.hashes
            next = scanned.hasOlder ? .zero : scanned.after
            open = segment
            if next <= known.head || segment.entriesCount >= FlushedIDs.segmentEntriesMaximum {
                hashes.sort()
                let bytes: [UInt8] = hashes.withUnsafeBytes { [UInt8]($0) }
                segment.hashes = Bytes(bytes)
                segments.append(segment)
                bytesCount += bytes.count
                hashes = []
                open = nil
            }
        }
        return Array(segments.reversed())
    }

    private struct ScannedChunk {
        /// The entry before the chunk's first.
        let after: SequenceNumber
        /// The time of the last scanned entry.
        var time = WallTime.zero
        var hashes: [UInt32] = []
        /// Whether the chunk has an entry that is too old for the index.
        var hasOlder = false
    }

    private func scan(_ chunk: EntryChunk, through end: SequenceNumber) throws(DecodeFailure)
        -> ScannedChunk
    {
        var scanner = try ChunkScanner(chunk)
        var scanned = ScannedChunk(after: scanner.seq)
        let (head, since) = (known.head, known.since.milliseconds)
        while scanner.seq < end, try scanner.advance() {
            if scanner.milliseconds < since {
                scanned.hasOlder = true
            } else if scanner.seq > head, let id = try scanner.clientID() {
                scanned.hashes.append(FlushedIDs.hash(of: id))
            }
        }
        scanned.time = WallTime(milliseconds: scanner.milliseconds)
        return scanned
    }
}

extension MessageMachine {
    /// Narrows the searches for a derived id to the segments that may have it, and to the entries
    /// that are not indexed yet. If there are such entries, the lookup also indexes them.
    func narrowSearches(in lookup: inout Lookup, at now: WallTime) {
        // The searches differ only in their id, and the first has the oldest.
        guard let first = lookup.searches.first else { return }
        // Other keys claim older times. The hour allows for clocks that differ.
        let age = 2 * Post.derivedIDPeriodMilliseconds + 3_600_000
        let since = min(first.since, now.advanced(byMilliseconds: -age))
        var known = FlushedIDs(since: since)
        if let cached = chats.flushedIDs[first.history.chat], cached.since <= first.since {
            known = cached
        }
        var narrowed: [Lookup.IDSearch] = []
        for var search in lookup.searches {
            for segment in known.segments(thatMayHave: search.key.id) {
                var part = search
                (part.after, part.start.head) = (segment.after, segment.last)
                narrowed.append(part)
            }
            search.after = known.head
            if search.after < search.start.head { narrowed.append(search) }
        }
        lookup.searches = narrowed
        guard known.head < first.start.head else { return }
        lookup.indexing = IDIndexing(
            history: first.history, known: known.trimmed(before: since), last: first.start.head,
            timeline: timeline)
    }

    /// The command to propose, from the result of a reading that `lookUp(before:at:)` has returned.
    /// Client ids that the reading has indexed are kept for later lookups.
    public mutating func takeCommand(from result: Bytes, of reading: any HistoryReading) -> Bytes {
        guard let indexing = (reading as? Lookup)?.indexing else { return result }
        do throws(DecodeFailure) {
            var reader = ByteReader(result)
            let added: [FlushedIDs.Segment] = try reader.readList()
            var ids = indexing.known
            ids.append(added)
            if indexing.timeline == timeline {
                chats.flushedIDs.keep(ids, of: indexing.history.chat)
            }
            return result.suffix(from: reader.offset).detached()
        } catch {
            unreachable("\(group) cannot read its own index of client ids: \(error)")
        }
    }
}
