import AdminWire
import Backup
import Base
import Configuration
import HistoryStorage
import LogStorage
import SystemIO

/// Copies the states of all groups, and the runs and parts that they need, into a folder.
struct BackupTransfer {
    private static let capturesMaximum = 5

    private let configuration: ClusterConfiguration
    private let target: BackupFolder
    private let previous: BackupManifest?
    private var session: BackupSession
    /// Runs that are known to be whole in the folder.
    private var present: Set<Run> = []

    /// How often the states were copied until they fitted together.
    private(set) var capturesCount = 0
    private(set) var copiedRuns: [Run] = []
    /// Chats that differ in the cluster itself.
    private(set) var mismatches: [CutCheck.Mismatch] = []

    init(from endpoints: AdminEndpoints, to target: BackupFolder, after previous: BackupManifest?) {
        configuration = endpoints.configuration
        session = BackupSession(endpoints)
        self.target = target
        self.previous = previous
    }

    /// Returns the manifest of the files, which are durable.
    mutating func run() throws(ControlFailure) -> BackupManifest {
        let result: Result<BackupManifest, ControlFailure>
        do throws(ControlFailure) {
            result = .success(try copy())
        } catch {
            result = .failure(error)
        }
        try session.end()
        return try result.get()
    }

    private mutating func copy() throws(ControlFailure) -> BackupManifest {
        while capturesCount < Self.capturesMaximum {
            let time = SystemClock.now().wall
            let sources = try session.capture()
            capturesCount += 1
            let before = Set(mismatches)
            var groups = try copyStates(from: sources)
            // A difference that two captures share does not come from their moments.
            guard before.isSuperset(of: mismatches) else { continue }
            for (place, source) in sources.enumerated() where groups[place].seal.number > 0 {
                let runs = try copyRuns(through: groups[place].seal, from: source)
                groups[place].runs = runs
                for part in groups[place].parts { try obtain(part, first: source.node) }
            }
            return BackupManifest(cluster: configuration.cluster, time: time, groups: groups)
        }
        throw .bad(
            "the states of the groups did not fit together in \(capturesCount) captures: nodes must"
                + " answer within a second or two, see \"clusterctl status\"")
    }

    // MARK: States

    private mutating func copyStates(
        from sources: [BackupSession.Source]
    ) throws(ControlFailure) -> [BackupManifest.Group] {
        let (target, previous) = (self.target, self.previous)
        try target.access {
            for found in sources.map(\.capture) {
                try previous?.expectContinuation(
                    of: found.group, at: found.index, lineage: found.lineage)
            }
        }
        try target.removeLeftovers(beside: previous)
        var check = CutCheck(shardsCount: configuration.shardsCount, continuing: previous)
        var groups: [BackupManifest.Group] = []
        for source in sources {
            let state = try readState(from: source)
            try target.access {
                let group: BackupManifest.Group
                do throws(BackupFailure) {
                    group = try check.add(
                        source.capture.group, at: source.capture.index, state: state)
                } catch {
                    // A refusal leaves no states of the groups before this one.
                    try target.removeLeftovers(beside: previous)
                    throw error
                }
                try target.folder.replace(group.stateFile.text, by: state)
                groups.append(group)
            }
        }
        mismatches = check.mismatches
        return groups
    }

    private mutating func readState(
        from source: BackupSession.Source
    ) throws(ControlFailure) -> Bytes {
        var state = ByteWriter()
        while true {
            let part = try read(.state(source.capture.group, offset: state.count), from: source)
            state.writeRaw(part)
            if part.count < BackupRequest.partBytes { return state.take() }
        }
    }

    private mutating func read(
        _ step: BackupRequest.Step, from source: BackupSession.Source
    ) throws(ControlFailure) -> Bytes {
        let prefix = "cannot copy \(source.capture.group) from \(source.node.id): "
        return try session.read(step, from: source.node)
            .mapError { $0.asControlFailure(prefix) }.get()
    }

    // MARK: Parts

    /// Nodes check a part before they send it.
    private mutating func obtain(
        _ part: AttachmentPart, first: NodeConfiguration
    ) throws(ControlFailure) {
        try session.keep()
        guard part.read(from: target) == nil else { return }
        let (target, name) = (self.target, part.file.text)
        for node in [first] + session.nodes.filter({ $0.id != first.id }) {
            guard case .success(let bytes) = try session.read(.run(name, offset: 0), from: node),
                part.matches(bytes)
            else { continue }
            return try target.access { try target.folder.replace(name, by: bytes) }
        }
        throw .bad(
            "cannot copy \(name): no node has it intact. \"clusterctl storage scrub\" finds and"
                + " repairs damaged files")
    }

    // MARK: Runs

    /// A merge that began before the backup can replace runs, so a failure asks for a new list.
    private mutating func copyRuns(
        through seal: Seal, from source: BackupSession.Source
    ) throws(ControlFailure) -> [Run] {
        var runs = try listRuns(through: seal, from: source)
        while let run = runs.first(where: { !present.contains($0) }) {
            guard let reason = try obtain(run, first: source.node) else { continue }
            runs = try listRuns(through: seal, from: source)
            guard !runs.contains(run) else {
                throw .bad(
                    "cannot copy \(run.name): \(reason). \"clusterctl storage scrub\" finds and"
                        + " repairs damaged files")
            }
        }
        return runs
    }

    private mutating func listRuns(
        through seal: Seal, from source: BackupSession.Source
    ) throws(ControlFailure) -> [Run] {
        let group = source.capture.group
        let body = try read(.runs(group), from: source)
        let runs = try target.access { try BackupStatus.decode(body) }.runs.compactMap { file in
            FileName(file.name).flatMap(RunName.init).map { Run($0, bytes: file.bytes) }
        }
        guard runs.cover(through: seal), runs.allSatisfy({ $0.name.group == group }) else {
            throw .bad("\(source.node.id) names other runs of \(group) than its state needs")
        }
        return runs
    }

    /// Keeps the folder's copy if it is whole, and else tries all nodes: they have the same bytes.
    /// Returns why that failed; nil if the run is in the folder.
    private mutating func obtain(
        _ run: Run, first: NodeConfiguration
    ) throws(ControlFailure) -> String? {
        try session.keep()
        guard target.damage(of: run, in: run.name.file) != nil else {
            present.insert(run)
            return nil
        }
        var reasons: [String] = []
        for node in [first] + session.nodes.filter({ $0.id != first.id }) {
            guard let reason = try copy(run, from: node) else {
                present.insert(run)
                copiedRuns.append(run)
                return nil
            }
            reasons.append("\(node.id): \(reason)")
        }
        return reasons.joined(separator: "; ")
    }

    private mutating func copy(
        _ run: Run, from node: NodeConfiguration
    ) throws(ControlFailure) -> String? {
        let (target, name) = (self.target, run.name.file.text)
        guard let unfinished = FileName(name + BackupFolder.unfinishedSuffix) else {
            unreachable("the name \(name) is too long")
        }
        return try target.access {
            let file = try OpenFile(target.folder.path(of: unfinished.text), .replace)
            for offset in stride(from: 0, to: run.bytes, by: BackupRequest.partBytes) {
                switch try session.read(.run(name, offset: offset), from: node) {
                case .success(let part): try file.write(part, at: offset)
                case .failure(let failure): return "\(failure)"
                }
            }
            if let damage = target.damage(of: run, in: unfinished) { return damage }
            try file.synchronize()
            try target.folder.rename(unfinished.text, to: name)
            return nil
        }
    }
}
