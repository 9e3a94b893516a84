public import Base
import ChatWire
public import Membership
import Messages
import Settings

/// The groups whose changes stream to every node.
public struct StreamingGroups: Sendable {
    let count: Int
    /// The membership group, if there is one.
    let accounts: ReplicaGroupID?

    public init(messageGroupsCount: Int, accounts: ReplicaGroupID? = nil) {
        count = messageGroupsCount + (accounts == nil ? 0 : 1)
        self.accounts = accounts
    }
}

// The streams of entries from the message groups, and what they have missed.
extension GatewayInstance {
    /// The stream of a group has come to `index`: everything up to there was delivered, or
    /// `deliveryInterrupted` was called.
    public mutating func streamed(
        _ group: ReplicaGroupID, through index: LogIndex, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        guard streams.update(group, { $0 = index }) == nil else { return }
        streams[group] = index
        guard hasAllStreams else { return }
        begin(at: now, &directives)
        continueKnown()
        end(&directives)
    }

    /// Whether each message group has begun to stream.
    var hasAllStreams: Bool { streams.count >= groups.count }

    /// Effects of a group after `index` were missed. Must be called after its stream has started
    /// again, so that the group's answer covers the missing part. Each chat that has changed
    /// becomes a `gap` for the sessions here.
    public mutating func deliveryInterrupted(
        _ group: ReplicaGroupID, since index: LogIndex, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        for user in sessions.users where sessions.isReceiving(user) {
            missed.add(user, of: group, since: index)
        }
        askForMissed()
        end(&directives)
    }

    /// Some groups did not answer with their part of a chat list. They are asked until they do.
    mutating func noteMissing(in found: ListedChats) {
        guard !found.missing.isEmpty, sessions.isPresent(found.user),
            !isPlanted(.missingGroupForgotten)
        else {
            return
        }
        for part in found.missing { missed.add(found.user, of: part.group, since: part.index) }
        askForMissed()
    }

    mutating func askForMissed() {
        guard !missed.isEmpty else { return }
        while let query = missed.next(at: now.monotonic) {
            guard sessions.isPresent(query.user) else {
                missed.finish(query.user, of: query.group)
                continue
            }
            guard query.group != groups.accounts else {
                if isPlanted(.ownChangesForgotten) {
                    missed.finish(query.user, of: query.group)
                    continue
                }
                // A block by somebody else is not among the user's own changes.
                presence.checkWatches(of: query.user, in: sessions)
                ask(
                    .lookUp(.updates(of: query.user, since: query.since)),
                    .accountUpdates(query.user, query.group))
                continue
            }
            let updates = MessageQuery.updates(
                user: query.user, since: query.since, after: query.after)
            ask(.groupQuery(updates, query.group), .updates(query.user, query.group))
        }
    }

    mutating func updatesFound(
        _ answer: ClusterResponse, for user: UserID, in group: ReplicaGroupID
    ) {
        switch answer {
        case .page(.updates(let updates, let isDone)):
            for update in missed.answered(user, of: group, updates, isDone: isDone) {
                push(update, to: user)
            }
        case .page(.refused): missed.finish(user, of: group)
        case .page, .list, .found, .failed, .membership, .message:
            missed.fail(user, of: group, at: now.monotonic)
        }
        askForMissed()
    }

    private mutating func push(_ update: ChatUpdate, to user: UserID) {
        switch update {
        case .left(let chat): push(.removed(from: chat), to: user)
        case .changed(let chat, let head, let read):
            if head > .zero { push(.gap(chat: chat, head: head), to: user) }
            if let read { push(.read(chat, through: read), to: user) }
        }
    }

    // MARK: Changes of the user's account

    /// The membership group has changed something for a user.
    public mutating func delivered(
        _ update: UserUpdate, to user: UserID, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if let accounts = groups.accounts, !missed.isEmpty {
            missed.noteUpdate(update.subject, of: user, in: accounts)
        }
        if case .friend(let other, _) = update {
            presence.checkWatches(of: user, for: other, in: sessions)
            presence.checkWatches(of: other, for: user, in: sessions)
        }
        // The message group tells of the end of a membership, in its place among the entries.
        if case .left = update {} else { push(.change(UserChange(update)), to: user) }
        end(&directives)
    }

    mutating func accountUpdatesFound(
        _ answer: ClusterResponse, for user: UserID, in group: ReplicaGroupID
    ) {
        switch answer {
        case .found(.updates(let list)) where list.isComplete:
            for update in missed.answered(user, of: group, list.updates) {
                push(.change(UserChange(update)), to: user)
            }
        case .found(.updates):
            // Nobody can say what is missing. The next `sync` begins anew.
            missed.finish(user, of: group)
            for connection in sessions.connections(of: user) { closeSocket(connection, .tooSlow) }
        case .found: missed.finish(user, of: group)
        case .page, .list, .failed, .membership, .message:
            missed.fail(user, of: group, at: now.monotonic)
        }
        askForMissed()
    }
}
