import Base
import Coordination
import FaultTesting
import ZooKeeperWire

/// On every replica, an ephemeral znode exists exactly as long as its session unless a client
/// deletes it, and the whole tree matches the log.
enum EphemeralsLiveWithSession {
    static func check(
        _ machine: CoordinationMachine, _ model: CoordinationModel, on node: Int,
        into violations: inout [Violation]
    ) {
        let paths = model.paths
        let stats = paths.map { stat(at: $0, machine) }
        for (path, stat) in zip(paths, stats) {
            guard let owner = stat?.ephemeralOwner, owner != .none,
                machine.session(owner)?.isClosing ?? true
            else { continue }
            violations.append(
                Violation(
                    "EphemeralsLiveWithSession",
                    "n\(node + 1) at \(machine.zxid): \(path) belongs to ended \(owner)"))
        }
        for (path, stat) in zip(paths, stats) {
            let expected = model.node(at: path, asOf: machine.zxid)?.stat
            guard stat != expected else { continue }
            let isEphemeral = expected.map { $0.ephemeralOwner != .none } ?? false
            violations.append(
                Violation(
                    isEphemeral && stat == nil
                        ? "EphemeralsLiveWithSession" : "CopiesFollowTheLog",
                    "n\(node + 1) at \(machine.zxid): \(path) is \(text(stat)), expected"
                        + " \(text(expected))"))
        }
    }

    /// Checks that no ephemeral znode remains after all clients have closed their sessions.
    static func checkEnd(
        _ machine: CoordinationMachine, _ model: CoordinationModel, on node: Int,
        into violations: inout [Violation]
    ) {
        for path in model.paths where !path.isDescendant(of: "/rookery") {
            guard let owner = stat(at: path, machine)?.ephemeralOwner, owner != .none else {
                continue
            }
            violations.append(
                Violation(
                    "EphemeralsLiveWithSession",
                    "n\(node + 1): \(path) of \(owner) remains after all sessions were closed"))
        }
    }

    private static func stat(at path: ZnodePath, _ machine: CoordinationMachine) -> ZnodeStat? {
        do throws(ZooKeeperError) {
            return try machine.stat(at: path, for: []).timeless
        } catch {
            return nil
        }
    }

    private static func text(_ stat: ZnodeStat?) -> String { stat.map { "\($0)" } ?? "nothing" }
}
