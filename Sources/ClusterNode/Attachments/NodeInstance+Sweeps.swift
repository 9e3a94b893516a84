import Base
import Gateway
import Membership
import Messages
import Placement
import Replication
import Settings

/// A round through the attachments of the groups that this node leads.
struct SweepRound: Sendable {
    var nextStart: Instant?
    /// The first one is being swept.
    var groups: [ReplicaGroupID] = []
    /// Where it goes on; nil after its last attachment.
    var cursor: AttachmentID?
    var madeBefore = WallTime(milliseconds: 0)
    /// While there is one, it waits for an answer.
    var sweep: AttachmentSweep?
}

/// Leaders remove what nothing needs any more: unused attachments, and deleted texts.
extension NodeInstance {
    /// Call it about once a second.
    mutating func removeLeftovers(at moment: Moment) {
        guard isReady, !isFenced, stopping == nil, tables.format >= .rules else { return }
        let (settings, now) = (plan.settings.history, clientTime(at: moment))
        let led = tables.partitions.messageGroups.filter { replicas.isLeader(of: $0) }
        for group in led {
            guard let since = replicas.withMachine(of: group, { $0.unpurgedSince }) ?? nil,
                since <= now.earlier(by: settings.purgeDelay)
            else { continue }
            propose(.purge, in: group, at: moment)
        }
        guard sweeps.sweep == nil else { return }
        let interval = settings.unusedAttachmentLifetime / 24
        // The first round comes soon, or a node that restarts often would never have one.
        let due = sweeps.nextStart ?? moment.monotonic + min(interval, .seconds(60))
        sweeps.nextStart = due
        if sweeps.groups.isEmpty, due <= moment.monotonic {
            sweeps = SweepRound(
                nextStart: moment.monotonic + interval, groups: led, cursor: AttachmentID(0),
                madeBefore: now.earlier(by: settings.unusedAttachmentLifetime))
        }
        beginSweep(at: moment)
    }

    /// Takes the next attachments. One step for each group at most, so that the turn stays short.
    private mutating func beginSweep(at moment: Moment) {
        while let group = sweeps.groups.first {
            let end = sweeps.madeBefore
            guard let cursor = sweeps.cursor, replicas.isLeader(of: group),
                let found = replicas.withMachine(
                    of: group, { $0.claims(madeBefore: end, from: cursor) })
            else {
                sweeps.groups.removeFirst()
                sweeps.cursor = AttachmentID(0)
                continue
            }
            sweeps.cursor = found.next
            if found.claims.isEmpty, found.next == nil { continue }
            sweeps.sweep = AttachmentSweep(found.claims)
            return continueSweep(at: moment)
        }
    }

    private mutating func continueSweep(at moment: Moment) {
        guard var sweep = sweeps.sweep.take(), let own = sweeps.groups.first else { return }
        let partitions = tables.partitions
        let request: (bytes: Bytes, group: ReplicaGroupID, shape: RequestPurpose.AnswerShape)
        switch sweep.nextQuestion(groupOf: { partitions.group(of: $0) }) {
        case .groupQuery(let query, let group)?: request = (query.encoded(), group, .messageAnswer)
        case .lookUp(let query)?:
            request = (query.encoded(), GroupNumbers.membership, .membershipAnswer)
        default:
            guard !sweep.unused.isEmpty else { return }
            let release = AttachmentCommand.release(sweep.unused, madeBefore: sweeps.madeBefore)
            return propose(.attachment(release), in: own, at: moment)
        }
        sweeps.sweep = sweep
        submit(
            request.bytes, to: request.group, as: .query, .harmless, for: .sweep(request.shape),
            at: moment)
    }

    mutating func sweepAnswered(_ answer: ClusterResponse, at moment: Moment) {
        sweeps.sweep?.take(answer)
        continueSweep(at: moment)
        if sweeps.sweep == nil { beginSweep(at: moment) }
    }

    /// Nobody waits for it: what has failed is found again.
    private mutating func propose(
        _ command: MessageCommand, in group: ReplicaGroupID, at moment: Moment
    ) {
        submit(command.encoded(), to: group, as: .command, .harmless, for: .marks, at: moment)
    }
}

extension WallTime {
    fileprivate func earlier(by duration: Duration) -> WallTime {
        WallTime(milliseconds: milliseconds &- duration.nanoseconds / 1_000_000)
    }
}
