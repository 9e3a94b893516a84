import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// The upgrade from format 3 or 4, during the faults. The workload's clients go on meanwhile.
extension Readers {
    mutating func upgrade() throws(Violation) {
        try replacePrograms { readers throws(Violation) in try readers.act(times: 5) }
        if isInThirdFormat { return try upgradeFromThirdFormat() }
        try beginNewestFormat()
        for reader in people.indices { try checkList(of: reader) }
        cluster.count(.rollingUpgrades)
    }

    private mutating func beginNewestFormat() throws(Violation) {
        try finishUpgrade()
        format = .newest
        for chat in chats.indices { chats[chat].format = format }
    }

    /// The model has only bounds for the counts of format 3, so the rows themselves are compared.
    private mutating func upgradeFromThirdFormat() throws(Violation) {
        var before: [[ConversationHead]] = []
        for reader in people.indices { before.append(try rows(of: reader)) }
        try beginNewestFormat()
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
        for _ in 0..<Self.upgradeAttemptsMaximum where after.contains(where: { $0.active == nil }) {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            after = try rows(of: reader)
        }
        guard !blocks[reader].contains(.yes) else { return }
        for (old, new) in zip(before, after) {
            cluster.tally.count("CountsAreExact")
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
