import Admin
import AdminWire
import Base
import ClusterRequests
import Controller
import CrossGroup
import HistoryStorage
import MessageWire
import Monitoring
import NodeReplicas
import Placement
import Settings

extension AdminOperations {
    /// The routes about the S3 bucket for old attachments. Each operation may be interrupted and
    /// repeated.
    static let bucket: [ServedRoute] = [
        .passing(AdminRoutes.bucket) { input, _ in
            [.run(SurveyBucket(to: .show, dueBy: input.dueBy))]
        },
        .passing(AdminRoutes.bucketOn) { input, _ in [.run(SurveyBucket(to: .turnOn(input)))] },
        .passing(AdminRoutes.bucketOff) { _, _ in [.run(SurveyBucket(to: .turnOff))] },
        .operation(TestBucket.self),
    ]
}

/// Tests whether this node can reach the bucket with its own access key. The key must be able to
/// delete, or erased files would stay in the bucket.
///
/// `start` runs again with each answer of the bucket. It first reads the object `owner`, which
/// names the cluster that owns the bucket's prefix. Unless that is another cluster, it then tries a
/// deletion.
struct TestBucket: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.testBucket
    /// Nothing ever writes this object, so its deletion loses nothing.
    private static let absentKey = "rookery-deletion-test"

    let input: BucketOrder
    var result: AwaitedResult?
    /// What the test has found so far. Nil until the object `owner` has been read.
    private var access: BucketAccess?

    init(input: BucketOrder) { self.input = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        guard case .object(let found, let lifecycle) = result else {
            return [.request(.read(key: ObjectRequest.ownerKey), at: input.address, self)]
        }
        if case .failure = found { return [AdminDirective(failing: found)] }
        if var access {
            access.isVersioned = access.isVersioned || lifecycle.isVersioned
            // Also report the attachment parts whose objects this node has found missing or wrong.
            let probed = node.bucketMaintenance.read { $0.reports }.map(\.failedPart)
            access.failedParts = (probed + [node.history.partLostByBucket]).compactMap(\.self)
            return [respond(access)]
        }
        let isOwned = found == node.tables.clusterID?.ownerObject.map(ObjectResult.bytes)
        guard isOwned || found == .missing else { return [respond(BucketAccess(isOwned: false))] }
        var next = self
        next.access = BucketAccess(isOwned: isOwned)
        next.access?.expiry = lifecycle.expiry
        next.access?.isVersioned = lifecycle.isVersioned
        return [.request(.delete(key: Self.absentKey), at: input.address, next)]
    }
}

/// Asks one message group after the other about its bucket, and then shows the result or turns the
/// bucket on or off.
private struct SurveyBucket: AdminSteps {
    /// What to do once all groups have answered.
    enum Aim {
        case show
        case turnOn(BucketOrder)
        case turnOff
    }

    private let aim: Aim
    /// Attachments from before this time are old enough to move to the bucket.
    private var dueBy: WallTime?
    private var groups: [ReplicaGroupID] = []
    /// The answers so far, in the order of `groups`.
    private var found: [BucketStatus.Group] = []

    init(to aim: Aim, dueBy: WallTime? = nil) { (self.aim, self.dueBy) = (aim, dueBy) }

    var change: AuditedChange.Request? {
        switch aim {
        case .show: nil
        case .turnOn(let order): .bucket(action: "on \(order.address)")
        case .turnOff: .bucket(action: "off")
        }
    }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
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
        case .turnOn(let order): return turnOn(order, from: status)
        case .turnOff where !status.groups(in: .on).isEmpty:
            return lackOfRoom(on: node) ?? .tellGroups(.turnOff, as: "off")
        case .turnOff, .show: return .respond(AdminAnswer(status: 200, body: status.encoded()))
        }
    }

    private func turnOn(_ order: BucketOrder, from status: BucketStatus) -> AdminDirective {
        guard status.groups(in: .leaving).isEmpty else {
            let message = "the bucket is being turned off: let \"clusterctl bucket off\" finish"
            return .refuse(409, AdminError(code: "change_running", message: message))
        }
        if let other = found.compactMap(\.address).first(where: { $0 != order.address }) {
            return .refusing("the cluster uses \(other): run \"clusterctl bucket off\" first")
        }
        return .run(ClaimPrefix(order: order, isInUse: status.state != .off))
    }

    /// A refusal if some voter has no room for the attachments that it must fetch back from the
    /// bucket. Groups that are already leaving the bucket do not count: an earlier `bucket off` has
    /// found room for them, and their files may have taken it by now.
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

extension AdminDirective {
    /// Sends a bucket command to all message groups, always in the same sequence. So if two
    /// operators turn the bucket on with different addresses, the later call fails at the first
    /// group.
    static func tellGroups(_ command: BucketCommand, as action: String) -> Self {
        .run(
            TellEveryGroup(
                .attachment(.bucket(command)), as: .bucket(action: action),
                then: SurveyBucket(to: .show)))
    }
}
