/// A situation that a run is meant to reach, because a rule could be broken in it. A `Tally` counts
/// each case, and a plan's `expects` can demand a minimum. The simulator counts all cases. `chaos`
/// counts only those of the correspondents.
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
    /// Faults before the clients had logged in, and starts at which a node found a torn write at
    /// the end of its log.
    case faultsInFounding, tornLogs
    /// Power cuts while a backup was taken, and while restored nodes first started.
    case faultsInBackups, faultsInRestores
    /// Files that were sent during a backup, and backups that captured a group's state before its
    /// newest history file was on any disk.
    case filesSentInBackups, unwrittenRuns
    /// History files from a history that a restore had abandoned, and history files whose copies
    /// each had a different bad block.
    case abandonedRunsSupplied, differentBlocksDamaged
    /// Rounds in which ids of every kind were given out before or after a loss, and those in which
    /// the hook got events.
    case roundsAroundLosses, roundsWithEvents
    /// Returns of all nodes to copies of their disks, and what a loss of any kind has really taken.
    case returnsToCopies, lostUsers, lostLogOuts, lostKeyRevocations
    /// Acknowledged edits, deletions, reactions and pins, and files that were uploaded and sent.
    case amendments, uploads

    /// Answers of `clusterctl status` that were healthy (green) or not, and outages that it had to
    /// report.
    case green, notGreen, outagesTold
    /// The loss of a node, host or zone near the end of a run.
    case oneNodeLost, severalNodesLost, nothingToLose, oldChatsServed
    /// At rest, three voters of the coordination group on five nodes or more.
    case threeCoordinators
    /// Final scenarios that were skipped, because the faults and the operator had left too few
    /// nodes.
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
    /// Messages of clients that an overloaded node refused, and runs in which service then
    /// returned.
    case shedMessages, overloadsSurvived
    case replicasOfDeadNode
    /// What the median node and the coordination group's leader send in an idle second.
    case idleFrames, idleSections, idleBytes, leaderFrames, leaderSections, leaderBytes
    /// The most memory that a node uses to know who is connected where.
    case connectedUsersBytes
    case removalsWatched, lastCopiesReturned
    case oneAddressChanged, allAddressesChanged, joinsAtOnce, removedIDsEmpty
    case foundersReturned, foundersWaited, ordersRepeated, bootstrapsInterrupted
    case forgottenNodes, restoredCopies, strangersEnded, upgradesWithoutNode
    /// All voters were wiped, and had empty replicas afterwards or none.
    case groupsWiped, groupsWithoutReplica
    case majoritiesWiped, witnessesBelieved, logsKept, logsPutBack
    /// Machines that were replaced, and those that served clients before their replicas were whole.
    case machinesReplaced, servedBeforeWhole
    /// Runs in which the cluster had to serve although it was slow, runs in which it was too slow
    /// for that, and runs in which one node was much slower than the others.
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
    /// Reads that were sent to a leader, or pages to one of its followers, after its successor had
    /// acknowledged a write.
    case pagesAtDeposedLeaders, znodesAtDeposedLeaders
    /// Queries between nodes whose confirmation saves the leader a round of heartbeats.
    case confirmedQueries
    /// Queries that a node has sent to a leader although its own replica was in a later term.
    case queriesToDeposedLeaders

    /// Changes of nodes. A lost node was not running when its removal ended.
    case nodesJoined, nodesDrained, nodesRemoved, lostNodesRemoved, oldDisksRefused, replicasMoved
    /// Splits of message groups and membership groups, and those whose parent was a successor.
    case messageSplits, repeatedMessageSplits, accountSplits, repeatedAccountSplits
    /// A membership group had no majority, and the users of another one were served.
    case accountsAway
    /// The coordination group was recovered from a replica that lacked a split.
    case splitsForgotten
    /// Crashes at chosen moments of a join, a removal or a split. `CrashPoint` in the simulator
    /// describes each moment.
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
    /// Deleted chats that were found freed while the faults lasted.
    case freedDuringFaults

    /// Requests to the bucket, and their faults.
    case bucketRequests, bucketRefusals, bucketHangs, unansweredChanges, wrongReads, droppedWrites
    case lateChanges, lateDeletions, writesAfterDeletion, throttledRequests
    /// What has happened to attachments that were only in the bucket (cold), and to their groups.
    case partsCooled, coldDownloads, coldDownloadsFailed, coldFilesExpired, coldFilesErased
    case powerCutsWithColdParts, successorsWithColdParts, newVotersWithColdParts
    /// The final scenarios of runs with a bucket.
    case bucketOutages, prefixesOfOthers, cooledBesideLastCopy, bucketsTurnedOff, prefixesEmptied
    case expiryRules, objectsExpired, objectsArchived
    case coldPartsBackedUp, restoresOntoDisks, restoresIntoPrefix
    case recoveriesFromReplica, recoveriesFromBackup, revivedPartsGivenUp, straysDeleted

    /// Rows of the `Readers`' chat lists for which the model knows the exact unread count, or only
    /// bounds.
    case exactRows, boundedRows
    /// Exact rows of special kinds: with messages older than the chat's list of recent ones, with
    /// unread replies before `read`, with messages that will expire, and of a user who has blocked
    /// somebody.
    case exactRowsWithOlder, exactRowsWithReplies, exactRowsWithTimers, exactRowsWithBlocks
    case totals, keptAndColdRows, chatsReadToTheEnd
    case threadStates, receipts, positionsAfterImports, rings
    /// Badges of the `Phones` for which the model knows the exact number or only bounds, and
    /// notifications that came over a minute after their message.
    case exactBadges, boundedBadges, ringsAfterPresence

    /// Messages by the result of the app's check. If the check fails, the message is either held
    /// back or passed.
    case acceptedByCheck, changedByCheck, refusedByCheck, heldByFailedCheck, passedByFailedCheck
    case checkedEdits, checkedRepeats, checkedPairsInOrder

    /// What valid log-ins have received, and what ended log-ins have tried to receive.
    case livingCalls, livingFrames, livingPushes
    case endedCalls, endedRefreshes, endedSockets, endedPushTokens, listsAfterEnd
    /// Refused calls of thieves, and codes that were mailed after a thief had tried to enter an
    /// address.
    case thievesRefused, mailsAfterTheft
    /// A code or an ID token was presented to several nodes at the same time, and one accepted it.
    case mailedCodeRaces, stepRaces, recoveryCodeRaces, idTokenRaces
    case usedCodesTried, endedCodesTried
    /// Identities and addresses that went to one of several competing accounts, that passed to a
    /// second account, or that an account took after a thief had been refused.
    case identityRaces, addressRaces, keysPassedOn, keysAfterRefusal

    /// The simulator's `Thefts` go on after the faults until they have reached these cases.
    public static let ofAccounts = Array(allCases.drop { $0 != .livingCalls })

    public static let ofCorrespondents = Array(allCases.prefix { $0 != .acknowledgedMessages })

    /// With correspondents, a mixed plan or a run of `chaos` proves nothing unless it meets these.
    public static let required: [CheckedCase] = [
        .liveEntries, .expiredMessages, .goneFromDisks, .keptOnDisks, .threadCounts,
        .pagesWithoutReplies, .commitRaces, .repeatedCommits, .welcomes, .keyPackages,
        .proposals, .lateCiphertexts, .groupInfos, .trees, .deviceChanges, .endedKeyPackages,
    ]
}
