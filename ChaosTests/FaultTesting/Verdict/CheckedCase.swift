/// A situation that a run is meant to meet. A `Tally` counts each of them. `chaos` has the
/// correspondents' counts in its history.
public enum CheckedCase: String, CaseIterable, Sendable {
    /// Entries that had to show their content, and files that had to be there.
    case liveEntries, liveFiles
    /// Entries that had to be without content, by the chat's setting or by the retention.
    case expiredMessages, expiredEdits, expiredByRetention
    /// Expired messages that an answer of this kind would otherwise have shown.
    case expiredInThreads, expiredInLists, expiredInSearches, expiredInPushes, expiredFiles
    case liveInSearches, liveInPushes
    /// Texts and files that had to be on no disk, and those that had to be on one.
    case goneFromDisks, keptOnDisks
    case threadCounts, threadCountsAfterDeletion, threadCountsAfterExpiry
    case threadPages, pagesWithoutReplies
    case commitRaces, repeatedCommits, repeatedMessages, welcomes
    case proposals, lateCiphertexts, groupInfos, trees, deviceChanges
    case keyPackages, lastResorts, repeatedKeyUploads, endedKeyPackages

    /// Messages of the clients that were sent and acknowledged between the plan's first fault and
    /// the end of its faults.
    case acknowledgedMessages
    /// Faults before the clients had logged in, and starts that found the end of their log torn.
    case faultsInFounding, tornLogs
    /// Power cuts while a backup was taken, and while restored nodes first started.
    case faultsInBackups, faultsInRestores
    /// Files that were sent during a backup, and captured states whose last run was on no disk.
    case filesSentInBackups, unwrittenRuns
    /// Runs of a history that a restore gave up, and runs with another bad block in each copy.
    case abandonedRunsSupplied, differentBlocksDamaged
    /// Acknowledged edits, deletions, reactions and pins, and files that were uploaded and sent.
    case amendments, uploads

    /// Answers of `status`, and outages that it had to report.
    case green, notGreen, outagesTold
    /// The loss of a domain near the end of a run.
    case oneNodeLost, severalNodesLost, nothingToLose, oldChatsServed
    /// At rest, three voters of the coordination group on five nodes or more.
    case threeCoordinators
    /// Endings for which the faults and the operator have left too few nodes.
    case endingsSkipped
    /// Upgrades node by node from the previous format, and the key `addsBucket`.
    case rollingUpgrades, bucketsAdded
    case movesEnded, movesTakenBack, repairsBesideMoves
    /// The key `badVoter`.
    case votersWithFullDisks, votersWithHangingDisks, ordersBesideBadDisks
    /// The key `interruptedMove`, and targets that died just after they had become voters.
    case movesInterrupted, newVotersLost
    /// Commands that were undone while their replies were lost, and lists that `sync` has matched.
    case undoneCommands, convergedLists
    /// Messages that an overloaded shell had refused, and runs in which service then returned.
    case shedMessages, overloadsSurvived
    case replicasOfDeadNode
    /// What the median node and the coordination group's leader send in an idle second.
    case idleFrames, idleSections, idleBytes, leaderFrames, leaderSections, leaderBytes
    /// The most memory that a node uses to know who is connected where.
    case connectedUsersBytes
    case removalsWatched, lastCopiesReturned
    case oneAddressChanged, allAddressesChanged, joinsAtOnce, removedIDsEmpty
    case foundersReturned, foundersStoodAside, newClustersKept, bootstrapsInterrupted
    case forgottenNodes, restoredCopies, strangersEnded, upgradesWithoutNode
    /// All voters were wiped, and had empty replicas afterwards or none.
    case groupsWiped, groupsWithoutReplica
    case majoritiesWiped, witnessesBelieved, logsKept, logsPutBack
    /// Machines that were replaced, and those that served clients before their replicas were whole.
    case machinesReplaced, servedBeforeWhole
    /// Runs that had to serve while slow, those that were too slow for that, and those in which one
    /// node was much slower than the others.
    case servedWhileSlow, tooSlowToServe, loneSlowNodes
    /// Revoking calls that ended with a success, with a refusal because an earlier attempt had done
    /// the work, and with either while a link lagged.
    case revocationsAccepted, revocationsFoundDone, revocationsWhileLagging
    /// Times that a ZooKeeper client took many large answers slowly, and kept its session.
    case slowReads
    /// Runs in which requests had to be quick beside a node with slow reads.
    case slowDisksAvoided
    /// What succeeded while a cluster was slow.
    case slowFailovers, slowTransfers, slowReplacements
    /// Raft messages of an earlier term that a held link delivered after its leader's re-election.
    case oldMessagesToLeaders, oldMessagesToFollowers
    /// Reads that were sent to a leader after its successor had acknowledged a write.
    case pagesAtDeposedLeaders, znodesAtDeposedLeaders

    /// Changes of nodes. A lost node was not running when its removal ended.
    case nodesJoined, nodesDrained, nodesRemoved, lostNodesRemoved, oldDisksRefused, replicasMoved
    /// Splits of message groups and membership groups, and those whose parent was a successor.
    case messageSplits, repeatedMessageSplits, accountSplits, repeatedAccountSplits
    /// A membership group had no majority, and the users of another one were served.
    case accountsAway
    /// The coordination group was recovered from a replica that lacked a split.
    case splitsForgotten
    /// Crashes at a moment of a change. `CrashPoint` in the simulator describes each moment.
    case crashesOfController, crashesOfSeed, crashesOfNewNode, lossesOfNewNode, crashesOfLeavingNode
    case crashesBeforeEnd, crashesBeforeSuccessors, crashesAfterSuccessors, absencesForSplit
    case fullDisksInSplit, crashesInTrim, crashesWithNotes

    /// Chats that were deleted, by whom, and those whose first answer got lost.
    case deletedByOwner, deletedByKey, deletedByOperator, deletionsRepeated
    /// Calls for a deleted chat, pairs and external ids that got a new chat, and entries that
    /// reached the hook without their content.
    case callsAfterDeletion, chatsReopened, entriesWithheld
    /// Texts and files of deleted chats that had to be on no disk.
    case purgedWithChats

    /// Requests to the bucket, and their faults.
    case bucketRequests, bucketRefusals, bucketHangs, unansweredChanges, wrongReads, droppedWrites
    case lateChanges, lateDeletions, writesAfterDeletion, throttledRequests
    /// What has happened to files that have been cold, and to their groups.
    case partsCooled, coldDownloads, coldDownloadsFailed, coldFilesExpired, coldFilesErased
    case powerCutsWithColdParts, successorsWithColdParts, newVotersWithColdParts
    /// The endings of runs with a bucket.
    case bucketOutages, prefixesOfOthers, cooledBesideLastCopy, bucketsTurnedOff, prefixesEmptied
    case expiryRules, objectsExpired, objectsArchived
    case coldPartsBackedUp, restoresOntoDisks, restoresIntoPrefix
    case recoveriesFromReplica, recoveriesFromBackup, revivedPartsGivenUp, straysDeleted

    /// The readers' rows for which the model has one count, or only bounds.
    case exactRows, boundedRows
    /// Exact rows with messages beyond the recent list, with unread replies before `read`, with
    /// messages that will expire, and of a user who has blocked somebody.
    case exactRowsWithOlder, exactRowsWithReplies, exactRowsWithTimers, exactRowsWithBlocks
    case totals, keptAndColdRows, chatsReadToTheEnd
    case threadStates, receipts, positionsAfterImports, rings
    /// The phones' badges for which the model has one number or only bounds, and notifications
    /// that came over a minute after their message.
    case exactBadges, boundedBadges, ringsAfterPresence

    /// Posts by what the app's check has made of them. A failed check holds a post or lets it pass.
    case acceptedByCheck, changedByCheck, refusedByCheck, heldByFailedCheck, passedByFailedCheck
    case checkedEdits, checkedRepeats, checkedPairsInOrder

    /// What living log-ins have got, and what ended ones have asked or waited for.
    case livingCalls, livingFrames, livingPushes
    case endedCalls, endedRefreshes, endedSockets, endedPushTokens, listsAfterEnd
    /// Calls without proof, and codes that were mailed although a thief had entered an address.
    case thievesRefused, mailsAfterTheft
    /// Several nodes had one secret at the same time, and one accepted it.
    case mailedCodeRaces, stepRaces, recoveryCodeRaces, idTokenRaces
    case usedCodesTried, endedCodesTried
    /// Keys that went to one of several rivals, to a second account, or to one after a thief.
    case identityRaces, addressRaces, keysPassedOn, keysAfterRefusal

    /// Thieves go on after the faults until they have met these.
    public static let ofAccounts = Array(allCases.drop { $0 != .livingCalls })

    public static let ofCorrespondents = Array(allCases.prefix { $0 != .acknowledgedMessages })

    /// With correspondents, a mixed plan or a run of `chaos` proves nothing unless it meets these.
    public static let required: [CheckedCase] = [
        .liveEntries, .expiredMessages, .goneFromDisks, .keptOnDisks, .threadCounts,
        .pagesWithoutReplies, .commitRaces, .repeatedCommits, .welcomes, .keyPackages,
        .proposals, .lateCiphertexts, .groupInfos, .trees, .deviceChanges, .endedKeyPackages,
    ]
}
