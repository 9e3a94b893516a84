public import Base
import ChatWire
import ClientOperations
import Settings

// Ends the sessions that a recovery of a replica group makes invalid: their clients may have data
// that the group has lost, or tokens that are now void.
extension GatewayInstance {
    /// The node has learned of a recovery of the group, whose log indexes may have gone back. Of
    /// each user's revocations, the node keeps only the one with the highest log index. So it now
    /// forgets the indexes of the known revocations. These stay in force, but any new one replaces
    /// them.
    public mutating func eraBegan(in group: ReplicaGroupID) {
        // `gaps` knows each membership group's partitions, and returns nil for a message group.
        if let partitions = gaps.accountPartitions(of: group) {
            logIns.revoked.forgetIndexes(partitions)
        }
    }

    /// A replica group goes on after a recovery, in which it may have lost entries that clients
    /// have stored. So sessions end and cannot be resumed: each client connects again, and the
    /// answer to its `sync` says `reset`, which tells it to load its data anew. For a membership
    /// group, only the sessions of its own users end.
    public mutating func groupRecovered(
        _ group: ReplicaGroupID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        let partitions = gaps.accountPartitions(of: group)
        // A message group has no partitions of accounts. Any user may have a chat in it.
        for connection in sessionsOfUsers(in: partitions ?? .allPartitions) {
            closes.add(connection, for: .restart)
        }
        continueClosing()
        // Check again who may see the presence of these users.
        if let partitions { presence.checkWatches(for: partitions, in: sessions) }
        end(&directives)
    }

    /// The node has read all revocations of these partitions of accounts. From now on only tokens
    /// that were signed for the token epoch `epoch` give their users access. A new token epoch thus
    /// invalidates all earlier tokens at once.
    public mutating func revocationsRead(
        of partitions: PartitionRange, in epoch: TokenEpoch, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        logIns.revoked.confirm(partitions, in: epoch)
        for connection in sessionsOfUsers(in: partitions) {
            if isPlanted(.voidedSocketsStayOpen) { break }
            guard let own = sessions.epoch(of: connection), own != epoch else { continue }
            closes.add(connection, for: .tokenRevoked)
        }
        continueClosing()
        end(&directives)
    }

    /// The node has yet to read the revocations of exactly these partitions of accounts, so it
    /// cannot tell which of their tokens are valid. Their users' sockets are closed, and calls with
    /// their tokens and server keys get the error `not_ready`.
    public mutating func awaitRevocations(
        of unread: [PartitionRange], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        guard logIns.revoked.setUnread(unread) else { return }
        begin(at: now, &directives)
        for user in sessions.users where !logIns.revoked.hasList(of: user) {
            // A suspended session, which has lost its socket and waits for its client to return,
            // stays. It takes a valid token to resume it.
            for connection in sessions.connections(of: user) where sockets.contains(connection) {
                closes.add(connection, for: .restart)
            }
        }
        continueClosing()
        end(&directives)
    }

    private func sessionsOfUsers(in partitions: PartitionRange) -> [ConnectionID] {
        sessions.users.filter { partitions.contains(.inAccounts($0)) }
            .flatMap(sessions.connections(of:))
    }
}
