public import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire

// Sends presence (who is online), and delivery and read receipts. `PresenceTracker` and
// `ReceiptQueue` decide what is due. This extension asks the membership groups who may see it, and
// sends the frames. A *watch* is a session's subscription to the presence of some users.
extension GatewayInstance {
    /// The most watches that one call of `continuePresence` serves.
    private static let turnWatchesMaximum = 64

    /// Does a bounded share of the work that is due. `nextDeadline` brings the node back for the
    /// rest.
    mutating func continuePresence() {
        let now = now.monotonic
        // Every node notices that a user is offline, but only the user's home node stores the time.
        // The node that had the socket cannot do that, because it may have died.
        let offline = presence.takeOffline(&connected, at: now)
        let own = offline.filter { homes.node(of: $0.user) == node }
        if !own.isEmpty, !availability.isFenced { ask(.decide(.seen(own)), .unanswered) }
        for _ in 0..<Self.turnWatchesMaximum {
            guard let connection = presence.takeDueWatch(at: now) else { break }
            guard canSendNow(connection), let user = sessions[connection]?.user else {
                presence.postpone(connection, at: now)
                continue
            }
            switch presence.step(of: connection, at: now) {
            case .check(let users): ask(.lookUp(.visible(users, to: user)), .watch(connection))
            case .tell(let changes): send(.presence(changes), to: connection)
            case nil: break
            }
        }
        beginReceiptBatch()
    }

    /// Asks who may get the receipts that are due. Call it in each iteration of the event loop,
    /// after the deliveries. New receipts then need no further iteration for their timer.
    public mutating func askForReceipts(at now: Moment, into directives: inout [GatewayDirective]) {
        guard let due: Instant = receipts.nextDeadline, due <= now.monotonic else { return }
        begin(at: now, &directives)
        beginReceiptBatch()
        end(&directives)
    }

    private mutating func beginReceiptBatch() {
        let now: Instant = self.now.monotonic
        if let (batch, question) = receipts.beginBatch(for: sessions, in: format, at: now) {
            ask(.lookUp(question), .receipts(batch))
        }
    }

    /// Takes the answer that says who may get each receipt of the batch, and sends the receipts.
    mutating func receiptRightsFound(_ answer: ClusterResponse, for batch: ReceiptQueue.Batch) {
        let rights = ReceiptRights(answer)
        for frame in receipts.end(batch, under: rights, for: sessions, at: now.monotonic) {
            guard frame.receipt.hasPositions else { continue }
            let text = ServerFrame.receipt(frame.receipt).encoded()
            for connection in frame.connections {
                if canSendNow(connection) {
                    sendText(text, to: connection)
                } else {
                    receipts.sessions.missedReceipt(on: connection)
                }
            }
        }
    }

    /// `watchers` may have gained or lost the right to see the presence of `user`.
    public mutating func audienceChanged(of user: UserID, _ watchers: [UserID]) {
        for watcher in watchers { presence.checkWatches(of: watcher, for: user, in: sessions) }
    }
}
