import Base
import ChatWire
import ClientOperations
import MembershipWire
import MessageWire

/// A delivery or read receipt, and the connections that get it.
typealias ReceiptFrame = (receipt: Receipt, connections: [ConnectionID])

/// A member's new positions, while the membership group is asked who may be told of them.
struct PendingReceipt: Sendable {
    private let mark: Mark
    let recipients: [UserID]
    /// Which of the recipients' sessions get the receipt. A session can ask for *summaries*: only
    /// the highest positions in a large chat, and not those of each member.
    private let audience: ReceiptSessions.Audience

    init(_ mark: Mark, to recipients: [UserID], _ audience: ReceiptSessions.Audience) {
        (self.mark, self.recipients, self.audience) = (mark, recipients, audience)
    }

    /// Whether the mark is both a delivery receipt and a read receipt, and the two have different
    /// rules.
    private func hasTwoSigns(in format: ClusterFormat) -> Bool {
        format.has(.presenceInRequests) && mark.delivered != nil && mark.hasRead
    }

    /// Adds what the membership group is asked, to find out from whom the receipt must be withheld.
    func addSigns(in format: ClusterFormat, to signs: inout [SignOfLife]) {
        func add(_ kind: SignOfLife.Kind) {
            signs.append(SignOfLife(kind, of: mark.user, in: mark.chat, to: recipients))
        }
        add(mark.hasRead || !format.has(.presenceInRequests) ? .receipt : .delivery)
        if hasTwoSigns(in: format) { add(.delivery) }
    }

    /// Reads the answers to `addSigns`, which begin at `number`, and moves `number` past them.
    /// Returns this receipt for those who may get all of it, and the read receipt alone for those
    /// who may get only that.
    func allowed(by rights: ReceiptRights, at number: inout Int, in format: ClusterFormat)
        -> (whole: PendingReceipt, readOnly: PendingReceipt?)
    {
        let users = rights.recipients(of: number, among: recipients)
        number += 1
        guard hasTwoSigns(in: format) else {
            return (PendingReceipt(mark, to: users, audience), nil)
        }
        let told = rights.recipients(of: number, among: users)
        number += 1
        let whole = PendingReceipt(mark, to: told, audience)
        guard told.count < users.count else { return (whole, nil) }
        var reading = mark
        reading.delivered = nil
        let isTold = Set(told)
        return (whole, PendingReceipt(reading, to: users.filter { !isTold.contains($0) }, audience))
    }

    /// Adds the frames for this mark. A recipient gets the read position only if both users have
    /// read receipts on, and otherwise only `delivered`.
    func addFrames(
        under rights: ReceiptRights, _ sessions: inout ReceiptSessions,
        in table: SessionTable, to frames: inout [ReceiptFrame]
    ) {
        var rest = recipients
        if rights.sharesReads(mark.user) {
            rest = recipients.filter { !rights.sharesReads($0) }
            let users = rest.isEmpty ? recipients : recipients.filter { rights.sharesReads($0) }
            var receipt = Receipt(
                chat: mark.chat, user: mark.user, delivered: mark.delivered, read: mark.read)
            (receipt.thread, receipt.threadRead) = (mark.thread, mark.threadRead)
            let connections = sessions.select(audience, of: users, for: mark, in: table)
            if !connections.isEmpty { frames.append((receipt, connections)) }
        } else if mark.delivered == nil {
            // Nothing may be sent. `select` would record the position as sent to the sessions with
            // summaries, and they would then miss another member who reaches the same position.
            return
        }
        guard !rest.isEmpty else { return }
        // `select` records the read position as sent, although it is withheld. That is harmless for
        // a recipient with read receipts off, who gets no other member's read position either.
        // Other recipients get here only for a mark with `delivered`, which in a summary never has
        // a read position.
        let others = sessions.select(audience, of: rest, for: mark, in: table)
        if let delivered = mark.delivered, !others.isEmpty {
            frames.append((Receipt(chat: mark.chat, user: mark.user, delivered: delivered), others))
        }
    }
}

extension Mark {
    fileprivate var hasRead: Bool { read != nil || threadRead != nil }
}

extension Receipt {
    var hasPositions: Bool { delivered != nil || read != nil || threadRead != nil }
}
