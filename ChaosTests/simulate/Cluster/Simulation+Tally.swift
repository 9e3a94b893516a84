import FaultTesting

extension Simulation {
    /// All that the run has counted. Checkers that compare at each event keep their own counters,
    /// because a lookup by name would slow the run down.
    var tally: Tally {
        var tally: Tally = cluster.tally
        workload.countWork(in: &tally)
        countRaftChecks(in: &tally)
        countCoordinationChecks(in: &tally)
        countNodeChecks(in: &tally)
        return tally
    }

    private func countRaftChecks(in tally: inout Tally) {
        let raft: RaftChecker = cluster.raft
        tally.count("ElectionSafety", raft.elections.electionsCount)
        tally.count("ElectionsAreRare", raft.elections.electionsCount)
        tally.count("VotesOnce", raft.votes.votesCount)
        tally.count("IndexesAreOrdered", raft.changesCount)
        tally.count("LogsMatch", raft.comparedEntriesCount)
        tally.count("StateMachineSafety", raft.comparedStatesCount)
        tally.count("CommittedIsNeverLost", raft.commitsCount)
        tally.count("LeaderAppendOnly", raft.leaderAppendsCount)
        tally.count("OwnTermIsCounted", raft.leaderCommitsCount)
        tally.count("LeaderCompleteness", raft.checkedLeadersCount)
    }

    private func countCoordinationChecks(in tally: inout Tally) {
        let checker: CoordinationChecker = cluster.coordination
        tally.count("CommittedIsSeen", checker.entriesCount)
        tally.count("CommandsAreWellFormed", checker.commandsCount)
        tally.count("StreamsAreWhole", checker.streams.commandsCount)
        tally.count("SessionsEndInTime", checker.expiries.expiriesCount)
        tally.count("CopiesFollowTheLog", checker.treesCount)
        tally.count("EphemeralsLiveWithSession", checker.treesCount)
        tally.count("SessionOrder", coordination.counts.answersCount)
        tally.count("OperationsAreLinearizable", coordination.counts.answersCount)
        tally.count("WatchBeforeData", coordination.counts.eventsCount)
        tally.count("WatchBeforeData", cluster.comparisons.answersToWatchers)
    }

    private func countNodeChecks(in tally: inout Tally) {
        let comparisons: FrequentComparisons = cluster.comparisons
        tally.count("OneOwnerPerArc", cluster.ring.ringsCount)
        tally.count("FencedServesNothing", cluster.ring.fencedTurnsCount)
        tally.count("RepliesAreUnambiguous", cluster.replies.requestsCount)
        tally.count("FramesAreWellFormed", comparisons.frames)
        tally.count("NodeRests", comparisons.idleTurns)
        tally.count("DiskIsUsedRightly", comparisons.diskOperations)
        tally.count("FullDiskIsSurvived", comparisons.logWritesToSmallDisks)
        tally.count("TablesAreWellFormed", comparisons.tables)
        tally.count("GoneStaysOut", comparisons.turnsOfGoneNodes)
        tally.count("SuccessorsContinue", comparisons.successors)
        tally.count("ParentAnswersFirst", comparisons.postsToSuccessors)
    }
}
