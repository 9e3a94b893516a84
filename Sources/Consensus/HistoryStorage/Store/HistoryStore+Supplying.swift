public import Base
public import LogStorage

/// A step in which an operator supplies the files of a group that has lost every replica, from a
/// backup.
public enum SupplyOrder: Sendable {
    /// Ends any other supply. The store asks for these files, except those that it has intact.
    case begin(ReplicaGroupID, runs: [Run], parts: [AttachmentPart])
    /// Exactly the bytes that the store has asked for.
    case take(Bytes)
    /// Removes the group's other history files. They may have messages that the backup lacks, and
    /// the new replica would take them for its own.
    case clear
    /// The files stay like any others of the group.
    case end
}

/// The answer to each `SupplyOrder` but `end`.
public enum SupplyReport: Hashable, Sendable {
    case wants(FileName, Range<Int>)
    /// All files are durable.
    case whole
    case cleared
    // Each of the following reports ends the supply.
    case damaged(FileName, what: String)
    case outOfSpace(FileName)
    /// Something else has changed the group's files meanwhile, such as a new replica on this node.
    case disturbed
}

/// Receives the history files (runs) and attachment parts of a group that is rebuilt from a backup,
/// one file at a time. Until the group has a replica, the store treats them like files that it has
/// found at its start: it keeps them, but serves no reads from them.
///
/// A file that the node has already is checked, and kept if it is intact. Any other history file is
/// received in pieces under a temporary name, checked, and then renamed. A part comes in one piece.
extension HistoryStore {
    struct Supplying: Sendable {
        enum Phase: Sendable {
            /// A worker checks a file that was here before.
            case trying
            case receiving
            case whole
            case clearing
        }

        let group: ReplicaGroupID
        let runs: [Run]
        let parts: [AttachmentPart]
        /// The index of the present file. The history files come first, then the parts.
        var place = 0
        var phase = Phase.trying
        var output: RunOutput?

        var run: Run? { place < runs.count ? runs[place] : nil }
        var part: AttachmentPart? {
            parts.indices.contains(place - runs.count) ? parts[place - runs.count] : nil
        }
    }

    private static var suppliedBytesMaximum: Int { 1 << 20 }

    /// The group whose files must stay although it has no replica.
    var suppliedGroup: ReplicaGroupID? { supply?.state.group }

    private var supply: (job: HistoryJob, state: Supplying)? {
        guard let job = supplying, case .supplying(let state)? = jobs[job] else { return nil }
        return (job, state)
    }

    /// Carries out the order. The answer follows as the directive `supply`.
    public mutating func handle(_ order: SupplyOrder) {
        switch order {
        case .begin(let group, let runs, let parts):
            endSupply()
            let job = nextJob()
            supplying = job
            // Stop asking the group's leader which of the files may be deleted.
            groups[group, default: Group()].offering = nil
            beginFile(job, Supplying(group: group, runs: runs, parts: parts))
        case .take(let bytes): if let (job, state) = supply { take(bytes, job, state) }
        case .clear: if let (job, state) = supply { clear(job, state) }
        case .end: endSupply()
        }
    }

    mutating func continueSupplying(_ job: HistoryJob, _ state: Supplying, _ event: JobEvent) {
        var state = state
        switch (event, state.phase) {
        case (.worked(.checked(let scanner)), _) where !scanner.isAtEnd:
            work(job, .check(scanner), .flushing)
        case (.worked(.checked), .trying), (.worked(.bytes), .trying): finishFile(job, state)
        case (.worked(.damaged), .trying), (.worked(.unreadable), .trying): askForFile(job, state)
        case (.worked(.checked), .receiving): write(Bytes(), isLast: true, job, &state)
        case (.worked(.damaged(let damage)), .receiving):
            failSupply(.damaged(damage.run.file, what: damage.what))
        case (.written, .receiving) where state.output?.isNamed == false: wantMore(job, state)
        case (.written, .receiving): finishFile(job, state)
        case (.outOfSpace, .clearing): failSupply(.disturbed)
        case (.written, .clearing):
            guard isWhole(state) else { return failSupply(.disturbed) }
            directives.append(.supply(.cleared))
        case (.outOfSpace, .receiving):
            guard let file = state.run?.name.file ?? state.part?.file else {
                unreachable("\(state.group) is supplied with no file")
            }
            remove(state.part.map { [$0.unfinishedFile] } ?? [])
            remove(state.output.take().map { [$0.file] } ?? [])
            jobs[job] = .supplying(state)
            failSupply(.outOfSpace(file))
        default: unreachable("\(state.group) is supplied, and got \(event) while \(state.phase)")
        }
    }

    // MARK: One file

    private mutating func beginFile(_ job: HistoryJob, _ state: Supplying) {
        var state = state
        (state.phase, state.output) = (.trying, nil)
        jobs[job] = .supplying(state)
        if let run = state.run {
            guard groups.values.contains(where: { $0.runs.all.contains(run) }) else {
                return askForFile(job, state)
            }
            // Record the file now, or the other groups that use it may remove it during the check.
            recordFile(state)
            work(job, .check(RunScanner(RunFile(run, cluster: cluster))), .flushing)
        } else if let part = state.part {
            guard groups.values.contains(where: { $0.parts.has(part) }) else {
                return askForFile(job, state)
            }
            recordFile(state)
            work(job, .readPart(part), .flushing)
        } else {
            state.phase = .whole
            jobs[job] = .supplying(state)
            directives.append(.supply(.whole))
        }
    }

    private mutating func askForFile(_ job: HistoryJob, _ state: Supplying) {
        var state = state
        (state.phase, state.output) = (.receiving, state.run.map { RunOutput($0.name, by: job) })
        if let run = state.run {
            guard run.bytes < space.freeBytes else { return failSupply(.outOfSpace(run.name.file)) }
            wantMore(job, state)
        } else if let part = state.part {
            guard part.range.count < space.freeBytes else {
                return failSupply(.outOfSpace(part.file))
            }
            jobs[job] = .supplying(state)
            directives.append(.supply(.wants(part.file, 0..<part.range.count)))
        }
    }

    /// Asks for the next bytes of the history file, or checks it if it is complete.
    private mutating func wantMore(_ job: HistoryJob, _ state: Supplying) {
        guard let run = state.run, let output = state.output else { unreachable("more of no run") }
        jobs[job] = .supplying(state)
        guard output.bytes < run.bytes else {
            let file = RunFile(run, in: output.file, cluster: cluster)
            return work(job, .check(RunScanner(file)), .flushing)
        }
        let end = min(run.bytes, output.bytes + Self.suppliedBytesMaximum)
        directives.append(.supply(.wants(run.name.file, output.bytes..<end)))
    }

    private mutating func take(_ bytes: Bytes, _ job: HistoryJob, _ state: Supplying) {
        var state = state
        guard let part = state.part else { return write(bytes, isLast: false, job, &state) }
        guard part.matches(bytes) else {
            return failSupply(.damaged(part.file, what: "its hash is wrong"))
        }
        directives.append(.disk(part.write(bytes) + [.synchronizeDirectory, .complete(job.token)]))
    }

    private mutating func write(
        _ piece: Bytes, isLast: Bool, _ job: HistoryJob, _ state: inout Supplying
    ) {
        guard var output = state.output else { unreachable("a piece of no run") }
        write(piece, isLast: isLast, to: &output, by: job)
        state.output = output
        jobs[job] = .supplying(state)
    }

    private mutating func finishFile(_ job: HistoryJob, _ state: Supplying) {
        var state = state
        recordFile(state)
        state.place += 1
        beginFile(job, state)
    }

    /// Records the present file in the group's lists, which keeps it from being removed.
    private mutating func recordFile(_ state: Supplying) {
        groups.update(state.group) { group in
            if let run = state.run { group.runs.add(run, isConfirmed: false) }
            if let part = state.part { group.parts.add(part) }
        }
    }

    // MARK: The end

    /// Removes the group's other history files. They may be of the lost history, and have the same
    /// flush numbers as files that the new replica expects. Each flush has a random id that tells
    /// such files apart, but a state from an old backup lacks these ids. So these files must be
    /// gone for good before the log records the new replica.
    private mutating func clear(_ job: HistoryJob, _ state: Supplying) {
        var state = state
        guard isWhole(state), var group = groups[state.group] else { return failSupply(.disturbed) }
        let supplied = Set(state.runs)
        let others = group.runs.all.filter { !supplied.contains($0) }
        for run in others { group.runs.dropUnconfirmed(run.name) }
        let partial = group.partial.take()
        groups[state.group] = group
        remove(partial.map { [$0.file] } ?? [])
        release(others)
        state.phase = .clearing
        jobs[job] = .supplying(state)
        directives.append(.disk([.synchronizeDirectory, .complete(job.token)]))
    }

    /// Whether the group has all the supplied files, and still no replica on this node.
    private func isWhole(_ state: Supplying) -> Bool {
        guard let group = groups[state.group], !group.isOpen else { return false }
        return Set(group.runs.all).isSuperset(of: state.runs)
            && state.parts.allSatisfy(group.parts.has)
    }

    private mutating func failSupply(_ report: SupplyReport) {
        endSupply()
        directives.append(.supply(report))
    }

    private mutating func endSupply() {
        guard let (job, state) = supply else { return }
        if let output = state.output {
            // A file that is being renamed would otherwise stay on disk, and belong to no group.
            if output.isNamed { recordFile(state) }
            remove([output.file])
        }
        end(job)
        supplying = nil
    }
}
