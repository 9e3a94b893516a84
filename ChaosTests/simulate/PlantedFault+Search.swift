import Settings

extension PlantedFault {
    /// The kind of run that finds a fault.
    enum Level: Hashable, Sendable {
        /// Runs of one replicated log.
        case raft
        /// Runs of one write-ahead log.
        case log
        /// Scenarios for one node's runs.
        case history
        /// Runs of a whole cluster, under the plan of this name.
        case plan(String)
    }

    /// Whether the fault tests `checkInvariants`. The search for any other fault runs without
    /// that, because such a fault tests a checker, and an invariant could fail first.
    var needsInvariants: Bool {
        [.subtreeSizeIgnoresWrites, .settledChatStaysPending, .leaverStaysListed].contains(self)
    }

    /// Where the simulator looks for the fault, and the rule that the fault breaks.
    var search: (level: Level, rule: String) {
        switch self {
        case .voteNotPersisted: (.raft, "a vote is durable before it is sent")
        case .acknowledgementBeforeSync: (.raft, "entries are durable before they are acknowledged")
        case .oldTermCommittedByCounting: (.raft, "a leader counts only entries of its own term")
        case .matchingPrefixTruncated: (.raft, "only a conflict truncates the log")
        case .preVoteCountedAsVote: (.raft, "a pre-vote is not a vote")
        case .candidateAsksBeforePersist:
            (.raft, "a candidate's vote and log are durable before it requests votes")
        case .commitBeyondVerifiedMatch: (.raft, "a follower commits only verified entries")
        case .learnerCounted: (.raft, "learners do not count toward a quorum")
        case .jointNeedsOnlyNewMajority:
            (.raft, "a joint configuration needs the outgoing majority")
        case .jointNeedsOnlyOldMajority:
            (.raft, "a joint configuration needs the incoming majority")
        case .configurationInForceWhenCommittedOnly:
            (.raft, "a configuration applies when appended")
        case .truncatedConfigurationKept: (.raft, "a truncated configuration no longer applies")
        case .secondChangeAllowed: (.raft, "only one configuration change runs at a time")
        case .changeBeforeOwnTermCommits:
            (.raft, "no change before an entry of the leader's term commits")
        case .snapshotWithoutConfiguration: (.raft, "a snapshot contains its configuration")
        case .wipedDiskVotesAsOld: (.raft, "a replica with a wiped disk is a new voter")
        case .readBeforeOwnTermCommits:
            (.raft, "no read before an entry of the leader's term commits")
        case .tornTailTakenForDamage: (.log, "recovery cuts a torn last batch")
        case .damageTakenForTornTail: (.log, "recovery never cuts damaged acknowledged data")
        case .oldReplicaIdKeptAfterDamage: (.log, "a damaged replica returns as a new voter")
        case .recreatedGroupSeesOldRecords:
            (.log, "a new replica ignores records of the previous one")
        case .chainNotChecked: (.log, "each batch follows the previous one")
        case .checksumNotSeeded: (.log, "checksums include segment and offset")
        case .segmentNameBeforeSync: (.log, "a segment gets its name after its content is durable")
        case .termForgottenInSalvage: (.log, "recovery keeps terms found after the damage")
        case .inputsRemovedTooEarly:
            (.history, "the inputs of a merge stay until its output has its name")
        case .runNamedBeforeSync: (.history, "a run with its name is complete")
        case .holeTakenForEmpty: (.history, "a missing run is not an empty one")
        case .otherLineageAccepted: (.history, "runs of another history are never read")
        case .fetchedRunsDiscarded: (.history, "a newer snapshot keeps what was fetched")
        case .silentSourceAskedAgain: (.history, "a silent replica delays a fetch only once")
        case .logCutUnderTransfer:
            (.plan("catching_up"), "a snapshot that has begun to travel is the last one needed")
        case .repeatAppendedAgain: (.plan("leader_kills"), "a repeated message is stored once")
        case .backupLacksNewestRun: (.plan("going_back"), "a backup has all runs")
        case .joinNotListed: (.plan("everything"), "a chat list has all chats of its user")
        case .partOffsetIgnored:
            (.plan("conversations"), "a download has the bytes that were asked for")
        case .coldPartRemovedEarly:
            (.plan("buckets"), "a part stays while the durable snapshot needs it")
        case .bucketOwnerIgnored: (.plan("buckets"), "only its owner changes a prefix")
        case .objectDeletedOnce: (.plan("buckets"), "a late write leaves no object behind")
        case .bucketFailureStopsUploads:
            (.plan("buckets"), "sends and uploads do not need the bucket")
        case .purgeTakesNeighbour: (.plan("conversations"), "a purge takes only deleted texts")
        case .editOutlivesMessage: (.plan("expiry"), "an edit expires with its message")
        case .purgeTrustsOneClock: (.plan("expiry"), "no text is destroyed early")
        case .expiredFileForgotten: (.plan("expiry"), "an expired file stays gone")
        case .deletedReplyCounts: (.plan("expiry"), "a thread's count equals its replies")
        case .staleCommitAccepted: (.plan("expiry"), "each epoch has one commit")
        case .keyPackageGivenTwice: (.plan("expiry"), "a one-time key package is given once")
        case .oldEpochAccepted: (.plan("expiry"), "a ciphertext is stored only in its epoch")
        case .welcomeLosesFiles: (.plan("expiry"), "a welcome keeps its commit's attachments")
        case .junkDisplacesWelcomes: (.plan("expiry"), "one member displaces no welcome of another")
        case .removedDeviceUntold: (.plan("expiry"), "sealed chats hear of a removed device")
        case .endedKeyPackageGiven: (.plan("expiry"), "no key package is given after its end")
        case .deletedChatKeepsFiles: (.plan("deleted_chats"), "a deleted chat's files end")
        case .deletedChatKeepsRecord: (.plan("deleted_chats"), "a deleted chat has no title")
        case .appliedTwiceAfterRestart: (.plan("everything"), "each entry is applied once")
        case .readAnsweredWithoutRound:
            (.plan("stale_reads"), "only a confirmed leader answers reads")
        case .entriesTakenDuringInstallation:
            (.plan("slow_installations"), "a replica appends nothing while it installs a snapshot")
        case .limitsTakenFromFile: (.plan("everything"), "limits come from the log")
        case .logTimeNeverSetBack:
            (.plan("clocks_ahead"), "log time is not far ahead of the voters' clocks")
        case .termUsedTwice:
            (.plan("copied_folders"), "voters that may be restored from backups use no term twice")
        case .commandPassesSeal:
            (.plan("history"), "no command is proposed while a seal is in flight")
        case .snapshotBeforeRun:
            (.plan("history"), "a snapshot counts only seals whose runs are durable")
        case .installedWithoutRuns:
            (.plan("history"), "a received snapshot is installed only with its runs")
        case .installedWithoutParts:
            (.plan("conversations"), "a received snapshot is installed only with its attachments")
        case .harmfulRequestSentAgain:
            (
                .plan("late_copies"),
                "a request that must not run twice is not repeated after an unknown outcome"
            )
        case .secondProcessAdmitted:
            (.plan("copied_folders"), "a node's first process keeps its place while it lives")
        case .removalAnsweredBeforeShard:
            (.plan("everything"), "a removal is acknowledged after the chat's group has applied it")
        case .leftoversRemovedTooEarly:
            (.plan("second_crashes"), "unused snapshots are deleted after the log is durable again")
        case .requestNumbersStartOver:
            (.plan("earlier_lives"), "request numbers differ between incarnations")
        case .rollbackIgnored:
            (.plan("restored_disks"), "a node whose disk was rolled back gets new replicas")
        case .takesPartBeforeReady:
            (.plan("second_crashes"), "a replica participates after its log is durable again")
        case .snapshotRemovedTooEarly:
            (.plan("power_cuts"), "a snapshot is deleted after the log names the next one")
        case .fenceNeverUp:
            (.plan("fencing"), "a node without a confirmed registration rejects clients")
        case .failedSyncIgnored: (.plan("everything"), "a failed sync ends the process")
        case .refusedStreamGoesOn:
            (.plan("coordination_streams"), "a rejected command ends its stream")
        case .brokenLinkGoesUnnoticed:
            (.plan("coordination_streams"), "a lost command ends its stream")
        case .readServedWithoutBarrier: (.plan("coordination"), "a read waits for a barrier")
        case .fullDiskIgnored: (.plan("full_disks"), "a node with a full disk takes no commands")
        case .leaderProposesItsFile:
            (.plan("changed_files"), "no configuration file changes a limit")
        case .shardsTakenFromFile:
            (.plan("changed_files"), "no configuration file changes the number of shards")
        case .groupsCreatedFromFile: (.plan("growing"), "a group is created once")
        case .clientsToldOwnTime:
            (.plan("one_wrong_clock"), "clients are told the time on which the nodes agree")
        case .welcomedBeforeAcknowledged:
            (.plan("slow_streams"), "a session begins when all nodes know of it")
        case .ownRepeatCalledDuplicate:
            (.plan("leader_kills"), "a duplicate is a repeat by the client")
        case .revocationAnsweredAtOnce:
            (.plan("people"), "a revocation is acknowledged after all nodes know of it")
        case .ownChangesForgotten:
            (.plan("slow_streams"), "devices hear of each change that concerns their user")
        case .mutedChatNotified: (.plan("live"), "muted chats cause no notifications")
        case .keyOutlivesRevocation: (.plan("keys"), "a revoked key fails on open connections, too")
        case .ephemeralsOutliveTheirSession:
            (.plan("coordination"), "ephemeral znodes are deleted with their session")
        case .watchChangeOmitted: (.plan("coordination"), "every change is reported")
        case .readBeforeEarlierWrite: (.plan("coordination"), "requests are answered in order")
        case .wrongPasswordKicksOwner: (.plan("coordination"), "a wrong password changes nothing")
        case .touchesOfOtherNodesIgnored:
            (.plan("coordination"), "contact with any node keeps a session alive")
        case .deletedAccountReceives: (.plan("privacy"), "a deleted account receives nothing")
        case .keptRowOutlivesChange: (.plan("privacy"), "a kept row ends when its chat changes")
        case .presenceCancelsNotification:
            (.plan("phones"), "presence only postpones a notification")
        case .ownChoiceKeepsBadge: (.plan("phones"), "settings and blocks correct the badge")
        case .goneHookRemovesTokens:
            (.plan("notifications"), "a hook that is gone removes no token")
        case .otherLinksNotPinged:
            (.plan("stuck_links"), "a node that loses a link tests its others")
        case .leadershipNeverRests: (.plan("elections"), "a group rests after each move")
        case .stallNotReported: (.plan("hanging_disks"), "problems names a disk that hangs")
        case .outboxSentInReplay:
            (.plan("going_back"), "settled changes are not sent again after a crash")
        case .recoveryKeepsTimeline: (.plan("going_back"), "a recovered group begins a timeline")
        case .staleCursorAccepted: (.plan("going_back"), "a cursor of another timeline gets reset")
        case .chatsNotReconciled:
            (.plan("going_back"), "the groups compare their chats after a loss")
        case .voidedSocketsStayOpen: (.plan("going_back"), "token void closes all sockets")
        case .endedGroupAnswersRead: (.plan("splits"), "a group answers no read after its end")
        case .successorBegunTwice: (.plan("splits"), "a node begins a successor once")
        case .parentRemovedAtOnce: (.plan("splits"), "a parent stays until it is retired")
        case .successorCountsAnew: (.plan("splits"), "a successor continues its parent's log")
        case .requestPassesParent:
            (.plan("split_requests"), "requests keep their order across a split")
        case .successorStreamedEarly:
            (.plan("split_requests"), "a successor's stream follows the end of its parent's")
        case .updatesUnderSuccessor:
            (.plan("split_accounts"), "a cursor keeps a user's position across a split")
        case .noteAppliedTwice: (.plan("split_accounts"), "a repeated note is skipped")
        case .answeredBeforeNotes:
            (.plan("split_accounts"), "a call is answered when its notes are applied")
        case .tokenAcceptedBeforeList:
            (.plan("split_backups"), "a token waits for the revocations of its user's group")
        case .notesSentInHold: (.plan("split_backups"), "no note travels in a backup's hold")
        case .endedLogInKeepsPush: (.plan("stolen_tokens"), "an ended log-in gets no push")
        case .refreshedLogInIsProof: (.plan("stolen_tokens"), "a refreshed log-in is no proof")
        case .recoveryCodeWorksTwice: (.plan("stolen_tokens"), "a recovery code works once")
        case .keyTakenWithoutClaim:
            (.plan("stolen_tokens"), "an identity or address has one account")
        case .refusalIgnored: (.plan("checks"), "a refused message is not published")
        case .checkedPostOvertakes: (.plan("checks"), "checked posts keep their order")
        case .changedRepeatConflicts: (.plan("checks"), "a changed message can be repeated")
        case .changedRepeatAppended: (.plan("checks"), "a changed message is there once")
        case .olderRepliesForgotten: (.plan("unread"), "an unread reply counts at any age")
        case .joinCountsAsReceipt: (.plan("phones"), "a join gives no receipt")
        case .goneNodeLetIn: (.plan("joins_and_removals"), "a removed node is turned away")
        case .otherTimelineOverwritten:
            (.plan("going_back"), "a backup replaces none of another timeline")
        case .coordinationCountsNodes:
            (.plan("zones"), "the coordination group survives a zone if it can")
        case .crowdingNotMended: (.plan("zones"), "voters leave a crowded zone or host")
        case .stalledMoveStays: (.plan("stuck_moves"), "a move that receives nothing goes back")
        case .orphanRemovedUnasked:
            (.plan("last_copies"), "a former replica's files stay until they are released")
        case .keptRunNotServed: (.plan("last_copies"), "a kept run is served to the leader")
        case .probeAwaitsAbsentVoter:
            (.plan("last_copies"), "the probe asks only voters that answer")
        case .callSkipsClusterID: (.plan("other_lives"), "a call compares the cluster ids")
        case .oneWordLeavesLog:
            (
                .plan("rolled_back_majority"),
                "a log stays until its groups have a majority without it"
            )
        case .seedsCountOnce: (.plan("addresses"), "a node that is cut off calls its seeds")
        case .claimDuringBootstrap:
            (.plan("empty_founders"), "a new cluster never gets the id of the older one")
        case .peaksAreForgotten:
            (.plan("slow_machines"), "time-outs allow for the recent round trips")
        case .listTimeoutFixed:
            (.plan("slow_machines"), "a list of chats allows for the round trips")
        case .gatheringTimeoutFixed: (.plan("slow_machines"), "a slow node is not silent")
        case .transitIsClockOffset: (.plan("slow_machines"), "a slow link is no wrong clock")
        case .subtreeSizeIgnoresWrites:
            (.plan("coordination"), "the size of a subtree is that of its znodes")
        case .settledChatStaysPending:
            (.plan("everything"), "the outbox lists only chats with pending changes")
        case .leaverStaysListed: (.plan("everything"), "a user lists only chats as a member")
        case .onlyReplicasReport:
            (.plan("wiped_group"), "a voter without a replica reports that its group has no leader")
        }
    }
}
