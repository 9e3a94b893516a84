import Base
import LogStorage
import Settings

/// Notices that this node's disk was rolled back: an older image or backup was put back, or an old
/// disk returned after a new one.
///
/// Such a node has forgotten votes and entries that it acknowledged, so it must not vote. Its peers
/// remember how far its log reached, because every message between nodes says so. They also save
/// that in their file `marks`, so most of it survives their own restarts. A log's length is counted
/// in *frames*, its units of writing. For example, n2 starts from yesterday's disk image, whose log
/// ends at frame 500. n1 remembers frame 900, and tells n2 so.
///
/// - A node takes part, which means that it votes and acknowledges entries, only when its running
///   peers have told what they remember, or after `answerTimeout`.
/// - If one of them remembers more than the log has, the node sets its log aside ("leaves" it) and
///   starts again with an empty one. Its groups then give it new replicas.
/// - That peer may be wrong, or most nodes may have been rolled back together. So from format 4 on
///   the node keeps its log, without taking part, until each of its groups has a majority without
///   it (see `RolledBackPeers`), or until an operator tells it to use the log.
/// - An empty log gets a number that no earlier log of this node had, so that an old disk is
///   recognized. A log that has replicas but no number is set aside if a peer remembers any
///   numbered one: it may be a copy from before these replicas voted.
/// - A starting node may find that a peer was rolled back, and has voted or stored entries since.
///   The node then keeps its log and takes no part ("stands aside"): it may be the only one with
///   what that peer forgot.
package struct RollbackGuard: Sendable {
    package enum Phase: Hashable, Sendable {
        /// The node waits for its peers to tell what they remember.
        case asking(until: Instant)
        /// The number of a new log is being saved in the file `marks`.
        case numbering
        case takingPart
        /// This log was rolled back, and some groups may still need it.
        case waiting
        /// This log was rolled back: the node is about to start again without it.
        case leaving
        /// A rolled-back peer has taken part again. An operator has to choose which data to keep.
        case standingAside
    }

    package enum Directive: Equatable, Sendable {
        /// Write the file `marks`, and then call `didSave` or `couldNotSave`.
        case save(LogMarks)
        /// The node may now vote and acknowledge entries.
        case takePart
        /// Set the log aside, because a peer remembers more of it than it has.
        case leaveLog(RollbackVerdict)
        /// A peer remembers more of the log than it has, but the node keeps the log for now.
        case wait(RollbackVerdict)
        /// The operator's order to use the log takes effect. This node's replicas of these groups
        /// must still be removed, because their leaders know that they had more entries.
        case keepLog(except: [ReplicaGroupID])
        /// A peer that has already voted or stored entries has a shorter log than this node
        /// remembers.
        case foundRolledBack(NodeID, LogMark)
    }

    /// What the start of the node has found besides the log's length.
    package struct Circumstances: Sendable {
        package var clusterID = ClusterID.unknown
        /// The groups of which the log has data.
        package var groups: [ReplicaGroupID] = []
        /// An operator has ordered to use this log, whatever peers remember.
        package var keepsLog = false

        package init() {}
    }

    /// How long a peer that neither answers nor refuses connections is waited for.
    package static let answerTimeout: Duration = .seconds(1)
    /// The delay before the peers' log positions are saved, counted from the first change or from a
    /// peer's last start. So data directories that are copied one node after the other, within
    /// seconds, do not look rolled back.
    private static let saveDelay: Duration = .seconds(10)
    static let reportInterval: Duration = .seconds(1)
    /// Before a node uses a rolled-back log, the leaders get this time to say which groups no
    /// longer need it.
    private static let keepDelay: Duration = reportInterval * 3

    package private(set) var phase: Phase
    /// The log's number and its last frame at the start. The number is 0 until a new log has got
    /// one.
    package private(set) var began: LogMark
    /// When all peers are told again how far the log reaches.
    private(set) var nextReport: Instant
    /// The content of the file `marks`, as it will be saved next.
    private var saved: LogMarks
    /// Whether the log was empty when this process began.
    private let isNew: Bool
    /// Whether the log has ids of replicas from an earlier process.
    private let hasReplicas: Bool
    /// How far each peer's log has reached, as far as this node has heard.
    private var heard: SortedMap<NodeID, ReportedMark>
    /// What was known of a peer before a new process of it reported, as long as that process has
    /// not voted or stored anything. It may be a second process with the same id, whose reports
    /// must not count against the first.
    private var beforeNewProcess: SortedMap<NodeID, ReportedMark?> = SortedMap()
    /// Peers that have not told yet what they remember.
    private var awaited: Set<NodeID>
    /// Whether the node is joining. It cannot ask its peers before it has the node list.
    private var isJoining: Bool
    /// The groups that may still need this log if it was rolled back, and those whose leaders have
    /// said that they do not (`released`).
    private var groups: (needing: [ReplicaGroupID], released: [ReplicaGroupID])
    /// When an operator's order to use the log takes effect.
    private var keepAt: Instant?
    /// The highest number of a log of this node that a peer has named while the node waits.
    private var highestLog: UInt32 = 0
    private(set) var rolledBackPeers = RolledBackPeers()
    private var saveAt: Instant?
    private var directives = DirectiveQueue<Directive>()

    /// - Parameters:
    ///   - saved: the file `marks`; nil if there is none.
    ///   - frame: the last frame of the recovered log; nil if the log is new.
    package init(
        saved: LogMarks?, frame: UInt64?, hasReplicas: Bool, peers: [NodeID],
        isJoining: Bool = false, _ start: Circumstances = Circumstances(), at now: Instant
    ) {
        self.isJoining = isJoining
        groups = (start.groups, [])
        // A log without the file `marks` comes from a program that did not number logs, and counts
        // as the first.
        self.saved = saved ?? LogMarks(log: frame == nil ? 0 : 1)
        isNew = frame == nil
        self.hasReplicas = hasReplicas
        heard = self.saved.peers
        began = LogMark(log: frame == nil ? 0 : self.saved.log, frame: frame ?? 0)
        awaited = Set(peers)
        nextReport = now + Self.reportInterval
        phase = .asking(until: now + Self.answerTimeout)
        self.saved.clusterID = start.clusterID
        if isNew {
            self.saved.verdict = nil
        } else if start.keepsLog {
            (phase, keepAt) = (.waiting, now + Self.keepDelay)
        } else if self.saved.isLeft {
            phase = .standingAside
        } else if let verdict = self.saved.verdict {
            wait(after: verdict)
        }
        decideIfAllAnswered()
    }

    /// Why the node keeps a log that it does not use, and the groups that may need it.
    var waiting: (verdict: RollbackVerdict, groups: [ReplicaGroupID])? {
        phase == .waiting && keepAt == nil ? saved.verdict.map { ($0, groups.needing) } : nil
    }

    package var takesPart: Bool { phase == .takingPart }
    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }
    package mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    package func remembered(of node: NodeID) -> ReportedMark? { heard[node] }

    /// Whether this process may have voted or acknowledged entries.
    ///
    /// - Parameter hasRecorded: whether it has added anything to its log.
    func hasActed(hasRecorded: Bool) -> Bool { takesPart && hasRecorded }

    /// The node list has changed. A copy is saved in the file `marks`.
    package mutating func follow(_ roster: Bytes, peers: [NodeID], at now: Instant) {
        if saved.roster != roster { (saved.roster, saveAt) = (roster, now) }
        if isJoining, isAsking {
            awaited = Set(peers)
            phase = .asking(until: now + Self.answerTimeout)
        }
        isJoining = false
        awaited.formIntersection(peers)
        decideIfAllAnswered()
    }

    /// The node has learned more of its cluster's id.
    package mutating func follow(_ id: ClusterID, at now: Instant) {
        saved.clusterID = id
        if id.mustBeStored, phase != .leaving { saveAt = now }
    }

    /// A member of the cluster has connected to this empty node, which now asks it for the node
    /// list.
    package mutating func awaitRoster() { if isAsking { isJoining = true } }

    // MARK: Reports to peers

    /// Returns whether all peers are to get a report now.
    mutating func beginReportsIfDue(at now: Instant) -> Bool {
        guard nextReport <= now else { return false }
        nextReport = now + Self.reportInterval
        return true
    }

    /// The report for `node`: how far this node's log reaches, and what this node remembers of the
    /// log of `node`.
    ///
    /// - Parameter running: the processes that this node is connected to.
    func report(
        to node: NodeID, durableFrame: UInt64, hasRecorded: Bool,
        running: SortedMap<NodeID, Incarnation>
    ) -> LogReport {
        var report = LogReport(
            mark: LogMark(log: began.log, frame: durableFrame), began: began,
            hasActed: hasActed(hasRecorded: hasRecorded), ofReceiver: heard[node],
            running: takesPart ? running : SortedMap())
        if phase == .waiting, saved.clusterID.nonce != nil { report.keptFor = groups.needing }
        return report
    }

    // MARK: Answers of peers

    /// The peer cannot tell anything: no process is there, or its program is too old.
    package mutating func peerIsSilent(_ node: NodeID) {
        awaited.remove(node)
        decideIfAllAnswered()
    }

    /// Compares a peer's report with this node's log, and with what this node remembers of the
    /// peer's log.
    ///
    /// - Parameters:
    ///   - peer: the process that reports.
    ///   - own: this process.
    ///   - hasActed: whether this process has written votes or entries.
    package mutating func receive(
        _ report: LogReport, from node: NodeID, _ peer: Incarnation, own: Incarnation,
        hasActed: Bool, at now: Instant
    ) {
        rolledBackPeers.record(report, from: node, peer, at: now)
        let mayLeave = isAsking || phase == .numbering || takesPart && !hasActed
        // Only what the peer remembers of an earlier process can show a rollback.
        if let remembered = report.ofReceiver, remembered.incarnation != own {
            var isBehind = isNew ? hasReplicas && remembered.mark.log > 0 : remembered.mark > began
            if isPlanted(.rollbackIgnored) { isBehind = false }
            if mayLeave, isBehind {
                nextReport = now
                return judge(
                    RollbackVerdict(
                        number: own.rawValue, witness: node, remembered: remembered.mark))
            }
            if isNew, phase != .leaving { number(after: remembered.mark.log) }
            if phase == .waiting { highestLog = max(highestLog, remembered.mark.log) }
        }
        if phase == .waiting { release(report.released) }
        // The first report to a new process may have been lost, and the next regular one could
        // come after its `answerTimeout`.
        if takesPart, !report.hasActed, heard[node]?.incarnation != peer { nextReport = now }
        recordProcess(peer, of: node, by: report)
        if let known = heard[node], known.incarnation != peer, report.hasActed,
            known.mark > report.began
        {
            directives.append(.foundRolledBack(node, known.mark))
            if isAsking {
                phase = .standingAside
                saved.isLeft = true
                return save()
            }
        }
        record(report.mark, of: node, by: peer, at: now)
        awaited.remove(node)
        decideIfAllAnswered()
    }

    /// Maintains `beforeNewProcess`. For example, a second process of n2 reports an empty log, and
    /// then the first one, which has voted, reports again. What was known of n2 before the second
    /// process then counts again.
    private mutating func recordProcess(_ peer: Incarnation, of node: NodeID, by report: LogReport)
    {
        let isAnother = heard[node]?.incarnation != peer
        if report.hasActed {
            if let before = beforeNewProcess.removeValue(forKey: node), isAnother {
                heard[node] = before
            }
        } else if isAnother, beforeNewProcess[node] == nil {
            beforeNewProcess[node] = .some(heard[node])
        }
    }

    /// Every message of a peer says up to which frame its log is durable. That counts once the
    /// peer's process has reported the log's number.
    package mutating func peerReached(
        _ frame: UInt64, _ node: NodeID, _ peer: Incarnation, at now: Instant
    ) {
        guard let known = heard[node], known.incarnation == peer, known.mark.frame < frame else {
            return
        }
        heard.update(node) { $0.mark.frame = frame }
        saveAt = saveAt ?? now + Self.saveDelay
    }

    private mutating func record(
        _ mark: LogMark, of node: NodeID, by peer: Incarnation, at now: Instant
    ) {
        let known = heard[node]
        // A rolled-back peer does not change what is remembered.
        if let known, known.mark > mark || known == ReportedMark(mark, by: peer) { return }
        heard[node] = ReportedMark(mark, by: peer)
        let isNewProcess = known?.incarnation != peer
        if isNewProcess || saveAt == nil { saveAt = now + Self.saveDelay }
    }

    private var isAsking: Bool {
        if case .asking = phase { true } else { false }
    }

    private mutating func decideIfAllAnswered() {
        guard awaited.isEmpty, isAsking, !isJoining else { return }
        decide()
    }

    /// Ends the asking, in which no peer has remembered more than the log has.
    private mutating func decide() {
        if isNew {
            phase = .numbering
            // The flag may be left over from the previous log.
            saved.isLeft = false
            number(after: saved.log)
        } else {
            phase = .takingPart
            directives.append(.takePart)
        }
    }

    /// Gives a new log a higher number than any that peers remember, even if they tell it late.
    private mutating func number(after known: UInt32) {
        guard known >= began.log else { return }
        saved.log = max(saved.log, known)
        guard !isAsking else { return }
        saved.log += 1
        began.log = saved.log
        save()
    }

    // MARK: A log that was rolled back

    /// Acts on the finding that this node's log was rolled back: keeps the log for the groups that
    /// may need it, or sets it aside.
    private mutating func judge(_ verdict: RollbackVerdict) {
        if isPlanted(.oneWordLeavesLog) { return leave(after: verdict) }
        // Set the log aside at once if it was empty at the start. Do the same before format 4,
        // where the cluster id has no nonce, and leaders never say that they no longer need the
        // log.
        guard !isNew, saved.clusterID.nonce != nil else { return leave(after: verdict) }
        saved.verdict = verdict
        save()
        wait(after: verdict)
    }

    private mutating func wait(after verdict: RollbackVerdict) {
        guard !groups.needing.isEmpty else { return leave(after: verdict) }
        phase = .waiting
        directives.append(.wait(verdict))
    }

    /// Records the groups that no longer need the log, and sets the log aside after the last one.
    private mutating func release(_ released: [ReplicaGroupID]) {
        groups.released += groups.needing.filter(released.contains)
        groups.needing.removeAll(where: released.contains)
        // Do not set the log aside during `--keep-log`. That restarts the process with the same
        // option, which would put the log back.
        guard keepAt == nil else { return }
        if groups.needing.isEmpty, let verdict = saved.verdict { leave(after: verdict) }
    }

    private mutating func leave(after verdict: RollbackVerdict) {
        phase = .leaving
        directives.append(.leaveLog(verdict))
    }

    /// Uses the rolled-back log, as the operator has ordered. It gets a higher number than all that
    /// peers remember, so that it counts as the newest.
    private mutating func keep() {
        directives.append(.keepLog(except: groups.released))
        saved.log = max(saved.log, highestLog, saved.verdict?.remembered.log ?? 0) + 1
        (began.log, saved.verdict, saved.isLeft) = (saved.log, nil, false)
        (phase, keepAt, groups.released) = (.numbering, nil, [])
        save()
    }

    // MARK: Time and disk

    package var nextDeadline: Instant? {
        switch phase {
        case .asking(let until): isJoining ? nil : until
        case .numbering, .takingPart: saveAt
        case .waiting: Instant.earliest(saveAt, keepAt)
        case .leaving, .standingAside: nil
        }
    }

    package mutating func timeDidAdvance(to now: Instant) {
        if case .asking(let until) = phase, until <= now, !isJoining { decide() }
        if phase == .waiting, let keepAt, keepAt <= now { keep() }
        if takesPart || phase == .numbering || phase == .waiting, let saveAt, saveAt <= now {
            save()
        }
    }

    private mutating func save() {
        saveAt = nil
        saved.peers = heard
        directives.append(.save(saved))
    }

    /// Saves the file `marks` again, because it is damaged.
    mutating func saveAgain(at now: Instant) { saveAt = now }

    /// The newest content of the file `marks` is durable.
    package mutating func didSave() {
        guard phase == .numbering else { return }
        phase = .takingPart
        directives.append(.takePart)
    }

    /// The disk had no space for the file `marks`, so it is saved later. A node with a new log
    /// takes no part until then.
    package mutating func couldNotSave(at now: Instant) { saveAt = now + Self.saveDelay }
}
