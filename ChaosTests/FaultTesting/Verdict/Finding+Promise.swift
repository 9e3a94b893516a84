extension Finding {
    /// What the checker checks, in a few words.
    var promise: String {
        let words: [String] = checker.map { $0.isUppercase ? " \($0)" : "\($0)" }
        return Self.promises[checker] ?? String(words.joined().lowercased().drop { $0 == " " })
    }

    /// The descriptions by checker. A checker that is missing here is described by the words of its
    /// name.
    private static let promises: [String: String] = [
        "AcceptedIsNeverLost": "no acknowledged message is lost",
        "AnswersAreWellFormed": "answers follow the protocol",
        "BlockedUsersAreSilent": "blocked users cannot write",
        "CommandsApplyOnce": "an undone command does not come back",
        "CountsAreExact": "unread counts are right",
        "CursorsConverge": "synced chat lists equal fresh ones",
        "DigestsAgree": "all clients see the same history",
        "DuplicatesAreRepeats": "only a retry is called a duplicate",
        "ElectionSafety": "a term has at most one leader",
        "ErasedIsGone": "erased texts leave answers and disks",
        "FilesAreWhole": "downloads equal their uploads",
        "GoodputReturns": "service recovers after an overload",
        "GreenSurvives": "a healthy cluster survives a failure",
        "GroupsAreCreatedOnce": "a retry creates no second group chat",
        "HooksGetEverything": "webhooks get every event, in order",
        "Linearizable": "one order explains all answers",
        "ListsAreWhole": "chat lists lack no chat",
        "LoadIsServed": "clients were served before the faults",
        "LocksAreFenced": "a lock has one holder",
        "LogsMatch": "replicas have the same log",
        "LossIsAnnounced": "a restore loses only what it must",
        "MajorityServes": "a healthy majority keeps serving",
        "MessagesAreCurrent": "reads show all edits and deletions",
        "MessagesArriveInTime": "connected devices get messages soon",
        "NoDuplicate": "no message is stored twice",
        "NodesEndForAReason": "no node exits without a cause",
        "NothingIsRefusedWrongly": "every error has a cause",
        "NotificationsAreRight": "the right devices are notified",
        "OperationsAreLinearizable": "one order explains ZooKeeper answers",
        "OperatorIsTold": "long outages are listed as problems",
        "OrderIsReal": "later sends come later in the chat",
        "PrivacyHolds": "nobody sees what is private",
        "PushesAreWhole": "live delivery skips no message",
        "PushesBeginAtWelcome": "live delivery starts right at connect",
        "RemovedMemberReadsNothing": "removed members cannot read on",
        "ReplicasAgree": "replicas end with the same chats",
        "RevokedStaysOut": "revoked keys and invites stop working",
        "RevokedTokensAreRefused": "a token ends with its log-out",
        "RightClocksMayWrite": "a right clock is not called wrong",
        "RotationLogsNobodyOut": "a new signing key logs nobody out",
        "SendsArePrompt": "sends are fast outside faults",
        "SequenceIsGapless": "a chat's numbers have no gaps",
        "SlowNodeCostsNothing": "a slow node slows no other",
        "SlowReadsAreAvoided": "clients avoid a slowly reading disk",
        "StateMachineSafety": "replicas reach the same state",
        "StopsAreSafe": "a stop that status allows is safe",
        "UserStreamsAreWhole": "a user's data syncs to all devices",
        "WorkCompletes": "all requests end after the faults",
        "ZnodesAreLinearizable": "one order explains ZooKeeper answers",
    ]
}
