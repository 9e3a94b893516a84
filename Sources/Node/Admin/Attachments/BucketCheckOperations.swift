import AdminWire
import Base
import ClusterRequests
import MessageWire
import Placement

// The calls with which `clusterctl` checks the attachment parts in the S3 bucket, and repairs them.
// An operation's `next` gets the responses of replica groups. After a request to the bucket, its
// `start` is called again, with the bucket's answer in `result`.
//
// The query `summary` serves here only to learn the group's bucket, so its `dueBy` does not matter.
// The reply `marked` says that a command has succeeded. The bucket's object `owner` has the id of
// the only cluster that may change objects under the prefix.

extension AdminOperations {
    /// The steps of `clusterctl bucket check`. The node keeps nothing from one to the next, so each
    /// may be interrupted and repeated.
    public static let bucketChecks: [ServedRoute] = [
        .passing(AdminRoutes.localPart) { input, _ in [.readFile(of: input.part)] },
        .operation(ListColdParts.self), .operation(ListObjects.self),
        .operation(FindStandings.self), .operation(VerifyObject.self), .operation(RepairPart.self),
    ]
}

/// Returns one page of the cold parts of the message group that has the given partition.
struct ListColdParts: AdminOperation {
    static let route = AdminRoutes.coldParts
    let input: ColdPartsQuery
    private var lastPartition: UInt16 = 0

    init(input: ColdPartsQuery) { self.input = input }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let share = node.partitions.shares(in: input.partition..<Limits.partitionsCount)[0]
        lastPartition = share.partitions.upperBound - 1
        let cursor = PartCursor(attachment: input.attachment, offset: input.offset)
        return [.ask(.groupQuery(.attachment(.bucket(.coldParts(from: cursor))), share.group))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .coldParts(let parts, let cursor) = response.bucketAnswer else { return nil }
        let next = cursor.map { cursor in
            var query = input
            (query.attachment, query.offset) = (cursor.attachment, cursor.offset)
            return query
        }
        return [respond(ColdPartsPage(parts, lastPartition: lastPartition, next: next))]
    }
}

/// Returns one page of the objects in the bucket.
struct ListObjects: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.bucketObjects
    let input: ObjectsQuery
    var result: AwaitedResult?

    init(input: ObjectsQuery) { self.input = input }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        guard case .object(let found, _) = result else {
            let address = input.address + (input.partition.map { "/\($0)" } ?? "")
            return [.request(.list(token: input.token), at: address, self)]
        }
        guard case .page(let objects, let next) = found else { return [.init(failing: found)] }
        let folder = input.partition.map { "\($0)/" } ?? ""
        let named = objects.map {
            ListedObject(key: folder + $0.key, bytesCount: $0.bytesCount, isArchived: $0.isArchived)
        }
        return [respond(ObjectsPage(named, next: next))]
    }
}

/// Asks a message group for the standing of objects in the bucket: whether it needs them, does not
/// know them, or will never need them. The last are called strays.
///
/// It deletes nothing itself. If asked to, it has the group mark the strays as pending deletion.
/// The group checks them again when it applies that command, and before its leader deletes them, it
/// checks that this cluster owns the bucket's prefix.
struct FindStandings: AdminOperation {
    static let route = AdminRoutes.partStandings
    let input: StandingsQuery
    private var found = PartStandings()

    init(input: StandingsQuery) { self.input = input }

    var change: AuditedChange.Request? {
        found.stray.isEmpty ? nil : .bucket(action: "delete \(found.stray.count) stray objects")
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [input.subjects[0].ask(.standings(input.subjects))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        switch response.bucketAnswer {
        case .standings(let standings):
            for (part, standing) in zip(input.subjects, standings) {
                switch standing {
                case .cold: found.cold.append(part)
                case .stray: found.stray.append(part)
                case .unknown: found.unknown.append(part)
                case .local, .pendingDeletion: break
                }
            }
            guard input.deletesStrays, !found.stray.isEmpty else { return [respond(found)] }
            return [input.subjects[0].ask(.summary(dueBy: WallTime(milliseconds: 0)))]
        case .summary(let bucket, _):
            guard let bucket else { return [.refusing("the bucket has been turned off")] }
            return [input.subjects[0].propose(.markForDeletion(found.stray), in: bucket)]
        case .coldParts, nil: return response == .message(.marked) ? [.audit, respond(found)] : nil
        }
    }
}

/// Reads a part's object from the bucket, and says whether it is intact.
struct VerifyObject: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.verifyObject
    let input: ContentQuery
    var result: AwaitedResult?

    init(input: ContentQuery) { self.input = input }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        guard case .object(let found, let lifecycle) = result else {
            return [.request(.read(key: input.part.objectKey), at: input.address, self)]
        }
        switch found {
        case .bytes(let bytes):
            let state: ContentVerdict.State = input.part.matches(bytes) ? .intact : .damaged
            return [respond(ContentVerdict(state, expiry: lifecycle.expiry))]
        case .missing: return [respond(ContentVerdict(.missing))]
        case .failure(let cause): return [respond(ContentVerdict(.unreadable, cause: cause))]
        case .done, .exists, .page: return [AdminDirective(failing: found)]
        }
    }
}

/// Writes an attachment part's object into the bucket again, or accepts its loss.
///
/// Accepting the loss deletes the attachment, so the operation trusts no listing. It checks in this
/// order that the part is only in the bucket, that this cluster owns the prefix, and that a read
/// does not find the object. The group refuses the deletion if the bucket was turned off and on
/// again meanwhile, which changes the bucket's epoch.
struct RepairPart: AdminOperation, ResumedSteps {
    private enum Phase {
        case readingOwner
        case readingObject
        case writing
        case readingBack
    }

    static let route = AdminRoutes.repairPart
    private let part: AttachmentPart
    /// The content to write. Nil if the operator accepts the loss.
    private var bytes: Bytes?
    private var bucket: BucketSummary?
    private var phase = Phase.readingOwner
    var result: AwaitedResult?

    init(input: PartRepair) { (part, bytes) = (input.part, input.bytes) }

    var change: AuditedChange.Request? {
        bytes == nil ? .bucket(action: "accept the loss of \(part.attachment.text)") : nil
    }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        guard let bucket, case .object(let found, _) = result else {
            return [part.ask(.summary(dueBy: WallTime(milliseconds: 0)))]
        }
        let (id, key) = (node.clusterID ?? .unknown, part.objectKey)
        switch (phase, found) {
        case (.readingOwner, .bytes(let owner)) where owner == id.ownerObject:
            return go(to: .readingObject, .read(key: key), in: bucket)
        case (.readingOwner, _):
            return [AdminDirective(wrongOwner: found, of: bucket.address, expecting: id)]
        case (_, .bytes(let read)) where part.matches(read):
            return [respond(phase == .readingBack ? .restored : .unchanged)]
        case (.readingObject, _):
            // Write the content even if the read has failed. An object that is longer than any part
            // cannot be read, and must be replaced too.
            if let bytes { return go(to: .writing, .write(key: key, bytes), in: bucket) }
            if case .bytes = found { return [respond(.damaged)] }
            guard found == .missing else { return [AdminDirective(failing: found)] }
            guard bucket.isLeaving else { return [part.propose(.lose([part]), in: bucket)] }
            // The bucket is being turned off, so the leader may have fetched the part before the
            // bucket lost it.
            let id = part.attachment
            let query = AttachmentQuery.bytes(id, offset: part.offset, count: part.bytesCount)
            return [.ask(.query(.attachment(query), chat: id.route))]
        case (.writing, .done): return go(to: .readingBack, .read(key: key), in: bucket)
        case (_, _): return [AdminDirective(failing: found)]
        }
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        if case .summary(let summary, _) = response.bucketAnswer {
            bucket = summary
            return [summary == nil ? respond(.unchanged) : part.ask(.standings([part]))]
        }
        guard let bucket else { return nil }
        switch response {
        case .page(.attachment(.bucket(.standings([.cold])))):
            return go(to: .readingOwner, .read(key: ObjectRequest.ownerKey), in: bucket)
        case .page(.attachment(.bucket)), .page(.refused(.attachmentMissing)):
            return [respond(.unchanged)]
        case .page(.attachment(.bytes(let local))):
            bytes = local
            return go(to: .writing, .write(key: part.objectKey, local), in: bucket)
        case .page(.attachment): return [part.propose(.lose([part]), in: bucket)]
        case .message(.marked): return [.audit, respond(.lost)]
        case .page, .message, .failed, .found, .membership, .list, .treeIndex: return nil
        }
    }

    private mutating func go(
        to phase: Phase, _ action: ObjectRequest.Action, in bucket: BucketSummary
    ) -> [AdminDirective] {
        self.phase = phase
        return [.request(action, at: bucket.address, self)]
    }
}

/// Requests to the part's current group. They pass on to a successor if that group splits.
extension AttachmentPart {
    fileprivate func ask(_ query: BucketQuery) -> AdminDirective {
        .ask(.query(.attachment(.bucket(query)), chat: attachment.route))
    }

    fileprivate func propose(_ step: BucketCommand.Step, in bucket: BucketSummary) -> AdminDirective
    {
        let command = BucketCommand.step(step, epoch: bucket.epoch)
        return .ask(.command(.attachment(.bucket(command)), chat: attachment.route))
    }
}

extension AdminDirective {
    /// Refuses for any result but the expected one.
    public init(failing result: ObjectResult) {
        var cause = "the bucket does not return what was written to it"
        if case .failure(let sentence) = result { cause = sentence }
        self = .refuse(503, AdminError(code: "unreachable", message: cause))
    }

    /// Refuses because a read of the object `owner` has not given this cluster's id.
    public init(wrongOwner result: ObjectResult, of address: String, expecting id: ClusterID) {
        switch result {
        case .bytes:
            self = .refusing("\(address) belongs to another cluster: its owner is not \(id)")
        case .missing:
            self = .refusing(
                "\(address)/owner is missing. If the nodes use the right server, create that"
                    + " object with the line \(id)")
        case .done, .exists, .page, .failure: self.init(failing: result)
        }
    }
}

extension ClusterResponse {
    public var bucketAnswer: BucketAnswer? {
        if case .page(.attachment(.bucket(let answer))) = self { answer } else { nil }
    }
}
