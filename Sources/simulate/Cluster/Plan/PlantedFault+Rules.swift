import Settings

#if PLANTED_FAULTS
    import ClusterNode
    import Coordination
    import CoordinationService
    import LogStorage
    import Messages
    import Raft
    import Replication

    /// The rule that a module's planted fault breaks, and the plan that finds it.
    protocol DescribedFault: CaseIterable, RawRepresentable<String> {
        /// The rule that the fault breaks, as text.
        var rule: String { get }
        /// The plan under which the fault shows.
        var plan: String { get }
    }

    extension PlantedRaftFault {
        var rule: String {
            switch self {
            case .voteNotPersisted: "a vote is durable before it is sent"
            case .acknowledgementBeforeSync: "entries are durable before they are acknowledged"
            case .oldTermCommittedByCounting: "a leader counts only entries of its own term"
            case .matchingPrefixTruncated: "only a conflict truncates the log"
            case .preVoteCountedAsVote: "a pre-vote is not a vote"
            case .candidateAsksBeforePersist:
                "a candidate's vote and log are durable before it requests votes"
            case .commitBeyondVerifiedMatch: "a follower commits only verified entries"
            case .learnerCounted: "learners do not count toward a quorum"
            case .jointNeedsOnlyNewMajority: "a joint configuration needs the outgoing majority"
            case .jointNeedsOnlyOldMajority: "a joint configuration needs the incoming majority"
            case .configurationInForceWhenCommittedOnly: "a configuration applies when appended"
            case .truncatedConfigurationKept: "a truncated configuration no longer applies"
            case .secondChangeAllowed: "only one configuration change runs at a time"
            case .changeBeforeOwnTermCommits:
                "no change before an entry of the leader's term commits"
            case .snapshotWithoutConfiguration: "a snapshot contains its configuration"
            case .wipedDiskVotesAsOld: "a replica with a wiped disk is a new voter"
            case .leaseFromAnswerTime: "a lease begins when its heartbeat round was sent"
            case .leaseKeptDuringTransfer: "a leader ends its lease before a leadership transfer"
            case .anyVotePassesThePromise: "a voter keeps its vote lease for the current leader"
            case .readBeforeOwnTermCommits: "no read before an entry of the leader's term commits"
            }
        }
    }

    extension PlantedStorageFault {
        var rule: String {
            switch self {
            case .tornTailTakenForDamage: "recovery cuts a torn last batch"
            case .damageTakenForTornTail: "recovery never cuts damaged acknowledged data"
            case .oldReplicaIdKeptAfterDamage: "a damaged replica returns as a new voter"
            case .recreatedGroupSeesOldRecords: "a new replica ignores records of the previous one"
            case .chainNotChecked: "each batch follows the previous one"
            case .checksumNotSeeded: "checksums include segment and offset"
            case .segmentNameBeforeSync: "a segment gets its name after its content is durable"
            case .termForgottenInSalvage: "recovery keeps terms found after the damage"
            }
        }
    }

    extension PlantedHistoryFault {
        var rule: String {
            switch self {
            case .inputsRemovedTooEarly: "the inputs of a merge stay until its output has its name"
            case .blocksCutAsInputs: "same name, same bytes, however the run was merged"
            case .runNamedBeforeSync: "a run with its name is complete"
            case .runRemovedDuringRead: "a reading outlasts a merge"
            case .holeTakenForEmpty: "a missing run is not an empty one"
            case .otherLineageAccepted: "runs of another history are never read"
            }
        }
    }

    extension PlantedMessageFault: DescribedFault {
        var rule: String {
            switch self {
            case .sealedIDsForgotten: "the leader looks for a repeated id among sealed entries"
            case .aheadIgnored: "a lookup reaches back to entries that are older than their ids"
            case .leaverForgotten: "a member who returns cannot send an old message again"
            case .changeMadeAgain: "a membership change takes effect once"
            case .joinNotListed: "a chat list has all chats of its user"
            case .mentionOfAllUncounted: "mentions are counted exactly"
            case .anybodyEdits: "only its author edits a message"
            case .sealedAmendmentsIgnored: "the leader looks up the sealed amendments of a message"
            case .pagesSkipSealedAmendments: "a page shows messages with all their amendments"
            case .attachmentUseForgotten: "an attachment stays while a message has it"
            case .partOffsetIgnored: "a download has the bytes that were asked for"
            case .purgeTakesNeighbour: "a purge takes only deleted texts"
            }
        }

        var plan: String {
            switch self {
            case .sealedIDsForgotten, .aheadIgnored, .leaverForgotten: "history"
            case .changeMadeAgain, .joinNotListed: "everything"
            case .mentionOfAllUncounted: "live"
            case .anybodyEdits, .sealedAmendmentsIgnored, .pagesSkipSealedAmendments,
                .attachmentUseForgotten, .partOffsetIgnored, .purgeTakesNeighbour:
                "conversations"
            }
        }
    }

    extension PlantedReplicationFault: DescribedFault {
        var rule: String {
            switch self {
            case .appliedTwiceAfterRestart: "each entry is applied once"
            case .readAnsweredWithoutRound: "only a confirmed leader answers reads"
            case .entriesTakenDuringInstallation:
                "a replica appends nothing while it installs a snapshot"
            case .commandPassesSeal: "no command is proposed while a seal is in flight"
            case .snapshotBeforeRun: "a snapshot counts only seals whose runs are durable"
            case .installedWithoutRuns: "a received snapshot is installed only with its runs"
            case .installedWithoutParts:
                "a received snapshot is installed only with its attachments"
            case .limitsTakenFromFile: "limits come from the log"
            case .termUsedTwice: "voters that may be restored from backups use no term twice"
            case .logTimeNeverSetBack: "log time is not far ahead of the voters' clocks"
            }
        }

        var plan: String {
            switch self {
            case .appliedTwiceAfterRestart, .readAnsweredWithoutRound, .limitsTakenFromFile:
                "everything"
            case .entriesTakenDuringInstallation: "tiny_limits"
            case .commandPassesSeal, .snapshotBeforeRun, .installedWithoutRuns:
                "history"
            case .installedWithoutParts: "conversations"
            case .logTimeNeverSetBack: "clocks_ahead"
            case .termUsedTwice: "copied_folders"
            }
        }
    }

    extension PlantedRoutingFault: DescribedFault {
        var rule: String {
            switch self {
            case .harmfulRequestSentAgain:
                "a request that must not run twice is not repeated after an unknown outcome"
            }
        }

        var plan: String { "late_copies" }
    }

    extension PlantedPeeringFault: DescribedFault {
        var rule: String {
            switch self {
            case .noWayAround: "two nodes that cannot reach each other connect through a third one"
            case .secondProcessAdmitted: "a node's first process keeps its place while it lives"
            case .dialNeverEnds: "a dial without an answer ends after a second"
            }
        }

        var plan: String {
            switch self {
            case .noWayAround: "broken_link"
            case .dialNeverEnds: "torn_network"
            case .secondProcessAdmitted: "copied_folders"
            }
        }
    }

    extension PlantedNodeFault: DescribedFault {
        var rule: String {
            switch self {
            case .removalAnsweredBeforeShard:
                "a removal is acknowledged after the chat's group has applied it"
            case .outboxRecordDroppedOnLeaderChange: "a new leader delivers the outbox"
            case .leftoversRemovedTooEarly:
                "unused snapshots are deleted after the log is durable again"
            case .requestNumbersStartOver: "request numbers differ between incarnations"
            case .rollbackIgnored: "a node whose disk was rolled back gets new replicas"
            case .takesPartBeforeReady: "a replica participates after its log is durable again"
            case .snapshotRemovedTooEarly:
                "a snapshot is deleted after the log names the next one"
            case .failedSyncIgnored: "a failed sync ends the process"
            case .fenceNeverUp: "a node without a confirmed registration rejects clients"
            case .refusedStreamGoesOn: "a rejected command ends its stream"
            case .brokenLinkGoesUnnoticed: "a lost command ends its stream"
            case .readServedWithoutBarrier: "a read waits for a barrier"
            case .fullDiskIgnored: "a node with a full disk takes no commands"
            case .installationGoesUntold:
                "installing a snapshot closes connections with watches"
            case .leaderProposesItsFile: "no configuration file changes a limit"
            case .shardsTakenFromFile: "no configuration file changes the number of shards"
            case .groupsCreatedFromFile: "a group is created once"
            case .strayReplicasWait:
                "a node finds the leader of a group that has moved, and gives up its replica"
            case .fewCoordinationLearners: "every node gets a replica of the coordination tree"
            case .clientsToldOwnTime: "clients are told the time on which the nodes agree"
            case .welcomedBeforeAcknowledged: "a session begins when all nodes know of it"
            case .entryBeforeGap: "a gap comes before later entries of its chat"
            case .missingGroupForgotten:
                "chats that a list leaves out follow when their group is back"
            case .ownRepeatCalledDuplicate: "a duplicate is a repeat by the client"
            case .revocationAnsweredAtOnce:
                "a revocation is acknowledged after all nodes know of it"
            case .revocationsReadTooLate:
                "a node knows the revoked tokens before it serves clients"
            case .secondProcessRemembered: "a second process does not make the first look restored"
            case .hookMovesBeforeAnswer: "a hook's position moves after the hook has accepted"
            case .resumedWithoutPushes: "a resumed session gets the pushes that it has missed"
            case .mutedChatNotified: "muted chats cause no notifications"
            case .ownChangesForgotten: "devices hear of each change that concerns their user"
            }
        }

        var plan: String {
            switch self {
            case .leftoversRemovedTooEarly, .takesPartBeforeReady: "second_crashes"
            case .snapshotRemovedTooEarly: "power_cuts"
            case .rollbackIgnored: "restored_disks"
            case .secondProcessRemembered: "copied_folders"
            case .hookMovesBeforeAnswer, .mutedChatNotified: "live"
            case .resumedWithoutPushes: "slow_streams"
            case .requestNumbersStartOver: "earlier_lives"
            case .removalAnsweredBeforeShard, .outboxRecordDroppedOnLeaderChange,
                .failedSyncIgnored:
                "everything"
            case .welcomedBeforeAcknowledged, .ownChangesForgotten: "slow_streams"
            case .missingGroupForgotten: "lost_quorum"
            case .ownRepeatCalledDuplicate: "leader_kills"
            case .entryBeforeGap: "tiny_limits"
            case .readServedWithoutBarrier, .installationGoesUntold: "coordination"
            case .fullDiskIgnored: "full_disks"
            case .fenceNeverUp: "fencing"
            case .refusedStreamGoesOn, .brokenLinkGoesUnnoticed: "coordination_streams"
            case .leaderProposesItsFile, .shardsTakenFromFile: "changed_files"
            case .groupsCreatedFromFile: "growing"
            case .strayReplicasWait: "long_absences"
            case .fewCoordinationLearners: "thirty_nodes"
            case .clientsToldOwnTime: "one_wrong_clock"
            case .revocationAnsweredAtOnce, .revocationsReadTooLate: "people"
            }
        }
    }

    extension PlantedCoordinationFault: DescribedFault {
        var rule: String {
            switch self {
            case .ephemeralsOutliveTheirSession:
                "ephemeral znodes are deleted with their session"
            case .multiAppliesHalf: "a multi applies all operations or none"
            case .sequenceNumberRepeats: "a parent gives each sequence number once"
            case .versionNotChecked: "a write needs the version that it names"
            case .movedOwnerMayWrite: "only the session's current owner writes"
            case .expiryOfAReattachedSession: "a session that was attached again does not expire"
            case .deletedParentAccepted: "a znode has a parent"
            case .watchChangeOmitted: "every change is reported"
            case .permissionNotChecked: "an ACL is enforced"
            case .fullTreeGrows: "the tree has a limit"
            }
        }

        var plan: String { "coordination" }
    }

    extension PlantedServiceFault: DescribedFault {
        var rule: String {
            switch self {
            case .watchAfterReply: "a watch event precedes replies that show its change"
            case .sessionExpiredWithoutProof: "only a confirmed leader expires sessions"
            case .readBeforeEarlierWrite: "requests are answered in order"
            case .wrongPasswordKicksOwner: "a wrong password changes nothing"
            case .touchesOfOtherNodesIgnored: "contact with any node keeps a session alive"
            case .oneShotWatchFiresTwice: "a one-shot watch fires once"
            case .newLeaderGivesNoTimeout: "a new leader gives every session a full timeout"
            }
        }

        var plan: String { "coordination" }
    }
#endif
