import Base
import ChatWire

/// Checks the guarantees of the client protocol over the history of all clients.
public enum HistoryChecker {
    private typealias Logs = SortedMap<ChatID, ChatLog>

    /// A finding, and the size of the checker's input, as `lookedAt` gives it. The checker may have
    /// compared less than that. For example, it skips the messages of a chat that all members have
    /// left.
    private typealias Row = (finding: Finding, offeredCount: Int)

    /// Runs all checkers for the simulator. There, a search that gives up counts as a violation.
    /// The result omits `history.violations`, which the simulator reports itself.
    ///
    /// - Parameter stepsMaximum: bounds the search for an order of one chat's operations.
    /// - Returns: a finding for each checker, which counts only what it has compared.
    @discardableResult
    public static func check(
        _ history: History, stepsMaximum: Int = 5_000_000, into violations: inout [Violation]
    ) -> [Finding] {
        let ofChats: [Finding] = afterwards(history, stepsMaximum).map(\.finding)
        let ofCalls: [Finding] = Verdict.ofCalls(history)
        for finding in ofChats {
            violations += finding.violations + finding.doubts.map { Violation(finding.checker, $0) }
        }
        violations += ofCalls.flatMap(\.violations)
        let repeats: Finding = Finding("RepeatsGetFirstAnswer", count: 0, lookedAt: "repeats")
        var findings: [Finding] = ofChats + live(history).map(\.finding) + [repeats] + ofCalls
        for index in findings.indices {
            findings[index].count += history.comparedLive[findings[index].checker]
        }
        return findings
    }

    /// Runs all checkers for `chaos`. The result also has findings for the checkers that ran during
    /// the run. Each count is the size of the checker's input, to match the `lookedAt` text that
    /// the report shows.
    public static func findings(in history: History, stepsMaximum: Int = 5_000_000) -> [Finding] {
        var findings: [Finding] = (afterwards(history, stepsMaximum) + live(history)).map { row in
            var finding: Finding = row.finding
            finding.count = row.offeredCount
            return finding
        }
        findings += CorrespondentsRecord.findings(in: history)
        for violation in history.violations {
            if let known = findings.firstIndex(where: { $0.checker == violation.checker }) {
                findings[known].violations.append(violation)
            } else {
                findings.append(
                    Finding(
                        violation.checker, count: 1, lookedAt: "the running cluster",
                        [violation]))
            }
        }
        return findings
    }

    private static func afterwards(_ history: History, _ stepsMaximum: Int) -> [Row] {
        var logs = Logs()
        let pages = history.readings + history.finalReadings
        let seen = pages.reduce(history.showings.count) { $0 + ($1.entries?.count ?? 0) }
        let digests = run("DigestsAgree", seen, "entries as clients saw them") {
            DigestsAgree.check(history, logs: &logs, into: &$0)
        }
        let accepted = history.sends.count { $0.acceptedAt != nil }
        let entries = logs.values.reduce(0) { $0 + $1.entries.count }
        let order: Finding = Linearizable.finding(history, logs: logs, stepsMaximum: stepsMaximum)
        return [
            digests,
            run("AcceptedIsNeverLost", accepted, "accepted messages") {
                AcceptedIsNeverLost.check(history, logs: logs, into: &$0)
            },
            run("NoDuplicate", entries, "entries") {
                NoDuplicate.check(history, logs: logs, into: &$0)
            },
            run("SequenceIsGapless", entries, "entries of \(logs.count) chats", atEndOf: history) {
                SequenceIsGapless.check(history, logs: logs, into: &$0)
            },
        ] + ofUsers(history, logs) + [
            (order, order.count),
            orderIsReal(history, acceptedCount: accepted),
        ] + ofContents(history, logs) + ofDeliveries(history)
    }

    private static func ofUsers(_ history: History, _ logs: Logs) -> [Row] {
        let removals = history.changes.count {
            if case .remove = $0.kind { $0.seq != nil } else { false }
        }
        return [
            run("RemovedMemberReadsNothing", removals, "removals", atEndOf: history) {
                RemovedMemberReadsNothing.check(history, logs: logs, into: &$0)
            },
            run("BlockedUsersAreSilent", history.blocks.count(where: \.isBlocked), "blocks") {
                BlockedUsersAreSilent.check(history, into: &$0)
            },
            run("UserStreamsAreWhole", history.ownData.count, "users") {
                UserStreamsAreWhole.check(history, into: &$0)
            },
        ]
    }

    private static func orderIsReal(_ history: History, acceptedCount: Int) -> Row {
        let readCount = (history.readings + history.finalReadings).count { $0.entries != nil }
        var row: Row = run("OrderIsReal", acceptedCount, "accepted messages, \(readCount) reads") {
            OrderIsReal.check(history, into: &$0)
        }
        row.offeredCount += readCount
        return row
    }

    private static func ofContents(_ history: History, _ logs: Logs) -> [Row] {
        var current = run(
            "MessagesAreCurrent", history.amendments.count,
            "edits, deletions or reactions, \(history.pages.count) pages"
        ) {
            MessagesAreCurrent.check(history, logs: logs, into: &$0)
        }
        current.offeredCount += history.pages.count
        let creations = history.changes.count { $0.attemptsCount == 1 }
        return [
            run("CountsAreExact", history.counts.count, "counts") {
                CountsAreExact.check(history, logs: logs, into: &$0)
            },
            current,
            run("FilesAreWhole", history.files.count, "files") {
                FilesAreWhole.check(history, into: &$0)
            },
            run("ListsAreWhole", history.finalLists.count, "chat lists", atEndOf: history) {
                ListsAreWhole.check(history, into: &$0)
            },
            run("GroupsAreCreatedOnce", creations, "creations") {
                GroupsAreCreatedOnce.check(history, into: &$0)
            },
        ]
    }

    private static func ofDeliveries(_ history: History) -> [Row] {
        [
            run("PushesBeginAtWelcome", history.firstPushes.count, "new connections") {
                PushesBeginAtWelcome.check(history, into: &$0)
            },
            run("MessagesArriveInTime", history.arrivals.count, "deliveries", atEndOf: history) {
                MessagesArriveInTime.check(history, into: &$0)
            },
            run("HooksGetEverything", history.hook.accepted.count, "events", atEndOf: history) {
                HooksGetEverything.check(history, into: &$0)
            },
        ]
    }

    /// The checkers that the clients apply to each answer. Their violations are in the history.
    /// Those with a count of 0 here count in `History.comparedLive`.
    private static func live(_ history: History) -> [Row] {
        func row(_ checker: String, _ count: Int, _ things: String) -> Row {
            (Finding(checker, count: count, lookedAt: "\(count) \(things)"), count)
        }
        let answers: Int = history.attempts.count { $0.status != nil }
        let messages: String = "\(history.sends.count) messages"
        let clients: Int = Set(history.attempts.lazy.map(\.client)).count
        let logins: String = "the logins of \(clients) clients"
        var completion: Row = row(
            "WorkCompletes", history.sends.count + history.changes.count, "writes")
        if !history.isReadToEnd {
            completion.finding.doubts = ["the clients did not read everything"]
        }
        return [
            row("PushesAreWhole", history.showings.count, "entries delivered live"),
            row("AnswersAreWellFormed", answers, "answers, and all frames"),
            row("NothingIsRefusedWrongly", answers, "answers"),
            (Finding("DuplicatesAreRepeats", count: 0, lookedAt: messages), history.sends.count),
            (Finding("RightClocksMayWrite", count: 0, lookedAt: messages), history.sends.count),
            (Finding("NamesAreUnique", count: 0, lookedAt: logins), clients),
            row("RevokedTokensAreRefused", history.probesCount, "requests"),
            completion,
        ]
    }

    /// Runs one checker.
    ///
    /// - Parameters:
    ///   - history: pass it if the checker needs the final reads. It is then skipped in a run that
    ///     ended early, where it would report unread messages as lost.
    ///   - check: returns how many things it compared.
    private static func run(
        _ checker: String, _ offeredCount: Int, _ things: String, atEndOf history: History? = nil,
        _ check: (inout [Violation]) -> Int
    ) -> Row {
        guard history?.isReadToEnd ?? true else {
            return (Finding(checker, count: 0, lookedAt: "nothing, since the run ended early"), 0)
        }
        var violations: [Violation] = []
        let count: Int = check(&violations)
        let lookedAt: String = "\(offeredCount) \(things)"
        return (Finding(checker, count: count, lookedAt: lookedAt, violations), offeredCount)
    }
}
