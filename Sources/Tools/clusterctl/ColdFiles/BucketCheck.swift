import AdminWire
import Backup
import Base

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
    /// The cold parts of the batch that the listing has not shown yet.
    private var unseen = Set<AttachmentPart>()

    init(of address: String, _ calls: BucketCalls) {
        (self.calls, findings) = (calls, BucketFindings(address: address))
    }

    /// Gives a rebuilt group the bucket of the others, and checks the bucket.
    ///
    /// - Returns: the lines to print; none if the cluster has no bucket.
    static func afterRecovery(_ endpoints: AdminEndpoints)
        throws(ControlFailure) -> [String]
    {
        // The reports also come in old formats, and before the group has elected a leader.
        let reports = try ClusterReport(endpoints.widened).survey.reports
        let groups = reports.flatMap { $0.health?.bucket ?? [] }
        guard let address = groups.first?.address else { return [] }
        let calls = BucketCalls(endpoints.widened)
        let status = try calls.status()
        if status.state != .on, status.groups(in: .leaving).isEmpty {
            _ = try calls.ask(AdminRoutes.bucketOn(BucketOrder(address: address)))
        }
        var check = BucketCheck(of: address, calls)
        return try check.run().lines
    }

    mutating func repair(from backup: StoredBackup) {
        source = (backup, Set(backup.manifest.parts))
    }

    mutating func run() throws(ControlFailure) -> BucketFindings {
        let tests = try calls.testNodes(at: findings.address)
        findings.faults = tests.faults
        if !tests.isOwned, tests.faults.isEmpty {
            findings.faults = ["\(findings.address)/owner is missing, or names another cluster"]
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
        var bytes: Bytes?
        if let source, source.parts.contains(part) {
            bytes = try source.backup.read(part)
            // The backup is damaged, so the operator has not expected this loss.
            guard bytes != nil else { return findings.add(fault, part.objectKey) }
        }
        guard bytes != nil || acceptsLoss else { return findings.add(fault, part.objectKey) }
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
