import AdminWire
import Base
import HTTPWire
import HistoryStorage
import LogStorage
import Membership
import Messages
import Placement
import Replication
import Settings

/// What a worker does for a backup.
enum BackupWork: Sendable {
    case encoding(ReplicaGroupID, backup: UInt64)
    case copying(for: ConnectionID)
}

/// The steps of `clusterctl backup`. The page of the module `Backup` describes the whole.
extension NodeInstance {
    mutating func serve(
        _ request: BackupRequest, for connection: ConnectionID, at moment: Moment,
        into directives: inout [NodeDirective]
    ) {
        guard request.step == .begin || backup.continues(request.backup, at: moment.monotonic)
        else {
            let message = "this node has ended the backup: it restarted, or another backup began"
            return admin.respond(.refusal(404, "not_found", message), to: connection)
        }
        let answer: AdminAnswer
        switch request.step {
        case .begin: answer = beginBackup(request.backup, at: moment.monotonic)
        case .captureMessages:
            let led = plan.messageGroups.map(\.id).filter { replicas.isLeader(of: $0) }
            return backup.capture(led, for: connection)
        case .captureAccounts:
            let led = [GroupNumbers.membership].filter { replicas.isLeader(of: $0) }
            return backup.capture(led, for: connection)
        case .state(let group, let offset): answer = .part(backup.part(of: group, from: offset))
        case .runs(let group): answer = listRuns(of: group)
        case .run(let name, let offset):
            let step =
                FileName(name).flatMap(AttachmentPart.init).map { history.copying($0) }
                ?? FileName(name).flatMap(RunName.init).flatMap {
                    history.copying($0, from: offset, count: BackupRequest.partBytes)
                }
            guard let step else { return admin.respond(.part(.missing), to: connection) }
            return startWork(
                .history(step), for: .backup(.copying(for: connection)), into: &directives)
        case .keep:
            backup.endHold()
            answer = backupStatus()
        case .end:
            backup.end()
            answer = backupStatus()
        }
        history.isMergingPaused = backup.isOpen
        admin.respond(answer, to: connection)
    }

    private mutating func beginBackup(_ number: UInt64, at now: Instant) -> AdminAnswer {
        guard isReady, !isFenced else {
            return .refusal(503, "not_ready", "this node is not registered")
        }
        guard tables.format >= .rules else {
            let message = "the cluster still writes format 1: see \"clusterctl upgrade\""
            return .refusal(409, "not_supported", message)
        }
        observations.append(.audit(AuditedChange(.backup, .begun)))
        backup.begin(number, at: now)
        return backupStatus()
    }

    private func listRuns(of group: ReplicaGroupID) -> AdminAnswer {
        guard let seal = backup.seal(of: group) else { return .part(.missing) }
        return history.runs(of: group, through: seal).map(backupStatus) ?? .part(.later)
    }

    private func backupStatus(runs: [Run] = []) -> AdminAnswer {
        var status = BackupStatus(cluster: plan.cluster, shardsCount: tables.partitions.shardsCount)
        status.captures = backup.captures
        status.runs = runs.map { BackupStatus.File(name: $0.name.description, bytes: $0.bytes) }
        return AdminAnswer(status: 200, body: status.encoded())
    }

    mutating func advanceBackup(to now: Instant) {
        backup.timeDidAdvance(to: now)
        history.isMergingPaused = backup.isOpen
    }

    mutating func carryOutBackup(at moment: Moment, into directives: inout [NodeDirective]) {
        for directive in backup.takeDirectives() {
            switch directive {
            case .confirm(let group, let number):
                let query =
                    group == GroupNumbers.membership
                    ? MembershipQuery.counts.encoded() : MessageQuery.counts.encoded()
                submit(
                    query, to: group, as: .query, .harmless, for: .backup(number, group), at: moment
                )
            case .respond(let connection): admin.respond(backupStatus(), to: connection)
            case .remove(let change): removeFromOutbox(change, at: moment)
            case .encode(let state, let group, let number):
                startWork(
                    .encode(state), for: .backup(.encoding(group, backup: number)),
                    into: &directives)
            case .release(let state): startWork(.release(state), for: .release, into: &directives)
            }
        }
    }

    mutating func backupReadEnded(
        _ number: UInt64, _ group: ReplicaGroupID, _ result: RequestResult
    ) {
        var state: CapturedState?
        if case .done = result, replicas.isLeader(of: group) {
            state =
                group == GroupNumbers.membership
                ? replicas.membership?.captured
                : replicas.messages.first { $0.group == group }?.captured
        }
        backup.confirmed(group, backup: number, state: state)
    }

    mutating func backupWorkEnded(_ work: BackupWork, _ result: WorkResult) {
        switch (work, result) {
        case (.encoding(let group, let number), .encoded(let bytes)):
            backup.encoded(bytes, of: group, backup: number)
        case (.copying(let connection), .history(let result)):
            admin.respond(.part(result.copied.map { .bytes($0) } ?? .missing), to: connection)
        case (.encoding, _), (.copying, _): unreachable("a worker answered \(work) with \(result)")
        }
    }
}

extension AdminAnswer {
    fileprivate static func refusal(_ status: Int, _ code: String, _ message: String) -> Self {
        AdminAnswer(status: status, body: AdminError(code: code, message: message).encoded())
    }

    fileprivate static func part(_ part: BackupSource.Part) -> Self {
        switch part {
        case .bytes(let bytes):
            var answer = AdminAnswer(status: 200, body: bytes)
            answer.headers.append("Content-Type", "application/octet-stream")
            return answer
        case .later: return AdminAnswer(status: BackupRequest.laterStatus, body: Bytes())
        case .missing: return .refusal(404, "not_found", "this node has no such part of the backup")
        }
    }
}
