import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// The upgrade from format 3, during the faults. The workload's clients go on meanwhile.
extension Readers {
    /// Five a second, for longer than the faults last.
    private static let attemptsMaximum = 200

    /// The nodes that serve and know of the upgrade.
    mutating func upgradedNodes() -> [Int] {
        cluster.nodes.indices.filter { node in
            world.serves(node) && cluster.nodes[node].process.readFirst { $0.format } == .fourth
        }
    }

    mutating func upgrade() throws(Violation) {
        for node in cluster.nodes.indices {
            cluster.plans[node].formats = ClusterFormat.supported
            cluster.end(node, by: .kill)
            try act(times: 5)
        }
        var before: [[ConversationHead]] = []
        for reader in people.indices { before.append(try rows(of: reader)) }
        // The order is refused until every node has registered again.
        try insist(on: Request(AdminRoutes.finishUpgrade(UpgradeOrder())))
        isInThirdFormat = false
        for chat in chats.indices { chats[chat].isInThirdFormat = false }
        for reader in people.indices { try compareAfterUpgrade(before[reader], of: reader) }
        // The limits shrink when the chats have more than these allow.
        try act(times: random.below(30))
        let limits =
            [
                "chats.recentMessagesCount": Self.recentMessagesCount,
                "chats.threadPositionsMaximum": Self.threadPositionsMaximum,
            ] as KeyValuePairs
        for (key, value) in limits {
            let setting = SettingsStatus.Setting(key: key, value: Int64(value))
            try insist(on: Request(AdminRoutes.changeSetting(setting)))
        }
    }

    private mutating func insist(on request: Request) throws(Violation) {
        var response = try call(request)
        for _ in 0..<Self.attemptsMaximum where response.status == 409 {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            response = try call(request)
        }
        _ = try decode(response) { $0 }
    }

    private mutating func rows(of reader: Int) throws(Violation) -> [ConversationHead] {
        var rows: [ConversationHead] = []
        for chat in chats.indices where chats[chat].members[reader] != nil {
            rows.append(try row(of: chat, for: reader).row)
        }
        return rows
    }

    /// Waits until the groups count in the new way. The upgrade itself changes no number.
    private mutating func compareAfterUpgrade(
        _ before: [ConversationHead], of reader: Int
    ) throws(Violation) {
        var after = try rows(of: reader)
        for _ in 0..<Self.attemptsMaximum where after.contains(where: { $0.active == nil }) {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            after = try rows(of: reader)
        }
        guard !blocks[reader].contains(.yes) else { return }
        for (old, new) in zip(before, after) {
            guard (old.read, old.unread) == (new.read, new.unread), new.repliesUnread == 0 else {
                throw Violation(
                    "CountsAreExact",
                    "the upgrade makes \(new.counts) of \(old.counts) for \(people[reader].user) in \(new.chat)"
                )
            }
            cluster.count(.rowsAcrossUpgrade)
        }
    }
}
