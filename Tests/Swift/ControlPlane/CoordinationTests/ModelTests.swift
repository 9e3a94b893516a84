import Coordination
import Base
import Settings
import TestSupport
import Testing
import ZooKeeperWire

/// Applies the same random commands to a state machine, to the reference, and to a twin that is
/// restored from a snapshot now and then.
struct ModelRun {
    var commands: RandomCommands
    var tree = TestTree()
    var twin = TestTree()
    var reference = ReferenceTree()

    init(seed: UInt64) {
        commands = RandomCommands(seed: seed)
        // In half of the runs the tree is full at times.
        guard seed.isMultiple(of: 2) else { return }
        var limits = MachineLimits()
        limits.znodesMaximum = 12 + commands.random.below(20)
        limits.treeBytesMaximum = 200 + commands.random.below(600)
        tree.rules = MachineRules(limits: limits)
        twin.rules = tree.rules
        reference.limits = limits
    }

    /// Returns the first difference, or nil if there is none.
    mutating func disagreement(steps: Int) throws -> String? {
        for step in 1...steps {
            if let found = try self.step() { return "step \(step): \(found)" }
            guard step % 50 == 0 else { continue }
            if let found = try compared() { return "after step \(step): \(found)" }
            guard commands.random.chance(0.3) else { continue }
            if let found = try restoredTwin() { return "after step \(step): \(found)" }
        }
        return nil
    }

    private mutating func step() throws -> String? {
        if commands.random.chance(0.2) { tree.now += Int64(commands.random.below(30)) }
        twin.now = tree.now
        let command = commands.command(at: tree.index + 1)
        let reply = tree.apply(command)
        reference.zxid = Int64(tree.index)
        reference.time = tree.now
        let expected = reference.apply(command)
        if let expected, reply.outcome != expected {
            return "\(command): \(reply.outcome) instead of \(expected)"
        }
        if tree.changes != reference.changes {
            return "\(command): \(tree.changes) instead of \(reference.changes)"
        }
        if twin.apply(command) != reply || twin.effects != tree.effects {
            return "\(command): the twin's result differs"
        }
        if let effect = tree.replies.first, effect != reply { return "\(command): two replies" }
        return nil
    }

    private mutating func restoredTwin() throws -> String? {
        let snapshot = tree.machine.snapshot.encode()
        do {
            twin = try tree.restored()
        } catch {
            return "restoring failed: \(error)"
        }
        return twin.machine.snapshot.encode() == snapshot ? nil : "a different snapshot"
    }

    private func compared() throws -> String? {
        if tree.machine.digest != twin.machine.digest { return "digests" }
        let machine = tree.machine
        let counts = machine.counts
        guard counts.nodes == reference.nodes.count else {
            return "\(counts.nodes) nodes instead of \(reference.nodes.count)"
        }
        var bytes = 0
        for (path, node) in reference.nodes {
            let shown = path.isEmpty ? ZnodePath.root : ZnodePath(Bytes(path))
            if let found = try compared(node, at: shown) { return found }
            bytes += shown.bytes.count + (node.data?.count ?? 0)
        }
        guard counts.contentBytes == bytes else { return "\(counts.contentBytes) bytes" }
        for session in Int64(1)...5 {
            let id = CoordinationSessionID(session)
            let paths = reference.nodes.filter { $0.value.session == session }.keys.sorted()
            if machine.ephemerals(of: id).map(\.description) != paths {
                return "ephemeral nodes of \(id)"
            }
            let known = reference.sessions[session]
            if machine.session(id)?.owner != known?.owner { return "owner of \(id)" }
            if machine.session(id)?.attachment.rawValue != known?.attachment {
                return "attachment of \(id)"
            }
        }
        return nil
    }

    private func compared(_ node: ReferenceTree.Node, at path: ZnodePath) throws -> String? {
        do {
            let (data, stat) = try tree.machine.data(at: path, for: [.superuser])
            guard data == node.data else { return "data of \(path)" }
            guard stat == reference.stat(node) else { return "stat of \(path)" }
            let names = try tree.machine.children(at: path, for: [.superuser]).names
            let expected = node.children.map { ZnodePath(Bytes($0)).name }
            guard names == expected else { return "children of \(path)" }
            let entries = try tree.machine.access(at: path, for: [.superuser]).entries
            guard entries == node.access else { return "ACL of \(path)" }
            return nil
        } catch {
            return "\(path): \(error)"
        }
    }
}

@Suite("Random commands")
struct ModelTests {
    @Test(
        "the machine, its twin and the reference have the same results", .needsOptimizer,
        arguments: Array<UInt64>(1...30)
    )
    func agree(seed: UInt64) throws {
        var run = ModelRun(seed: seed)
        let found = try run.disagreement(steps: 1_000)
        #expect(found == nil)
        for tree in [run.tree, run.twin] { tree.machine.checkInvariants() }
        // Not all commands were refused.
        #expect(run.tree.machine.counts.nodes > 6)
    }

    @Test("later commands do not change a snapshot", arguments: Array<UInt64>(1...5))
    func snapshotsStandStill(seed: UInt64) throws {
        var run = ModelRun(seed: seed)
        for _ in 0..<5 {
            _ = try run.disagreement(steps: 100)
            let snapshot = run.tree.machine.snapshot
            let bytes = snapshot.encode()
            _ = try run.disagreement(steps: 100)
            #expect(snapshot.encode() == bytes)
            #expect(run.tree.machine.snapshot.encode() != bytes)
        }
    }
}

@Suite("Planted faults", .enabled(if: PlantedFault.isAvailable))
struct PlantedFaultTests {
    @Test(
        "random commands find every planted fault",
        arguments: [PlantedFault.ephemeralsOutliveTheirSession, .watchChangeOmitted]
    )
    func found(fault: PlantedFault) throws {
        var findings: [String] = []
        for seed in UInt64(1)...20 {
            var run = ModelRun(seed: seed)
            let found = try PlantedFault.plant(fault) { try run.disagreement(steps: 1_000) }
            if let found { findings.append(found) }
        }
        #expect(findings.count >= 5, "\(fault): \(findings.count) of 20 seeds")
    }
}
