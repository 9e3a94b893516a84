import Base
import ChatWire

/// Checks the guarantees of the client protocol over the history of all clients.
public enum HistoryChecker {
    private typealias Logs = SortedMap<ChatID, ChatLog>

    /// For the simulator, in which a search that gives up is a violation. It reports the violations
    /// of the running cluster itself.
    ///
    /// - Parameter stepsMaximum: bounds the search for an order of one chat's operations.
    /// - Returns: what each checker has looked at.
    @discardableResult
    public static func check(
        _ history: History, stepsMaximum: Int = 5_000_000, into violations: inout [Violation]
    ) -> [Finding] {
        let (ofChats, ofCalls) = (afterwards(history, stepsMaximum), Verdict.ofCalls(history))
        for finding in ofChats {
            violations += finding.violations + finding.doubts.map { Violation(finding.checker, $0) }
        }
        violations += ofCalls.flatMap(\.violations)
        return ofChats + live(history) + ofCalls
    }

    /// One finding for each checker, also for those that ran while the history grew.
    public static func findings(in history: History, stepsMaximum: Int = 5_000_000) -> [Finding] {
        var findings =
            afterwards(history, stepsMaximum) + live(history)
            + CorrespondentsRecord.findings(in: history)
        for violation in history.violations {
            if let known = findings.firstIndex(where: { $0.checker == violation.checker }) {
                findings[known].violations.append(violation)
            } else {
                findings.append(
                    Finding(
                        violation.checker, isExercised: true, lookedAt: "the running cluster",
                        [violation]))
            }
        }
        return findings
    }

    private static func afterwards(_ history: History, _ stepsMaximum: Int) -> [Finding] {
        var logs = Logs()
        let pages = history.readings + history.finalReadings
        let seen = pages.reduce(history.showings.count) { $0 + ($1.entries?.count ?? 0) }
        let digests = run("DigestsAgree", seen, "entries as clients saw them") {
            DigestsAgree.check(history, logs: &logs, into: &$0)
        }
        let accepted = history.sends.count { $0.acceptedAt != nil }
        let entries = logs.values.reduce(0) { $0 + $1.entries.count }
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
            Linearizable.finding(history, logs: logs, stepsMaximum: stepsMaximum),
            orderIsReal(history, acceptedCount: accepted),
        ] + ofContents(history, logs) + ofDeliveries(history)
    }

    private static func ofUsers(_ history: History, _ logs: Logs) -> [Finding] {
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

    private static func orderIsReal(_ history: History, acceptedCount: Int) -> Finding {
        let readCount = (history.readings + history.finalReadings).count { $0.entries != nil }
        var finding = run("OrderIsReal", acceptedCount, "accepted messages, \(readCount) reads") {
            OrderIsReal.check(history, into: &$0)
        }
        finding.isExercised = acceptedCount + readCount > 0
        return finding
    }

    private static func ofContents(_ history: History, _ logs: Logs) -> [Finding] {
        var current = run(
            "MessagesAreCurrent", history.amendments.count,
            "edits, deletions or reactions, \(history.pages.count) pages"
        ) {
            MessagesAreCurrent.check(history, logs: logs, into: &$0)
        }
        current.isExercised = !history.amendments.isEmpty || !history.pages.isEmpty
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

    private static func ofDeliveries(_ history: History) -> [Finding] {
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
    private static func live(_ history: History) -> [Finding] {
        let answers = "\(history.attempts.count { $0.status != nil }) answers"
        let hasAnswers = history.attempts.contains { $0.status != nil }
        let messages = "\(history.sends.count) messages"
        let clients = Set(history.attempts.lazy.map(\.client)).count
        var completion = Finding(
            "WorkCompletes", isExercised: history.sends.count + history.changes.count > 0,
            lookedAt: "\(history.sends.count + history.changes.count) writes")
        if !history.isReadToEnd { completion.doubts = ["the clients did not read everything"] }
        return [
            Finding(
                "PushesAreWhole", isExercised: !history.showings.isEmpty,
                lookedAt: "\(history.showings.count) entries delivered live"),
            Finding(
                "AnswersAreWellFormed", isExercised: hasAnswers,
                lookedAt: "\(answers), and all frames"),
            Finding("NothingIsRefusedWrongly", isExercised: hasAnswers, lookedAt: answers),
            Finding(
                "DuplicatesAreRepeats", isExercised: !history.sends.isEmpty, lookedAt: messages),
            Finding("RightClocksMayWrite", isExercised: !history.sends.isEmpty, lookedAt: messages),
            Finding(
                "NamesAreUnique", isExercised: clients > 0,
                lookedAt: "the logins of \(clients) clients"),
            Finding(
                "RevokedTokensAreRefused", isExercised: history.probesCount > 0,
                lookedAt: "\(history.probesCount) requests"),
            completion,
        ]
    }

    /// - Parameter history: for a checker that would take what is not read yet for lost.
    private static func run(
        _ checker: String, _ count: Int, _ things: String, atEndOf history: History? = nil,
        _ check: (inout [Violation]) -> Void
    ) -> Finding {
        guard history?.isReadToEnd ?? true else {
            return Finding(
                checker, isExercised: false, lookedAt: "nothing, since the run ended early")
        }
        var finding = Finding(checker, isExercised: count > 0, lookedAt: "\(count) \(things)")
        check(&finding.violations)
        return finding
    }
}
