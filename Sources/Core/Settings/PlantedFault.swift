/// A rule broken on purpose, to show that a suite notices. Code asks for one with `isPlanted`.
public enum PlantedFault: String, Hashable, Sendable, CaseIterable {
    // MARK: Raft

    case voteNotPersisted
    case acknowledgementBeforeSync
    case oldTermCommittedByCounting
    case matchingPrefixTruncated
    case preVoteCountedAsVote
    case candidateAsksBeforePersist
    case commitBeyondVerifiedMatch
    case learnerCounted
    case jointNeedsOnlyNewMajority
    case jointNeedsOnlyOldMajority
    case configurationInForceWhenCommittedOnly
    case truncatedConfigurationKept
    case secondChangeAllowed
    case changeBeforeOwnTermCommits
    case snapshotWithoutConfiguration
    case wipedDiskVotesAsOld
    case readBeforeOwnTermCommits

    // MARK: The write-ahead log

    /// A torn last batch is reported as damage.
    case tornTailTakenForDamage
    /// Damage to acknowledged batches is truncated like a torn tail, so they are lost.
    case damageTakenForTornTail
    /// A damaged replica continues as the same voter.
    case oldReplicaIdKeptAfterDamage
    /// A replica that is created again starts from the log records of the previous one.
    case recreatedGroupSeesOldRecords
    /// Frames are not checked to follow their predecessor, so gaps go unnoticed.
    case chainNotChecked
    /// A frame's checksum does not depend on its segment and offset, so recycled and misplaced
    /// bytes are valid.
    case checksumNotSeeded
    /// A segment gets its name before its content is durable.
    case segmentNameBeforeSync
    /// A damaged replica returns without the terms that were recorded behind the damage.
    case termForgottenInSalvage

    // MARK: History on disk

    /// The inputs of a merge are removed before its output has its name.
    case inputsRemovedTooEarly
    /// A run gets its name before its content is durable.
    case runNamedBeforeSync
    /// A seal without a run counts as one without entries.
    case holeTakenForEmpty
    /// Runs that a snapshot does not cover are trusted, whatever history they are of.
    case otherLineageAccepted
    /// A newer snapshot removes a fetched run that begins within the replica's own seals.
    case fetchedRunsDiscarded
    /// Each fetch begins with the same replica, even if that one stays silent.
    case silentSourceAskedAgain

    // MARK: Attachments in a bucket

    /// A replica removes the file of a cold part before its durable snapshot has that seal.
    case coldPartRemovedEarly
    /// A leader writes and deletes objects whichever cluster owns the prefix.
    case bucketOwnerIgnored
    /// A leader forgets a doomed object without deleting it a second time.
    case objectDeletedOnce
    /// A failing bucket makes uploads fail.
    case bucketFailureStopsUploads

    // MARK: Going back in time

    /// A recovered group goes on in its old timeline, so it gives ids again.
    case recoveryKeepsTimeline
    /// A cursor of another timeline gets no `reset`.
    case staleCursorAccepted
    /// Nobody compares the groups' chats after a loss.
    case chatsNotReconciled
    /// Sockets stay open when all tokens are voided.
    case voidedSocketsStayOpen
    /// A backup leaves out the newest run of each group.
    case backupLacksNewestRun
    /// A backup replaces one of another timeline.
    case otherTimelineOverwritten

    // MARK: Message groups

    /// A repeated message is appended again.
    case repeatAppendedAgain
    /// A chat is missing in the lists of members who were added after its creation.
    case joinNotListed
    /// A download begins where its part does, and not at the offset that was asked for.
    case partOffsetIgnored
    /// A purge also takes the text of the message after a deleted one.
    case purgeTakesNeighbour

    // MARK: Replicas

    /// The first command after a start is applied twice.
    case appliedTwiceAfterRestart
    /// A leader answers reads without checking that it still leads.
    case readAnsweredWithoutRound
    /// Entries are accepted between the record of a snapshot and its installation.
    case entriesTakenDuringInstallation
    /// Replicas follow the limits of their own configuration files, whatever the log says.
    case limitsTakenFromFile
    /// Log time that ran ahead with wrong clocks stays there when they are right again.
    case logTimeNeverSetBack
    /// Voters that start from old copies of their disks use the next term a second time.
    case termUsedTwice
    /// Commands go into the log behind a seal that the leader has not applied yet.
    case commandPassesSeal
    /// A snapshot counts a seal whose run is not written yet.
    case snapshotBeforeRun
    /// A received snapshot is installed before its runs are here.
    case installedWithoutRuns
    /// A received snapshot is installed before its attachments are here.
    case installedWithoutParts
    /// A leader cuts the log behind a snapshot that a follower is still getting.
    case logCutUnderTransfer

    // MARK: The request router

    /// A request with an unknown outcome is sent again even if a repetition does harm.
    case harmfulRequestSentAgain

    // MARK: Links between nodes

    /// A second process of a node takes the place of the first one, which still lives.
    case secondProcessAdmitted
    /// A node that has lost a link does not test its other links.
    case otherLinksNotPinged

    // MARK: The node and its gateway

    /// A removal is answered before the chat's message group has applied it.
    case removalAnsweredBeforeShard
    /// A new leader of the membership group sends changes while it still applies old entries.
    case outboxSentInReplay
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
    /// A new leader transfers its group at once.
    case leadershipNeverRests
    /// A leader proposes the limits of its configuration file instead of the cluster's.
    case leaderProposesItsFile
    /// A node follows the number of shards in its configuration file, whatever the cluster has.
    case shardsTakenFromFile
    /// A node creates the groups for which its configuration file names it, whatever exists.
    case groupsCreatedFromFile
    /// A node tells clients the time of its own clock.
    case clientsToldOwnTime
    /// A client is welcomed before other nodes know of it.
    case welcomedBeforeAcknowledged
    /// A message that the router has sent twice is called a duplicate.
    case ownRepeatCalledDuplicate
    /// A call that revokes tokens is answered when its group has stored it.
    case revocationAnsweredAtOnce
    /// After an interruption, nobody asks what has changed for the users themselves.
    case ownChangesForgotten
    /// Members get notifications of chats that they have muted.
    case mutedChatNotified
    /// A connection remembers a server key although keys were revoked since.
    case keyOutlivesRevocation

    // MARK: The coordination tree

    /// A session is closed, but its ephemeral znodes stay.
    case ephemeralsOutliveTheirSession
    /// Watches do not fire for data that a multi has set.
    case watchChangeOmitted

    // MARK: The coordination service

    /// A read does not wait for earlier writes of its connection.
    case readBeforeEarlierWrite
    /// A session moves to a client that knows its id but not its password.
    case wrongPasswordKicksOwner
    /// A leader expires sessions whose clients are active on other nodes.
    case touchesOfOtherNodesIgnored

    // MARK: Privacy

    /// Messages to a deleted account are accepted.
    case deletedAccountReceives
    /// A leader keeps a row of a chat list although the chat has changed.
    case keptRowOutlivesChange

    // MARK: Notifications

    /// A member who is present when a message comes is never notified of it.
    case presenceCancelsNotification
    /// Muting, archiving, clearing and blocking cause no silent event.
    case ownChoiceKeepsBadge
    /// A hook's 410 removes a token, although the hook may answer so to every request.
    case goneHookRemovesTokens

    // MARK: Accounts

    /// A log-in ends, and its device keeps the push token that it has registered.
    case endedLogInKeepsPush
    /// A log-in counts as proof after it was refreshed.
    case refreshedLogInIsProof
    /// A recovery code stays valid after its use.
    case recoveryCodeWorksTwice
    /// An identity or an address goes to its account's group without a claim.
    case keyTakenWithoutClaim

    // MARK: Growth

    /// A group answers a read after its end.
    case endedGroupAnswersRead
    /// A node begins a successor again after a restart, and forgets its vote and its entries.
    case successorBegunTwice
    /// A node removes a parent as soon as it has begun the successors.
    case parentRemovedAtOnce
    /// A successor's log begins at index 1.
    case successorCountsAnew
    /// A router sends new requests to a successor while the parent has not answered earlier ones.
    case requestPassesParent
    /// A node subscribes to a successor before the parent's stream has ended.
    case successorStreamedEarly
    /// A node that was removed from the cluster is let in.
    case goneNodeLetIn
    /// A cursor has the position of a user's updates under her group, and not under group 1.
    case updatesUnderSuccessor
    /// A repeated note is applied again.
    case noteAppliedTwice
    /// A call, such as a block, is answered before its notes are applied.
    case answeredBeforeNotes
    /// A token is accepted before the revocations of its user's group are read.
    case tokenAcceptedBeforeList
    /// Notes are sent during a backup's hold.
    case notesSentInHold

    // MARK: Expiry, threads and sealed chats

    /// An edit does not expire with its message.
    case editOutlivesMessage
    /// A purge goes as far as the clock of the node that orders it.
    case purgeTrustsOneClock
    /// A group forgets an expired file although its release has failed.
    case expiredFileForgotten
    /// A thread still counts a reply that was deleted.
    case deletedReplyCounts
    /// A commit is accepted for the epoch before.
    case staleCommitAccepted
    /// A one-time key package stays after it was given.
    case keyPackageGivenTwice
    /// A message or a proposal is accepted whatever its `in_epoch` is.
    case oldEpochAccepted
    /// A commit loses its attachments although the chat still has its welcome.
    case welcomeLosesFiles
    /// The welcomes of one member displace those of the others.
    case junkDisplacesWelcomes
    /// Sealed chats are not told that a device has ended.
    case removedDeviceUntold
    /// A key package is given after its end.
    case endedKeyPackageGiven

    // MARK: Deleted chats

    /// The files of a deleted chat are not released.
    case deletedChatKeepsFiles
    /// The membership group keeps the title, the settings and the invites of a deleted chat.
    case deletedChatKeepsRecord

    // MARK: What is unread

    /// A reply no longer counts when it leaves the recent messages.
    case olderRepliesForgotten
    /// The position at which a member joined is shown as that member's receipt.
    case joinCountsAsReceipt

    // MARK: The check before publishing

    /// A message is published although the check has refused it.
    case refusalIgnored
    /// A message is proposed as soon as its check has ended, before earlier ones of its socket.
    case checkedPostOvertakes
    /// The repeat of a changed message is compared with the changed text.
    case changedRepeatConflicts
    /// The repeat of a changed message is taken for a new message.
    case changedRepeatAppended

    // MARK: Identity, placement and changes of voters

    /// The coordination group gets five voters from five nodes on, whatever their zones are.
    case coordinationCountsNodes
    /// The controller moves no voter out of a zone or host that has too many.
    case crowdingNotMended
    /// A move whose target receives nothing is never taken back.
    case stalledMoveStays
    /// The files of a removed replica go without the word of the leader.
    case orphanRemovedUnasked
    /// A node without a replica serves no runs.
    case keptRunNotServed
    /// A restarted node that lacks a file fails the probe while a voter is down.
    case probeAwaitsAbsentVoter
    /// A call between nodes is answered and believed whatever their cluster ids are.
    case callSkipsClusterID
    /// A node sets its log aside as soon as one peer remembers more of it.
    case oneWordLeavesLog
    /// A node calls its seeds only until it has a roster.
    case seedsCountOnce
    /// An empty node takes a caller's cluster id after it has agreed to a bootstrap.
    case claimDuringBootstrap

    // MARK: Slow disks and links

    /// The time that frames are under way is reported as a wrong clock.
    case transitIsClockOffset
    /// Time-outs shrink as soon as a spell of long round trips ends.
    case peaksAreForgotten
    /// A list of chats leaves out the groups behind slow links.
    case listTimeoutFixed
    /// The admin port takes the nodes behind slow links for silent.
    case gatheringTimeoutFixed

    // MARK: Faults that test `checkInvariants`

    /// The size of a subtree does not follow changes of its znodes' data.
    case subtreeSizeIgnoresWrites
    /// A chat stays in the outbox's list after its last change was delivered.
    case settledChatStaysPending
    /// A message group keeps a chat in the list of a user who has left it.
    case leaverStaysListed

    // MARK: Reports to operators

    /// Only a node with a replica reports that a group has no leader.
    case onlyReplicasReport
    /// A node whose disk hangs reports no problem.
    case stallNotReported
}
