import AdminWire
import Base
import ChatWire
import FaultTesting
import HTTPWire
import HistoryStorage
import LogStorage
import Settings

/// The endings that lose no data. Each begins and ends with all files cold.
extension ColdFiles {
    private enum Ending: CaseIterable { case outage, otherOwner, lastCopy, off, lifecycleRule }

    mutating func runEnding() throws(Violation) {
        // No cache has this file, since nobody has downloaded it.
        let unread = try sendFile(by: 0)
        try awaitMaintenance()
        needsCheck = false
        if cluster.plan.goesBack, cluster.allowsRewind() {
            cluster.listMembersInFiles()
            try goBack(deleting: unread)
        } else {
            let ending = random.choice(of: Ending.allCases)
            cluster.recordLine("ending: \(ending)")
            switch ending {
            case .outage: try outlastOutage(asking: files[unread])
            case .otherOwner: try losePrefix(deleting: unread)
            case .lastCopy: try coolBesideLastCopy()
            case .off: try turnOffAndOn()
            case .lifecycleRule: try outlastLifecycleRule()
            }
        }
        try awaitMaintenance()
        try downloadAll()
    }

    /// Checks *BucketCostsOnlyColdFiles* in an outage of the bucket. Users must be able to write
    /// while downloads of a cold file wait, and after those downloads have failed.
    private mutating func outlastOutage(asking file: File) throws(Violation) {
        setBucketFaults([random.choice(of: [.refuses, .hangs, .returnsWrongBytes])])
        let downloads = cluster.members.map { (download(of: file), $0) }
        _ = world.attempt(downloads, within: 0)
        try expectWriting()
        for response in world.attempt(downloads, within: Self.longTimeout) {
            try judge(response, for: file)
            guard response?.status != 503 else { continue }
            let text = "in an outage, \(file.id.text) gets \(response?.status ?? 0) and not 503"
            throw Violation("FilesAreWhole", text)
        }
        try expectWriting()
        try expectProblem()
        cluster.count(.bucketOutages)
    }

    private mutating func expectWriting() throws(Violation) {
        let content: Bytes = "written in an outage"
        let created = try expectSuccess(of: Self.creation(ofBytes: content.count))
        let id = try decode(created, UploadAnswer.init(decoding:)).attachment
        try expectSuccess(of: Request(.putChunk(of: id, at: 0), body: content))
        try expectSuccess(of: post(content, to: lastingChat))
        try expectSuccess(of: Request(.attachment(id)))
        try expectSuccess(of: Request(AdminRoutes.readiness(ReadinessQuery(wholeReplicas: false))))
    }

    /// Makes a call that must succeed. It gets a second attempt, because the controller may be
    /// moving a leadership.
    @discardableResult
    private mutating func expectSuccess(of request: Request) throws(Violation) -> HTTPResponse {
        cluster.tally.count("BucketCostsOnlyColdFiles")
        var response: HTTPResponse?
        for _ in 0..<2 {
            let node = random.choice(of: cluster.members)
            response = attempt([(request.with(people[0].session.token), node)])[0]
            if let response, response.status < 300 { return response }
            pass(seconds: 1)
        }
        let text = "\(request) gets \(response?.body.text ?? "no answer")"
        throw Violation("BucketCostsOnlyColdFiles", text)
    }

    mutating func expectProblem(_ severity: ProblemCode.Severity? = nil) throws(Violation) {
        cluster.tally.count("OperatorIsTold")
        try wait(seconds: 30) { caller in
            let standing = Standing(of: &caller.cluster)
            let found = standing.problems.filter { $0.code == ProblemCode.bucketFailing.rawValue }
            return found.contains { severity == nil || $0.severity == severity?.rawValue }
                ? nil : Violation("OperatorIsTold", "the bucket fails: \(standing.summary)")
        }
    }

    /// Deletes the object `owner`, or gives it to another cluster, while there are files to copy
    /// and to delete. The cluster must report that, and must not claim the prefix again.
    private mutating func losePrefix(deleting file: Int) throws(Violation) {
        let (own, other) = (prefix, random.choice(of: [nil, BucketWatch.ClusterIdentity.stranger]))
        prefix.handOver(to: other)
        try sendFile(by: 1)
        try delete(file)
        pass(seconds: 3)
        try expectProblem()
        cluster.tally.count("OnlyOwnerChangesPrefix")
        guard prefix.owner == other else {
            throw Violation("OnlyOwnerChangesPrefix", "the cluster has written `owner` again")
        }
        prefix = own
        cluster.count(.prefixesOfOthers)
    }

    /// Leaves an attachment part only on a stopped node. Other files must turn cold meanwhile, and
    /// this one when the node is back.
    private mutating func coolBesideLastCopy() throws(Violation) {
        setBucketFaults([.dropsWrite])
        let rare = try sendFile(by: 0)
        let id = files[rare].id
        var found: AttachmentPart?
        try wait(seconds: Self.waitSeconds) { caller in
            found = caller.cluster.currentParts.flatMap(\.local).first { $0.attachment == id }
            return found.map(caller.cluster.holders)?.count ?? 0 >= 3 && caller.world.isSettled
                ? nil : Violation("WorkCompletes", "\(id.text) is not on three disks")
        }
        guard let part = found else { unreachable("the wait has ended without a part") }
        let holders = random.shuffled(cluster.holders(of: part))
        cluster.recordLine("n\(holders[0] + 1) has the last \(part.file)")
        stop([holders[0]])
        cluster.runs.rareFiles[part.file] = part.hash
        for node in holders.dropFirst() { cluster.nodes[node].disk.perform(.remove(part.file)) }
        let other = try sendFile(by: 0)
        setBucketFaults([])
        cluster.tally.count("LostFileCostsItself")
        try wait(seconds: Self.waitSeconds) {
            $0.hasBeenCold($0.files[other])
                ? nil : Violation("LostFileCostsItself", "\(part.file) stops the copying")
        }
        start(holders[0], after: 1)
        cluster.count(.cooledBesideLastCopy)
    }
}
