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

    case tornTailTakenForDamage
    case damageTakenForTornTail
    case oldReplicaIdKeptAfterDamage
    case recreatedGroupSeesOldRecords
    case chainNotChecked
    case checksumNotSeeded
    case segmentNameBeforeSync
    case termForgottenInSalvage

    // MARK: History on disk

    case inputsRemovedTooEarly
    case runNamedBeforeSync
    case holeTakenForEmpty
    case otherLineageAccepted
    case fetchedRunsDiscarded
    case silentSourceAskedAgain

    // MARK: Attachments in a bucket

    case coldPartRemovedEarly
    case bucketOwnerIgnored
    case objectDeletedOnce
    case bucketFailureStopsUploads

    // MARK: Backups, restores and recoveries

    case recoveryKeepsTimeline
    case staleCursorAccepted
    case chatsNotReconciled
    case voidedSocketsStayOpen
    case backupLacksNewestRun
    case otherTimelineOverwritten

    // MARK: Message groups

    case repeatAppendedAgain
    case joinNotListed
    case partOffsetIgnored
    case purgeTakesNeighbour

    // MARK: Replicas

    case appliedTwiceAfterRestart
    case readAnsweredWithoutRound
    case entriesTakenDuringInstallation
    case limitsTakenFromFile
    case logTimeNeverSetBack
    case termUsedTwice
    case commandPassesSeal
    case snapshotBeforeRun
    case installedWithoutRuns
    case installedWithoutParts
    case logCutUnderTransfer

    // MARK: The request router

    case harmfulRequestSentAgain

    // MARK: Links between nodes

    case secondProcessAdmitted
    case otherLinksNotPinged

    // MARK: The node and its gateway

    case removalAnsweredBeforeShard
    case outboxSentInReplay
    case leftoversRemovedTooEarly
    case requestNumbersStartOver
    case rollbackIgnored
    case takesPartBeforeReady
    case snapshotRemovedTooEarly
    case fenceNeverUp
    case failedSyncIgnored
    case refusedStreamGoesOn
    case brokenLinkGoesUnnoticed
    case readServedWithoutBarrier
    case fullDiskIgnored
    case leadershipNeverRests
    case leaderProposesItsFile
    case shardsTakenFromFile
    case groupsCreatedFromFile
    case clientsToldOwnTime
    case welcomedBeforeAcknowledged
    case ownRepeatCalledDuplicate
    case revocationAnsweredAtOnce
    case ownChangesForgotten
    case mutedChatNotified
    case keyOutlivesRevocation

    // MARK: The coordination tree

    case ephemeralsOutliveTheirSession
    case watchChangeOmitted

    // MARK: The coordination service

    case readBeforeEarlierWrite
    case wrongPasswordKicksOwner
    case touchesOfOtherNodesIgnored

    // MARK: Privacy

    case deletedAccountReceives
    case keptRowOutlivesChange

    // MARK: Notifications

    case presenceCancelsNotification
    case ownChoiceKeepsBadge
    case goneHookRemovesTokens

    // MARK: Accounts

    case endedLogInKeepsPush
    case refreshedLogInIsProof
    case recoveryCodeWorksTwice
    case keyTakenWithoutClaim

    // MARK: Splits, the node list and cross-partition commands

    case endedGroupAnswersRead
    case successorBegunTwice
    case parentRemovedAtOnce
    case successorCountsAnew
    case requestPassesParent
    case successorStreamedEarly
    case goneNodeLetIn
    case updatesUnderSuccessor
    case noteAppliedTwice
    case answeredBeforeNotes
    case tokenAcceptedBeforeList
    case notesSentInHold

    // MARK: Expiry, threads and sealed chats

    case editOutlivesMessage
    case purgeTrustsOneClock
    case expiredFileForgotten
    case deletedReplyCounts
    case staleCommitAccepted
    case keyPackageGivenTwice
    case oldEpochAccepted
    case welcomeLosesFiles
    case junkDisplacesWelcomes
    case removedDeviceUntold
    case endedKeyPackageGiven

    // MARK: Deleted chats

    case deletedChatKeepsFiles
    case deletedChatKeepsRecord

    // MARK: What is unread

    case olderRepliesForgotten
    case joinCountsAsReceipt

    // MARK: The app's check of a message before it is stored

    case refusalIgnored
    case checkedPostOvertakes
    case changedRepeatConflicts
    case changedRepeatAppended

    // MARK: Identity, placement and changes of voters

    case coordinationCountsNodes
    case crowdingNotMended
    case stalledMoveStays
    case orphanRemovedUnasked
    case keptRunNotServed
    case probeAwaitsAbsentVoter
    case callSkipsClusterID
    case oneWordLeavesLog
    case seedsCountOnce
    case claimDuringBootstrap

    // MARK: Slow disks and links

    case transitIsClockOffset
    case listTimeoutFixed
    case gatheringTimeoutFixed

    // MARK: Faults that test `checkInvariants`

    case subtreeSizeIgnoresWrites
    case settledChatStaysPending
    case leaverStaysListed

    // MARK: Reports to operators

    case onlyReplicasReport
    case stallNotReported
}
