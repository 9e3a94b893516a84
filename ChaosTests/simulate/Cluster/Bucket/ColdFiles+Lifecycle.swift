import AdminWire
import Base
import FaultTesting
import HTTPWire

/// The ending in which the bucket has a lifecycle rule.
extension ColdFiles {
    private enum Rule: CaseIterable { case announcesExpiry, expires, archives }

    /// Checks *DoubtKeepsFiles*: no file may turn cold while a lifecycle rule endangers the
    /// bucket's objects. The operator then removes the rule, and puts back the objects that it has
    /// taken.
    mutating func outlastLifecycleRule() throws(Violation) {
        let (rule, before) = (random.choice(of: Rule.allCases), prefix)
        cluster.recordLine("bucket: a rule \(rule)")
        apply(rule)
        try expectProblem(rule == .archives ? nil : .critical)
        if random.chance(0.5) {
            // A new leader knows nothing of the failed probes, and must find the rule itself.
            let node = chooseNode()
            stop([node])
            start(node, after: 1)
            try settle()
        }
        let sent = try [sendFile(by: 0), sendFile(by: 1)]
        pass(seconds: 5)
        for file in sent.map({ files[$0] }) {
            // If the bucket does not announce its rule, only a group that has lost an object to the
            // rule is certain to notice it.
            let group = cluster.growth.messageGroup(of: file.id.route)
            let hit = before.parts.map { cluster.growth.messageGroup(of: $0.attachment.route) }
            guard rule == .announcesExpiry || hit.contains(group) else { continue }
            cluster.tally.count("DoubtKeepsFiles")
            guard hasBeenCold(file) else { continue }
            throw Violation("DoubtKeepsFiles", "\(file.id.text) is cold although a rule \(rule)")
        }
        prefix.expiry = nil
        for part in cluster.bucketWatch.taken.sorted() {
            let repair = PartRepair(part, bytes: before.objects[part.objectKey])
            _ = try decode(try call(Request(AdminRoutes.repairPart(repair)))) { $0 }
        }
        cluster.bucketWatch.taken = []
    }

    private mutating func apply(_ rule: Rule) {
        guard rule != .announcesExpiry else {
            let sparesOwner = random.chance(0.5)
            prefix.expiry = "in 30 days"
            prefix.expiresOnlyParts = sparesOwner
            return cluster.count(.expiryRules)
        }
        for part in prefix.parts {
            cluster.bucketWatch.taken.insert(part)
            if rule == .expires {
                prefix.objects[part.objectKey] = nil
            } else {
                prefix.archived.insert(part.objectKey)
            }
            cluster.count(rule == .expires ? .objectsExpired : .objectsArchived)
        }
    }
}
