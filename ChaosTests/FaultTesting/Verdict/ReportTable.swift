/// A table of a report, which the terminal and the page both show.
public struct ReportTable: Sendable {
    public struct Column: Sendable {
        public let name: String
        public let isNumber: Bool

        public init(name: String, isNumber: Bool = false) {
            (self.name, self.isNumber) = (name, isNumber)
        }
    }

    public struct Row: Sendable {
        public let cells: [String]
        /// The page shows the rows of failed checkers and of lost messages in colour.
        public let isBad: Bool

        public init(_ cells: [String], isBad: Bool = false) {
            self.cells = cells.map { $0.printable(limit: 200) }
            self.isBad = isBad
        }
    }

    /// With more faults, a report sums them up by kind.
    public static let singleFaultsMaximum: Int = 12

    public let columns: [Column]
    public let rows: [Row]

    public init(columns: [Column], rows: [Row]) { (self.columns, self.rows) = (columns, rows) }

    /// A row for each checker.
    public init(_ findings: [Finding]) {
        // For the other checkers, the words of the name say enough.
        let promises: [String: String] = [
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
            "GreenSurvives": "what status says may fail, can fail",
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
            "PushesAreWhole": "a connection skips no message",
            "PushesBeginAtWelcome": "a new connection misses no message",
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
            "UserStreamsAreWhole": "devices hear of their user's changes",
            "WorkCompletes": "all requests end after the faults",
            "ZnodesAreLinearizable": "one order explains ZooKeeper answers",
        ]
        columns = ["checker", "result", "checks that", "looked at"].map { Column(name: $0) }
        rows = findings.map { finding in
            let isBad: Bool = !finding.violations.isEmpty
            let agreement: String = finding.isExercised ? "ok" : "not exercised"
            let result: String =
                isBad
                ? finding.violations.count.counting("violation")
                : finding.doubts.isEmpty ? agreement : "undecided"
            let words: [String] = finding.checker.map { $0.isUppercase ? " \($0)" : "\($0)" }
            let name: Substring = words.joined().lowercased().drop { $0 == " " }
            let promise: String = promises[finding.checker] ?? String(name)
            return Row([finding.checker, result, promise, finding.lookedAt], isBad: isBad)
        }
    }

    /// The last column may be of any length. Longer cells of the others are cut.
    public var text: String {
        let lines = ([columns.map(\.name)] + rows.map(\.cells)).map { cells in
            cells.dropLast().map { $0.printable(limit: 56) } + cells.suffix(1)
        }
        let widths = columns.indices.map { column in lines.map { $0[column].count }.max() ?? 0 }
        return lines.map { cells in
            var line = columns.indices.map { index in
                let space = String(repeating: " ", count: widths[index] - cells[index].count)
                return columns[index].isNumber ? space + cells[index] : cells[index] + space
            }.joined(separator: "  ")
            while line.last == " " { line.removeLast() }
            return line + "\n"
        }.joined()
    }
}
