/// A rule broken on purpose, to show that the tests notice. Code checks for one with `isPlanted`.
///
/// Each case is named after the bug that it plants: with `voteNotPersisted`, a replica sends its
/// vote without writing it to disk. `PlantedFault+Search.swift` in the simulator states the broken
/// rule of each case, and the checker that must notice it.
///
/// People type these names on command lines, so some keep words that the pages do not use:
///
/// - "seal" is a flush, and "run" a history file. A "part" is an attachment part.
/// - "note" is a cross-partition command, and "shard" a message group.
/// - "repeat" is a retry, and "hold" the short pause of changes during a backup.
/// - "crowding" means that several voters of a replica group are on one host or in one zone.
public enum PlantedFault: String, Hashable, Sendable, CaseIterable {
    // MARK: Raft

    case voteNotPersisted
    case acknowledgementBeforeSync
    /// A leader commits an entry of an earlier term just because a majority has stored it.
    case oldTermCommittedByCounting
    case matchingPrefixTruncated
    case preVoteCountedAsVote
    case candidateAsksBeforePersist
    /// A follower commits entries that it has not yet matched against the leader's log.
    case commitBeyondVerifiedMatch
    /// Learners count towards a quorum.
    case learnerCounted
    case jointNeedsOnlyNewMajority
    case jointNeedsOnlyOldMajority
    case configurationInForceWhenCommittedOnly
    case truncatedConfigurationKept
    /// A configuration change may begin while another one is still running.
    case secondChangeAllowed
    case changeBeforeOwnTermCommits
    case snapshotWithoutConfiguration
    /// A new replica on a wiped disk is taken for the voter that its node had before.
    case wipedDiskVotesAsOld
    case readBeforeOwnTermCommits
    /// A query confirms a leader that its replica has followed earlier.
    case confirmationCached
    /// A learner's query confirms the leader.
    case learnerConfirms
    /// A voter's query confirms any leader, whatever the voter's term.
    case confirmedTermNotCompared
    /// A replica confirms its old leader although it knows that the group was recovered.
    case supersededReplicaConfirms
    /// The query of a new replica on a wiped disk counts as that of its node's former voter.
    case confirmationMatchedByNode

    // MARK: The write-ahead log

    case tornTailTakenForDamage
    case damageTakenForTornTail
    case oldReplicaIdKeptAfterDamage
    case recreatedGroupSeesOldRecords
    /// Recovery does not check that each batch follows the previous one, and so misses gaps.
    case chainNotChecked
    /// Checksums leave out the segment's nonce and the offset, so stale bytes can look valid.
    case checksumNotSeeded
    case segmentNameBeforeSync
    /// The repair of a damaged log forgets the terms that it has found after the damage.
    case termForgottenInSalvage

    // MARK: History on disk

    /// A merge deletes its input files before its output file has its final name.
    case inputsRemovedTooEarly
    case runNamedBeforeSync
    /// A read treats a missing history file as an empty one.
    case holeTakenForEmpty
    /// A replica uses files that belong to another history of its group.
    case otherLineageAccepted
    /// A newer snapshot makes a replica discard history files that it has already fetched.
    case fetchedRunsDiscarded
    /// Fetches forget which replica has answered, and wait for a silent one again.
    case silentSourceAskedAgain

    // MARK: Attachments in a bucket

    /// A part that has moved to the bucket leaves the disk while the saved snapshot needs it.
    case coldPartRemovedEarly
    /// A cluster changes objects under a prefix of the bucket that it does not own.
    case bucketOwnerIgnored
    /// An object is not deleted a second time, so a late upload can leave it in the bucket.
    case objectDeletedOnce
    case bucketFailureStopsUploads

    // MARK: Backups, restores and recoveries

    /// A recovered group begins no new timeline, so it gives out the same ids again.
    case recoveryKeepsTimeline
    /// Ids and zxids do not jump after an election, so they return with copies of the disks.
    case electionSkipsNoNumbers
    /// A chat list accepts a cursor from before a loss of data, instead of resetting it.
    case staleCursorAccepted
    case chatsNotReconciled
    /// Sockets stay open after `token void` has made their tokens invalid.
    case voidedSocketsStayOpen
    /// A restore or a recovery keeps the token epoch, so a token whose revocation it has lost works
    /// again.
    case lossKeepsTokens
    case backupLacksNewestRun
    /// A backup replaces an older one although it does not continue that backup's history.
    case otherTimelineOverwritten

    // MARK: Message groups

    case repeatAppendedAgain
    /// A chat is missing from the chat list of a user who joins it after its creation.
    case joinNotListed
    case partOffsetIgnored
    /// The purge of a deleted message also destroys the next message of the chat.
    case purgeTakesNeighbour

    // MARK: Replicas

    case appliedTwiceAfterRestart
    /// A leader answers reads without a quorum's confirmation that it still leads.
    case readAnsweredWithoutRound
    case entriesTakenDuringInstallation
    /// A replica applies entries with the limits of its configuration file, not those of the log.
    case limitsTakenFromFile
    /// Log time that a wrong clock has moved into the future is never corrected.
    case logTimeNeverSetBack
    /// Elections skip no terms, so voters that are restored from backups can use a term again.
    case termUsedTwice
    /// A leader proposes commands while a flush is not yet applied.
    case commandPassesSeal
    /// A replica saves a snapshot before the history files of its flushes are written.
    case snapshotBeforeRun
    case installedWithoutRuns
    case installedWithoutParts
    /// A leader drops the entries that follow a snapshot which a follower is still receiving.
    case logCutUnderTransfer

    // MARK: The request router

    /// A request that must not run twice is retried after an attempt with an unknown outcome.
    case harmfulRequestSentAgain

    // MARK: Links between nodes

    /// Peers accept a second process with a node's id while the first is still connected.
    case secondProcessAdmitted
    /// A node that loses a link does not test whether its other links still work.
    case otherLinksNotPinged

    // MARK: The node and its gateway

    /// A member's removal is acknowledged before the chat's message group has applied it.
    case removalAnsweredBeforeShard
    /// A leader sends its outbox before it has caught up, and so repeats finished changes.
    case outboxSentInReplay
    /// A starting node deletes unused snapshots before its log is durable again.
    case leftoversRemovedTooEarly
    case requestNumbersStartOver
    /// A node ignores a peer's report that its disk has gone back to an older state.
    case rollbackIgnored
    /// A starting node votes before it has synced its log and checked for a rolled-back disk.
    case takesPartBeforeReady
    case snapshotRemovedTooEarly
    /// A node goes on serving clients although its registration is no longer confirmed.
    case fenceNeverUp
    case failedSyncIgnored
    /// The leader accepts a ZooKeeper client's later commands after it has refused one.
    case refusedStreamGoesOn
    /// A node goes on forwarding ZooKeeper commands after a broken link may have lost some.
    case brokenLinkGoesUnnoticed
    case readServedWithoutBarrier
    case fullDiskIgnored
    /// Each new leader at once transfers the leadership to another voter.
    case leadershipNeverRests
    /// A leader proposes the limits of its own configuration file, not those of the cluster.
    case leaderProposesItsFile
    case shardsTakenFromFile
    /// Nodes create all groups from the configuration file, not only the coordination group.
    case groupsCreatedFromFile
    /// Clients get the time of their node's clock, not the time on which the nodes agree.
    case clientsToldOwnTime
    /// A client's session begins before all nodes know of its user, so it can miss pushes.
    case welcomedBeforeAcknowledged
    /// A send is reported as a duplicate although the node, not the client, has retried it.
    case ownRepeatCalledDuplicate
    /// The revocation of a token is acknowledged before all nodes know of it.
    case revocationAnsweredAtOnce
    /// A gateway does not fetch the changes of a user's account that it has missed.
    case ownChangesForgotten
    case mutedChatNotified
    /// A hook's position passes an entry that the hook has not accepted.
    case failedEntrySkipped
    case keyOutlivesRevocation

    // MARK: The coordination tree

    case ephemeralsOutliveTheirSession
    case watchChangeOmitted

    // MARK: The coordination service

    case readBeforeEarlierWrite
    case wrongPasswordKicksOwner
    /// The leader ignores other nodes' reports of active sessions, so these sessions expire.
    case touchesOfOtherNodesIgnored

    // MARK: Privacy

    case deletedAccountReceives
    /// A cached row of a chat list stays in the cache after its chat has changed.
    case keptRowOutlivesChange

    // MARK: Notifications

    /// The notification for a user who is using the app is dropped instead of postponed.
    case presenceCancelsNotification
    /// The badge on the app's icon is not corrected when its user mutes a chat or blocks someone.
    case ownChoiceKeepsBadge
    /// Every HTTP 410 from a hook removes a push token, even if it is the hook itself that is gone.
    case goneHookRemovesTokens

    // MARK: Accounts

    /// A device still gets push notifications after its log-in has ended.
    case endedLogInKeepsPush
    /// An old or refreshed log-in may make sensitive changes without giving the password again.
    case refreshedLogInIsProof
    case recoveryCodeWorksTwice
    /// A unique key, such as an email address, is not reserved, so two accounts can get it.
    case keyTakenWithoutClaim

    // MARK: Splits, the node list and cross-partition commands

    /// A group that was split still answers reads, instead of naming its successors.
    case endedGroupAnswersRead
    /// After a split, a node creates a successor's replica again, and forgets votes and entries.
    case successorBegunTwice
    /// A node removes a split group as soon as it has both successors, before the group is retired.
    case parentRemovedAtOnce
    /// After a split, a successor's log indexes start over instead of continuing its parent's.
    case successorCountsAnew
    /// A new request goes to a successor while earlier requests still wait for the split group.
    case requestPassesParent
    /// Delivery moves on to the successors of a split group, and skips that group's last entries.
    case successorStreamedEarly
    /// A node that was removed from the cluster is admitted again.
    case goneNodeLetIn
    /// After a split, a chat list looks for the cursor's position under the successor's id.
    case updatesUnderSuccessor
    case noteAppliedTwice
    case answeredBeforeNotes
    /// A node accepts a token before it has read the revocations of that user's group.
    case tokenAcceptedBeforeList
    case notesSentInHold

    // MARK: Expiry, threads and sealed chats

    case editOutlivesMessage
    /// Expired messages are purged by one node's clock, without waiting for a majority's clocks.
    case purgeTrustsOneClock
    /// A group forgets an expired message's attachments although it has failed to release them.
    case expiredFileForgotten
    case deletedReplyCounts
    /// A sealed chat accepts a second MLS commit for the same epoch.
    case staleCommitAccepted
    case keyPackageGivenTwice
    /// A sealed chat accepts a ciphertext that is not for its current MLS epoch.
    case oldEpochAccepted
    /// An MLS commit's attachments are released while one of its welcomes still needs them.
    case welcomeLosesFiles
    /// One member's MLS welcomes can push out those that other members have sent to a device.
    case junkDisplacesWelcomes
    /// Sealed chats are not told that a member's device was removed.
    case removedDeviceUntold
    /// An MLS key package is handed out after it has expired.
    case endedKeyPackageGiven

    // MARK: Deleted chats

    case deletedChatKeepsFiles
    /// The membership group keeps the title and the settings of a deleted chat.
    case deletedChatKeepsRecord

    // MARK: What is unread

    /// Unread replies in threads stop counting once they are not among the recent messages.
    case olderRepliesForgotten
    /// Other members see a join as a receipt for all earlier messages.
    case joinCountsAsReceipt

    // MARK: The app's check of a message before it is stored

    case refusalIgnored
    /// A message whose check has ended is stored before an earlier one that is still being checked.
    case checkedPostOvertakes
    /// The retry of a message that the check has changed is refused as a conflict.
    case changedRepeatConflicts
    /// The retry of a message that the check has changed is stored as a second message.
    case changedRepeatAppended

    // MARK: Identity, placement and changes of voters

    /// The size of the coordination group follows the number of nodes, and ignores their zones.
    case coordinationCountsNodes
    case crowdingNotMended
    /// The controller does not call off the move of a replica that makes no progress.
    case stalledMoveStays
    /// A former replica's files are deleted without asking whether they are the last copies.
    case orphanRemovedUnasked
    /// A history file that was kept from a former replica is not served to the group's leader.
    case keptRunNotServed
    /// The readiness probe waits for a voter that is down to supply a missing history file.
    case probeAwaitsAbsentVoter
    /// A node's call to join or register succeeds although the two cluster ids differ.
    case callSkipsClusterID
    /// One peer's report of a rollback makes a node give up a log that its groups may still need.
    case oneWordLeavesLog
    /// A node calls its seeds only to join, and not later when it is cut off from its peers.
    case seedsCountOnce
    /// A node that is founding a new cluster adopts the id of an older cluster that calls it.
    case claimDuringBootstrap

    // MARK: Slow disks and links

    /// The delay of a slow link is reported as a wrong clock.
    case transitIsClockOffset
    /// The timeout of a request for a chat list does not allow for slow links.
    case listTimeoutFixed
    /// The timeout of an operator's request to all nodes does not allow for slow links.
    case gatheringTimeoutFixed

    // MARK: Faults that test `checkInvariants`

    case subtreeSizeIgnoresWrites
    /// The outbox still lists a chat after its last pending change is done.
    case settledChatStaysPending
    /// A chat stays in the chat list of a user who has left it.
    case leaverStaysListed

    // MARK: An entry that traps

    /// Applying a message traps if its text contains "accept 1", which the simulator's plan
    /// `checks` sends too.
    case textTraps

    // MARK: Reports to operators

    /// A voter that has lost its replica does not report that its group has no leader.
    case onlyReplicasReport
    case stallNotReported
}
