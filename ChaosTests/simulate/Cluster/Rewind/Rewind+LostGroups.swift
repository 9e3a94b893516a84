import AdminWire
import Backup
import Base
import FaultTesting
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Raft

/// A group loses every replica, and goes on from a backup or empty. Besides the usual checks:
///
/// - *LostGroupsWait*: the group has no leader before the operator's order, and that order is
///   refused while a node still has the group's data.
/// - *AcceptedIsNeverLost*: all messages of the backup are there.
extension Rewind {
    mutating func wipeGroup() throws(Violation) {
        // Begins with new people, because the previous loss has taken some of the old ones.
        (people, chats, messages) = ([], [], [])
        try live(steps: 12)
        try giveOutAndRevoke()
        let group = random.chance(0.5) ? lostMembershipGroup() : lostMessageGroup
        let backup = random.chance(0.6) ? try backUp() : nil
        let source = backup == nil ? "empty" : "from a backup"
        cluster.transcript.record(cluster.now, "wipeGroup: \(group) will go on \(source)")
        let saved = backup == nil ? [] : messages
        try live(steps: 12)
        try giveOutAndRevoke()
        let lost = try remember()
        let last = try loseMajority(of: group)
        let refusal = attempt([(request(.begin(nil), group, 1), (last + 1) % cluster.nodes.count)])
        if let status = refusal[0]?.status, status == 200 {
            throw Violation("LostGroupsWait", "n\(last + 1) has \(group), which may begin anew")
        }
        stop([last])
        // Mostly the last disk is lost too. In the other runs its replica returns after the
        // recovery, and must be removed.
        if random.chance(0.6) {
            cluster.nodes[last].disk = VirtualDisk()
            start(last, after: Nanoseconds.second)
        }
        pass(seconds: 12)
        cluster.tally.count("LostGroupsWait")
        if let leader = cluster.nodes.indices.first(where: { cluster.leads($0, group) }) {
            throw Violation("LostGroupsWait", "n\(leader + 1) leads \(group) without an order")
        }
        let began = cluster.now
        try rebuild(group, from: backup)
        try startAll()
        try expectNoSession(from: began, "the recovery", of: group)
        try checkDeclaredLoss(of: group)
        let hasOwner = backup != nil || membershipGroup(of: lost.people[0].user) != group
        try check(after: lost, hasOwner: hasOwner)
        for message in saved where !(try isThere(message)) {
            throw Violation("AcceptedIsNeverLost", "\(message.seq) of \(message.chat) is missing")
        }
        if backup != nil { cluster.tally.count("BackupsKeepTheirHistory") }
        guard let backup, !(try backUp().continues(backup)) else { return }
        throw Violation("BackupsKeepTheirHistory", "the backup of \(group) is not continued")
    }

    /// Wipes the disks of all the group's voters but one, and waits until the other groups have
    /// recovered. That lets the coordination group keep its majority when the caller takes the last
    /// disk too. Returns the node that has the last replica.
    mutating func loseMajority(of group: ReplicaGroupID) throws(Violation) -> Int {
        try awaitGroups(except: nil)
        let voters = random.shuffled(cluster.voters(of: group) ?? []).map(\.index)
        stop(Array(voters.dropFirst()))
        for node in voters.dropFirst() { cluster.nodes[node].disk = VirtualDisk() }
        pass(seconds: 12)
        try recoverAllGroups(except: group)
        for node in voters.dropFirst() { start(node, after: 1) }
        try awaitGroups(except: group)
        return voters[0]
    }

    /// Waits until each group has a leader and its assigned voters, and no other node has its data.
    private mutating func awaitGroups(except lost: ReplicaGroupID?) throws(Violation) {
        for step in 0..<240 {
            pass(nanoseconds: 500 * Nanoseconds.millisecond)
            if step == 120 { removeLearnersOfForgottenMoves() }
            let isWhole = cluster.survey().groups.allSatisfy { group in
                let holders = group.replicas.filter { !$0.members.isEmpty }
                let voters = holders.filter { replica in
                    group.members.contains {
                        $0.replica == replica.replica && $0.standing == .voter
                    }
                }
                return group.group == lost
                    || group.leader != nil && voters.count >= 3
                        && voters.map(\.node) == group.voters.sorted()
                        && (group.kind == .coordination || holders.count == voters.count)
            }
            if isWhole { return }
        }
        throw Violation("WorkCompletes", "groups do not become whole:" + cluster.unfinished)
    }

    /// A recovered coordination group may have lost a move that had begun. The move's learner then
    /// looks like one that an operator has added, so it stays until an operator removes it.
    private mutating func removeLearnersOfForgottenMoves() {
        let groups: [GroupSummary] = cluster.survey().groups
        guard groups.contains(where: { $0.kind == .coordination && $0.term.era != .first }) else {
            return
        }
        for group in groups where group.kind != .coordination {
            guard let leader = group.leader,
                let learner = group.members.first(where: { $0.standing == .learner })
            else { continue }
            let change: GroupChange = GroupChange(.remove, learner.node)
            cluster.sendAdminRequest(
                AdminRoutes.changeGroup(group.group, change), to: Int(leader.rawValue) - 1)
        }
    }

    /// Repeats the operator's command until the group has a leader again.
    mutating func rebuild(
        _ group: ReplicaGroupID, from backup: SavedBackup?
    ) throws(Violation) {
        var outcome = "no attempt"
        if let backup {
            try expecting("BackupsOpen") {
                let saved = try backup.manifest.group(group, with: nil)
                _ = try backup.folder.open(saved, of: backup.manifest)
            }
        }
        for attempt in 0..<12 {
            let node = random.choice(of: cluster.nodes.indices.filter { cluster.nodes[$0].isUp })
            let crashes = attempt < 2 && random.chance(0.4)
            outcome = try upload(group, from: backup, to: node, crashes: crashes)
            cluster.transcript.record(
                cluster.now, "rebuilding \(group) on n\(node + 1): \(outcome)")
            pass(seconds: 5)
            if cluster.nodes.indices.contains(where: { cluster.leads($0, group) }) { return }
        }
        throw Violation("WorkCompletes", "\(group) is not rebuilt: \(outcome)" + cluster.unfinished)
    }

    /// Gives a node the group's state, as `clusterctl group recover` does. Returns how that has
    /// ended.
    ///
    /// - Parameter crashes: whether the node loses power at some step, or soon after the last one.
    private mutating func upload(
        _ group: ReplicaGroupID, from backup: SavedBackup?, to node: Int, crashes: Bool
    ) throws(Violation) -> String {
        let number = random.next()
        var next = request(.begin(backup?.description(of: group)), group, number)
        var isLast = false
        for _ in 0..<10_000 {
            if crashes, isLast || random.chance(0.05) {
                _ = cluster.beginDirectCall(next, to: node)
                pass(nanoseconds: random.within(0...60_000 as ClosedRange<Int64>) * 1_000)
                cluster.end(node, by: .powerLoss)
                return "the node has crashed"
            }
            if random.chance(0.1) { _ = attempt([(next, node)]) }
            guard let response = attempt([(next, node)])[0] else { return "no answer" }
            guard response.status == 200 else { return response.body.text ?? "" }
            switch try progress(in: response) {
            case .done: return "done"
            case .working: next = request(.poll, group, number)
            case .ready: (next, isLast) = (request(.finish, group, number), true)
            case .wants(let file, let range):
                guard let bytes = backup?.bytes(of: file, in: group) else {
                    throw Violation("BackupsOpen", "n\(node + 1) asks for \(file)")
                }
                let piece = RebuildPiece(
                    bytes.slice(range), of: file, at: range.lowerBound, for: number)
                next = Request(AdminRoutes.rebuildPiece(piece))
            }
        }
        return "no end"
    }

    private func request(
        _ step: RebuildRequest.Step, _ group: ReplicaGroupID, _ number: UInt64
    ) -> Request {
        Request(AdminRoutes.rebuildGroup(group, RebuildRequest(step, of: number)))
    }

    private func progress(in response: HTTPResponse) throws(Violation) -> RebuildProgress {
        do throws(AdminFailure) {
            return try RebuildProgress.decode(response.body)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(response.body.text ?? ""): \(error)")
        }
    }
}

extension SavedBackup {
    fileprivate func description(of id: ReplicaGroupID) -> SavedGroup? {
        manifest.groups.first { $0.id == id }.map { group in
            SavedGroup(
                index: group.index, stateBytes: group.stateBytes,
                runs: group.runs.map { .init(name: $0.name.description, bytes: $0.bytes) })
        }
    }

    /// The bytes of a file of the backup.
    ///
    /// - Parameter file: its name, or an empty string for the group's state.
    fileprivate func bytes(of file: String, in group: ReplicaGroupID) -> Bytes? {
        guard file.isEmpty else { return FileName(file).flatMap { self[$0] } }
        return manifest.groups.first { $0.id == group }.flatMap { self[$0.stateFile] }
    }
}
