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
    /// A merge cuts its blocks where its inputs ended.
    case blocksCutAsInputs
    /// A run gets its name before its content is durable.
    case runNamedBeforeSync
    /// A reading whose run was merged away meanwhile is given up.
    case runRemovedDuringRead
    /// A seal without a run counts as one without entries.
    case holeTakenForEmpty
    /// Runs that a snapshot does not cover are trusted, whatever history they are of.
    case otherLineageAccepted
    /// A newer snapshot removes a fetched run that begins within the replica's own seals.
    case fetchedRunsDiscarded
    /// A replica fetches all of a merged run, although it has most of it in smaller ones.
    case mergedRunFetchedWhole
    /// A merge removes a run that another replica is fetching.
    case lentRunRemoved
    /// Each fetch begins with the same replica, even if that one stays silent.
    case silentSourceAskedAgain

    // MARK: Attachments in a bucket

    /// A part counts as copied as soon as the bucket has acknowledged the write.
    case copyNotReadBack
    /// A replica removes the file of a cold part before its durable snapshot has that seal.
    case coldPartRemovedEarly
    /// A leader writes and deletes objects whichever cluster owns the prefix.
    case bucketOwnerIgnored
    /// A leader forgets a doomed object without deleting it a second time.
    case objectDeletedOnce
    /// The bytes of a cold part are served without a check of their hash.
    case coldBytesUnchecked
    /// A failing bucket makes uploads fail.
    case bucketFailureStopsUploads

    // MARK: Going back in time

    /// A recovered group goes on in its old timeline, so it gives ids again.
    case recoveryKeepsTimeline
    /// A cursor of another timeline gets no `reset`.
    case staleCursorAccepted
    /// A node keeps its place in the stream of a recovered group, and its sessions.
    case streamOutlivesRecovery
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
    /// A repeated message is not looked for among the sealed entries.
    case sealedIDsForgotten
    /// A lookup ignores that an id may be ahead of its entry.
    case aheadIgnored
    /// The ids of a member who has left are forgotten.
    case leaverForgotten
    /// A repeated membership change is applied again.
    case changeMadeAgain
    /// A chat is missing in the lists of members who were added after its creation.
    case joinNotListed
    /// A mention of all members is not counted.
    case mentionOfAllUncounted
    /// A member may edit the messages of others.
    case anybodyEdits
    /// An amendment is decided as if its message had no sealed ones.
    case sealedAmendmentsIgnored
    /// Pages show sealed messages as they were sent.
    case pagesSkipSealedAmendments
    /// A group does not note which attachments its messages have.
    case attachmentUseForgotten
    /// A download begins where its part does, and not at the offset that was asked for.
    case partOffsetIgnored
    /// A purge also takes the text of the message after a deleted one.
    case purgeTakesNeighbour
    /// A partial purge spares runs that an earlier, full one has not rewritten yet.
    case partialPurgeHidesFullOne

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

    /// Two nodes that cannot reach each other stay apart, although a third one reaches both.
    case noWayAround
    /// A dial without an answer goes on until the kernel gives up.
    case dialNeverEnds
    /// A second process of a node takes the place of the first one, which still lives.
    case secondProcessAdmitted
    /// A link that carries nothing stays open.
    case stuckLinkKept
    /// A link opens although no large frame has passed.
    case greetingWithoutPing
    /// A node that has lost a link does not test its other links.
    case otherLinksNotPinged
    /// A detour is given up as soon as the peer's port accepts a connection.
    case detourLeftUntested

    // MARK: The node and its gateway

    /// A removal is answered before the chat's message group has applied it.
    case removalAnsweredBeforeShard
    /// A new leader of the membership group ignores the outbox.
    case outboxRecordDroppedOnLeaderChange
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
    /// A disk without inodes counts as having space.
    case inodesIgnored
    /// A node that refuses commands because its seals find no space does not report a full disk.
    case refusedSealsNotReported
    /// A node whose disk hangs offers its groups to no other.
    case stalledNodeKeepsLeading
    /// A node whose disk hangs asks for groups, and takes those that are transferred to it.
    case stalledNodeTakesLeadership
    /// A new leader transfers its group at once.
    case leadershipNeverRests
    /// Downloads and lookups wait for as long as reads hang.
    case readingWaitsForStalledDisk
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
    /// A connection remembers a server key although keys were revoked since.
    case keyOutlivesRevocation
    /// An invite allows one use more than its creator asked for.
    case inviteAllowsOneMore
    /// A ban only removes the user.
    case banOnlyRemoves

    // MARK: The coordination tree

    /// A session is closed, but its ephemeral znodes stay.
    case ephemeralsOutliveTheirSession
    /// The operations of a multi before the failed one are not undone.
    case multiAppliesHalf
    /// Sequential znodes are numbered by the current number of children, not by all ever
    /// created.
    case sequenceNumberRepeats
    /// Data is set regardless of the requested version.
    case versionNotChecked
    /// A connection can still write after its session has moved to another one.
    case movedOwnerMayWrite
    /// A session expires although its client reconnected after the silence.
    case expiryOfAReattachedSession
    /// A znode is created although its parent is gone.
    case deletedParentAccepted
    /// Watches do not fire for data that a multi has set.
    case watchChangeOmitted
    /// A znode is deleted although its ACL forbids it.
    case permissionNotChecked
    /// The tree grows beyond the limits in the rules.
    case fullTreeGrows

    // MARK: The coordination service

    /// A watch event is sent after the reply that shows the change.
    case watchAfterReply
    /// A leader expires sessions without checking that it still leads.
    case sessionExpiredWithoutProof
    /// A read does not wait for earlier writes of its connection.
    case readBeforeEarlierWrite
    /// A session moves to a client that knows its id but not its password.
    case wrongPasswordKicksOwner
    /// A leader expires sessions whose clients are active on other nodes.
    case touchesOfOtherNodesIgnored
    /// A one-shot watch fires more than once.
    case oneShotWatchFiresTwice
    /// A new leader assumes that all sessions have been silent for long.
    case newLeaderGivesNoTimeout

    // MARK: Privacy

    /// The sender of a request sees the presence of its recipient.
    case requestShowsPresence
    /// Presence reaches users from whom its owner hides it.
    case presenceChoiceIgnored
    /// A stranger begins a chat with a user whom only friends may reach.
    case reachChoiceIgnored
    /// A sender asks again at once after he was declined.
    case declinedSenderAsksAgain
    /// A blocked user gets the receipts of the user who blocked him.
    case blockedGetsReceipts
    /// Typing and signals pass a block.
    case blockedGetsSignals
    /// A blocked user sees the status of the user who blocked him.
    case blockedSeesStatus
    /// A mention by a blocked user counts.
    case blockedMentionCounts
    /// A message of a blocked user leads to a notification.
    case blockedSenderRings
    /// An invite still works after its creator was banned, removed or demoted.
    case inviteOutlivesStanding
    /// A disabled member inherits a group.
    case disabledHeirChosen
    /// Messages to a deleted account are accepted.
    case deletedAccountReceives
    /// An edit is pushed to members who cannot read its message.
    case editPushedToNewcomer
    /// Pages and lists show an edit to members who cannot read its message.
    case editShownToNewcomer
    /// A replaced edit is shown with its own text.
    case replacedEditShown
    /// A row of the chat list shows a message as it was sent.
    case listShowsStoredEntry
    /// A leader keeps a row of a chat list although the chat has changed.
    case keptRowOutlivesChange
    /// A search finds what the user has cleared.
    case clearedMessageFound
    /// A deleted message still counts as a mention.
    case deletedMentionCounts
    /// A notification has the text that was sent, also after an edit or a deletion.
    case notificationOfStoredText
    /// A push that waits for its session keeps a text that was deleted since.
    case waitingPushKeepsText
    /// A second report about an edited message is taken for a repeat.
    case reportKeepsFirstText
    /// A report copies a deleted or replaced text, although its author had accepted the chat.
    case everyReportRecovers
    /// An export has texts that were deleted or replaced.
    case exportShowsStoredText
    /// A call that is refused still claims its file.
    case refusedCallClaimsFile
    /// The picture of a deleted account can be downloaded.
    case deletedPictureShown
    /// A file that an edit has removed can still be downloaded.
    case removedFileShown

    // MARK: Notifications

    /// A push token stays with its earlier owner when another device registers it.
    case tokenKeepsTwoOwners
    /// A push token outlives the log-in of its device.
    case tokenOutlivesLogIn
    /// A socket that only answers pings postpones its user's notification.
    case idleSocketCountsAsPresent
    /// A member who is present when a message comes is never notified of it.
    case presenceCancelsNotification
    /// A muted chat causes no silent event.
    case muteStopsSilentEvent
    /// The deletion of an unread message causes no silent event.
    case deletionKeepsBadge
    /// Muting, archiving, clearing and blocking cause no silent event.
    case ownChoiceKeepsBadge
    /// Reading a chat that has not rung causes no silent event, although a badge includes it.
    case unrungChatStaysInBadge
    /// A notification that a service has failed to take is not tried again.
    case failedNotificationDropped
    /// A chat's position moves before its notifications are sent.
    case positionMovesBeforeNotifying
    /// A hook's 410 removes a token, although the hook may answer so to every request.
    case goneHookRemovesTokens
    /// A notification that has failed holds up its device in other chats.
    case failureSilencesDevice
    /// A stranger's group rings with the join, and again with its first message.
    case requestRingsAfterJoin
    /// A friend request rings each time it is withdrawn and made again.
    case friendRequestRingsAgain

    // MARK: Accounts

    /// A new password does not end the other log-ins on the caller's device.
    case ownDeviceKeepsLogIns
    /// A log-in ends, and its device keeps the push token that it has registered.
    case endedLogInKeepsPush
    /// The sockets of an ended log-in stay open.
    case endedLogInKeepsSocket
    /// A log-in counts as proof after it was refreshed.
    case refreshedLogInIsProof
    /// An address becomes the recovery address, although the call is refused for lack of proof.
    case addressFollowsWithoutProof
    /// The second factor accepts the code of a step again.
    case stepWorksTwice
    /// A recovery code stays valid after its use.
    case recoveryCodeWorksTwice
    /// Each use of an ID token opens a log-in.
    case idTokenWorksTwice
    /// A mailed code works again when the account returns to its earlier address or password.
    case endedCodeReturns
    /// An identity or an address goes to its account's group without a claim.
    case keyTakenWithoutClaim
    /// A claim stays after its command was refused.
    case claimNeverDropped

    // MARK: Growth

    /// A group answers a read after its end.
    case endedGroupAnswersRead
    /// A node creates a successor without a state, as it creates a group of a new cluster.
    case successorBootstrappedEmpty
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
    /// A shared run is removed when one of its readers has trimmed it.
    case sharedRunRemovedEarly
    /// A trim drops a chat's index of amendments, whose id has another hash.
    case trimDropsAmendments
    /// The positions of hooks stay with the parent.
    case hookPositionsLeftBehind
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

    /// Queries judge expiry by log time, which stands still without commands.
    case expiryJudgedByLogTime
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
    /// A proposal gets a lifetime and counts as unread, like any other message.
    case proposalIsMessage
    /// A commit loses its attachments although the chat still has its welcome.
    case welcomeLosesFiles
    /// The welcomes of one member displace those of the others.
    case junkDisplacesWelcomes
    /// Sealed chats are not told that a device has ended.
    case removedDeviceUntold
    /// A key package is given after its end.
    case endedKeyPackageGiven

    // MARK: Deleted chats

    /// The message group keeps one member of a deleted chat.
    case deletedChatKeepsMember
    /// The files of a deleted chat are not released.
    case deletedChatKeepsFiles
    /// The membership group keeps the title, the settings and the invites of a deleted chat.
    case deletedChatKeepsRecord
    /// A hook that is behind gets the texts of a deleted chat.
    case hookGetsDeletedChat
    /// A purge leaves a deleted chat as it is.
    case purgeSkipsDeletedChat
    /// A purge leaves the reactions and the copies of replies in the index of a deleted chat.
    case deletedChatKeepsIndex
    /// The membership groups are not told of a purge, so their logs keep the titles.
    case accountsMissPurge

    // MARK: What is unread

    /// A deleted message stays among the recent ones.
    case deletedMessageIsUnread
    /// A deletion does not lower the members' sums of older messages.
    case deletionSparesOlder
    /// A reply no longer counts when it leaves the recent messages.
    case olderRepliesForgotten
    /// A kept list stays when its user's blocks change.
    case keptListOutlivesBlock
    /// The totals of a kept list count messages that have expired since.
    case totalsOutliveExpiry
    /// A plain mark reads the threads only if it moves the main position.
    case repeatedMarkSkipsThreads
    /// A mark of the main column also reads all threads.
    case mainMarkReadsThreads
    /// An import moves the position of a member who has unread messages.
    case importReadsUnread
    /// The position at which a member joined is shown as that member's receipt.
    case joinCountsAsReceipt
    /// A chat that is archived until the next message stays archived after it.
    case messageLeavesChatArchived
    /// The members whom a thread's first message names do not follow the thread.
    case firstMessageMentionsDoNotFollow
    /// A reply in a thread of others is shown in the chat list.
    case strangeReplyIsPreview
    /// A notification shows a reply that is not unread for its receiver.
    case strangeReplyRings
    /// A reply causes no notification once the main position has passed it.
    case passedReplyIsSilent

    // MARK: The check before publishing

    /// A message is published although the check has refused it.
    case refusalIgnored
    /// A message is published as it was sent although the check has changed it.
    case changeIgnored
    /// Edits do not go through the check.
    case editUnchecked
    /// A message is published after a failed check, also under `onFailure: "wait"`.
    case failurePublishes
    /// A message is refused after a failed check, also under `onFailure: "accept"`.
    case onFailureIgnored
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
    /// Moves that repair nothing count against the limit of repairs.
    case repairWaitsForMove
    /// A move whose target receives nothing is never taken back.
    case stalledMoveStays
    /// The files of a removed replica go without the word of the leader.
    case orphanRemovedUnasked
    /// A leader releases offered files without reading its own copies.
    case releasedUnread
    /// A node without a replica serves no runs.
    case keptRunNotServed
    /// A snapshot that does without lost runs removes the node's own copies of them.
    case unconfirmedLastCopyRemoved
    /// A node's removal ends although it may have a last copy.
    case goneWithLastCopy
    /// A received snapshot waits for runs that no replica has.
    case snapshotAwaitsLostFile
    /// A replica that receives a damaged run does not tell the others.
    case damagedSourceNotTold
    /// A restarted node that lacks a file fails the probe while a voter is down.
    case probeAwaitsAbsentVoter
    /// A call between nodes is answered and believed whatever their cluster ids are.
    case callSkipsClusterID
    /// A node sets its log aside as soon as one peer remembers more of it.
    case oneWordLeavesLog
    /// A node calls its seeds only until it has a roster.
    case seedsCountOnce
    /// Only a cluster that one node has founded alone gives way to an older one.
    case onlyLoneFounderGivesWay
    /// A node ends because its seeds have another cluster id, even if they are its own peers.
    case emptiedSeedsEndNode
    /// An empty node takes a caller's cluster id after it has agreed to a bootstrap.
    case claimDuringBootstrap

    // MARK: Slow disks and links

    /// Nodes measure no delays, and follow none of the rules of this section.
    case slownessIgnored
    /// An election gets only the configured time, however slow the voters are.
    case electionIgnoresDelays
    /// A voter that has granted a pre-vote campaigns against that candidate.
    case rivalsNeverYield
    /// A leader waits for answers only for the configured time.
    case quorumTimeoutFixed
    /// A leader with a slow disk steps down although the other disks are no faster.
    case slowDiskSilencesLeader
    /// A leader stays in office as long as answers arrive, however late they are.
    case lateLeaderStays
    /// A leader that has stepped down for its links campaigns as early as the others.
    case deposedLeaderCampaignsFirst
    /// The winner of a slow election steps down before the others' new delays are known.
    case staleReportsDeposeLeader
    /// A leadership transfer gets only the configured time.
    case transferTimeoutFixed
    /// A learner must catch up within the configured time, however slow the voters are.
    case catchUpLimitFixed
    /// Each step of a greeting gets only the configured time.
    case greetingTimeoutFixed
    /// All round trips of a call to a seed share one deadline.
    case callDeadlineFixed
    /// A node does not renew its registration while a request of its session is unanswered.
    case renewalsNeverOverlap
    /// A read confirms a session whose expiry may already be in the leader's log.
    case lateReadConfirmsSession
    /// A renewal counts although it was answered after the confirmation had run out.
    case lateRenewalCounts
    /// A node that is slower than the other voters does not offer them its groups.
    case slowNodeKeepsLeading
    /// A slow node asks for the groups of which it is the preferred leader.
    case slowNodeTakesLeadership
    /// A node that is slow in spells asks for its groups in each fast second.
    case slownessIsForgotten
    /// `status` relies on a voter that is too slow for an election.
    case slowVoterCounts
    /// No problem names a slow disk or link.
    case slownessNotReported
    /// No problem names a disk or link that is slow only in spells.
    case spellsNotReported
    /// The time that frames are under way is reported as a wrong clock.
    case transitIsClockOffset
    /// The usual round trip to another zone is reported as a slow link.
    case distanceIsSlowness
    /// An idle disk is not measured again, so it counts as slow after it has recovered.
    case idleDiskStaysSlow
    /// One end of a single slow link goes on leading the coordination group.
    case slowPairKeepsCoordination
    /// A node that is deposed again and again asks for its groups without waiting longer.
    case deposedLeaderReturnsSoon
    /// Time-outs shrink as soon as a spell of long round trips ends.
    case peaksAreForgotten
    /// A list of chats leaves out the groups behind slow links.
    case listTimeoutFixed
    /// The admin port takes the nodes behind slow links for silent.
    case gatheringTimeoutFixed
    /// The advice for a group that is only slow is to recover it.
    case slowGroupToldToRecover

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
    /// `--may-stop` lets the only node go through which two others reach each other.
    case bridgeMayStop
    /// `/readyz?replicas=whole` answers like `/readyz`, before the node has its replicas.
    case readyWithoutReplicas
}
