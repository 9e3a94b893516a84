import AdminWire
import Backup
import Base
import Configuration
import SystemIO

/// Compares the objects in the bucket with the cold parts, which are the attachment parts that the
/// groups keep only there. It works on a few groups at a time.
///
/// The cluster goes on copying and deleting objects meanwhile. So the check reads the cold parts
/// before it lists the objects, and then asks the groups again about each difference. A part that
/// was cold both before and after the listing must be in the listing.
///
/// The check downloads the objects that a node has failed to read, and a random sample of the
/// others.
///
/// A listing and a group's state have different orders, so the check keeps the cold parts of a
/// batch of groups in a set. If one batch has all groups, it lists the whole prefix, and otherwise
/// each partition's folder.
struct BucketCheck {
    /// A part whose object is missing, damaged, archived or unreadable.
    private typealias Flaw = (part: AttachmentPart, kind: BucketFindings.Kind)

    static let sampleCount = 100
    /// A batch takes no further group once it has read this many pages, of up to 1,024 parts each.
    private static let batchPagesCount = 256
    /// The objects that are no attachment parts. They name the cluster that owns the prefix, and
    /// the backup from which it was restored.
    private static let markers = [ObjectRequest.ownerKey, RestoredPrefix.markerKey]

    /// Set by `--accept-loss`: deletes the attachments that have a part of which no copy is left,
    /// and the stray objects, whose parts no group has or can get.
    var acceptsLoss = false
    /// Whether to read every object, and not only a sample.
    var readsAll = false
    private let calls: BucketCalls
    private let progress = ProgressLines()
    /// The backup from which objects are put back (`--from`), and the parts that it lists.
    private var source: (backup: StoredBackup, parts: Set<AttachmentPart>)?
    private var findings: BucketFindings
    private var silentNodes: [NodeID] = []
    /// The cold parts of the batch that the listing has not shown yet.
    private var unseen = Set<AttachmentPart>()
    /// The parts whose objects a node has failed to read.
    private var failedParts = Set<AttachmentPart>()
    private var sample: [AttachmentPart] = []
    /// From how many parts the sample was drawn.
    private var candidatesCount = 0
    private var random = SeededRandom(seed: SystemRandom.seed())
    /// False once so many objects were unreadable that no more are tried.
    private var canRead = true
    /// Set if a lifecycle rule of the bucket will delete objects.
    private var expiry: String?

    init(of address: String, _ calls: BucketCalls) {
        (self.calls, findings) = (calls, BucketFindings(address: address))
    }

    /// Makes `run` put missing and damaged objects back from this backup.
    mutating func repair(from backup: StoredBackup) throws(ControlFailure) {
        // Another cluster's backup has none of the parts, so they would all count as lost.
        let cluster = calls.configuration.cluster
        try backup.files.access { try backup.manifest.expect(cluster: cluster) }
        source = (backup, Set(backup.manifest.parts))
    }

    mutating func run() throws(ControlFailure) -> BucketFindings {
        let tests = try calls.testNodes(at: findings.address)
        (findings.faults, silentNodes) = (tests.faults, tests.silent)
        (findings.warnings, expiry) = (tests.warnings, tests.expiry)
        failedParts = Set(tests.answers.flatMap(\.failedParts))
        if !tests.isOwned, tests.faults.isEmpty {
            findings.faults = [
                "\(findings.address)/owner is missing, or names another cluster. If the nodes use the"
                    + " right server, and no other cluster uses the prefix, write that object with"
                    + " the line \(calls.clusterID)"
            ]
        }
        if acceptsLoss, !silentNodes.isEmpty, try !calls.status().groups(in: .leaving).isEmpty {
            findings.faults.append(
                "start or remove \(Diagnosis.names(silentNodes)): during \"bucket off\", a node"
                    + " that does not answer may have the last copy of a part")
        }
        guard findings.faults.isEmpty || !acceptsLoss else {
            throw .bad((["nothing was deleted:"] + findings.faults).joined(separator: "\n"))
        }
        var first: UInt16 = 0
        while first < Limits.partitionsCount {
            let batch = try readColdParts(from: first)
            if batch == .allPartitions {
                try list(partition: nil)
            } else {
                for partition in batch { try list(partition: partition) }
            }
            try repair(stillCold(unseen.sorted().map { ($0, .missing) }))
            first = batch.upperBound
        }
        try read(sample)
        findings.isSampled = candidatesCount > sample.count
        if let expiry { findings.faults.append(BucketFindings.advice(onExpiry: expiry)) }
        return findings
    }

    /// Reads the cold parts of the next batch of groups into `unseen`, and returns the partitions
    /// of these groups.
    private mutating func readColdParts(from first: UInt16) throws(ControlFailure) -> PartitionRange
    {
        unseen = []
        var (end, pagesCount) = (first, 0)
        while end < Limits.partitionsCount, pagesCount < Self.batchPagesCount {
            var (next, parts) = (Optional(ColdPartsQuery(partition: end)), [AttachmentPart]())
            while let query = next {
                let page = try calls.ask(AdminRoutes.coldParts(query))
                (next, end) = (page.next, max(query.partition, page.lastPartition) + 1)
                parts += page.parts
                pagesCount += 1
                progress.show("reading the cold parts from partition \(query.partition) on")
            }
            // If the group has split meanwhile, leave out the parts of its second successor, which
            // is then read from its beginning.
            unseen.formUnion(parts.filter { Self.partition(of: $0) < end })
        }
        findings.coldPartsCount += unseen.count
        return first..<end
    }

    private mutating func list(partition: UInt16?) throws(ControlFailure) {
        var query = ObjectsQuery(address: findings.address, partition: partition)
        repeat {
            let page = try calls.ask(AdminRoutes.bucketObjects(query))
            guard page.next == nil || page.next != query.token else {
                throw .bad("the server repeats a page of its listing")
            }
            try compare(page.objects)
            query.token = page.next
            progress.show(findings.summary)
        } while query.token != nil
    }

    private mutating func compare(_ objects: [ListedObject]) throws(ControlFailure) {
        var (unexpected, wanted, flaws) = ([AttachmentPart](), [AttachmentPart](), [Flaw]())
        for object in objects where !Self.isMarker(object.key) {
            findings.objectsCount += 1
            guard let part = AttachmentPart(objectKey: object.key) else {
                findings.add(.unknown, object.key)
                continue
            }
            if unseen.remove(part) == nil {
                unexpected.append(part)
            } else if object.bytesCount != part.bytesCount {
                flaws.append((part, .damaged))
            } else if object.isArchived {
                flaws.append((part, .archived))
            } else if readsAll || failedParts.contains(part) {
                wanted.append(part)
            } else {
                offerToSample(part)
            }
        }
        try repair(flaws)
        try read(wanted)
        for found in try standings(of: unexpected, deletingStrays: acceptsLoss) {
            for part in found.stray {
                findings.add(acceptsLoss ? .deleted : .stray, part.objectKey)
            }
            for part in found.unknown { findings.add(.unknown, part.objectKey) }
        }
    }

    /// Reservoir sampling: each part has the same chance to be in the final sample.
    private mutating func offerToSample(_ part: AttachmentPart) {
        candidatesCount += 1
        guard sample.count == Self.sampleCount else { return sample.append(part) }
        let place = random.below(candidatesCount)
        if place < sample.count { sample[place] = part }
    }

    private mutating func read(_ parts: [AttachmentPart]) throws(ControlFailure) {
        for batch in Self.batches(of: parts) where canRead {
            let queries = batch.map { AdminRoutes.verifyObject(.init($0, at: findings.address)) }
            let verdicts = try calls.askAtOnce(queries)
            findings.readCount += batch.count
            findings.readFailure = findings.readFailure ?? verdicts.compactMap(\.cause).first
            expiry = expiry ?? verdicts.compactMap(\.expiry).first
            let flaws = zip(batch, verdicts).compactMap { part, verdict -> Flaw? in
                verdict.finding.map { (part, $0) }
            }
            try repair(stillCold(flaws))
            progress.show("\(findings.summary); \(findings.readCount) were read")
            // In an outage, each further read would wait for its timeout.
            if findings.count(of: .unreadable) >= BucketFindings.namesMaximum {
                canRead = false
                findings.warnings.append("so many objects are unreadable that no more were tried")
            }
        }
    }

    /// Leaves out the parts that were deleted meanwhile.
    private func stillCold(_ flaws: [Flaw]) throws(ControlFailure) -> [Flaw] {
        let cold = Set(try standings(of: flaws.map(\.part), deletingStrays: false).flatMap(\.cold))
        return flaws.filter { cold.contains($0.part) }
    }

    /// Asks the groups what they know of these parts. A part can be cold, stray (the group does not
    /// have it and can never get it), or unknown (it belongs to a flush that the group has not
    /// reached). The answers leave out parts that are being copied or deleted.
    private func standings(of parts: [AttachmentPart], deletingStrays: Bool) throws(ControlFailure)
        -> [PartStandings]
    {
        var answers: [PartStandings] = []
        let size = StandingsQuery.partsMaximum
        let partitions = Dictionary(grouping: parts, by: Self.partition)
        for (_, parts) in partitions.sorted(by: { $0.key < $1.key }) {
            for start in stride(from: 0, to: parts.count, by: size) {
                let query = StandingsQuery(
                    Array(parts[start...].prefix(size)), deletesStrays: deletingStrays)
                answers.append(try calls.ask(AdminRoutes.partStandings(query)))
            }
        }
        return answers
    }

    /// Puts the objects back where a copy exists. If neither `--from` nor `--accept-loss` was
    /// given, it only records the flaws.
    private mutating func repair(_ flaws: [Flaw]) throws(ControlFailure) {
        guard source != nil || acceptsLoss else {
            for (part, kind) in flaws { findings.add(kind, part.objectKey) }
            return
        }
        for batch in Self.batches(of: flaws) {
            let copies = try copies(of: batch.map(\.part))
            let mendable = batch.filter { copies[$0.part] != nil }
            let repairs = mendable.map { PartRepair($0.part, bytes: copies[$0.part]) }
            let outcomes = try calls.askAtOnce(repairs.map { AdminRoutes.repairPart($0) })
            for (flaw, outcome) in zip(mendable, outcomes) { record(outcome, of: flaw) }
            for flaw in batch where copies[flaw.part] == nil { try giveUpIfAccepted(flaw) }
            progress.show(findings.summary)
        }
    }

    private func copies(of parts: [AttachmentPart]) throws(ControlFailure) -> [AttachmentPart:
        Bytes]
    {
        var copies = try source?.backup.intactCopies(of: parts.filter(isBackedUp)) ?? [:]
        // A replica may still have the file if it lags, has left its group, or has fetched the part
        // for `bucket off`.
        for part in parts where copies[part] == nil {
            copies[part] = try calls.localCopy(of: part, except: silentNodes)
        }
        return copies
    }

    private func isBackedUp(_ part: AttachmentPart) -> Bool { source?.parts.contains(part) == true }

    /// Gives a part up as lost if `--accept-loss` was given. An unreadable object is never given
    /// up, because it may be intact. Nor is a part that the backup lists, because the operator
    /// expected to get it back.
    private mutating func giveUpIfAccepted(_ flaw: Flaw) throws(ControlFailure) {
        guard acceptsLoss, [.missing, .damaged].contains(flaw.kind), !isBackedUp(flaw.part) else {
            return findings.add(flaw.kind, flaw.part.objectKey)
        }
        record(try calls.ask(AdminRoutes.repairPart(PartRepair(flaw.part, bytes: nil))), of: flaw)
    }

    private mutating func record(_ outcome: RepairOutcome, of flaw: Flaw) {
        let key = flaw.part.objectKey
        switch outcome {
        // An archived object that can be read now is still reported, because the service restores
        // it only for some days.
        case .unchanged: if flaw.kind == .archived { findings.add(.archived, key) }
        case .restored: findings.add(.restored, key)
        case .lost: findings.add(.lost, key)
        case .damaged: findings.add(.damaged, key)
        }
    }

    /// Divides `items` into batches whose requests run at the same time.
    private static func batches<Item>(of items: [Item]) -> [ArraySlice<Item>] {
        let size = Bucket.transfersMaximum
        return stride(from: 0, to: items.count, by: size).map { items[$0...].prefix(size) }
    }

    /// Whether the key is that of one of `markers`. On a server without conditional writes
    /// (`If-None-Match`), each marker also has a folder with an object for each attempt to write
    /// it.
    private static func isMarker(_ key: String) -> Bool {
        markers.contains { key == $0 || key.hasPrefix("\($0)-claims/") }
    }

    private static func partition(of part: AttachmentPart) -> UInt16 {
        PartitionID.of(chat: part.attachment.route).rawValue
    }
}

extension ContentVerdict {
    fileprivate var finding: BucketFindings.Kind? {
        switch state {
        case .intact: nil
        case .missing: .missing
        case .damaged: .damaged
        case .unreadable: .unreadable
        }
    }
}
