import Admin
import AdminWire
import Base
import ClusterRequests
import HTTPWire
import HistoryStorage
import LogStorage
import MembershipWire
import MessageWire
import Messages
import NodeReplicas
import Placement
import Replication
import Settings

/// This node's part in a backup. It *captures* the groups that it leads, which means that it keeps
/// their states as of one log index, until `clusterctl` has read them.
///
///     begin ──▶ message groups captured ──▶ membership groups captured ──▶ pieces are read ──▶ end
///       └───────────────────── the hold ─────────────────────┘
///
/// The groups are captured at different moments, but their states must fit together. So during the
/// captures the node delays three things. That time is called the *hold*.
///
/// - Membership changes still reach their message groups, but are not removed from the outbox. So a
///   change that a captured message group lacks is in the captured outbox.
/// - Cross-partition commands are neither sent nor removed. So a receiver has only commands that
///   were queued before the hold, and one that it lacks is still in the sender's queue, even if it
///   was on its way.
/// - A *claim* records a use of an attachment, and keeps it from being deleted. An attachment and
///   its claims are in the uploader's group, and a message that uses it is often in another. A call
///   may use an attachment only after the response to its `AttachmentHold`, and the periodic
///   clean-up (the sweep) releases a claim only after the response that the claim is unused. Both
///   responses are held back. So the claim of each captured use was made before all captures, and
///   is released after them.
///
/// A flush removes entries from the state, also if a full or hanging disk has postponed its history
/// file. So the capture refers to those entries too, and the worker that encodes the state makes
/// their files, byte for byte as the disk will get them. The price is up to three history files for
/// each group in memory.
package struct BackupSource: Sendable {
    package enum Directive: Sendable {
        /// Make a linearizable read of the group, and report to `confirmed`.
        case confirm(ReplicaGroupID, backup: UInt64)
        /// A backup has begun. Record that in the audit log.
        case began
        /// Record in the tables that a backup was attempted, unless they know of one.
        case recordAttempt
        /// Write the time of the completed backup into the tables, and answer.
        case recordCompletion(for: ConnectionID)
        /// Answer with the `captures` and these history files.
        case respond(to: ConnectionID, runs: [BackupStatus.File] = [])
        case answer(AdminAnswer, to: ConnectionID)
        /// Have a worker read from the disk, and report to `completed`. `orElse` is the request to
        /// the bucket if the file is missing.
        case copy(HistoryWork, orElse: ObjectRequest?, for: ConnectionID)
        /// Send the request to the bucket, and report to `completed`.
        case fetch(ObjectRequest, for: ConnectionID)
        /// The change may leave the outbox now.
        case remove(HeldChange)
        /// The response may go on to its caller now.
        case resume(HeldResponse)
        /// Have a worker encode the state, and report to `completed`.
        case encode(any MachineRestoration, ReplicaGroupID, backup: UInt64)
        /// Have a worker free this memory, which would take too long on the event loop.
        case release(any Sendable)
    }

    /// A membership change that its message group has applied at `seq`, and that stays in the
    /// outbox during the hold.
    package struct HeldChange: Hashable, Sendable {
        package let chat: ChatID
        package let version: UInt64
        package let seq: SequenceNumber

        package init(chat: ChatID, version: UInt64, seq: SequenceNumber) {
            self.chat = chat
            self.version = version
            self.seq = seq
        }
    }

    package enum HeldResponse: Sendable {
        /// For a call of the gateway that is about to use an attachment.
        case attachmentHold(RequestID, ClusterResponse)
        /// For the sweep, which has asked whether a claim is still used.
        case sweep(ClusterResponse)
    }

    package enum Piece: Hashable, Sendable {
        case bytes(Bytes)
        /// A worker is still encoding the state, so ask again.
        case later
        case missing
    }

    private enum Content: Sendable {
        case captured(Encoding)
        case encoding
        case encoded(Bytes)
        case sent
    }

    private struct Capture: Sendable {
        let index: LogIndex
        /// The last flush in the captured state.
        let flush: HistoryFlush
        var content: Content
        /// The history files of the state that were not on the disk at the capture. They are
        /// encoded in memory, together with the state.
        var unwritten: [(run: Run, bytes: Bytes)] = []
    }

    /// Encodes a captured state on a worker thread. It conforms to `MachineRestoration` only
    /// because workers run any such job and return its result.
    private struct Encoding: MachineRestoration {
        struct Outcome: Sendable {
            let state: Bytes
            let unwritten: [(run: Run, bytes: Bytes)]
        }

        let state: CapturedState
        /// The flushes of the state that have no history file on the disk yet.
        let unwritten: UnwrittenRuns

        func restore() -> any Sendable {
            Outcome(state: state.encode(), unwritten: unwritten.encode())
        }
    }

    package static let holdMaximum = BackupRequest.holdMaximum
    /// A backup that has sent no request for this long counts as abandoned.
    package static let silenceMaximum: Duration = .seconds(300)

    /// The id of the backup in progress, and the time at which it counts as abandoned.
    @OnHeap private var open: (backup: UInt64, until: Instant)?
    /// When the hold ends at the latest; nil while there is no hold.
    private var holdsUntil: Instant?
    /// The directives that are held back until the hold ends.
    private var held: [Directive] = []
    /// The request to capture that has no answer yet, and the groups that it waits for.
    private var request: (connection: ConnectionID, groups: [ReplicaGroupID])?
    private var groups: SortedMap<ReplicaGroupID, Capture> = SortedMap()
    private var directives = DirectiveQueue<Directive>()

    package init() {}

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }

    package var isOpen: Bool { open != nil }
    package var nextDeadline: Instant? { holdsUntil ?? open?.until }

    // MARK: The steps of `clusterctl backup`

    /// What a step needs to know of the node.
    struct Facts: Sendable {
        /// Whether the node is registered as running in the coordination group.
        let isRegistered: Bool
        /// The groups that the node leads.
        let led: [ReplicaGroupID]
    }

    /// Handles one step of `clusterctl backup`. The page of the module `Backup` describes the
    /// sequence.
    mutating func serve(
        _ request: BackupRequest, for connection: ConnectionID, _ facts: Facts,
        _ history: HistoryStore, _ replicas: ReplicaSet, at now: Instant
    ) {
        func answer(_ answer: AdminAnswer) { directives.append(.answer(answer, to: connection)) }
        let needsNoBackup: [BackupRequest.Step] = [.attempted, .begin, .completed]
        guard needsNoBackup.contains(request.step) || continues(request.backup, at: now)
        else { return answer(refusalOfEndedBackup) }
        var runs: [BackupStatus.File] = []
        switch request.step {
        case .attempted: directives.append(.recordAttempt)
        case .begin where !facts.isRegistered:
            return answer(.refusal(503, "not_ready", "this node is not registered"))
        case .begin:
            begin(request.backup, at: now)
            directives.append(.began)
        case .captureMessages:
            return capture(facts.led.filter(GroupNumbers.storesMessages), for: connection)
        case .captureAccounts:
            return capture(facts.led.filter(GroupNumbers.storesAccounts), for: connection)
        case .captureCoordination: return capture([GroupNumbers.coordination], for: connection)
        case .state(let group, let offset): return answer(.piece(piece(of: group, from: offset)))
        case .runs(let group):
            guard let flush = lastFlush(of: group) else { return answer(.piece(.missing)) }
            let last = unwrittenRuns(of: group)
            guard let found = history.runs(of: group, through: flush, endingWith: last) else {
                return answer(.piece(.later))
            }
            runs = found.map { BackupStatus.File(name: $0.name.description, bytes: $0.bytes) }
        case .allRuns(let group):
            let last = unwrittenRuns(of: group)
            let written = history.allRuns(of: group).filter { !last.contains($0.run) }
            runs = (written + last.map { ($0, false) }).map { run, isDamaged in
                .init(name: run.name.description, bytes: run.bytes, isDamaged: isDamaged)
            }
        case .run(let name, let offset):
            let file = FileName(name)
            let directive: Directive? =
                if let part = file.flatMap(AttachmentPart.init) {
                    Self.copy(part, from: history, replicas, for: connection)
                } else {
                    file.flatMap(RunName.init).flatMap {
                        copy($0, at: offset, from: history, for: connection)
                    }
                }
            return directives.append(directive ?? .answer(.piece(.missing), to: connection))
        case .keep: endHold()
        case .end: end()
        case .completed: return directives.append(.recordCompletion(for: connection))
        }
        directives.append(.respond(to: connection, runs: runs))
    }

    private func unwrittenRuns(of group: ReplicaGroupID) -> [Run] {
        groups[group]?.unwritten.map(\.run) ?? []
    }

    /// Reads a piece of a history file. Nil if the file is neither in memory nor on the disk, or
    /// ends before `offset`.
    private func copy(
        _ name: RunName, at offset: Int, from history: HistoryStore, for connection: ConnectionID
    ) -> Directive? {
        let count = BackupRequest.pieceBytes
        guard let bytes = groups[name.group]?.unwritten.first(where: { $0.run.name == name })?.bytes
        else {
            let step = history.copying(name, from: offset, count: count)
            return step.map { .copy($0, orElse: nil, for: connection) }
        }
        guard offset < bytes.count else { return nil }
        let piece = bytes.slice(offset..<min(offset + count, bytes.count))
        return .answer(.piece(.bytes(piece)), to: connection)
    }

    /// Reads an attachment part. Memory is searched first, because a replica keeps a part there
    /// until its file is durable.
    private static func copy(
        _ part: AttachmentPart, from history: HistoryStore, _ replicas: ReplicaSet,
        for connection: ConnectionID
    ) -> Directive {
        for group in replicas.groups {
            if case let bytes?? = replicas.withMachine(of: group, { $0.unwrittenBytes(of: part) }) {
                return .answer(.piece(.bytes(bytes)), to: connection)
            }
        }
        return .copy(history.copying(part), orElse: object(of: part, in: replicas), for: connection)
    }

    /// Responds with the part's file, for `clusterctl bucket check`. No backup needs to be open.
    mutating func serve(
        _ part: AttachmentPart, from history: HistoryStore, for connection: ConnectionID
    ) {
        directives.append(.copy(history.copying(part), orElse: nil, for: connection))
    }

    /// The bucket request for a part that the disk lacks; nil unless its group is here and has a
    /// bucket. The group need not record the part as cold any more, because the attachment may have
    /// been deleted since the capture.
    private static func object(of part: AttachmentPart, in replicas: ReplicaSet) -> ObjectRequest? {
        for group in replicas.groups {
            let bucket = replicas.withMachine(of: group) { machine -> BucketSummary? in
                machine.standing(of: part) == .unknown ? nil : machine.bucket
            }
            if case let bucket?? = bucket {
                return ObjectRequest(.read(key: part.objectKey), at: bucket.address)
            }
        }
        return nil
    }

    private var refusalOfEndedBackup: AdminAnswer {
        guard isOpen else {
            let message = "this node has ended the backup: it restarted, or another backup began"
            return .refusal(404, "not_found", message)
        }
        return .refusal(BackupRequest.supersededStatus, "not_allowed", "another backup has begun")
    }

    /// The read of `confirm` has ended.
    mutating func confirmed(
        _ group: ReplicaGroupID, backup: UInt64, by response: ClusterResponse,
        _ history: HistoryStore, _ replicas: ReplicaSet
    ) {
        if case .failed = response { return confirmed(group, backup: backup, state: nil) }
        if case .treeIndex(let index) = response {
            // Any replica that has caught up will do, so a backup need not reach `g0`'s leader.
            var state: CapturedState? = replicas.captured(group)
            if let found = state, found.index < index { state = nil }
            return confirmed(group, backup: backup, state: state)
        }
        // The group may have been split since the read. Its successors then have newer states.
        let serves = replicas.isLeader(of: group) && replicas.loggedRules(of: group)?.end == nil
        let pendingFlushes = replicas.withMachine(of: group) { $0.unwrittenFlushes } ?? []
        confirmed(
            group, backup: backup, state: serves ? replicas.captured(group) : nil,
            unwritten: history.runs(of: group, for: pendingFlushes))
    }

    mutating func completed(_ work: BackupWork, with result: WorkResult) {
        switch (work, result) {
        case (.encoding(let group, let number), .restored(let outcome as Encoding.Outcome)):
            encoded(outcome.state, unwritten: outcome.unwritten, of: group, backup: number)
        case (.copying(let connection, let object?), .history(let result))
        where result.copied == nil:
            directives.append(.fetch(object, for: connection))
        case (.copying(let connection, _), .bucket(let result, _)):
            directives.append(.answer(.object(result), to: connection))
        case (.copying(let connection, _), .history(let result)):
            directives.append(
                .answer(.piece(result.copied.map { .bytes($0) } ?? .missing), to: connection))
        case (.encoding, _), (.copying, _): unreachable("a worker answered \(work) with \(result)")
        }
    }

    // MARK: Beginning and end

    package mutating func begin(_ backup: UInt64, at now: Instant) {
        end()
        open = (backup, now + Self.silenceMaximum)
        holdsUntil = now + Self.holdMaximum
    }

    /// Restarts the time-out of the open backup after a request. Returns false if the request
    /// belongs to another backup.
    package mutating func continues(_ backup: UInt64, at now: Instant) -> Bool {
        guard open?.backup == backup else { return false }
        open = (backup, now + Self.silenceMaximum)
        return true
    }

    package mutating func end() {
        endHold()
        endRequest()
        if !groups.isEmpty { directives.append(.release(groups)) }
        (open, groups) = (nil, SortedMap())
    }

    package mutating func timeDidAdvance(to now: Instant) {
        if let holdsUntil, holdsUntil <= now { endHold() }
        if let open, open.until <= now { end() }
    }

    // MARK: The hold

    /// While this is true, no membership group may send or remove cross-partition commands.
    package var isHoldingCrossPartitionCommands: Bool {
        if isPlanted(.notesSentInHold) { return false }
        return holdsUntil != nil
    }

    /// Returns false if the change may leave the outbox at once.
    package mutating func holds(_ change: HeldChange) -> Bool { postpone(.remove(change)) }

    /// Returns false if the response may go on to its caller at once.
    package mutating func holds(_ response: HeldResponse) -> Bool { postpone(.resume(response)) }

    private mutating func postpone(_ directive: Directive) -> Bool {
        guard holdsUntil != nil else { return false }
        held.append(directive)
        return true
    }

    package mutating func endHold() {
        for directive in held { directives.append(directive) }
        (holdsUntil, held) = (nil, [])
    }

    // MARK: Capturing

    /// Captures each group after a linearizable read, so that its state has every write that was
    /// acknowledged before now.
    package mutating func capture(_ wanted: [ReplicaGroupID], for connection: ConnectionID) {
        endRequest()
        guard let open, !wanted.isEmpty else { return directives.append(.respond(to: connection)) }
        request = (connection, wanted)
        for group in wanted { directives.append(.confirm(group, backup: open.backup)) }
    }

    /// - Parameter state: nil if the read failed, or this node cannot supply the newest state.
    package mutating func confirmed(
        _ group: ReplicaGroupID, backup: UInt64, state: CapturedState?,
        unwritten: UnwrittenRuns = .none
    ) {
        guard open?.backup == backup, request?.groups.contains(group) == true else { return }
        if let state, groups[group] == nil {
            let content = Content.captured(Encoding(state: state, unwritten: unwritten))
            groups[group] = Capture(index: state.index, flush: state.flush, content: content)
        }
        // With the one original membership group, this was the last capture. With several, the hold
        // lasts until the backup's step `keep` says that the other nodes have captured theirs too.
        if group == GroupNumbers.membership, state != nil { endHold() }
        request?.groups.removeAll { $0 == group }
        if request?.groups.isEmpty == true { endRequest() }
    }

    private mutating func endRequest() {
        if let ended = request.take() { directives.append(.respond(to: ended.connection)) }
    }

    package var captures: [BackupStatus.Capture] {
        groups.map {
            BackupStatus.Capture(
                group: $0.key, index: $0.value.index, lineage: $0.value.flush.lineage)
        }
    }

    /// The last flush in the group's captured state; nil if the group was not captured here.
    package func lastFlush(of group: ReplicaGroupID) -> HistoryFlush? { groups[group]?.flush }

    // MARK: Reading

    /// Returns a piece of the group's encoded state. A state is encoded only when it is asked for,
    /// so that only one at a time takes memory twice.
    package mutating func piece(of group: ReplicaGroupID, from offset: Int) -> Piece {
        guard let open, let content = groups[group]?.content else { return .missing }
        switch content {
        case .captured(let encoding):
            groups[group]?.content = .encoding
            directives.append(.encode(encoding, group, backup: open.backup))
            return .later
        case .encoding: return .later
        case .encoded(let bytes):
            guard offset <= bytes.count else { return .missing }
            let piece = bytes.slice(offset..<min(offset + BackupRequest.pieceBytes, bytes.count))
            guard piece.count < BackupRequest.pieceBytes else { return .bytes(piece) }
            groups[group]?.content = .sent
            directives.append(.release(bytes))
            return .bytes(piece.detached())
        case .sent: return .missing
        }
    }

    package mutating func encoded(
        _ bytes: Bytes, unwritten: [(run: Run, bytes: Bytes)] = [], of group: ReplicaGroupID,
        backup: UInt64
    ) {
        guard open?.backup == backup, case .encoding? = groups[group]?.content else {
            return directives.append(.release((bytes, unwritten)))
        }
        groups.update(group) { ($0.content, $0.unwritten) = (.encoded(bytes), unwritten) }
    }
}

/// What a worker does for a backup.
enum BackupWork: Sendable {
    case encoding(ReplicaGroupID, backup: UInt64)
    case copying(for: ConnectionID, orElse: ObjectRequest?)
}

extension BackupStatus {
    /// The groups' partition ranges are listed only after a split. Until then they follow from the
    /// number of groups.
    init(cluster: String, tables: ClusterTables) {
        self.init(cluster: cluster, shardsCount: tables.partitions.shardsCount)
        func sharesIfSplit(_ map: PartitionMap) -> [GroupShare] {
            map.shares.contains { GroupNumbers.isSuccessor($0.group) } ? map.shares : []
        }
        (shares, accounts) = (sharesIfSplit(tables.partitions), sharesIfSplit(tables.accounts))
    }
}

extension AdminAnswer {
    /// Passes an object's bytes on unchecked, because `clusterctl` checks the hash of each part.
    fileprivate static func object(_ result: ObjectResult) -> Self {
        switch result {
        case .bytes(let bytes): .piece(.bytes(bytes))
        case .missing: .piece(.missing)
        case .failure(let cause): .refusal(BackupRequest.bucketFailureStatus, "internal", cause)
        case .done, .exists, .page: unreachable("a read of an object ended with \(result)")
        }
    }

    fileprivate static func piece(_ piece: BackupSource.Piece) -> Self {
        switch piece {
        case .bytes(let bytes):
            var answer = AdminAnswer(status: 200, body: bytes)
            answer.headers.append("Content-Type", "application/octet-stream")
            return answer
        case .later: return AdminAnswer(status: BackupRequest.laterStatus, body: Bytes())
        case .missing:
            return .refusal(404, "not_found", "this node has no such piece of the backup")
        }
    }
}

extension AttachmentCommand {
    /// Whether a client's call uses the attachment once this command is answered. A backup holds
    /// the answers to these commands back.
    var precedesUse: Bool {
        switch self {
        case .hold, .claim: true
        case .create, .append, .release, .withdraw, .delete, .bucket: false
        }
    }
}
