import Base

/// How much the `Correspondents` of a run on real processes have checked. They judge each answer
/// at once, so the history has only their violations and these counts.
public enum CorrespondentsRecord {
    private static let op = "correspondents"

    /// The cases that count for each checker, and what a report calls them.
    private static let checkers: [(name: String, cases: [CheckedCase], what: String)] = [
        (
            "ExpiredIsNotServed",
            [
                .expiredMessages, .expiredEdits, .expiredInLists, .expiredInSearches,
                .expiredInPushes, .expiredFiles,
            ], "reads of expired texts and files"
        ),
        (
            "NothingIsHiddenEarly", [.liveEntries, .liveInSearches, .liveFiles],
            "reads of unexpired texts and files"
        ),
        ("ExpiryIsTold", [.liveEntries], "entries"),
        ("ExpiredLeavesDisks", [.goneFromDisks], "expired texts and files"),
        ("NothingIsDestroyedEarly", [.keptOnDisks], "unexpired texts and files"),
        ("ThreadCountsAreExact", [.threadCounts], "counts of replies"),
        ("PagesMatchLog", [.threadPages, .pagesWithoutReplies], "filtered pages"),
        ("OneCommitPerEpoch", [.commitRaces], "races"),
        ("RepeatsGetFirstAnswer", [.repeatedCommits, .repeatedMessages], "repeats"),
        ("CiphertextIsOfItsEpoch", [.proposals, .lateCiphertexts], "proposals and late messages"),
        ("WelcomesComeWithCommit", [.welcomes, .groupInfos], "welcomes and GroupInfos"),
        ("TreesStayWithWelcomes", [.trees], "ratchet trees"),
        ("DevicesAreTold", [.deviceChanges], "new and removed devices"),
        ("KeyPackageEnds", [.endedKeyPackages], "ended key packages"),
        ("KeyPackageIsGivenOnce", [.keyPackages, .lastResorts], "key packages"),
    ]

    /// Adds to the counts of the cases those of the checkers that they count for.
    static func addingCheckers(to counts: Tally) -> Tally {
        var tally: Tally = counts
        for (name, cases, _) in checkers { tally.count(name, cases.reduce(0) { $0 + counts[$1] }) }
        return tally
    }

    public static func call(_ tally: Tally, at now: WorldTime) -> Call {
        var counts = JSONObject()
        for reached in CheckedCase.ofCorrespondents {
            counts.set(reached.rawValue, to: .integer(Int64(tally[reached])))
        }
        var call = Call(op, key: "checked", by: op, at: now)
        call.complete(.ok, .object(counts), at: now)
        return call
    }

    /// Empty in a run without correspondents. The caller adds their violations.
    static func findings(in history: History) -> [Finding] {
        guard let counts = history.calls.last(where: { $0.op == op })?.output.object else {
            return []
        }
        return checkers.map { name, cases, what in
            // The counts come from a file and may be any numbers, so the sum must not trap.
            let count = cases.reduce(Int64(0)) { $0 &+ (counts[$1.rawValue]?.integer ?? 0) }
            return Finding(name, count: Int(count), lookedAt: "\(count) \(what)")
        }
    }
}
