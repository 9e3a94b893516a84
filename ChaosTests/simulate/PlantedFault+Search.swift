import Settings

extension PlantedFault {
    /// The kind of run that finds a fault.
    enum Level: Hashable, Sendable {
        /// Runs of one replicated log.
        case raft
        /// Runs of one write-ahead log.
        case log
        /// Scenarios for one node's history files.
        case history
        /// Runs of a whole cluster, under the plan of this name.
        case plan(String)
    }

    /// Whether the fault tests `checkInvariants`. The search for any other fault runs without
    /// `checkInvariants`, because an invariant could fail first and hide that the fault's checker
    /// is blind.
    var needsInvariants: Bool {
        [.subtreeSizeIgnoresWrites, .settledChatStaysPending, .leaverStaysListed].contains(self)
    }

    /// Stands in place of a checker's name if the tested code itself has ended the process.
    static let invariant: String = "an invariant in the code"

    /// Where the simulator looks for the fault, the checker that must find it, and the rule that
    /// the fault breaks.
    var search: (level: Level, checker: String, rule: String) {
        switch self {
        case .voteNotPersisted: (.raft, "SentIsDurable", "a vote is durable before it is sent")
        case .acknowledgementBeforeSync:
            (.raft, "SentIsDurable", "entries are durable before they are acknowledged")
        case .oldTermCommittedByCounting:
            (.raft, "OwnTermIsCounted", "a leader counts only entries of its own term")
        case .matchingPrefixTruncated:
            (.raft, "CommittedIsDurable", "only a conflict truncates the log")
        case .preVoteCountedAsVote: (.raft, "LeaderWasElected", "a pre-vote is not a vote")
        case .candidateAsksBeforePersist:
            (
                .raft, "SentIsDurable",
                "a candidate's vote and log are durable before it requests votes"
            )
        case .commitBeyondVerifiedMatch:
            (.raft, "CommitIsVerified", "a follower commits only verified entries")
        case .learnerCounted: (.raft, Self.invariant, "learners do not count toward a quorum")
        case .jointNeedsOnlyNewMajority:
            (.raft, "LeaderCompleteness", "a joint configuration needs the outgoing majority")
        case .jointNeedsOnlyOldMajority:
            (.raft, "CommittedIsDurable", "a joint configuration needs the incoming majority")
        case .configurationInForceWhenCommittedOnly:
            (.raft, Self.invariant, "a configuration applies when appended")
        case .truncatedConfigurationKept:
            (.raft, "QuorumsMeet", "a truncated configuration no longer applies")
        case .secondChangeAllowed:
            (.raft, "QuorumsMeet", "only one configuration change runs at a time")
        case .changeBeforeOwnTermCommits:
            (
                .raft, "ChangesFollowOwnTerm",
                "no change before an entry of the leader's term commits"
            )
        case .snapshotWithoutConfiguration:
            (.raft, "QuorumsMeet", "a snapshot contains its configuration")
        case .wipedDiskVotesAsOld:
            (.raft, "LeaderWasElected", "a replica with a wiped disk is a new voter")
        case .readBeforeOwnTermCommits:
            (.raft, "ReadsAreFresh", "no read before an entry of the leader's term commits")
        case .confirmationCached:
            (.plan("rejoining_follower"), "Linearizable", "a confirmation is made for its query")
        case .learnerConfirms:
            (.plan("cut_off_learner"), "Linearizable", "a learner's query confirms no leader")
        case .confirmedTermNotCompared:
            (.plan("rejoining_follower"), "Linearizable", "a query confirms only its own term")
        case .supersededReplicaConfirms:
            (.raft, "ConfirmationsAreValid", "a superseded replica confirms no leader")
        case .confirmationMatchedByNode:
            (.raft, "ConfirmationsAreValid", "a wiped node does not confirm as its former voter")
        case .tornTailTakenForDamage: (.log, "DamageIsReal", "recovery cuts a torn last batch")
        case .damageTakenForTornTail:
            (.log, "DamageIsNoticed", "recovery never cuts damaged acknowledged data")
        case .oldReplicaIdKeptAfterDamage:
            (.log, "SavedIsAnotherVoter", "a damaged replica returns as a new voter")
        case .recreatedGroupSeesOldRecords:
            (.log, "AcknowledgedIsKept", "a new replica ignores records of the previous one")
        case .chainNotChecked: (.log, "DamageIsNoticed", "each batch follows the previous one")
        case .checksumNotSeeded: (.log, "DamageIsReal", "checksums include segment and offset")
        case .segmentNameBeforeSync:
            (.log, "SavedWasOnceSo", "a segment gets its name after its content is durable")
        case .termForgottenInSalvage:
            (.log, "SavedTermIsKept", "recovery keeps terms found after the damage")
        case .inputsRemovedTooEarly:
            (
                .history, "RunsCoverSnapshot",
                "the inputs of a merge stay until its output has its name"
            )
        case .runNamedBeforeSync: (.history, "RunsAreEqual", "a file with its name is complete")
        case .holeTakenForEmpty: (.history, "PagesAreRight", "a missing file is not an empty one")
        case .otherLineageAccepted:
            (.history, "RunsAreOwn", "files of another history are never read")
        case .fetchedRunsDiscarded:
            (.history, "FetchesWhatWasMissed", "a newer snapshot keeps what was fetched")
        case .silentSourceAskedAgain:
            (.history, "SilentSourceIsLeft", "a silent replica delays a fetch only once")
        case .logCutUnderTransfer:
            (
                .plan("catching_up"), "ReplicasCatchUp",
                "a snapshot that has begun to travel is the last one needed"
            )
        case .repeatAppendedAgain:
            (.plan("leader_kills"), "NoDuplicate", "a retried message is stored once")
        case .backupLacksNewestRun:
            (.plan("going_back"), "BackupsOpen", "a backup has all history files")
        case .joinNotListed:
            (.plan("everything"), "ListsAreWhole", "a chat list has all chats of its user")
        case .partOffsetIgnored:
            (
                .plan("conversations"), "FilesAreWhole",
                "a download has the bytes that were asked for"
            )
        case .coldPartRemovedEarly:
            (
                .plan("buckets"), "SnapshotKeepsParts",
                "a part stays while the durable snapshot needs it"
            )
        case .bucketOwnerIgnored:
            (.plan("buckets"), "OnlyOwnerChangesPrefix", "only its owner changes a prefix")
        case .objectDeletedOnce:
            (.plan("buckets"), "EndedFilesLeaveBucket", "a late write leaves no object behind")
        case .bucketFailureStopsUploads:
            (
                .plan("upload_in_bucket_outage"), "BucketCostsOnlyColdFiles",
                "sends and uploads do not need the bucket"
            )
        case .purgeTakesNeighbour:
            (.plan("conversations"), "MessagesAreCurrent", "a purge takes only deleted texts")
        case .editOutlivesMessage:
            (.plan("expiry"), "ExpiryIsTold", "an edit expires with its message")
        case .purgeTrustsOneClock:
            (.plan("expiry"), "NothingIsDestroyedEarly", "no text is destroyed early")
        case .expiredFileForgotten:
            (.plan("failing_releases"), "ExpiredIsNotServed", "an expired file stays gone")
        case .deletedReplyCounts:
            (.plan("expiry"), "ThreadCountsAreExact", "a thread's count equals its replies")
        case .staleCommitAccepted:
            (.plan("expiry"), "OneCommitPerEpoch", "each epoch has one commit")
        case .keyPackageGivenTwice:
            (.plan("expiry"), "KeyPackageIsGivenOnce", "a one-time key package is given once")
        case .oldEpochAccepted:
            (.plan("expiry"), "CiphertextIsOfItsEpoch", "a ciphertext is stored only in its epoch")
        case .welcomeLosesFiles:
            (.plan("expiry"), "TreesStayWithWelcomes", "a welcome keeps its commit's attachments")
        case .junkDisplacesWelcomes:
            (
                .plan("expiry"), "WelcomesComeWithCommit",
                "one member displaces no welcome of another"
            )
        case .removedDeviceUntold:
            (.plan("expiry"), "DevicesAreTold", "sealed chats hear of a removed device")
        case .endedKeyPackageGiven:
            (.plan("expiry"), "KeyPackageEnds", "no key package is given after its end")
        case .deletedChatKeepsFiles:
            (.plan("deleted_chats"), "DeletedIsNotServed", "a deleted chat's files end")
        case .deletedChatKeepsRecord:
            (.plan("deleted_chats"), "DeletedLeavesDisks", "a deleted chat has no title")
        case .appliedTwiceAfterRestart:
            (.plan("everything"), "CopiesFollowTheLog", "each entry is applied once")
        case .readAnsweredWithoutRound:
            (.plan("stale_reads"), "Linearizable", "only a confirmed leader answers reads")
        case .entriesTakenDuringInstallation:
            (
                .plan("hanging_installations"), Self.invariant,
                "a replica appends nothing while it installs a snapshot"
            )
        case .limitsTakenFromFile:
            (.plan("everything"), "StateMachineSafety", "limits come from the log")
        case .logTimeNeverSetBack:
            (
                .plan("right_clock_refused"), "RightClocksMayWrite",
                "log time is not far ahead of the voters' clocks"
            )
        case .termUsedTwice:
            (
                .plan("forgotten_terms"), "OneHistory",
                "voters that may be restored from backups use no term twice"
            )
        case .commandPassesSeal:
            (.plan("history"), "NoDuplicate", "no command is proposed while a flush is in flight")
        case .snapshotBeforeRun:
            (
                .plan("history"), "PartsCoverSnapshot",
                "a snapshot counts only flushes whose files are durable"
            )
        case .installedWithoutRuns:
            (
                .plan("history"), "WorkCompletes",
                "a received snapshot is installed only with its history files"
            )
        case .installedWithoutParts:
            (
                .plan("conversations"), "WorkCompletes",
                "a received snapshot is installed only with its attachments"
            )
        case .harmfulRequestSentAgain:
            (
                .plan("lost_replies_of_members"), "GroupsAreCreatedOnce",
                "a request that must not run twice is not repeated after an unknown outcome"
            )
        case .secondProcessAdmitted:
            (
                .plan("copied_folders"), "OneProcessTakesPart",
                "a node's first process keeps its place while it lives"
            )
        case .removalAnsweredBeforeShard:
            (
                .plan("everything"), "AcceptedIsNeverLost",
                "a removal is acknowledged after the chat's group has applied it"
            )
        case .leftoversRemovedTooEarly:
            (
                .plan("second_crashes"), "DamageIsReal",
                "unused snapshots are deleted after the log is durable again"
            )
        case .requestNumbersStartOver:
            (
                .plan("earlier_lives"), "RepliesAreUnambiguous",
                "request numbers differ between incarnations"
            )
        case .rollbackIgnored:
            (
                .plan("restored_disks"), "WorkCompletes",
                "a node whose disk was rolled back gets new replicas"
            )
        case .takesPartBeforeReady:
            (
                .plan("unsynced_restarts"), "CommittedIsDurable",
                "a replica participates after its log is durable again"
            )
        case .snapshotRemovedTooEarly:
            (
                .plan("power_cuts"), "DamageIsReal",
                "a snapshot is deleted after the log names the next one"
            )
        case .fenceNeverUp:
            (
                .plan("fencing"), "FencedServesNothing",
                "a node without a confirmed registration rejects clients"
            )
        case .failedSyncIgnored:
            (.plan("everything"), "FailedSyncEndsProcess", "a failed sync ends the process")
        case .refusedStreamGoesOn:
            (.plan("coordination_streams"), "StreamsAreWhole", "a rejected command ends its stream")
        case .brokenLinkGoesUnnoticed:
            (.plan("replaced_links"), "StreamsAreWhole", "a lost command ends its stream")
        case .readServedWithoutBarrier:
            (.plan("coordination"), "OperationsAreLinearizable", "a read waits for a barrier")
        case .fullDiskIgnored:
            (.plan("full_disks"), "FullDiskIsSurvived", "a node with a full disk takes no commands")
        case .leaderProposesItsFile:
            (.plan("changed_files"), "SettingsAreFollowed", "no configuration file changes a limit")
        case .shardsTakenFromFile:
            (
                .plan("changed_files"), "ShardsStay",
                "no configuration file changes the number of shards"
            )
        case .groupsCreatedFromFile: (.plan("growing"), "LogsMatch", "a group is created once")
        case .clientsToldOwnTime:
            (
                .plan("one_wrong_clock"), "TimeIsAgreed",
                "clients are told the time on which the nodes agree"
            )
        case .welcomedBeforeAcknowledged:
            (
                .plan("early_sessions"), "PushesBeginAtWelcome",
                "a session begins when all nodes know of it"
            )
        case .ownRepeatCalledDuplicate:
            (.plan("lost_replies"), "DuplicatesAreRepeats", "a duplicate is a retry by the client")
        case .revocationAnsweredAtOnce:
            (
                .plan("people"), "RevokedTokensAreRefused",
                "a revocation is acknowledged after all nodes know of it"
            )
        case .ownChangesForgotten:
            (
                .plan("missed_changes"), "UserStreamsAreWhole",
                "devices hear of each change that affects their user"
            )
        case .mutedChatNotified:
            (.plan("live"), "HooksGetEverything", "muted chats cause no notifications")
        case .failedEntrySkipped:
            (.plan("live"), "HooksGetEverything", "a hook's position passes only accepted entries")
        case .keyOutlivesRevocation:
            (.plan("keys"), "RevokedStaysOut", "a revoked key fails on open connections, too")
        case .ephemeralsOutliveTheirSession:
            (
                .plan("coordination"), "EphemeralsLiveWithSession",
                "ephemeral znodes are deleted with their session"
            )
        case .watchChangeOmitted:
            (.plan("coordination"), "WatchBeforeData", "every change is reported")
        case .readBeforeEarlierWrite:
            (.plan("coordination"), "SessionOrder", "requests are answered in order")
        case .wrongPasswordKicksOwner:
            (.plan("coordination"), "WrongPasswordsAreRejected", "a wrong password changes nothing")
        case .touchesOfOtherNodesIgnored:
            (
                .plan("coordination"), "SessionsEndInTime",
                "contact with any node keeps a session alive"
            )
        case .deletedAccountReceives:
            (.plan("privacy"), "PrivacyHolds", "a deleted account receives nothing")
        case .keptRowOutlivesChange:
            (.plan("cached_lists"), "ListsAreWhole", "a kept row ends when its chat changes")
        case .presenceCancelsNotification:
            (.plan("phones"), "PhonesRing", "presence only postpones a notification")
        case .ownChoiceKeepsBadge:
            (.plan("phones"), "BadgesAreTrue", "settings and blocks correct the badge")
        case .goneHookRemovesTokens:
            (
                .plan("notifications"), "NotificationsAreRight",
                "a hook that is gone removes no token"
            )
        case .otherLinksNotPinged:
            (.plan("stuck_links"), "SickNodeStepsBack", "a node that loses a link tests its others")
        case .leadershipNeverRests:
            (.plan("elections"), "ElectionsAreRare", "a group rests after each move")
        case .stallNotReported:
            (.plan("hanging_disks"), "OperatorIsTold", "problems names a disk that hangs")
        case .outboxSentInReplay:
            (
                .plan("going_back"), "SettledChangesRest",
                "settled changes are not sent again after a crash"
            )
        case .recoveryKeepsTimeline:
            (.plan("going_back"), "IdsAreGivenOnce", "a recovered group begins a timeline")
        case .electionSkipsNoNumbers:
            (.plan("volume_snapshots"), "IdsAreGivenOnce", "ids jump ahead after an election")
        case .staleCursorAccepted:
            (.plan("going_back"), "StaleCursorsAreReset", "a cursor of another timeline gets reset")
        case .chatsNotReconciled:
            (
                .plan("going_back"), "GroupsAgreeOnChats",
                "the groups reconcile their chats after a loss"
            )
        case .voidedSocketsStayOpen:
            (.plan("going_back"), "VoidTokensAreRefused", "token void closes all sockets")
        case .lossKeepsTokens:
            (.plan("declared_losses"), "LossRevivesNoToken", "a declared loss ends all tokens")
        case .endedGroupAnswersRead:
            (.plan("splits"), "EndedGroupsRefuse", "a group answers no read after its end")
        case .successorBegunTwice:
            (.plan("splits"), "IndexesAreOrdered", "a node begins a successor once")
        case .parentRemovedAtOnce:
            (.plan("splits"), "ParentsStay", "a parent stays until it is retired")
        case .successorCountsAnew:
            (.plan("splits"), "SuccessorsContinue", "a successor continues its parent's log")
        case .requestPassesParent:
            (
                .plan("split_requests"), "ParentAnswersFirst",
                "requests keep their order across a split"
            )
        case .successorStreamedEarly:
            (
                .plan("split_requests"), "PushesAreWhole",
                "a successor's stream follows the end of its parent's"
            )
        case .updatesUnderSuccessor:
            (
                .plan("split_accounts"), "CursorsMissNothing",
                "a cursor keeps a user's position across a split"
            )
        case .noteAppliedTwice:
            (.plan("split_accounts"), "UpdatesAreToldOnce", "a duplicate command is skipped")
        case .answeredBeforeNotes:
            (
                .plan("split_accounts"), "AnsweredIsInForce",
                "a call is answered when its cross-partition commands are applied"
            )
        case .tokenAcceptedBeforeList:
            (
                .plan("split_backups"), "TokensWaitForTheirList",
                "a token waits for the revocations of its user's group"
            )
        case .notesSentInHold:
            (.plan("split_backups"), "BackupsFitTogether", "a backup holds commands between groups")
        case .endedLogInKeepsPush:
            (.plan("stolen_tokens"), "EndedLogInStaysOut", "an ended log-in gets no push")
        case .refreshedLogInIsProof:
            (.plan("stolen_tokens"), "TokenIsNoProof", "a refreshed log-in is no proof")
        case .recoveryCodeWorksTwice:
            (.plan("stolen_tokens"), "CodesWorkOnce", "a recovery code works once")
        case .keyTakenWithoutClaim:
            (.plan("stolen_tokens"), "KeyHasOneAccount", "an identity or address has one account")
        case .refusalIgnored:
            (.plan("checks"), "RefusedIsNeverPublished", "a refused message is not published")
        case .checkedPostOvertakes:
            (.plan("checks"), "AcceptedIsInOrder", "checked posts keep their order")
        case .changedRepeatConflicts:
            (.plan("checks"), "NothingIsRefusedWrongly", "a changed message can be retried")
        case .changedRepeatAppended:
            (.plan("checks"), "AcceptedIsThereOnce", "a changed message is there once")
        case .olderRepliesForgotten:
            (.plan("unread"), "CountsAreExact", "an unread reply counts at any age")
        case .joinCountsAsReceipt: (.plan("phones"), "ReceiptsAreTrue", "a join gives no receipt")
        case .goneNodeLetIn:
            (.plan("removed_node_serves"), "GoneStaysOut", "a removed node is turned away")
        case .otherTimelineOverwritten:
            (
                .plan("going_back"), "BackupsKeepTheirHistory",
                "a backup replaces none of another timeline"
            )
        case .coordinationCountsNodes:
            (.plan("zones"), "GreenSurvives", "the coordination group survives a zone if it can")
        case .crowdingNotMended:
            (.plan("zones"), "PlacementMends", "co-located voters are moved apart")
        case .stalledMoveStays:
            (.plan("stuck_moves"), "ChangesEnd", "a move that receives nothing goes back")
        case .orphanRemovedUnasked:
            (
                .plan("last_copies"), "LastCopyStays",
                "a former replica's files stay until they are released"
            )
        case .keptRunNotServed:
            (.plan("last_copies"), "LastCopyReturns", "a kept file is served to the leader")
        case .probeAwaitsAbsentVoter:
            (.plan("last_copies"), "LostFileCostsItself", "the probe asks only voters that answer")
        case .callSkipsClusterID:
            (.plan("other_lives"), "LivesStayApart", "a call compares the cluster ids")
        case .oneWordLeavesLog:
            (
                .plan("rolled_back_majority"), "MajorityKeepsLogs",
                "a log stays until its groups have a majority without it"
            )
        case .seedsCountOnce:
            (.plan("addresses"), "NodesJoinOrEnd", "a node that is cut off calls its seeds")
        case .claimDuringBootstrap:
            (
                .plan("four_empty_founders"), "LivesStayApart",
                "a new cluster never gets the id of the older one"
            )
        case .listTimeoutFixed:
            (
                .plan("long_round_trips"), "MajorityServes",
                "a list of chats allows for the round trips"
            )
        case .gatheringTimeoutFixed:
            (.plan("long_round_trips"), "OperatorIsTold", "a slow node is not silent")
        case .transitIsClockOffset:
            (.plan("very_long_round_trips"), "OperatorIsTold", "a slow link is no wrong clock")
        case .subtreeSizeIgnoresWrites:
            (.plan("coordination"), Self.invariant, "the size of a subtree is that of its znodes")
        case .settledChatStaysPending:
            (
                .plan("everything"), Self.invariant,
                "the outbox lists only chats with pending changes"
            )
        case .leaverStaysListed:
            (.plan("everything"), Self.invariant, "a user lists only chats as a member")
        case .textTraps: (.plan("checks"), Self.invariant, "no command traps when it is applied")
        case .onlyReplicasReport:
            (
                .plan("wiped_group"), "OperatorIsTold",
                "a voter without a replica reports that its group has no leader"
            )
        }
    }
}
