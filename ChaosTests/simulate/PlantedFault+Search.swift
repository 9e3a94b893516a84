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
        /// No run reaches the narrow timing or sees the effect, so a Swift test plants the fault.
        case swiftTest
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
        case .blocksCutAsInputs: (.history, "same name, same bytes, however the run was merged")
        case .runNamedBeforeSync: (.history, "a run with its name is complete")
        case .runRemovedDuringRead: (.history, "a reading outlasts a merge")
        case .holeTakenForEmpty: (.history, "a missing run is not an empty one")
        case .otherLineageAccepted: (.history, "runs of another history are never read")
        case .fetchedRunsDiscarded: (.history, "a newer snapshot keeps what was fetched")
        case .mergedRunFetchedWhole: (.history, "a replica fetches only what it lacks")
        case .lentRunRemoved: (.history, "a run stays while a replica fetches it")
        case .silentSourceAskedAgain: (.history, "a silent replica delays a fetch only once")
        case .logCutUnderTransfer:
            (.plan("catching_up"), "a snapshot that has begun to travel is the last one needed")
        case .repeatAppendedAgain: (.plan("leader_kills"), "a repeated message is stored once")
        case .backupLacksNewestRun: (.plan("going_back"), "a backup has all runs")
        case .sealedIDsForgotten:
            (.plan("history"), "the leader looks for a repeated id among sealed entries")
        case .aheadIgnored:
            (.plan("history"), "a lookup reaches back to entries that are older than their ids")
        case .leaverForgotten:
            (.plan("history"), "a member who returns cannot send an old message again")
        case .changeMadeAgain: (.plan("everything"), "a membership change takes effect once")
        case .joinNotListed: (.plan("everything"), "a chat list has all chats of its user")
        case .mentionOfAllUncounted: (.plan("live"), "mentions are counted exactly")
        case .anybodyEdits: (.plan("conversations"), "only its author edits a message")
        case .sealedAmendmentsIgnored:
            (.plan("conversations"), "the leader looks up the sealed amendments of a message")
        case .pagesSkipSealedAmendments:
            (.plan("conversations"), "a page shows messages with all their amendments")
        case .attachmentUseForgotten:
            (.plan("conversations"), "an attachment stays while a message has it")
        case .partOffsetIgnored:
            (.plan("conversations"), "a download has the bytes that were asked for")
        case .copyNotReadBack:
            (.plan("buckets"), "a part turns cold only after its object was read back")
        case .coldPartRemovedEarly:
            (.plan("buckets"), "a part stays while the durable snapshot needs it")
        case .bucketOwnerIgnored: (.plan("buckets"), "only its owner changes a prefix")
        case .objectDeletedOnce: (.plan("buckets"), "a late write leaves no object behind")
        case .coldBytesUnchecked: (.plan("buckets"), "wrong bytes from the bucket are never served")
        case .bucketFailureStopsUploads:
            (.plan("buckets"), "sends and uploads do not need the bucket")
        case .purgeTakesNeighbour: (.plan("conversations"), "a purge takes only deleted texts")
        case .partialPurgeHidesFullOne:
            (.swiftTest, "a run is spared only if every purge that it has missed spares it")
        case .expiryJudgedByLogTime: (.plan("expiry"), "no expired text is served")
        case .editOutlivesMessage: (.plan("expiry"), "an edit expires with its message")
        case .purgeTrustsOneClock: (.plan("expiry"), "no text is destroyed early")
        case .expiredFileForgotten: (.plan("expiry"), "an expired file stays gone")
        case .deletedReplyCounts: (.plan("expiry"), "a thread's count equals its replies")
        case .staleCommitAccepted: (.plan("expiry"), "each epoch has one commit")
        case .keyPackageGivenTwice: (.plan("expiry"), "a one-time key package is given once")
        case .oldEpochAccepted: (.plan("expiry"), "a ciphertext is stored only in its epoch")
        case .proposalIsMessage: (.plan("expiry"), "a proposal never expires")
        case .welcomeLosesFiles: (.plan("expiry"), "a welcome keeps its commit's attachments")
        case .junkDisplacesWelcomes: (.plan("expiry"), "one member displaces no welcome of another")
        case .removedDeviceUntold: (.plan("expiry"), "sealed chats hear of a removed device")
        case .endedKeyPackageGiven: (.plan("expiry"), "no key package is given after its end")
        case .deletedChatKeepsMember: (.plan("deleted_chats"), "no member reads a deleted chat")
        case .deletedChatKeepsFiles: (.plan("deleted_chats"), "a deleted chat's files end")
        case .hookGetsDeletedChat: (.plan("deleted_chats"), "no hook gets a deleted chat's texts")
        case .deletedChatKeepsRecord: (.plan("deleted_chats"), "a deleted chat has no title")
        case .purgeSkipsDeletedChat: (.plan("deleted_chats"), "a purge covers deleted chats")
        case .deletedChatKeepsIndex: (.plan("deleted_chats"), "a purge empties such a chat's index")
        case .accountsMissPurge: (.plan("deleted_chats"), "membership groups hear of that purge")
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
        case .noWayAround:
            (
                .plan("broken_link"),
                "two nodes that cannot reach each other connect through a third one"
            )
        case .dialNeverEnds: (.plan("torn_network"), "a dial without an answer ends after a second")
        case .secondProcessAdmitted:
            (.plan("copied_folders"), "a node's first process keeps its place while it lives")
        case .removalAnsweredBeforeShard:
            (.plan("everything"), "a removal is acknowledged after the chat's group has applied it")
        case .outboxRecordDroppedOnLeaderChange:
            (.plan("everything"), "a new leader delivers the outbox")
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
        case .installationGoesUntold:
            (.plan("coordination"), "installing a snapshot closes connections with watches")
        case .leaderProposesItsFile:
            (.plan("changed_files"), "no configuration file changes a limit")
        case .shardsTakenFromFile:
            (.plan("changed_files"), "no configuration file changes the number of shards")
        case .groupsCreatedFromFile: (.plan("growing"), "a group is created once")
        case .strayReplicasWait:
            (
                .plan("long_absences"),
                "a node finds the leader of a group that has moved, and gives up its replica"
            )
        case .fewCoordinationLearners:
            (.plan("thirty_nodes"), "every node gets a replica of the coordination tree")
        case .clientsToldOwnTime:
            (.plan("one_wrong_clock"), "clients are told the time on which the nodes agree")
        case .welcomedBeforeAcknowledged:
            (.plan("slow_streams"), "a session begins when all nodes know of it")
        case .entryBeforeGap: (.plan("tiny_limits"), "a gap comes before later entries of its chat")
        case .missingGroupForgotten:
            (.plan("lost_quorum"), "chats that a list leaves out follow when their group is back")
        case .ownRepeatCalledDuplicate:
            (.plan("leader_kills"), "a duplicate is a repeat by the client")
        case .revocationAnsweredAtOnce:
            (.plan("people"), "a revocation is acknowledged after all nodes know of it")
        case .revocationsReadTooLate:
            (.plan("split_backups"), "a node knows the revoked tokens before it serves clients")
        case .ownChangesForgotten:
            (.plan("slow_streams"), "devices hear of each change that concerns their user")
        case .secondProcessRemembered:
            (.plan("copied_folders"), "a second process does not make the first look restored")
        case .hookMovesBeforeAnswer:
            (.plan("live"), "a hook's position moves after the hook has accepted")
        case .resumedWithoutPushes:
            (.plan("resumed_sessions"), "a resumed session gets the pushes that it has missed")
        case .mutedChatNotified: (.plan("live"), "muted chats cause no notifications")
        case .keyOutlivesRevocation: (.plan("keys"), "a revoked key fails on open connections, too")
        case .inviteAllowsOneMore: (.plan("groups"), "an invite works only as often as it allows")
        case .banOnlyRemoves: (.plan("groups"), "a banned user cannot use invites")
        case .ephemeralsOutliveTheirSession:
            (.plan("coordination"), "ephemeral znodes are deleted with their session")
        case .multiAppliesHalf: (.plan("coordination"), "a multi applies all operations or none")
        case .sequenceNumberRepeats:
            (.plan("coordination"), "a parent gives each sequence number once")
        case .versionNotChecked: (.plan("coordination"), "a write needs the version that it names")
        case .movedOwnerMayWrite: (.plan("coordination"), "only the session's current owner writes")
        case .expiryOfAReattachedSession:
            (.plan("coordination"), "a session that was attached again does not expire")
        case .deletedParentAccepted: (.plan("coordination"), "a znode has a parent")
        case .watchChangeOmitted: (.plan("coordination"), "every change is reported")
        case .permissionNotChecked: (.plan("coordination"), "an ACL is enforced")
        case .fullTreeGrows: (.plan("coordination"), "the tree has a limit")
        case .watchAfterReply:
            (.plan("coordination"), "a watch event precedes replies that show its change")
        case .sessionExpiredWithoutProof:
            (.plan("coordination"), "only a confirmed leader expires sessions")
        case .readBeforeEarlierWrite: (.plan("coordination"), "requests are answered in order")
        case .wrongPasswordKicksOwner: (.plan("coordination"), "a wrong password changes nothing")
        case .touchesOfOtherNodesIgnored:
            (.plan("coordination"), "contact with any node keeps a session alive")
        case .oneShotWatchFiresTwice: (.plan("coordination"), "a one-shot watch fires once")
        case .newLeaderGivesNoTimeout:
            (.plan("coordination"), "a new leader gives every session a full timeout")
        case .requestShowsPresence: (.plan("privacy"), "a request shows no presence")
        case .presenceChoiceIgnored: (.plan("privacy"), "a user chooses who sees her presence")
        case .reachChoiceIgnored: (.plan("privacy"), "a user chooses who reaches her")
        case .declinedSenderAsksAgain: (.plan("privacy"), "a declined sender waits for a day")
        case .blockedGetsReceipts: (.plan("privacy"), "a blocked user gets no receipt")
        case .blockedGetsSignals: (.plan("privacy"), "typing and signals stop at a block")
        case .blockedSeesStatus: (.plan("privacy"), "a blocked user sees no status")
        case .blockedMentionCounts:
            (.plan("unread"), "a blocked user mentions nobody who blocked him")
        case .blockedSenderRings: (.plan("privacy"), "a blocked user causes no notification")
        case .inviteOutlivesStanding:
            (.plan("privacy"), "an invite ends with its creator's standing")
        case .disabledHeirChosen: (.plan("privacy"), "an heir can log in")
        case .deletedAccountReceives: (.plan("privacy"), "a deleted account receives nothing")
        case .editPushedToNewcomer:
            (.plan("privacy"), "an edit is pushed only to readers of its message")
        case .editShownToNewcomer:
            (.plan("privacy"), "an edit is shown only to readers of its message")
        case .replacedEditShown: (.plan("privacy"), "a replaced edit has the present text")
        case .listShowsStoredEntry: (.plan("privacy"), "a list shows the present state")
        case .keptRowOutlivesChange: (.plan("privacy"), "a kept row ends when its chat changes")
        case .clearedMessageFound: (.plan("privacy"), "what a user cleared is not found")
        case .deletedMentionCounts: (.plan("privacy"), "a deleted message is no mention")
        case .notificationOfStoredText: (.plan("privacy"), "a notification has the present text")
        case .waitingPushKeepsText: (.plan("privacy"), "a late push has the present state")
        case .reportKeepsFirstText:
            (.plan("privacy"), "a report keeps the text that its author saw")
        case .everyReportRecovers:
            (.plan("privacy"), "only the report of a request has texts that are gone")
        case .exportShowsStoredText: (.plan("privacy"), "an export has the present state")
        case .refusedCallClaimsFile: (.plan("privacy"), "a refused call claims no file")
        case .deletedPictureShown: (.plan("privacy"), "a deleted account shows no picture")
        case .removedFileShown: (.plan("privacy"), "a download follows the present state")
        case .tokenKeepsTwoOwners: (.plan("notifications"), "a push token has one owner")
        case .tokenOutlivesLogIn: (.plan("notifications"), "a push token ends with its log-in")
        case .idleSocketCountsAsPresent:
            (.swiftTest, "an answered ping is no sign of a person")
        case .presenceCancelsNotification:
            (.plan("phones"), "presence only postpones a notification")
        case .muteStopsSilentEvent: (.plan("phones"), "a muted chat still corrects the badge")
        case .deletionKeepsBadge: (.plan("phones"), "a deletion corrects the badge")
        case .ownChoiceKeepsBadge: (.plan("phones"), "settings and blocks correct the badge")
        case .unrungChatStaysInBadge: (.plan("phones"), "reading a counted chat corrects the badge")
        case .failedNotificationDropped:
            (.plan("notifications"), "a failed notification is tried again")
        case .positionMovesBeforeNotifying:
            (.plan("notifications"), "a chat's position moves after its notifications")
        case .goneHookRemovesTokens:
            (.plan("notifications"), "a hook that is gone removes no token")
        case .failureSilencesDevice:
            (.plan("notifications"), "a failure delays only its notification")
        case .requestRingsAfterJoin: (.plan("notifications"), "a stranger's group rings once")
        case .friendRequestRingsAgain:
            (.plan("notifications"), "a stranger's friend requests ring once a day")
        case .stuckLinkKept: (.plan("stuck_links"), "a link that carries nothing is replaced")
        case .greetingWithoutPing:
            (.plan("stuck_links"), "a link opens only after a large frame has passed")
        case .otherLinksNotPinged:
            (.plan("stuck_links"), "a node that loses a link tests its others")
        case .detourLeftUntested:
            (.plan("stuck_links"), "a detour stays until the direct way works")
        case .stalledNodeKeepsLeading:
            (.plan("hanging_disks"), "a node whose disk hangs gives its groups away")
        case .leadershipNeverRests: (.plan("elections"), "a group rests after each move")
        case .stalledNodeTakesLeadership:
            (.plan("hanging_disks"), "a node whose disk hangs takes no leadership")
        case .readingWaitsForStalledDisk:
            (.plan("hanging_disks"), "another replica serves what a hanging disk cannot")
        case .refusedSealsNotReported:
            (.plan("hanging_disks"), "a node that refuses writes reports a full disk")
        case .inodesIgnored: (.plan("full_disks"), "inodes count as space")
        case .stallNotReported: (.plan("hanging_disks"), "problems names a disk that hangs")
        case .bridgeMayStop:
            (.plan("broken_link"), "the only bridge between two nodes must not stop")
        case .outboxSentInReplay:
            (.plan("going_back"), "settled changes are not sent again after a crash")
        case .recoveryKeepsTimeline: (.plan("going_back"), "a recovered group begins a timeline")
        case .staleCursorAccepted: (.plan("going_back"), "a cursor of another timeline gets reset")
        case .streamOutlivesRecovery: (.plan("going_back"), "no session lasts through a recovery")
        case .chatsNotReconciled:
            (.plan("going_back"), "the groups compare their chats after a loss")
        case .voidedSocketsStayOpen: (.plan("going_back"), "token void closes all sockets")
        case .endedGroupAnswersRead: (.plan("splits"), "a group answers no read after its end")
        case .successorBootstrappedEmpty: (.plan("splits"), "nobody bootstraps a successor")
        case .successorBegunTwice: (.plan("splits"), "a node begins a successor once")
        case .parentRemovedAtOnce: (.plan("splits"), "a parent stays until it is retired")
        case .successorCountsAnew: (.plan("splits"), "a successor continues its parent's log")
        case .requestPassesParent:
            (.plan("split_requests"), "requests keep their order across a split")
        case .successorStreamedEarly:
            (.plan("split_requests"), "a successor's stream follows the end of its parent's")
        case .sharedRunRemovedEarly: (.plan("splits"), "a shared run stays for all its readers")
        case .trimDropsAmendments: (.plan("splits"), "a trim keeps the amendments of its chats")
        case .hookPositionsLeftBehind: (.plan("splits"), "positions of hooks go with their chats")
        case .updatesUnderSuccessor:
            (.plan("split_accounts"), "a cursor keeps a user's position across a split")
        case .noteAppliedTwice: (.plan("split_accounts"), "a repeated note is skipped")
        case .answeredBeforeNotes:
            (.plan("split_accounts"), "a call is answered when its notes are applied")
        case .tokenAcceptedBeforeList:
            (.plan("split_backups"), "a token waits for the revocations of its user's group")
        case .notesSentInHold: (.plan("split_backups"), "no note travels in a backup's hold")
        case .ownDeviceKeepsLogIns:
            (.plan("stolen_tokens"), "a new password ends the other log-ins of its device")
        case .endedLogInKeepsPush: (.plan("stolen_tokens"), "an ended log-in gets no push")
        case .endedLogInKeepsSocket: (.plan("stolen_tokens"), "an ended log-in gets no frame")
        case .refreshedLogInIsProof: (.plan("stolen_tokens"), "a refreshed log-in is no proof")
        case .addressFollowsWithoutProof:
            (.plan("stolen_tokens"), "codes go only to an address that had proof")
        case .stepWorksTwice: (.plan("stolen_tokens"), "a step of the second factor works once")
        case .recoveryCodeWorksTwice: (.plan("stolen_tokens"), "a recovery code works once")
        case .idTokenWorksTwice: (.plan("stolen_tokens"), "an ID token opens one log-in")
        case .endedCodeReturns: (.plan("stolen_tokens"), "an ended code stays ended")
        case .keyTakenWithoutClaim:
            (.plan("stolen_tokens"), "an identity or address has one account")
        case .claimNeverDropped: (.plan("stolen_tokens"), "a refused command drops its claim")
        case .refusalIgnored: (.plan("checks"), "a refused message is not published")
        case .changeIgnored: (.plan("checks"), "a changed message is published as changed")
        case .editUnchecked: (.plan("checks"), "an edit is checked like a message")
        case .failurePublishes: (.plan("checks"), "under wait, a failed check publishes nothing")
        case .onFailureIgnored: (.plan("checks"), "under accept, a failed check publishes")
        case .checkedPostOvertakes: (.plan("checks"), "checked posts keep their order")
        case .changedRepeatConflicts: (.plan("checks"), "a changed message can be repeated")
        case .changedRepeatAppended: (.plan("checks"), "a changed message is there once")
        case .deletedMessageIsUnread: (.plan("unread"), "a deleted message is not unread")
        case .deletionSparesOlder: (.plan("unread"), "a deletion also lowers an older count")
        case .olderRepliesForgotten: (.plan("unread"), "an unread reply counts at any age")
        case .keptListOutlivesBlock: (.plan("unread"), "a kept list follows blocks")
        case .totalsOutliveExpiry: (.plan("unread"), "totals are the sum of the rows")
        case .repeatedMarkSkipsThreads: (.plan("unread"), "a plain mark at the head leaves nothing")
        case .mainMarkReadsThreads: (.plan("unread"), "a mark moves only its own column")
        case .importReadsUnread: (.plan("unread"), "an import passes nothing unread")
        case .joinCountsAsReceipt: (.plan("phones"), "a join gives no receipt")
        case .messageLeavesChatArchived: (.plan("phones"), "a message ends the archiving")
        case .firstMessageMentionsDoNotFollow: (.plan("phones"), "a named member follows")
        case .strangeReplyIsPreview: (.plan("unread"), "a preview concerns its reader")
        case .strangeReplyRings: (.plan("unread"), "only an unread message rings")
        case .passedReplyIsSilent: (.plan("unread"), "a reply rings until its thread is read")
        case .goneNodeLetIn: (.plan("joins_and_removals"), "a removed node is turned away")
        case .otherTimelineOverwritten:
            (.plan("going_back"), "a backup replaces none of another timeline")
        case .coordinationCountsNodes:
            (.plan("zones"), "the coordination group survives a zone if it can")
        case .crowdingNotMended: (.plan("zones"), "voters leave a crowded zone or host")
        case .repairWaitsForMove: (.plan("stuck_moves"), "a repair waits only for other repairs")
        case .stalledMoveStays: (.plan("stuck_moves"), "a move that receives nothing goes back")
        case .orphanRemovedUnasked:
            (.plan("last_copies"), "a former replica's files stay until they are released")
        case .releasedUnread:
            (.plan("last_copies"), "a leader reads its copy before it releases another")
        case .keptRunNotServed: (.plan("last_copies"), "a kept run is served to the leader")
        case .unconfirmedLastCopyRemoved:
            (.plan("last_copies"), "a new replica adopts its node's last copies")
        case .goneWithLastCopy: (.plan("last_copies"), "a removal waits for last copies")
        case .snapshotAwaitsLostFile: (.plan("last_copies"), "a snapshot does without lost files")
        case .damagedSourceNotTold: (.plan("last_copies"), "the source of a damaged run is told")
        case .probeAwaitsAbsentVoter:
            (.plan("last_copies"), "the probe asks only voters that answer")
        case .callSkipsClusterID: (.plan("other_lives"), "a call compares the cluster ids")
        case .oneWordLeavesLog:
            (
                .plan("rolled_back_majority"),
                "a log stays until its groups have a majority without it"
            )
        case .seedsCountOnce: (.plan("addresses"), "a node that is cut off calls its seeds")
        case .onlyLoneFounderGivesWay:
            (.plan("empty_founders"), "a new cluster gives way to the one that had its nodes")
        case .emptiedSeedsEndNode:
            (.plan("empty_founders"), "a node keeps running when its seeds have lost their disks")
        case .claimDuringBootstrap:
            (.plan("empty_founders"), "a new cluster never gets the id of the older one")
        case .readyWithoutReplicas:
            (.plan("new_machines"), "a node passes the probe only with its replicas")
        case .slownessIgnored: (.plan("slow_machines"), "a slow cluster serves")
        case .electionIgnoresDelays:
            (.plan("slow_machines"), "an election allows for the measured delays")
        case .rivalsNeverYield:
            (.plan("slow_machines"), "a voter leaves its candidate the time to win")
        case .quorumTimeoutFixed: (.plan("slow_machines"), "check-quorum allows for the round trip")
        case .slowDiskSilencesLeader:
            (.plan("slow_machines"), "a leader makes way only for faster disks")
        case .lateLeaderStays:
            (.plan("slow_machines"), "a leader whose messages are late steps down")
        case .deposedLeaderCampaignsFirst:
            (.swiftTest, "a leader that has stepped down campaigns last")
        case .staleReportsDeposeLeader:
            (.swiftTest, "the winner of a slow election awaits new reports")
        case .transferTimeoutFixed:
            (.plan("slow_machines"), "a transfer allows for the measured delays")
        case .catchUpLimitFixed:
            (.swiftTest, "a learner need not be faster than the voters")
        case .greetingTimeoutFixed: (.plan("slow_machines"), "a greeting allows for a slow link")
        case .renewalsNeverOverlap:
            (.plan("slow_machines"), "a slow request does not fence its node")
        case .lateReadConfirmsSession:
            (.swiftTest, "a session that may be expiring is attached again")
        case .slowNodeKeepsLeading: (.plan("slow_machines"), "a slow node gives its groups away")
        case .slowNodeTakesLeadership: (.plan("slow_machines"), "a slow node gets no group back")
        case .slowVoterCounts: (.plan("slow_machines"), "status counts only voters that can elect")
        case .slownessNotReported: (.plan("slow_machines"), "a problem names a slow node")
        case .distanceIsSlowness: (.plan("three_regions"), "a distant zone is not slow")
        case .idleDiskStaysSlow: (.plan("slow_machines"), "an idle disk is measured again")
        case .slowPairKeepsCoordination:
            (.plan("slow_machines"), "g0 leaves both ends of a slow link")
        case .deposedLeaderReturnsSoon:
            (.plan("slow_machines"), "a node that is often deposed seldom leads")
        case .peaksAreForgotten:
            (.plan("slow_machines"), "time-outs allow for the recent round trips")
        case .listTimeoutFixed:
            (.plan("slow_machines"), "a list of chats allows for the round trips")
        case .gatheringTimeoutFixed: (.plan("slow_machines"), "a slow node is not silent")
        case .slowGroupToldToRecover:
            (.plan("slow_machines"), "no advice discards the data of a slow group")
        case .slownessIsForgotten:
            (.plan("slow_machines"), "a node that is slow in spells leads nothing")
        case .spellsNotReported:
            (.plan("slow_machines"), "a problem names a node that is slow in spells")
        case .transitIsClockOffset: (.plan("slow_machines"), "a slow link is no wrong clock")
        case .lateRenewalCounts:
            (.swiftTest, "a renewal counts only if it is answered in time")
        case .callDeadlineFixed:
            (.swiftTest, "each round trip of a call has its own deadline")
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
