import Base
import Settings

/// Tracks the attachment parts of one group on this disk: which ones the group's state needs, which
/// are missing, and which may be removed. A part is a file with a range of an attachment's bytes.
/// It is cold once it has moved into the bucket, and then needs no file.
struct PartSet: Sendable {
    /// A set of parts, grouped by the flush that wrote them, so that an insertion or removal moves
    /// few elements. Each list is ascending.
    struct Index: Sendable {
        private var flushes = SortedMap<UInt64, [AttachmentPart]>()

        var all: [AttachmentPart] { Array(flushes.values.joined()) }
        var first: AttachmentPart? { flushes.first?.value.first }
        var count: Int { flushes.values.reduce(0) { $0 + $1.count } }

        func contains(_ part: AttachmentPart) -> Bool { position(of: part) != nil }

        func contains(where matches: (AttachmentPart) -> Bool) -> Bool {
            flushes.values.contains { $0.contains(where: matches) }
        }

        private func position(of part: AttachmentPart) -> Int? {
            guard let list = flushes[part.flush] else { return nil }
            // The order of parts ignores their group, so different parts can be equal in that
            // order.
            let start = list.indices.lowerBound { list[$0] < part }
            let found = list[start...].firstIndex { $0 == part || $0 > part }
            return found.flatMap { list[$0] == part ? $0 : nil }
        }

        /// Begins at the end, where a difference is most likely: parts are fetched in ascending
        /// order, so those that have not been tried yet are last.
        func isSubset(of other: Index) -> Bool {
            flushes.values.reversed().allSatisfy { $0.reversed().allSatisfy(other.contains) }
        }

        /// Up to `count` parts of neighbouring flushes, from a random place.
        func sample(_ count: Int, using random: inout SeededRandom) -> [AttachmentPart] {
            guard !flushes.isEmpty else { return [] }
            let (lists, start) = (flushes.values, random.below(flushes.count))
            let offset = random.below(lists[start].count)
            var parts = Array(lists[start][offset...] + lists[start][..<offset])
            for step in 1..<lists.count {
                guard parts.count < count else { break }
                parts += lists[(start + step) % lists.count]
            }
            return Array(parts.prefix(count))
        }

        mutating func insert(_ part: AttachmentPart) {
            guard !contains(part) else { return }
            let place = flushes[part.flush].map { list in
                list.indices.lowerBound { list[$0] < part }
            }
            flushes[part.flush, default: []].insert(part, at: place ?? 0)
        }

        /// Returns false if it was not there.
        @discardableResult
        mutating func remove(_ part: AttachmentPart) -> Bool {
            guard let place = position(of: part) else { return false }
            flushes[part.flush, default: []].remove(at: place)
            if flushes[part.flush]?.isEmpty == true { flushes[part.flush] = nil }
            return true
        }

        /// Takes the parts of whole flushes, until it has `count` or more.
        mutating func take(through flush: UInt64, count: Int) -> [AttachmentPart] {
            var taken: [AttachmentPart] = []
            for (number, parts) in flushes {
                guard number <= flush, taken.count < count else { break }
                taken += parts
            }
            if let last = taken.last { flushes.removePrefix { number, _ in number <= last.flush } }
            return taken
        }

        /// The one after `part`, or else the first.
        func next(after part: AttachmentPart?) -> AttachmentPart? {
            guard let part else { return first }
            let later = flushes.values[flushes.lowerBound(of: part.flush)...].lazy.compactMap {
                $0.lazy.filter { $0 > part }.min()
            }
            return later.first ?? flushes.first?.value.min()
        }
    }

    /// About how many files of cold parts are removed at once. One flush can make 100,000 parts
    /// cold, and removing all their files would hold up the next flushes.
    private static let coldRemovalsCount = 1_024

    /// The parts that the state needs and that are here.
    private(set) var stored = Index()
    /// The parts that the state needs, but that are absent or damaged.
    private(set) var missing = Index()
    /// Those of `missing` whose file was found damaged.
    private var damaged = Index()
    /// Parts that are here although the state does not need them. A later state may need them. So
    /// may a snapshot from before `cooledFlush`, in which they are not cold yet.
    private var spare = Index()
    /// Removed parts, by the flush that removed them. Their files stay until a snapshot has that
    /// flush, because a start with an older snapshot needs them.
    private var removed = SortedMap<UInt64, [AttachmentPart]>()
    /// The parts that must be fetched before a snapshot from the leader can be installed.
    private(set) var lacking = Index()
    /// Those of `missing` and `lacking` for which all replicas were asked in vain.
    private(set) var unsupplied = Index()
    /// The parts that another replica has reported as lost, after asking all others in vain. No
    /// snapshot waits for them.
    private(set) var lost = Index()
    /// The address of the group's bucket. This type does not track the bucket's objects: it forgets
    /// a cold part once its file is removed.
    private(set) var bucket: String?
    /// The parts that the state needs, and that are being copied back from the bucket.
    private(set) var returning = Index()
    /// The last result of `nextReturning`.
    private var lastReturning: AttachmentPart?
    /// The last flush that has evicted parts to the bucket. A start with an older snapshot needs
    /// their files.
    private var cooledFlush: UInt64 = 0

    /// Whether all parts for which a received snapshot waits are lost, so that it need not wait.
    var lacksOnlyLostParts: Bool { lacking.isSubset(of: lost) }

    /// Whether `all` is empty.
    var isEmpty: Bool {
        removed.isEmpty && [stored, damaged, spare].allSatisfy { $0.first == nil }
    }

    /// Whether no part is left to fetch or to remove.
    var isTidy: Bool {
        removed.isEmpty && [spare, missing, lacking, returning].allSatisfy { $0.first == nil }
    }

    /// All parts that may have a file.
    var all: [AttachmentPart] { stored.all + damaged.all + spare.all + removed.values.joined() }

    /// Whether the part's file is here and not known to be damaged.
    func has(_ part: AttachmentPart) -> Bool { stored.contains(part) || spare.contains(part) }

    /// Whether it is one of `all`.
    func lists(_ part: AttachmentPart) -> Bool {
        has(part) || damaged.contains(part) || removed.values.contains { $0.contains(part) }
    }

    /// Whether the replica's state needs the part on the disk.
    func needs(_ part: AttachmentPart) -> Bool {
        stored.contains(part) || missing.contains(part) || returning.contains(part)
    }

    /// Whether the part has to be fetched.
    func wants(_ part: AttachmentPart) -> Bool {
        missing.contains(part) || lacking.contains(part) || returning.contains(part)
    }

    /// Stops the process if a part is in lists that contradict each other.
    func checkInvariants() {
        for part in stored.all {
            invariant(!missing.contains(part), "\(part) is stored and missing")
            invariant(!returning.contains(part), "\(part) is stored and returning")
            // A spare part is removed sooner or later.
            invariant(!spare.contains(part), "\(part) is needed and spare")
        }
        for part in unsupplied.all {
            invariant(wants(part), "\(part) is reported as lost but not wanted")
        }
    }

    mutating func recordUnsupplied(_ part: AttachmentPart) {
        if missing.contains(part) || lacking.contains(part) { unsupplied.insert(part) }
        // Ask the bucket too: a leader may have copied the part there before the disks lost it.
        if bucket != nil, missing.contains(part) { returning.insert(part) }
    }

    mutating func recordLost(_ part: AttachmentPart) {
        unsupplied.insert(part)
        lost.insert(part)
    }

    /// Up to `count` intact parts of a group that has no replica here (see `close`), and as many
    /// damaged ones.
    func sampleSpare(_ count: Int, using random: inout SeededRandom) -> [AttachmentPart] {
        damaged.sample(count, using: &random) + spare.sample(count, using: &random)
    }

    /// Forgets a part of a group that has no replica here, so that its file can be removed.
    mutating func dropSpare(_ part: AttachmentPart) {
        spare.remove(part)
        damaged.remove(part)
    }

    private mutating func tidyUnsupplied() {
        for part in lost.all where !wants(part) { lost.remove(part) }
        for part in unsupplied.all where !wants(part) { unsupplied.remove(part) }
    }

    /// Starts over from a durable snapshot, which ends with `flush` and needs exactly the parts in
    /// `contents`.
    mutating func replace(with contents: FlushedContents, at flush: UInt64) {
        for part in stored.all { spare.insert(part) }
        (stored, missing, returning) = (Index(), Index(), Index())
        (bucket, cooledFlush) = (contents.bucket, 0)
        for part in contents.returnedParts where !spare.contains(part) { returning.insert(part) }
        for part in contents.parts where !returning.contains(part) {
            if spare.remove(part) { stored.insert(part) } else { missing.insert(part) }
        }
        remove(damaged.all.filter { !missing.contains($0) }, by: flush)
        tidyUnsupplied()
    }

    /// The replica is gone. Its files stay, because another replica on this node may use them.
    mutating func close() {
        for part in stored.all + removed.values.joined() { spare.insert(part) }
        (stored, missing, lacking, removed) = (Index(), Index(), Index(), SortedMap())
        (unsupplied, lost, returning, bucket) = (Index(), Index(), Index(), nil)
    }

    /// Fills `lacking` for a received snapshot that needs `contents`. The snapshot does not wait
    /// for parts that can be copied back from the bucket.
    mutating func expect(_ contents: FlushedContents) {
        lacking = Index()
        let returned = Set(contents.returnedParts)
        for part in contents.parts where !has(part) && !returned.contains(part) {
            lacking.insert(part)
        }
        tidyUnsupplied()
    }

    /// A committed command has removed the part or made it cold, so no snapshot waits for it.
    mutating func giveUp(_ part: AttachmentPart) {
        lacking.remove(part)
        unsupplied.remove(part)
    }

    /// Records that a part's file is durable. Returns whether it has replaced a damaged file.
    ///
    /// - Parameter isNew: the part belongs to the flush that the replica has just written.
    @discardableResult
    mutating func add(_ part: AttachmentPart, isNew: Bool = false) -> Bool {
        lacking.remove(part)
        unsupplied.remove(part)
        let hasReturned = returning.remove(part)
        if missing.remove(part) || hasReturned || isNew {
            spare.remove(part)
            stored.insert(part)
        } else if !stored.contains(part) {
            spare.insert(part)
        }
        return damaged.remove(part)
    }

    mutating func remove(_ parts: [AttachmentPart], by flush: UInt64) {
        guard !parts.isEmpty else { return }
        for part in parts {
            stored.remove(part)
            missing.remove(part)
            returning.remove(part)
            damaged.remove(part)
            unsupplied.remove(part)
        }
        removed[flush, default: []] += parts
    }

    mutating func recordDamage(of part: AttachmentPart) {
        guard stored.remove(part) else { return }
        missing.insert(part)
        damaged.insert(part)
    }

    /// Takes out the parts that neither a durable snapshot at this flush nor a later state needs,
    /// so that their files can be removed.
    mutating func takeUseless(keptThrough flush: UInt64, awaited: HistoryFlush?) -> [AttachmentPart]
    {
        let useless = removed.values[..<removed.lowerBound(of: flush + 1)].flatMap(\.self)
        if !useless.isEmpty { removed.removePrefix { number, _ in number <= flush } }
        var isCoolingDurable = flush >= cooledFlush
        if isPlanted(.coldPartRemovedEarly) { isCoolingDurable = true }
        guard isCoolingDurable else { return useless }
        guard bucket != nil else { return useless + spare.take(through: flush, count: .max) }
        // Keep the files of cold parts while a received snapshot waits. In that snapshot the bucket
        // may be turned off, and the files would be needed again.
        guard awaited == nil else { return useless }
        return useless + spare.take(through: flush, count: Self.coldRemovalsCount)
    }

    // MARK: The bucket

    /// Records which parts a flush has made cold, and which it has ordered back from the bucket.
    mutating func followBucket(_ changes: FlushChanges, at flush: UInt64) {
        bucket = changes.bucket
        var absent: [AttachmentPart] = []
        for part in changes.cooledParts {
            if stored.remove(part) { spare.insert(part) } else { absent.append(part) }
        }
        remove(absent, by: flush)
        if !changes.cooledParts.isEmpty { cooledFlush = flush }
        for part in changes.returnedParts where !stored.contains(part) {
            if spare.remove(part) { stored.insert(part) } else { returning.insert(part) }
        }
        guard bucket == nil else { return }
        for part in returning.take(through: flush, count: .max) { missing.insert(part) }
    }

    /// The next part to copy back from the bucket. The parts rotate, so one that always fails holds
    /// up no other.
    mutating func nextReturning() -> AttachmentPart? {
        lastReturning = returning.next(after: lastReturning)
        return lastReturning
    }

    /// The bucket lacks the part, so it is fetched from the other replicas. If that fails too, the
    /// bucket is asked again.
    mutating func recordAbsenceInBucket(of part: AttachmentPart) {
        if returning.remove(part) { missing.insert(part) }
    }
}
