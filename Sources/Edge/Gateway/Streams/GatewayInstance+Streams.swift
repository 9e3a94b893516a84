public import Base
import ChatWire
import ClientOperations
import ClusterRequests
public import MembershipWire

// Each replica group streams its committed changes to this node. This extension tells `gaps`, a
// `StreamGaps`, how far the streams are, asks the groups what users have missed, and pushes the
// answers.
extension GatewayInstance {
    /// This node asks a peer for the stream of a group.
    public mutating func subscribed(to group: ReplicaGroupID, at peer: NodeID) {
        gaps.subscribed(to: group, at: peer)
    }

    /// The stream of a group has come to `index`: everything up to there was delivered, or
    /// `deliveryInterrupted` was called.
    public mutating func streamed(
        _ group: ReplicaGroupID, through index: LogIndex, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        guard gaps.streamed(group, through: index), gaps.hasMessageStreams else { return }
        begin(at: now, &directives)
        continueKnown()
        end(&directives)
    }

    /// A message group was split, so its stream has ended. The streams of its successors go on from
    /// its last index.
    public mutating func groupSucceeded(
        _ parent: ReplicaGroupID, by successors: [ReplicaGroupID], at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        gaps.succeeded(parent, by: successors)
        askForMissed()
        end(&directives)
    }

    /// Like `groupSucceeded`, for a membership group, whose users are divided among the successors.
    public mutating func accountsSucceeded(
        _ parent: ReplicaGroupID, by successors: [GroupShare], at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        gaps.accountsSucceeded(parent, by: successors)
        askForMissed()
        end(&directives)
    }

    /// Takes the full list of message groups whose streams this node needs. New sessions wait until
    /// each of these streams has begun.
    public mutating func streamingGroupsChanged(
        to groups: [ReplicaGroupID], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        gaps.follow(groups)
        continueKnown()
        end(&directives)
    }

    /// Effects of a group after `index` were missed. Must be called after its stream has started
    /// again, so that the group's answer covers the missing part. Each chat that has changed
    /// becomes a `gap` for the sessions here.
    public mutating func deliveryInterrupted(
        _ group: ReplicaGroupID, since index: LogIndex, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        gaps.interrupted(group, since: index, for: sessions)
        // The lost updates may say that a user of this group now hides their presence from a user
        // of another membership group. So check again who may see the presence of this group's
        // users.
        if gaps.areAccountsSplit, let partitions = gaps.accountPartitions(of: group) {
            presence.checkWatches(for: partitions, in: sessions)
        }
        askForMissed()
        end(&directives)
    }

    /// The user's membership group has changed something for the user.
    public mutating func delivered(
        _ update: UserUpdate, to user: UserID, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        gaps.record(update, of: user)
        if case .friend(let other, _) = update {
            presence.checkWatches(of: user, for: other, in: sessions)
            presence.checkWatches(of: other, for: user, in: sessions)
        }
        // Do not push that the user has left a chat. The message group reports that too, in order
        // with the chat's entries.
        if case .left = update {
        } else if let change = UserChange(update) {
            push(.change(change), to: user)
        }
        end(&directives)
    }

    /// Sends the queries for what users have missed, until too many are unanswered.
    mutating func askForMissed() {
        while let question = gaps.nextQuestion(for: sessions, at: now.monotonic) {
            // The answer will not say who has blocked this user, so check again whose presence the
            // user may see.
            if gaps.isMembershipGroup(question.group) {
                presence.checkWatches(of: question.user, in: sessions)
            }
            ask(question.request, .updates(question.user, question.group))
        }
    }

    mutating func updatesFound(
        _ answer: ClusterResponse, for user: UserID, in group: ReplicaGroupID
    ) {
        switch gaps.answered(answer, for: user, in: group, at: now.monotonic) {
        case .push(let pushes):
            for next in pushes {
                // The chat may have been deleted, so take its texts out of the queued pushes.
                if case .change(.chat(let news)) = next, news.change == .removed {
                    withdraw(OutdatedTexts(chat: news.chat, message: nil), from: user)
                }
                push(next, to: user)
            }
        // The group no longer knows what the user has missed, so the clients must start over.
        case .closeSockets:
            for connection in sessions.connections(of: user) { closeSocket(connection, .tooSlow) }
        }
        askForMissed()
    }
}
