import Admin
import AdminWire
import Base
import HistoryStorage
import LogStorage
import Replication

/// Rebuilds a group that has lost every replica, by creating a first one on this node from a backup
/// or from nothing. It handles one group at a time.
///
///     state ──▶ making ──▶ files ──▶ ready ──recovery written to the tree──▶ installing ──▶ done
///
/// - Up to `ready`, only files have changed, and no replica reads them.
/// - The new era is written to the coordination tree before the replica is written to the
///   write-ahead log. So old replicas that return elect no leader (see `LostMajority`), and the new
///   one never leads in their era.
/// - The log gets the replica in one batch, after its snapshot, history files and attachment parts
///   are durable. After a crash before that, the group is as lost as it was, and the operator runs
///   the command again. That attempt takes a later era than the one in the tree.
///
/// Each request of `clusterctl` is answered with what the node wants next, so a retry is harmless.
struct GroupRebuilder: Sendable {
    enum Event: Sendable {
        case requested(RebuildStep, by: ConnectionID)
        /// The result of `Directive.make`.
        case made(UInt64, RebuiltImage.Outcome)
        /// `HistoryStore` reports how far it is with the uploaded files.
        case supplied(SupplyReport)
        /// The node has got a replica of the group in another way, or is getting one.
        case overtaken
    }

    enum Directive: Sendable {
        /// Have a worker build the group's first state, and report `made`.
        case make(any MachineRestoration, rebuild: UInt64)
        /// Tell `HistoryStore` which uploaded files to expect, give it a piece of one, or have it
        /// remove the group's other history files (`clear`).
        case supply(SupplyOrder)
        /// Remove the node's replica if it has no data.
        case removeEmptyReplica(ReplicaGroupID)
        /// Record the replica in the write-ahead log. Then call `takeReplica`, or report
        /// `overtaken` if the node has got another replica of the group.
        case record(SuccessorImage, as: ReplicaID)
        /// Have a worker free this memory.
        case release(any Sendable)
        case answer(AdminAnswer, to: ConnectionID)
    }

    private enum Stage: Sendable {
        /// The group's state from the backup, which has this size, is being uploaded.
        case state(bytes: Int)
        /// A worker builds the replica's first snapshot.
        case making
        /// Files are being uploaded. The payload is the piece that `HistoryStore` wants next; nil
        /// while it is busy.
        case files((file: FileName, range: Range<Int>)?)
        case ready
        /// The replica is being saved, with a term of this era.
        case installing(Era)
        case done
        case failed(AdminAnswer)
    }

    /// A waiting request is answered within this time. `clusterctl` waits longer than that.
    private static let answerTimeout: Duration = .seconds(3)
    /// A rebuild that has had no request for this long counts as abandoned.
    private static let silenceMaximum: Duration = .seconds(300)

    @OnHeap private var plan: RebuildPlan?
    @OnHeap private var stage: Stage?
    /// The replica's first snapshot, once the worker has built it.
    @OnHeap private var image: RebuiltImage?
    /// The bytes of the backup's state that have arrived.
    private var state = ByteWriter()
    /// The request that waits while the node works.
    private var waiting: ConnectionID?
    private var lastRequest = Instant(nanoseconds: 0)
    private var directives = DirectiveQueue<Directive>()

    var hasDirectives: Bool { !directives.isEmpty }
    mutating func takeDirectives() -> [Directive] { directives.take() }

    /// The group whose recovery is recorded in the tree, and whose replica is being saved.
    var installing: ReplicaGroupID? { if case .installing? = stage { plan?.group } else { nil } }

    /// The era of the rebuilt state; nil unless this rebuild is ready for its recovery to be
    /// recorded.
    func eraIfReady(_ rebuild: UInt64, of group: ReplicaGroupID) -> Era? {
        guard case .ready? = stage, plan?.rebuild == rebuild, plan?.group == group else {
            return nil
        }
        return image?.era
    }

    var isFromBackup: Bool { plan?.saved != nil }

    mutating func handle(_ event: Event, at now: Instant) {
        switch event {
        case .requested(.begin(let plan), let connection):
            if accepts(plan, for: connection) { wait(connection, for: plan.rebuild, at: now) }
        case .requested(.poll(let rebuild), let connection): wait(connection, for: rebuild, at: now)
        case .requested(.take(let piece), let connection):
            if wait(connection, for: piece.rebuild, at: now) { take(piece) }
        case .requested(.install(let rebuild, let era), let connection):
            if wait(connection, for: rebuild, at: now) { install(in: era) }
        case .made(let rebuild, let outcome): follow(outcome, of: rebuild)
        case .supplied(let report): follow(report)
        case .overtaken: follow(.disturbed)
        }
        if progress != .working { answer() }
    }

    /// Call it when the write-ahead log has recorded a replica that begins with a snapshot. If that
    /// is the rebuilt replica, this ends the rebuild and returns true.
    mutating func takeReplica(_ replica: ReplicaID, of group: ReplicaGroupID) -> Bool {
        guard installing == group, plan?.replica == replica else { return false }
        end(as: .done)
        answer()
        return true
    }

    /// Call it about once a second.
    mutating func timeDidAdvance(to now: Instant) {
        if now - lastRequest >= Self.answerTimeout { answer() }
        guard plan != nil, installing == nil, now - lastRequest >= Self.silenceMaximum else {
            return
        }
        end(as: nil)
        plan = nil
    }

    // MARK: Requests

    /// Makes `next` the current rebuild, and ends any other. If a replica is being saved, this
    /// refuses the request and returns false.
    private mutating func accepts(_ next: RebuildPlan, for connection: ConnectionID) -> Bool {
        if plan?.rebuild == next.rebuild, plan?.group == next.group { return true }
        if let installing {
            let message = "this node is saving the first replica of \(installing); try again"
            directives.append(.answer(.refusal(409, "change_running", message), to: connection))
            return false
        }
        end(as: .failed(Self.refusalOfEnded))
        answer()
        plan = next
        if let saved = next.saved { stage = .state(bytes: saved.stateBytes) } else { make() }
        return true
    }

    private static var refusalOfEnded: AdminAnswer {
        let message =
            "this node has ended the recovery: it restarted, or another one began; run the command"
            + " again"
        return .refusal(404, "not_found", message)
    }

    /// Keeps the request waiting. If it belongs to another rebuild, this refuses it and returns
    /// false.
    @discardableResult
    private mutating func wait(
        _ connection: ConnectionID, for rebuild: UInt64, at now: Instant
    ) -> Bool {
        guard plan?.rebuild == rebuild else {
            directives.append(.answer(Self.refusalOfEnded, to: connection))
            return false
        }
        answer()
        (waiting, lastRequest) = (connection, now)
        return true
    }

    /// What the operator is told; nil after a failure.
    ///
    /// An empty file name asks for a piece of the state.
    private var progress: RebuildProgress? {
        switch stage {
        case .state(let bytes):
            .wants("", state.count..<min(bytes, state.count + RebuildPiece.bytesMaximum))
        case .files(let wanted?): .wants(wanted.file.text, wanted.range)
        case .making, .files(nil), .installing: .working
        case .ready: .ready
        case .done: .done
        case .failed, nil: nil
        }
    }

    private mutating func answer() {
        guard let connection = waiting.take() else { return }
        var answer = progress.map { AdminAnswer(status: 200, body: $0.encoded()) }
        if case .failed(let refusal)? = stage { answer = refusal }
        directives.append(.answer(answer ?? Self.refusalOfEnded, to: connection))
    }

    // MARK: Stages

    /// Takes an uploaded piece. Any piece but the wanted one is a retry, and changes nothing.
    private mutating func take(_ piece: RebuildPiece) {
        guard case .wants(piece.file, let range)? = progress, range.lowerBound == piece.offset
        else { return }
        guard range.count == piece.bytes.count else {
            return fail(
                400, "malformed", "a piece has \(piece.bytes.count) of \(range.count) bytes")
        }
        if case .state(let bytes)? = stage {
            state.writeRaw(piece.bytes)
            if state.count == bytes { make() }
        } else {
            stage = .files(nil)
            directives.append(.supply(.take(piece.bytes)))
        }
    }

    private mutating func make() {
        guard let plan else { return }
        stage = .making
        directives.append(.make(plan.making(from: state.take()), rebuild: plan.rebuild))
        state = ByteWriter()
    }

    private mutating func follow(_ outcome: RebuiltImage.Outcome, of rebuild: UInt64) {
        guard let plan, plan.rebuild == rebuild, case .making? = stage else {
            return directives.append(.release(outcome))
        }
        switch outcome {
        case .failure(let failure): fail(400, "malformed", "\(failure)")
        case .success(let made):
            image = made
            if let flaw = plan.flaw(of: made) { return fail(400, "malformed", flaw) }
            stage = .files(nil)
            directives.append(
                .supply(.begin(plan.group, runs: plan.runs, parts: plan.parts(of: made))))
        }
    }

    private mutating func follow(_ report: SupplyReport) {
        switch (report, stage) {
        case (.wants(let file, let range), .files?): stage = .files((file, range))
        case (.whole, .files?): stage = .ready
        case (.cleared, .installing(let era)?):
            guard let plan, let image else { return }
            directives.append(.record(image.image(in: era), as: plan.replica))
        case (.damaged(let file, let what), .files?):
            fail(400, "malformed", "\(file) has arrived damaged: \(what)")
        case (.outOfSpace(let file), .files?):
            fail(409, "disk_low", "no space here for \(file): make room, or name another node")
        case (.disturbed, .installing?):
            let message = "the group has changed on this node meanwhile: run the command again"
            fail(409, "change_running", message)
        // Any other report is about an upload that has ended since.
        default: break
        }
    }

    private mutating func install(in era: Era) {
        guard let plan, case .ready? = stage else { return }
        stage = .installing(era)
        directives.append(.removeEmptyReplica(plan.group))
        directives.append(.supply(.clear))
    }

    private mutating func fail(_ status: Int, _ code: String, _ message: String) {
        end(as: .failed(.refusal(status, code, message)))
    }

    private mutating func end(as last: Stage?) {
        if let image { directives.append(.release(image)) }
        (stage, image, state) = (last, nil, ByteWriter())
        directives.append(.supply(.end))
    }
}
