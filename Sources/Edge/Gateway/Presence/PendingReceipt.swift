import Base
import ChatWire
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

    /// The whole mark if the reader and the recipient both share reads, otherwise only `delivered`.
    ///
    /// - Parameter allowed: the recipients from whom no block or request withholds it.
    func frames(
        for allowed: [UserID], under rights: ReceiptRights, _ sessions: inout ReceiptSessions,
        in table: SessionTable
    ) -> [ReceiptFrame] {
        var (frames, rest) = ([ReceiptFrame](), allowed)
        if rights.sharesReads(mark.user) {
            let users = allowed.filter(rights.sharesReads)
            rest.removeAll(where: rights.sharesReads)
            var receipt = Receipt(
                chat: mark.chat, user: mark.user, delivered: mark.delivered, read: mark.read)
            (receipt.thread, receipt.threadRead) = (mark.thread, mark.threadRead)
            frames.append((receipt, sessions.select(audience, of: users, for: mark, in: table)))
        } else if mark.delivered == nil {
            // Sessions with summaries must not count as told, so that they get the next holder.
            return []
        }
        // Recipients who hide their own reads get none from any holder, so they do count as told.
        let others = sessions.select(audience, of: rest, for: mark, in: table)
        if let delivered = mark.delivered {
            frames.append((Receipt(chat: mark.chat, user: mark.user, delivered: delivered), others))
        }
        return frames.filter { !$0.connections.isEmpty }
    }
}

extension Receipt {
    var hasPositions: Bool { delivered != nil || read != nil || threadRead != nil }
}
