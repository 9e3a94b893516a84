import Base
import MessageWire

/// Which sessions have asked for summaries of receipts, and the highest positions that each of them
/// was told. A summary tells only the highest delivered and read positions in a large chat.
struct ReceiptSessions: Sendable {
    /// The sessions of a user that a receipt is for.
    enum Audience: Sendable {
        case all
        case withoutSummaries
        case withSummaries
    }

    /// The positions that are remembered for one session. Beyond that, the one that rose longest
    /// ago is forgotten, and may be told again.
    private static let positionsMaximum = 96

    /// The positions that each session was told. Only sessions with summaries are here.
    private var told = HashTable<ConnectionID, [SummaryPosition]>()

    mutating func beginSummaries(on connection: ConnectionID) { told[connection] = [] }

    /// A receipt could not be sent. Forgets what the session was told, so that the next receipt
    /// with the same position is not suppressed.
    mutating func missedReceipt(on connection: ConnectionID) { told.update(connection) { $0 = [] } }

    mutating func closed(_ connection: ConnectionID) { told[connection] = nil }

    /// Whether the user has a session in this audience that has not lost its connection.
    func hasSession(_ user: UserID, of audience: Audience, in table: SessionTable) -> Bool {
        table.connections(of: user).contains {
            belongs($0, to: audience) && !table.suspended.contains($0)
        }
    }

    /// Whether one of the user's sessions with summaries has not been told this position or a
    /// higher one.
    func lacks(_ position: SummaryPosition, _ user: UserID, in table: SessionTable) -> Bool {
        table.connections(of: user).contains { connection in
            told[connection]?.allSatisfy { !$0.covers(position) } == true
        }
    }

    /// The sessions of these users that get the mark. For those with summaries, it records the
    /// mark's positions as told.
    mutating func select(
        _ audience: Audience, of users: [UserID], for mark: Mark, in table: SessionTable
    ) -> [ConnectionID] {
        let positions = audience == .withSummaries ? mark.parts.map(SummaryPosition.init) : []
        var selected: [ConnectionID] = []
        for user in users {
            for connection in table.connections(of: user) where belongs(connection, to: audience) {
                if let first = positions.first, !raise(first, of: connection) { continue }
                for further in positions.dropFirst() { _ = raise(further, of: connection) }
                selected.append(connection)
            }
        }
        return selected
    }

    private func belongs(_ connection: ConnectionID, to audience: Audience) -> Bool {
        audience == .all || (told[connection] != nil) == (audience == .withSummaries)
    }

    /// Returns false if the session knows this position or a higher one.
    private mutating func raise(_ position: SummaryPosition, of connection: ConnectionID) -> Bool {
        let hasRisen = told.update(connection) { known in
            guard !known.contains(where: { $0.covers(position) }) else { return false }
            known.removeAll(where: position.covers)
            if known.count == Self.positionsMaximum { known.removeFirst() }
            known.append(position)
            return true
        }
        return hasRisen == true
    }
}

extension SummaryPosition {
    fileprivate func covers(_ other: SummaryPosition) -> Bool {
        chat == other.chat && kind == other.kind && seq >= other.seq
    }
}
