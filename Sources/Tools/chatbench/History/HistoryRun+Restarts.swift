import AdminWire
import Base
import ChatWire
import ClientCore
import Configuration
import SystemIO

/// The part of `chatbench history` that restarts one node under full load. `own` has the nodes'
/// processes, and `table` prints each figure beside its target.
extension HistoryRun {
    /// How the node's process ends.
    private enum Ending: String {
        case kill = "kill -9"
        case stop = "a clean stop"

        var name: String { self == .kill ? "crash_restart" : "restart" }
        /// How soon the node should serve again after its start.
        var target: Duration { self == .kill ? .seconds(2) : .milliseconds(500) }
    }

    mutating func measureRestarts() throws(BenchFailure) {
        guard let node = own.nodes.last else { return }
        table.log("restarting \(node.id) under load")
        try restart(node, after: .kill)
        try restart(node, after: .stop)
        try load.drainAll()
    }

    private mutating func restart(
        _ node: NodeConfiguration, after ending: Ending
    ) throws(BenchFailure) {
        let (own, page) = (own, try newestPage(at: node))
        func work() throws(BenchFailure) {
            try load.load(until: SystemClock.instant() + .milliseconds(2), isMeasured: false)
        }
        try load.load(until: SystemClock.instant() + .seconds(2), isMeasured: false)
        let before = try own.leaders(meanwhile: work)
        switch ending {
        case .kill: try own.kill(node)
        case .stop: try own.stop(node, meanwhile: work)
        }
        let start = SystemClock.instant()
        try own.start(node)
        try own.wait(for: "\(node.id) to be ready", meanwhile: work) { () throws(BenchFailure) in
            try own.status(of: node, meanwhile: work).node.state == .ready
        }
        _ = try BenchCluster.body(of: try own.perform(page, meanwhile: work), "page")
        let serving = SystemClock.instant() - start
        let leaders = try own.leaders(meanwhile: work)
        try own.wait(for: "\(node.id) to catch up", meanwhile: work) { () throws(BenchFailure) in
            try own.status(of: node, meanwhile: work).groups.allSatisfy { replica in
                leaders.allSatisfy { $0.group != replica.group || $0.commit <= replica.applied }
            }
        }
        let caughtUp = SystemClock.instant() - start
        try own.awaitSettled(meanwhile: work)
        let after = try own.leaders(meanwhile: work)
        // A restart should not make the other nodes lose the groups that they lead.
        let lost = before.filter { old in
            old.node != node.id && !after.contains { $0.group == old.group && $0.term == old.term }
        }
        table.values["\(ending.name)_us"] = Double(LoadRun.microseconds(serving))
        table.values["\(ending.name)_leaders_lost"] = Double(lost.count)
        table.add(
            "restart after \(ending.rawValue), under load",
            "serves after \(Figure.duration(serving)),"
                + " caught up after \(Figure.duration(caughtUp))",
            .init(Figure.duration(ending.target), isMet: serving <= ending.target))
        table.add(
            "leaderships that other nodes lost meanwhile",
            lost.isEmpty ? "none" : lost.map { "\($0.group)" }.joined(separator: ", "),
            .init("none", isMet: lost.isEmpty))
    }

    private func newestPage(at node: NodeConfiguration) throws(BenchFailure) -> PooledCall {
        let conversation = load.population.conversations[0]
        let token = load.population.senders[conversation.sender].token
        let route = APIRoute.messages(conversation.chat, .newest, limit: 15)
        return try own.cluster.call(HTTPCall(route, token: token), to: node.id)
    }
}
