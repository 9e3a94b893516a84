import Base
import ChatWire
import ClientOperations
import MembershipWire
import MessageWire

/// A receipt and the connections that get it.
typealias ReceiptFrame = (receipt: Receipt, connections: [ConnectionID])

/// A mark that waits for the answer from whom it is withheld.
struct PendingReceipt: Sendable {
    private let mark: Mark
    let recipients: [UserID]
    private let audience: ReceiptSessions.Audience

    init(_ mark: Mark, to recipients: [UserID], _ audience: ReceiptSessions.Audience) {
        (self.mark, self.recipients, self.audience) = (mark, recipients, audience)
    }

    var sign: SignOfLife { SignOfLife(.receipt, of: mark.user, in: mark.chat, to: recipients) }

    /// Adds the whole mark if the reader and the recipient both share reads, else only `delivered`.
    ///
    /// - Parameter allowed: the recipients from whom no block or request withholds it.
    func addFrames(
        for allowed: [UserID], under rights: ReceiptRights, _ sessions: inout ReceiptSessions,
        in table: SessionTable, to frames: inout [ReceiptFrame]
    ) {
        var rest = allowed
        if rights.sharesReads(mark.user) {
            rest = allowed.filter { !rights.sharesReads($0) }
            let users = rest.isEmpty ? allowed : allowed.filter { rights.sharesReads($0) }
            var receipt = Receipt(
                chat: mark.chat, user: mark.user, delivered: mark.delivered, read: mark.read)
            (receipt.thread, receipt.threadRead) = (mark.thread, mark.threadRead)
            let connections = sessions.select(audience, of: users, for: mark, in: table)
            if !connections.isEmpty { frames.append((receipt, connections)) }
        } else if mark.delivered == nil {
            // Sessions with summaries must not count as told, so that they get the next holder.
            return
        }
        guard !rest.isEmpty else { return }
        // Recipients who hide their own reads get none from any holder, so they do count as told.
        let others = sessions.select(audience, of: rest, for: mark, in: table)
        if let delivered = mark.delivered, !others.isEmpty {
            frames.append((Receipt(chat: mark.chat, user: mark.user, delivered: delivered), others))
        }
    }
}

extension Receipt {
    var hasPositions: Bool { delivered != nil || read != nil || threadRead != nil }
}
