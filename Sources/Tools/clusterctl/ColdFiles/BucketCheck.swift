import AdminWire
import Backup
import Base
import Configuration

/// Compares the objects in the bucket with the groups' cold parts, a few groups at a time.
///
/// Copying and deleting go on meanwhile. So it reads the cold parts before it lists the objects,
/// and then asks the groups again about each difference. A part that was cold both before and
/// after the listing must be in it.
struct BucketCheck {
    /// A batch takes no further group once it has read this many pages, of up to 1,024 parts each.
    private static let batchPagesCount = 256
    private static let markers = [ObjectRequest.ownerKey, RestoredPrefix.markerKey]

    var acceptsLoss = false
    private let calls: BucketCalls
    private let progress = ProgressLines()
    private var source: (backup: StoredBackup, parts: Set<AttachmentPart>)?
    private var findings: BucketFindings
    private var silentNodes: [NodeID] = []
    /// The cold parts of the batch that the listing has not shown yet.
    private var unseen = Set<AttachmentPart>()

    init(of address: String, _ calls: BucketCalls) {
        (self.calls, findings) = (calls, BucketFindings(address: address))
    }

    mutating func repair(from backup: StoredBackup) throws(ControlFailure) {
        // Another cluster's backup has none of the parts, so they would all count as lost.
        let cluster = calls.configuration.cluster
        try backup.files.access { try backup.manifest.expect(cluster: cluster) }
        source = (backup, Set(backup.manifest.parts))
    }

    mutating func run() throws(ControlFailure) -> BucketFindings {
        let tests = try calls.testNodes(at: findings.address)
        (findings.faults, silentNodes) = (tests.faults, tests.silent)
        if !tests.isOwned, tests.faults.isEmpty {
            findings.faults = ["\(findings.address)/owner is missing, or names another cluster"]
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
            for part in try standings(of: unseen.sorted(), deletingStrays: false).flatMap(\.cold) {
                try repair(part, whichIs: .missing)
            }
            first = batch.upperBound
        }
        return findings
    }

    /// Fills `unseen`, and returns the partitions that it covers.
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
            // If the group has split meanwhile, its other successor is read from its beginning.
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
        var unexpected: [AttachmentPart] = []
        for object in objects where !Self.markers.contains(object.key) {
            findings.objectsCount += 1
            guard let part = AttachmentPart(objectKey: object.key) else {
                findings.add(.unknown, object.key)
                continue
            }
            if unseen.remove(part) == nil {
                unexpected.append(part)
            } else if object.bytesCount != part.bytesCount {
                try repair(part, whichIs: .damaged)
            }
        }
        for found in try standings(of: unexpected, deletingStrays: acceptsLoss) {
            for part in found.stray {
                findings.add(acceptsLoss ? .deleted : .stray, part.objectKey)
            }
            for part in found.unknown { findings.add(.unknown, part.objectKey) }
        }
    }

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

    private mutating func repair(_ part: AttachmentPart, whichIs fault: BucketFindings.Kind)
        throws(ControlFailure)
    {
        guard source != nil || acceptsLoss else { return findings.add(fault, part.objectKey) }
        let isBackedUp = source?.parts.contains(part) == true
        var bytes: Bytes? = isBackedUp ? try source?.backup.read(part) : nil
        // A replica that lags, has left its group, or has fetched the part for `off` has the file.
        if bytes == nil { bytes = try calls.localCopy(of: part, except: silentNodes) }
        // If the backup's copy is damaged, the operator has not expected this loss.
        guard bytes != nil || acceptsLoss && !isBackedUp else {
            return findings.add(fault, part.objectKey)
        }
        switch try calls.ask(AdminRoutes.repairPart(PartRepair(part, bytes: bytes))) {
        case .unchanged: break
        case .restored: findings.add(.restored, part.objectKey)
        case .lost: findings.add(.lost, part.objectKey)
        case .damaged: findings.add(.damaged, part.objectKey)
        }
        progress.show(findings.summary)
    }

    private static func partition(of part: AttachmentPart) -> UInt16 {
        PartitionID.of(chat: part.attachment.route).rawValue
    }
}
