public import Base
import Settings

/// Turns the nodes' reports into the list of problems. Every place that shows problems uses this
/// list, so all agree.
///
/// A *symptom* is something wrong that one node has seen. A *problem* combines the symptoms with
/// the same cause: if n1 and n2 both report that n3 does not answer, that is one problem. A problem
/// is *pending* until it has lasted for the delay of its code. A voter is *in step* if it answers
/// its leader and has the whole log, except for entries in transit.
public struct Diagnosis {
    /// The most ids that `names` lists. For the others it gives only a count.
    private static let namesMaximum = 6

    /// A move or split that has made progress within this time is running normally, and is not even
    /// a pending problem.
    private static let changeSecondsMinimum: UInt32 = 15

    private let survey: ClusterSurvey
    private let groups: [GroupSummary]
    private let nodes: [NodeStatus]
    private let symptoms: [Symptom]

    /// All problems, including pending ones, in the order of `ProblemCode`: causes come before
    /// their effects.
    public static func problems(in survey: ClusterSurvey) -> [Problem] {
        // Leave out groups that serve nobody: a parent that has been split, and a successor that
        // has no partitions yet.
        let serving = survey.groupsInTables.map { Set($0.map(\.group)) }
        let diagnosis = Diagnosis(
            survey: survey, groups: survey.groups.filter { serving?.contains($0.group) ?? true },
            nodes: survey.reports.map(\.node),
            symptoms: survey.reports.flatMap { $0.health?.symptoms ?? [] })
        return ProblemCode.allCases.flatMap(diagnosis.problems)
    }

    private func problems(_ code: ProblemCode) -> [Problem] {
        switch code {
        case .nodeSilent: survey.silent.map(silent)
        case .groupLost: lost
        case .groupHalted: groups.compactMap(halted)
        case .groupLeaderless: leaderless
        case .badlyPlaced, .singlePoint: placements(code)
        case .replicaBehind: behind
        case .votersMissing: missingVoters
        case .replicasDiffer: differing
        case .nodeNotReady: notReady
        case .nodeNotice: notices
        case .replicaDamaged:
            nodes.flatMap { node in
                node.obstacles.map { problem(code, "\(node.node): \($0)", on: node.node) }
            }
        case .diskFull: fullDisks
        case .historyUnreadable: unreadableHistory
        case .secretsDiffer: differingSecrets
        case .linkBroken: BrokenLink.all(in: survey).map(broken)
        case .nodeUnreported:
            survey.unreported.map { problem(code, "\($0) sends no report", on: $0) }
        case .backupOld, .upgradeUnfinished: Array(distinct(code).prefix(1))
        case .versionsMixed: distinct(code) + mixedCommits
        case .hookParked, .filesDiffer: distinct(code)
        case .otherCluster: distinct(.otherCluster)
        case .changeStuck: stuckChanges
        case .groupLarge: seen(code).map(large)
        case .nodeDraining:
            seen(code).compactMap { symptom in
                symptom.node.map { problem(code, "\($0) \(symptom.detail)", on: $0) }
            }
        case .pushFailing, .mailFailing, .checkFailing: failingServices(code)
        case .bucketFailing: bucketFailures
        case .purgeWaits: waitingPurges
        case .keySuspended: suspendedKeys
        case .diskSlow, .linkSlow: slowNodes(code)
        case .nodeOverloaded: overloads
        case .nodeFenced, .diskFullSoon, .memoryFullSoon, .clockOff, .certificateEnds,
            .clientsRefused, .diskStalled, .restartBlocked, .historyKept:
            seen(code).compactMap { ofOneNode(code, $0) }
        }
    }

    // MARK: Nodes

    /// The problem for a symptom that is about one node; nil if the symptom names no node.
    private func ofOneNode(_ code: ProblemCode, _ symptom: Symptom) -> Problem? {
        guard let node = symptom.node else { return nil }
        var found = problem(code, "\(node): \(symptom.detail)", on: node)
        if symptom.isCritical || symptom.stopsUploads {
            found.severity = ProblemCode.Severity.critical.rawValue
        }
        return found
    }

    /// One problem for each node, although both ends of a link may report it.
    private func slowNodes(_ code: ProblemCode) -> [Problem] {
        var reports = SortedMap<NodeID, [Symptom]>()
        // While a disk is stalled, only `disk_stalled` is reported, because it says more. That
        // problem ends whenever a sync returns, so `disk_slow` is still needed in between.
        let stalled = code == .diskSlow ? seen(.diskStalled).map(\.node) : []
        for symptom in seen(code) where !stalled.contains(symptom.node) {
            if let node = symptom.node { reports[node, default: []].append(symptom) }
        }
        return reports.compactMap { node, all in
            // The node's own report names all its slow links.
            let own = survey.reports.first { $0.node.node == node }?.health?.symptoms ?? []
            let worst = all.contains(where: \.isCritical) ? all.filter(\.isCritical) : all
            let symptom = worst.first(where: own.contains) ?? worst[0]
            var found = ofOneNode(code, symptom)
            // `milliseconds` is set if the disk is so slow that the node hands the groups that it
            // leads to other nodes. That is reported after the same short delay as a slow link.
            if symptom.milliseconds != nil, symptom.seconds >= ProblemCode.linkSlow.delaySeconds {
                found?.isPending = false
            }
            return found
        }
    }

    /// One problem for each node that cannot keep up with its requests, and one for all nodes that
    /// shed load because the groups' leaders cannot. Symptoms of the second kind name no node. A
    /// disk that hangs or is very slow explains slow leaders, and has its own problem.
    private var overloads: [Problem] {
        let code: ProblemCode = .nodeOverloaded
        let behind: [Problem] = seen(code).compactMap { ofOneNode(code, $0) }
        let waiting: [NodeID] = survey.reports.filter { report in
            report.health?.symptoms.contains { $0.code == code.rawValue && $0.node == nil } == true
        }.map(\.node.node)
        guard !waiting.isEmpty, seen(.diskStalled).isEmpty,
            seen(.diskSlow).allSatisfy({ $0.milliseconds == nil })
        else { return behind }
        let what: String =
            "the leaders of groups get more requests than they can process, and"
            + " \(Self.names(waiting)) \(waiting.count == 1 ? "sheds" : "shed") load"
        return behind + [problem(code, what)]
    }

    private var fullDisks: [Problem] {
        nodes.filter { $0.disk == .full }.map { node in
            let told = seen(.diskFull).first { $0.node == node.node && !$0.detail.isEmpty }
            let cause = told?.detail ?? "\(node.diskFreeBytes >> 20) MiB are free on its disk"
            return problem(.diskFull, "\(node.node) rejects writes: \(cause)", on: node.node)
        }
    }

    private func broken(_ link: BrokenLink) -> Problem {
        let details = link.details.isEmpty ? "" : " (\(link.details.joined(separator: "; ")))"
        return problem(
            .linkBroken, "the link between \(link.first) and \(link.second) is broken\(details)",
            on: nil, seconds: link.seconds)
    }

    /// For each secret, finds the node whose keys work with those of the most other nodes, and
    /// names the nodes whose keys do not work with that node's.
    private var differingSecrets: [Problem] {
        var users = SortedMap<String, [(node: NodeID, prints: SecretPrints)]>()
        for report in survey.reports {
            for prints in report.health?.secrets ?? [] {
                users[prints.name, default: []].append((report.node.node, prints))
            }
        }
        return users.compactMap { name, all in
            let misfits = all.map { one in
                (node: one.node, others: all.filter { !$0.prints.fits(one.prints) }.map(\.node))
            }.filter { !$0.others.isEmpty }
            guard let usual = misfits.min(by: { $0.others.count < $1.others.count }) else {
                return nil
            }
            let odd = Self.names(usual.others)
            var found = problem(
                .secretsDiffer,
                "the secret \"\(name)\" of \(odd) differs from that of \(usual.node)",
                on: usual.others.count == 1 ? usual.others.first : nil)
            if name == "push-\(PushProvider.webPush.rawValue)" {
                found.means =
                    "A browser gets notifications only from nodes with the key it subscribed with."
            }
            return found
        }
    }

    /// One problem for each cause. It names the nodes, since their keys and firewalls may differ.
    private func failingServices(_ code: ProblemCode) -> [Problem] {
        var causes = SortedMap<String, [Symptom]>()
        for symptom in seen(code) { causes[symptom.detail, default: []].append(symptom) }
        return causes.map { cause, symptoms in
            let nodes = symptoms.compactMap(\.node)
            var found = problem(
                code, "\(Self.names(nodes)): \(cause)",
                on: nodes.count == 1 ? nodes.first : nil, seconds: symptoms.map(\.seconds).max())
            if symptoms.contains(where: \.isCritical) {
                found.severity = ProblemCode.Severity.critical.rawValue
            }
            return found
        }
    }

    private var bucketFailures: [Problem] {
        let status = BucketStatus(survey)
        var found = failingServices(.bucketFailing)
        let mebibytes = (status.waitingBytes &+ (1 << 20 - 1)) >> 20
        for index in found.indices {
            found[index].what +=
                " (waiting: \(mebibytes) MiB to copy, \(status.deletionsCount) to delete)"
            guard found[index].severity == ProblemCode.Severity.critical.rawValue else { continue }
            found[index].means =
                "The bucket has lost the only copies of old attachments, or is going to."
            found[index].todo =
                "Remove any rule of the bucket that expires objects. Then run `clusterctl bucket"
                + " check`, and do what it says."
        }
        guard let advice = status.advice else { return found }
        var partial = problem(.bucketFailing, advice)
        partial.means = "Only these groups move old attachments into the bucket."
        partial.todo = "A command was interrupted, or a group was rebuilt. Give the command again."
        (partial.isPending, partial.command) = (false, "clusterctl bucket")
        return found + [partial]
    }

    private func silent(_ node: NodeID) -> Problem {
        var found = problem(.nodeSilent, "\(node) does not answer", on: node)
        let own = groups.filter { voters(of: $0).contains(node) }
        guard let weakest = own.min(by: { spareVoters($0) < spareVoters($1) }) else { return found }
        let left = "\(answering(weakest)) of \(voters(of: weakest).count) voters"
        let weak = Self.names(own.filter { spareVoters($0) == spareVoters(weakest) }.map(\.group))
        found.means =
            switch spareVoters(weakest) {
            case ..<0: "Without a majority, \(weak) cannot work: \(left) left."
            case 0:
                "Its groups keep a majority, with \(left). One more lost node can stop \(weak)."
            default: "Its groups keep \(left) or more, and survive the loss of another node."
            }
        return found
    }

    /// The nodes that are not ready, unless another problem already gives the reason: the node is
    /// fenced, or has `obstacles`, which keep it out of groups until an operator acts.
    private var notReady: [Problem] {
        let fenced = seen(.nodeFenced).map(\.node)
        return nodes.filter {
            $0.state != .ready && $0.obstacles.isEmpty && !fenced.contains($0.node)
        }.map { problem(.nodeNotReady, "\($0.node) is \($0.state.rawValue)", on: $0.node) }
    }

    /// The warnings that the nodes have worded themselves, except those about long-failing hooks,
    /// which `hookParked` reports.
    private var notices: [Problem] {
        let parked = seen(.hookParked).map(\.detail)
        return nodes.flatMap { node in
            node.problems.filter { !parked.contains($0) }.map {
                problem(.nodeNotice, "\(node.node): \($0)", on: node.node)
            }
        }
    }

    /// Nodes notice other versions by themselves, but only their reports have the commit. A node
    /// that does not know its commit differs from no other.
    private var mixedCommits: [Problem] {
        var versions = SortedMap<String, SortedMap<String, [NodeStatus]>>()
        for report in survey.reports {
            guard let health = report.health, let commit = health.commit else { continue }
            versions[health.version, default: SortedMap()][commit, default: []].append(report.node)
        }
        return versions.compactMap { version, commits in
            // Two commits have run side by side since the second of them started.
            let ages = commits.values.compactMap { $0.map(\.uptimeSeconds).max() }.sorted()
            guard let seconds = ages.dropLast().last else { return nil }
            let list = commits.map { "\($0) on \(Self.names($1.map(\.node)))" }.joined(
                separator: "; ")
            return problem(
                .versionsMixed, "the nodes run different commits of version \(version): \(list)",
                on: nil, seconds: UInt32(min(max(0, seconds), Double(UInt32.max))))
        }
    }

    // MARK: Groups

    /// Whether the group once had data, and now has none although all nodes that may have been its
    /// voters answer.
    private func isLost(_ group: GroupSummary) -> Bool {
        guard group.replicas.allSatisfy(\.members.isEmpty),
            let planned = survey.groupsInTables?.first(where: { $0.group == group.group }),
            !planned.lastVoters.isEmpty
        else { return false }
        return (planned.lastVoters + planned.possibleVoters).allSatisfy(nodes.map(\.node).contains)
    }

    private var lost: [Problem] {
        // A lost group usually dates from when it lost its leader. But if the coordination group
        // (`tree`) has no leader either, nodes that have lost their data cannot learn that they
        // were voters, so none reports the lost group as leaderless. The problem then dates from
        // when the coordination group lost its leader.
        let tree = groups.filter { $0.kind == .coordination && $0.leader == nil }.map(\.group)
        return groups.filter(isLost).map { group in
            var found = problem(
                .groupLost, "\(group.group) has no replica left", on: nil,
                seconds: age(.groupLeaderless, in: [group.group]) ?? age(.groupLeaderless, in: tree)
            )
            found.means = consequence(of: [group])
            found.command = "clusterctl group recover \(group.group)"
            return found
        }
    }

    /// The problem of a group with halted replicas. It replaces `groupLeaderless`, whose advice
    /// would not help.
    private func halted(_ group: GroupSummary) -> Problem? {
        guard let index = group.replicas.compactMap(\.haltedAt).min() else { return nil }
        let nodes: [NodeID] = group.replicas.filter { $0.haltedAt != nil }.map(\.node).sorted()
        var found = problem(
            .groupHalted,
            "\(group.group) is halted at index \(index.digits) on \(Self.names(nodes))", on: nil,
            seconds: age(.groupLeaderless, in: [group.group]))
        if group.leader == nil { found.means = consequence(of: [group]) + " Nothing is lost." }
        return found
    }

    /// The problems of groups that depend on one node, host or zone. There is one problem for each
    /// cause, which names the groups.
    private func placements(_ code: ProblemCode) -> [Problem] {
        var causes = SortedMap<String, [Symptom]>()
        for symptom in seen(code) { causes[symptom.detail, default: []].append(symptom) }
        return causes.map { cause, symptoms in
            let ids = Set(symptoms.compactMap(\.group)).sorted()
            return problem(
                code, ids.isEmpty ? cause : "\(Self.names(ids)): \(cause)", on: nil,
                seconds: symptoms.map(\.seconds).max())
        }
    }

    private var leaderless: [Problem] {
        let stopped = groups.filter { $0.leader == nil && !isLost($0) && halted($0) == nil }
        guard !stopped.isEmpty else { return [] }
        let ids = stopped.map(\.group)
        // If all voters of a group are silent, none reports since when it has had no leader. The
        // problem then dates from when the last node fell silent.
        let isUnwatched = stopped.contains { answering($0) == 0 }
        let lost = isUnwatched ? survey.silent.compactMap { age(.nodeSilent, on: $0) }.min() : nil
        var found = problem(
            .groupLeaderless, "\(Self.names(ids)) \(ids.count == 1 ? "has" : "have") no leader",
            on: nil, seconds: age(.groupLeaderless, in: ids) ?? lost)
        found.means = consequence(of: stopped)
        let needed = survey.silent.filter { node in
            stopped.contains { $0.voters.isEmpty || $0.voters.contains(node) }
        }
        // These groups need no recovery, because they can still elect a leader.
        let whole = stopped.filter(hasMajority).map(\.group)
        if stopped.contains(where: { $0.kind == .coordination && !whole.contains($0.group) }) {
            found.todo += " In that case g0 comes first, with `chatnode --recover-coordination`."
        }
        if whole == ids {
            found.todo =
                "A majority of the voters runs and has the data. Repair any slow disks and slow or"
                + " broken links, and wait for the election."
        } else if !whole.isEmpty {
            found.todo += " Do not recover \(Self.names(whole)): a majority has the data."
        }
        if !needed.isEmpty { found.todo = "Missing: \(Self.names(needed)). \(found.todo)" }
        return [found]
    }

    /// Whether a majority of the voters runs with its data, so that a recovery could only do harm.
    private func hasMajority(_ group: GroupSummary) -> Bool {
        let hindered = nodes.filter { !$0.obstacles.isEmpty }.map(\.node)
        let running = group.replicas.filter { !hindered.contains($0.node) }
        return group.electorates.allSatisfy { voters in
            let count = voters.count { voter in
                running.contains { $0.node == voter.node && $0.replica == voter.replica }
            }
            return count > voters.count / 2
        }
    }

    /// A sentence that says what users cannot do while these groups are stopped.
    private func consequence(of stopped: [GroupSummary]) -> String {
        if stopped.contains(where: { $0.kind == .coordination }) {
            return "Without g0, all nodes reject clients."
        }
        let accounts = stopped.filter { $0.kind == .membership }.map(\.group)
        guard !accounts.isEmpty else {
            return "Users can neither read nor write the chats that are stored there."
        }
        let hasOtherAccounts = groups.contains { $0.kind == .membership && $0.leader != nil }
        return "Without \(Self.names(accounts)), "
            + (hasOtherAccounts
                ? "the users who are stored there cannot log in or connect, and calls that need"
                    + " these users, or the chats and names there, fail."
                : "users cannot log in, connect or change chats.")
    }

    private func large(_ symptom: Symptom) -> Problem {
        var found = problem(.groupLarge, symptom.detail, on: nil, seconds: symptom.seconds)
        found.command = symptom.group.map { "clusterctl group split \($0)" }
        return found
    }

    /// One problem for each running node with voters that are not in step.
    private var behind: [Problem] {
        var lagging = SortedMap<NodeID, [ReplicaGroupID]>()
        for group in groups where group.leader != nil {
            for member in group.members where member.standing != .learner {
                guard member.isInStep == false, !survey.silent.contains(member.node) else {
                    continue
                }
                lagging[member.node, default: []].append(group.group)
            }
        }
        return lagging.map { node, ids in
            problem(
                .replicaBehind, "\(Self.names(ids)): the replica on \(node) is not in step",
                on: node,
                seconds: age(.replicaBehind, on: node, in: ids))
        }
    }

    private var missingVoters: [Problem] {
        let planned = survey.groupsInTables ?? survey.planned
        return groups.compactMap { group in
            guard group.leader != nil,
                let wanted = planned.first(where: { $0.group == group.group })?.votersCount,
                group.voters.count < wanted
            else { return nil }
            return problem(
                .votersMissing, "\(group.group) has \(group.voters.count) of \(wanted) voters",
                on: nil, seconds: age(.votersMissing, in: [group.group]))
        }
    }

    /// The moves, splits and removals of nodes that make no progress. All nodes report on each of
    /// them, but only the receiver of a replica sees its bytes arrive. So the report with the most
    /// recent progress counts. A split is critical if the parent has ended and a successor has had
    /// no leader yet.
    private var stuckChanges: [Problem] {
        var shown: [Symptom] = []
        for symptom in seen(.changeStuck).sorted(by: { $0.seconds < $1.seconds })
        where !shown.contains(where: { $0.node == symptom.node && $0.group == symptom.group }) {
            shown.append(symptom)
        }
        return shown.filter { $0.seconds >= Self.changeSecondsMinimum || $0.isCritical }.map {
            symptom in
            var found = problem(
                .changeStuck, symptom.detail, on: symptom.node, seconds: symptom.seconds)
            let waits = seen(.changeStuck).contains { $0.group == symptom.group && $0.isCritical }
            if waits { found.severity = ProblemCode.Severity.critical.rawValue }
            return found
        }
    }

    private var unreadableHistory: [Problem] {
        var lacking = SortedMap<ReplicaGroupID, [Symptom]>()
        for symptom in seen(.historyUnreadable) {
            if let group = symptom.group { lacking[group, default: []].append(symptom) }
        }
        return lacking.map { group, symptoms in
            let nodes = Self.names(symptoms.compactMap(\.node))
            return problem(
                .historyUnreadable, "\(group): \(nodes) cannot get \(symptoms[0].detail)", on: nil,
                seconds: symptoms.map(\.seconds).max())
        }
    }

    /// If a group's time has jumped by over a day, its purges leave expired messages on disk,
    /// because the new time may be wrong. This is one problem for all groups, since a jump of the
    /// nodes' clocks affects them all.
    private var waitingPurges: [Problem] {
        let symptoms = seen(.purgeWaits)
        guard let detail = symptoms.map(\.detail).min() else { return [] }
        let ids = Set(symptoms.compactMap(\.group)).sorted()
        return [
            problem(
                .purgeWaits, "\(Self.names(ids)): \(detail)", on: nil,
                seconds: age(.purgeWaits, in: ids))
        ]
    }

    /// The groups whose replicas had different states at the same index, when an operator last
    /// asked for the hashes of their states.
    private var differing: [Problem] {
        let digested = survey.reports.flatMap { $0.health?.digested ?? [] }
        return GroupSummary.summarize(digested, planned: [], queried: []).compactMap { group in
            let nodes = group.differing.map(\.node)
            return nodes.isEmpty
                ? nil
                : problem(
                    .replicasDiffer, "\(group.group): the replicas on \(Self.names(nodes)) differ")
        }
    }

    /// How many voters of the group answer.
    private func answering(_ group: GroupSummary) -> Int {
        voters(of: group).count { !survey.silent.contains($0) }
    }

    /// The group's voters. If none of its replicas answers, they come from the cluster's tables.
    private func voters(of group: GroupSummary) -> [NodeID] {
        guard group.voters.isEmpty else { return group.voters }
        return survey.groupsInTables?.first { $0.group == group.group }?.lastVoters ?? []
    }

    /// How many more voters the group may lose.
    private func spareVoters(_ group: GroupSummary) -> Int {
        answering(group) - voters(of: group).count / 2 - 1
    }

    // MARK: Ages and sentences

    /// The symptoms with this code, from all nodes.
    private func seen(_ code: ProblemCode) -> [Symptom] {
        symptoms.filter { $0.code == code.rawValue }
    }

    /// One problem for each different `detail` of the code's symptoms, however many nodes report
    /// it.
    private func distinct(_ code: ProblemCode) -> [Problem] {
        Set(seen(code).map(\.detail)).sorted().map { problem(code, $0) }
    }

    /// One problem for all bots. Each symptom has the name of one.
    private var suspendedKeys: [Problem] {
        let bots: [String] = Set(seen(.keySuspended).map(\.detail)).sorted()
        guard !bots.isEmpty else { return [] }
        let rest: Int = bots.count - Self.namesMaximum
        let names: String = bots.prefix(Self.namesMaximum).joined(separator: ", ")
        let more: String = rest > 0 ? " and \(rest) more" : ""
        return [problem(.keySuspended, "server keys of \(names)\(more) are suspended")]
    }

    /// How long the symptom has lasted. The longest report counts, because a node that has just
    /// started has seen only its end.
    private func age(
        _ code: ProblemCode, on node: NodeID? = nil, in groups: [ReplicaGroupID] = []
    ) -> UInt32? {
        seen(code).filter { $0.node == node && $0.group.map(groups.contains) != false }
            .map(\.seconds).max()
    }

    private func problem(_ code: ProblemCode, _ what: String, on node: NodeID? = nil) -> Problem {
        problem(code, what, on: node, seconds: age(code, on: node))
    }

    private func problem(
        _ code: ProblemCode, _ what: String, on node: NodeID?, seconds: UInt32?
    ) -> Problem {
        Problem(
            code: code.rawValue, severity: code.severity.rawValue,
            since: seconds.map {
                WallTime(milliseconds: max(0, survey.time.milliseconds - Int64($0) * 1_000))
            }, isPending: seconds ?? 0 < code.delaySeconds, node: node, what: what,
            means: code.means, todo: code.todo, command: code.command)
    }

    /// The ids as a text for people, such as `n1, n2`.
    public static func names(_ ids: [some Identifier]) -> String {
        let rest = ids.count - namesMaximum
        return ids.prefix(namesMaximum).map { "\($0)" }.joined(separator: ", ")
            + (rest > 0 ? " and \(rest) more" : "")
    }
}

extension ProblemCode {
    /// The command to try first. A node does not know how the other nodes were started, so this
    /// never names a command that starts one. `clusterctl` adds such a command where it knows it.
    fileprivate var command: String? {
        switch self {
        case .replicaDamaged, .nodeNotReady: "clusterctl events --level warn"
        case .groupLost, .groupHalted, .groupLeaderless, .nodeFenced, .replicaBehind,
            .votersMissing:
            "clusterctl groups"
        case .nodeSilent, .badlyPlaced, .singlePoint: "clusterctl status"
        case .replicasDiffer: "clusterctl groups --digests"
        case .changeStuck, .nodeDraining: "clusterctl node list"
        case .diskFull, .diskFullSoon: "df -h; df -i"
        case .diskStalled: "dmesg"
        case .linkSlow: "ss -ti; uptime"
        case .historyUnreadable, .historyKept: "clusterctl storage"
        case .bucketFailing: "clusterctl bucket check"
        case .restartBlocked: "clusterctl config check FILE"
        case .diskSlow, .nodeOverloaded, .memoryFullSoon, .clientsRefused: "clusterctl top"
        case .clockOff, .purgeWaits: "timedatectl"
        case .keySuspended: "clusterctl key list"
        case .versionsMixed, .upgradeUnfinished, .nodeUnreported: "clusterctl upgrade"
        case .hookParked, .pushFailing, .mailFailing, .checkFailing, .linkBroken, .otherCluster:
            "clusterctl events --level warn"
        case .certificateEnds, .secretsDiffer, .backupOld, .nodeNotice, .filesDiffer, .groupLarge:
            nil
        }
    }
}
