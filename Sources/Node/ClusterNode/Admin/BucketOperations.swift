import AdminWire
import Base
import ClusterRequests
import Controller
import MessageWire
import NodeReplicas
import Placement
import Settings

extension AdminOperations {
    /// The bucket for old attachments. Each operation may be interrupted and repeated.
    static let bucket: [any AdminOperation.Type] = [
        ShowBucket.self, TurnBucketOn.self, TurnBucketOff.self, TestBucket.self,
        ListColdParts.self, ListObjects.self, FindStandings.self, ReadLocalPart.self,
        RepairPart.self,
    ]
}

struct ShowBucket: AdminOperation {
    static let route = AdminRoutes.bucket
    let input: BucketProgressQuery

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.run(SurveyBucket(to: .show, dueBy: input.dueBy))]
    }
}

struct TurnBucketOn: AdminOperation {
    static let route = AdminRoutes.bucketOn
    let input: BucketOrder

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.run(SurveyBucket(to: .turnOn(input.address)))]
    }
}

struct TurnBucketOff: AdminOperation {
    static let route = AdminRoutes.bucketOff
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.run(SurveyBucket(to: .turnOff))]
    }
}

/// Tries this node's own key and network.
struct TestBucket: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.testBucket
    let input: BucketOrder
    var result: AwaitedResult?

    init(input: BucketOrder) { self.input = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        guard node.tables.format >= .fifth else { return [.bucketNeedsUpgrade] }
        guard case .object(let found) = result else {
            return [.request(.read(key: ObjectRequest.ownerKey), at: input.address, self)]
        }
        if case .failure = found { return [AdminDirective(failing: found)] }
        let own = node.tables.clusterID?.ownerObject.map(ObjectResult.bytes)
        return [respond(BucketAccess(isOwned: found == own))]
    }
}

/// Asks one message group after the other about its bucket, and then decides.
private struct SurveyBucket: AdminSteps {
    enum Aim {
        case show
        case turnOn(String)
        case turnOff
    }

    private let aim: Aim
    private var dueBy: WallTime?
    private var groups: [ReplicaGroupID] = []
    private var found: [BucketStatus.Group] = []

    init(to aim: Aim, dueBy: WallTime? = nil) { (self.aim, self.dueBy) = (aim, dueBy) }

    var change: AuditedChange.Request? {
        switch aim {
        case .show: nil
        case .turnOn(let address): .bucket(action: "on \(address)")
        case .turnOff: .bucket(action: "off")
        }
    }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        guard node.tables.format >= .fifth else { return [.bucketNeedsUpgrade] }
        let age = node.plan.settings.bucket.after.components.seconds
        let due = node.agreed(moment).wall.milliseconds - age * 1_000
        dueBy = dueBy ?? WallTime(milliseconds: max(0, due))
        groups = node.tables.partitions.messageGroups
        return [proceed(on: node)]
    }

    mutating func next(_ response: ClusterResponse, on node: borrowing NodeInstance)
        -> [AdminDirective]?
    {
        guard case .summary(let summary, let waiting) = response.bucketAnswer else { return nil }
        found.append(BucketStatus.Group(groups[found.count], summary, waitingBytes: waiting))
        return [proceed(on: node)]
    }

    private func proceed(on node: borrowing NodeInstance) -> AdminDirective {
        if let dueBy, let group = groups.dropFirst(found.count).first {
            return .ask(.groupQuery(.attachment(.bucket(.summary(dueBy: dueBy))), group))
        }
        let status = BucketStatus(groups: found, dueBy: dueBy)
        switch aim {
        case .turnOn(let address): return turnOn(address, from: status)
        case .turnOff where !status.groups(in: .on).isEmpty:
            return lackOfRoom(on: node) ?? .tellGroups(.turnOff, as: "off")
        case .turnOff, .show: return .respond(AdminAnswer(status: 200, body: status.encoded()))
        }
    }

    private func turnOn(_ address: String, from status: BucketStatus) -> AdminDirective {
        guard status.groups(in: .leaving).isEmpty else {
            let message = "the bucket is being turned off: let \"clusterctl bucket off\" finish"
            return .refuse(409, AdminError(code: "change_running", message: message))
        }
        if let other = found.compactMap(\.address).first(where: { $0 != address }) {
            return .refusing("the cluster uses \(other): run \"clusterctl bucket off\" first")
        }
        return .run(ClaimPrefix(address: address, isInUse: status.state != .off))
    }

    /// Groups that are leaving do not count: an earlier order has found room for them, and their
    /// files may have taken it already.
    private func lackOfRoom(on node: borrowing NodeInstance) -> AdminDirective? {
        var needed = SortedMap<NodeID, UInt64>()
        for group in found where !group.isLeaving {
            let present = node.tables.voters[group.group] ?? []
            let assigned = node.tables.assignments[group.group]?.voters ?? []
            for voter in Set(present + assigned).sorted() {
                needed[voter, default: 0] += group.coldBytes
            }
        }
        for (voter, bytes) in needed {
            guard let room = node.replicas.tree?.space(of: voter)?.roomBytes, room < bytes else {
                continue
            }
            let message =
                "\(voter) has room for \(room >> 20) MiB and would need \((bytes >> 20) + 1) MiB"
            return .refuse(409, AdminError(code: "disk_low", message: message))
        }
        return nil
    }
}

/// Makes this cluster the owner of a prefix, and then gives the address to all groups.
private struct ClaimPrefix: ResumedSteps {
    enum Phase {
        case reading
        /// The operator of an outer prefix would one day delete this one with it.
        case readingOuter(String)
        case listing
        case writing
        case readingBack
        /// A second write must find the object. Otherwise two clusters could both claim it.
        case writingAgain
    }

    let address: String
    let isInUse: Bool
    var phase = Phase.reading
    var result: AwaitedResult?

    var change: AuditedChange.Request? { .bucket(action: "on \(address)") }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let (id, key) = (node.tables.clusterID ?? .unknown, ObjectRequest.ownerKey)
        guard let own = id.ownerObject else {
            return [.respond(.refusal(503, "not_ready", "the cluster has no id yet"))]
        }
        guard case .object(let found) = result else { return go(to: .reading, .read(key: key)) }
        switch (phase, found) {
        case (.readingOuter(let outer), .bytes(let owner)) where owner.count == own.count:
            return [.refusing("\(address) is inside \(outer), a cluster's prefix: choose another")]
        // A failure is no obstacle, because the key may be limited to the prefix.
        case (.readingOuter(let outer), _): return readOwner(above: outer)
        case (_, .bytes(own)): return go(to: .writingAgain, .writeIfAbsent(key: key, own))
        // Once groups use the prefix, a missing owner means a wrong server or lost objects.
        case (.reading, .missing) where !isInUse: return readOwner(above: address)
        case (.reading, _), (.readingBack, .bytes):
            return [AdminDirective(wrongOwner: found, of: address, expecting: id)]
        case (.listing, .page(let objects, let next)):
            // The write of an interrupted order may have arrived since the read.
            guard objects.allSatisfy({ $0.key == key }) else {
                return [.refusing("\(address) is not empty: choose a new prefix")]
            }
            if let next { return go(to: .listing, .list(token: next)) }
            return go(to: .writing, .writeIfAbsent(key: key, own))
        case (.writing, .done), (.writing, .exists): return go(to: .readingBack, .read(key: key))
        case (.writingAgain, .exists):
            return [.tellGroups(.turnOn(address: address), as: "on \(address)")]
        case (.writingAgain, .done):
            return [.refusing("the server ignores If-None-Match, which keeps clusters apart")]
        case (_, _): return [AdminDirective(failing: found)]
        }
    }

    /// Goes on to the listing if only the bucket itself is above the prefix.
    private func readOwner(above inner: String) -> [AdminDirective] {
        let names = inner.split(separator: "/").dropFirst().dropLast()
        guard names.count > 1 else { return go(to: .listing, .list(token: nil)) }
        let outer = "s3://" + names.joined(separator: "/")
        var next = self
        next.phase = .readingOuter(outer)
        return [.request(.read(key: ObjectRequest.ownerKey), at: outer, next)]
    }

    private func go(to phase: Phase, _ action: ObjectRequest.Action) -> [AdminDirective] {
        var next = self
        next.phase = phase
        return [.request(action, at: address, next)]
    }
}

extension AdminDirective {
    static var bucketNeedsUpgrade: Self { .requireUpgrade(to: .fifth, for: "a bucket") }

    /// All orders go through the groups in the same sequence. So of two that name different
    /// addresses, the later one fails at the first group.
    fileprivate static func tellGroups(_ command: BucketCommand, as action: String) -> Self {
        .run(
            TellEveryGroup(
                .attachment(.bucket(command)), as: .bucket(action: action),
                then: SurveyBucket(to: .show)))
    }

    /// Refuses for any result but the expected one.
    init(failing result: ObjectResult) {
        var cause = "the bucket does not return what was written to it"
        if case .failure(let sentence) = result { cause = sentence }
        self = .refuse(503, AdminError(code: "unreachable", message: cause))
    }

    /// Refuses because a read of the object `owner` has not given this cluster's id.
    init(wrongOwner result: ObjectResult, of address: String, expecting id: ClusterID) {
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
    var bucketAnswer: BucketAnswer? {
        if case .page(.attachment(.bucket(let answer))) = self { answer } else { nil }
    }
}

extension BucketStatus.Group {
    init(_ group: ReplicaGroupID, _ summary: BucketSummary?, waitingBytes: UInt64) {
        self.init(group, address: summary?.address)
        guard let summary else { return }
        (isLeaving, deletionsCount) = (summary.isLeaving, UInt64(summary.doomedCount))
        (coldBytes, localBytes) = (UInt64(summary.coldBytes), UInt64(summary.localBytes))
        self.waitingBytes = waitingBytes
    }
}
