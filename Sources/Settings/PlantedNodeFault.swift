#if PLANTED_FAULTS
    /// Faults in a node that the simulator must find.
    public enum PlantedNodeFault: String, Hashable, Sendable, CaseIterable {
        /// A removal is answered before the chat's message group has applied it.
        case removalAnsweredBeforeShard
        /// A new leader of the membership group ignores the outbox.
        case outboxRecordDroppedOnLeaderChange
        /// Snapshots that the recovered log does not name are removed before that log is durable.
        case leftoversRemovedTooEarly
        /// Request numbers start at 1 in each incarnation.
        case requestNumbersStartOver
        /// A node takes part although peers remember more of its log than it has.
        case rollbackIgnored
        /// A replica sends and receives messages before its recovered log is durable.
        case takesPartBeforeReady
        /// A snapshot is removed when the next one is saved, before the log names the next one.
        case snapshotRemovedTooEarly
        /// A node that is cut off still serves clients.
        case fenceNeverUp
        /// A failed sync counts as successful.
        case failedSyncIgnored
        /// A coordination client's command is accepted although an earlier one was rejected.
        case refusedStreamGoesOn
        /// A coordination client's commands continue over a new connection although the old one may
        /// have lost some.
        case brokenLinkGoesUnnoticed
        /// Reads of the coordination tree do not wait for a read barrier.
        case readServedWithoutBarrier
        /// A full disk takes commands until the log has no reserve left.
        case fullDiskIgnored
        /// Coordination clients do not learn that a snapshot has replaced the tree.
        case installationGoesUntold
        /// A leader proposes the limits of its configuration file instead of the cluster's.
        case leaderProposesItsFile
        /// A node follows the number of shards in its configuration file, whatever the cluster has.
        case shardsTakenFromFile
        /// A node creates the groups for which its configuration file names it, whatever exists.
        case groupsCreatedFromFile
        /// A replica that its group does not contain waits for the leader to write to it.
        case strayReplicasWait
        /// The coordination group takes only 7 learners.
        case fewCoordinationLearners
        /// A node tells clients the time of its own clock.
        case clientsToldOwnTime
        /// A client is welcomed before other nodes know of it.
        case welcomedBeforeAcknowledged
        /// After an interruption, entries may come before the `gap`.
        case entryBeforeGap
        /// A list without a group's chats is never completed.
        case missingGroupForgotten
        /// A message that the router has sent twice is called a duplicate.
        case ownRepeatCalledDuplicate
        /// A call that revokes tokens is answered when its group has stored it.
        case revocationAnsweredAtOnce
        /// A node serves clients before it has read which tokens were revoked.
        case revocationsReadTooLate
        /// After an interruption, nobody asks what has changed for the users themselves.
        case ownChangesForgotten
        /// What a second process of a node has told is held against the first one.
        case secondProcessRemembered
        /// A hook's position moves although its request has failed.
        case hookMovesBeforeAnswer
        /// A resumed session does not get the pushes that were lost with its connection.
        case resumedWithoutPushes
        /// Members get notifications of chats that they have muted.
        case mutedChatNotified
    }
#endif
