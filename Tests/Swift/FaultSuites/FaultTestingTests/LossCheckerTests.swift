import Base
import ChatWire
import FaultTesting
import Testing

private func time(_ second: Int64) -> WorldTime {
    WorldTime(nanoseconds: second * Nanoseconds.second)
}

/// One call of a sample. It lasts for half a second.
private struct Step {
    var kind: LossCall
    var key: String
    var input: JSONValue = .null
    var output: JSONValue = .null
    var outcome = Call.Outcome.ok
    var second: Int64

    mutating func refuse(_ output: JSONValue) { (outcome, self.output) = (.fail, output) }
}

/// A run whose calls have names, so that a test can spoil one of them.
private struct Sample {
    var steps: [String: Step] = [:]
    var history = History()
    var log = FaultLog()

    subscript(name: String) -> Step {
        get { steps[name] ?? Step(kind: .command, key: name, second: 0) }
        set { steps[name] = newValue }
    }

    mutating func harm(_ node: UInt16, _ seconds: ClosedRange<Int64>) {
        let began = time(seconds.lowerBound)
        var fault = FaultLog.Fault(
            PlanStep(.killOne, atMilliseconds: 0), isPlanned: true, began: began)
        (fault.ended, fault.harmed) = (time(seconds.upperBound), [NodeID(node)])
        log.faults.append(fault)
        log.ends.append(
            FaultLog.ProcessEnd(NodeID(node), at: began, .kill, exitCode: nil, signal: 9))
    }

    func finding(_ checker: String) throws -> Finding {
        var history = history
        for step in steps.values.sorted(by: { $0.second < $1.second }) {
            let began = time(step.second)
            var call = Call(step.kind.rawValue, key: step.key, step.input, by: "witness", at: began)
            call.complete(step.outcome, step.output, at: began.advanced(by: Nanoseconds.second / 2))
            history.calls.append(call)
        }
        let record = RunRecord(plan: FaultPlan(name: "sample"), history: history, log: log)
        return try #require(Verdict(record).findings.first { $0.checker == checker })
    }
}

/// A change of a good sample, and what the checker must say then.
private struct Spoiling: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let words: String
    let spoil: @Sendable (inout Sample) -> Void

    init(_ what: String, _ words: String, _ spoil: @escaping @Sendable (inout Sample) -> Void) {
        (testDescription, self.words, self.spoil) = (what, words, spoil)
    }

    func finding(_ checker: String, in good: Sample) throws -> Finding {
        var sample = good
        spoil(&sample)
        return try sample.finding(checker)
    }

    func isNamed(in texts: [String]) -> Bool {
        texts.contains { $0.split(separator: words, omittingEmptySubsequences: false).count > 1 }
    }
}

struct BackupsCompleteTests {
    private func violationsCount(_ change: (inout Sample) -> Void) throws -> Int {
        var sample = Sample()
        sample["backup"] = Step(kind: .backup, key: "backup", input: [[1, 2, 3]], second: 5)
        sample["check"] = Step(kind: .command, key: LossCall.backupCheck, second: 6)
        sample.harm(1, 4...9)
        change(&sample)
        return try sample.finding("BackupsComplete").violations.count
    }

    @Test func aCompleteBackupPasses() throws { #expect(try violationsCount { _ in } == 0) }

    @Test(arguments: [(1...2, 1), (1...5, 0), (7...8, 1)] as [(ClosedRange<Int64>, Int)])
    func aBackupMayFailOnlyWithoutAMajority(secondFault: ClosedRange<Int64>, count: Int) throws {
        let found = try violationsCount {
            $0["backup"].refuse("no leader")
            $0.harm(2, secondFault)
        }
        #expect(found == count)
    }

    @Test func aFolderThatCannotBeRestoredIsAViolation() throws {
        #expect(try violationsCount { $0["check"].refuse("lacks a file") } == 1)
    }
}

/// A chat has a join and three messages. The backup began after the first message.
struct LossIsAnnouncedTests {
    private static let name = "LossIsAnnounced"

    private static func entry(_ seq: UInt64, _ kind: EntryKind = .message, digest: UInt64? = nil)
        -> EntryFrame
    {
        var entry = EntryFrame(
            chat: ChatID(7), seq: SequenceNumber(seq), ord: seq - 1,
            time: WallTime(milliseconds: 1), from: UserID(1), kind: kind)
        entry.digest = digest ?? seq
        if kind == .message { entry.text = Bytes("text \(seq)") } else { entry.users = [UserID(1)] }
        return entry
    }

    private static let entries = [entry(1, .join), entry(2), entry(3), entry(4)]

    private static func page(_ entries: [EntryFrame]) -> JSONValue {
        LossCall.output(of: EntryPage(entries: entries, head: entries.last?.seq ?? .zero))
    }

    private static var good: Sample {
        var sample = Sample()
        for entry in entries.dropFirst() {
            let (number, at) = (entry.seq.rawValue, time(Int64(entry.seq.rawValue) * 2))
            var send = History.Send(
                client: 0, user: UserID(1), chat: entry.chat,
                id: ClientMessageID(high: number, low: 0), text: "text \(number)", invoked: at)
            send.outcome = .accepted(seq: entry.seq, ord: entry.ord, isDuplicate: false)
            send.completed = at
            sample.history.sends.append(send)
        }
        sample.history.finalReadings = [
            History.Reading(
                client: 0, user: UserID(1), chat: ChatID(7), times: time(9)...time(9),
                entries: entries, head: SequenceNumber(4))
        ]
        let kept: JSONValue = ["kept_ns": .integer(time(5).nanoseconds)]
        sample.steps = [
            "old": Step(kind: .register, key: "anna", second: 1),
            "late": Step(kind: .register, key: "ben", second: 10),
            "late login": login("ben", user: "5", device: "6", second: 11),
            "late chat": Step(kind: .create, key: "ben", output: "8", second: 12),
            "early sync": Step(kind: .sync, key: "anna", output: false, second: 13),
            "loss": Step(kind: .loss, key: "restore", input: kept, second: 20),
            "command": Step(kind: .command, key: "restore", second: 21),
            "login": login("anna", user: "4", device: "100", second: 22),
            "read": Step(kind: .read, key: "7", output: page(Array(entries[...2])), second: 23),
            "file": Step(kind: .download, key: "a-1", input: "ab", output: "ab", second: 24),
            "lost login": Step(kind: .logIn, key: "ben", output: 401, outcome: .fail, second: 25),
            "sync": Step(kind: .sync, key: "anna", output: true, second: 26),
            "new": Step(kind: .register, key: "cleo", second: 27),
            "new login": login("cleo", user: "101", device: "102", second: 28),
            "new chat": Step(kind: .create, key: "cleo", output: "103", second: 29),
            "token": Step(kind: .token, key: "anna", input: false, output: "anna", second: 30),
            "send": Step(kind: .send, key: "7", input: "cd", output: 4, second: 31),
        ]
        return sample
    }

    private static func login(_ name: String, user: JSONValue, device: JSONValue, second: Int64)
        -> Step
    {
        Step(kind: .logIn, key: name, output: ["user": user, "device": device], second: second)
    }

    private static func reading(_ what: String, _ words: String, _ entries: [EntryFrame])
        -> Spoiling
    {
        Spoiling(what, words) { $0["read"].output = page(entries) }
    }

    private static func second(_ change: (inout EntryFrame) -> Void) -> [EntryFrame] {
        var changed = entries
        change(&changed[1])
        return changed
    }

    private static let spoilings: [Spoiling] = [
        reading("an early message is lost", "ends at 1", [entries[0]]),
        reading("an entry is left out", "has a gap", [entries[0], entries[2]]),
        reading("an early entry differs", "another entry 2", second { $0.digest = 9 }),
        reading("a text differs", "another text", second { $0.text = "other" }),
        reading("a text is withheld", "another text", second { $0.isDeleted = true }),
        reading("a late entry differs", "never had", entries[...1] + [entry(3, digest: 9)]),
        reading("the chat is longer", "never had", entries + [entry(5)]),
        Spoiling("the chat is gone", "cannot be read") { $0["read"].refuse(404) },
        Spoiling("a file differs", "loss-download") { $0["file"].output = "ac" },
        Spoiling("a file is gone", "loss-download") { $0["file"].refuse(404) },
        Spoiling("an early account is gone", "loss-login of anna") { $0["login"].refuse(401) },
        Spoiling("the restore fails", "loss-command") { $0["command"].refuse("damaged") },
        Spoiling("a user's id is reused", "u5 is given") {
            $0["new login"].output = ["user": "5", "device": "102"]
        },
        Spoiling("a device's id is reused", "d6 is given") {
            $0["login"].output = ["user": "4", "device": "6"]
        },
        Spoiling("a chat's id is reused", "c8 is given") { $0["new chat"].output = "8" },
        Spoiling("a workload's id is reused", "c7 is given") { $0["new chat"].output = "7" },
        Spoiling("a token opens another account", "loss-token") { $0["token"].output = "cleo" },
        Spoiling("a voided token works", "loss-token") { $0["token"].input = true },
        Spoiling("a cursor gets no reset", "loss-sync") { $0["sync"].output = false },
        Spoiling("a message is refused", "loss-send") { $0["send"].refuse(404) },
        Spoiling("a message has no answer", "no answer") { $0["send"].outcome = .info },
    ]

    @Test func anAnnouncedLossPasses() throws {
        let finding = try Self.good.finding(Self.name)
        #expect(finding.violations == [] && finding.doubts == [])
    }

    @Test func aChangeOfMembersMayBeCompletedAfterTheLoss() throws {
        var sample = Self.good
        sample["read"].output = Self.page(Self.entries[...1] + [Self.entry(3, .join, digest: 9)])
        #expect(try sample.finding(Self.name).violations == [])
    }

    @Test(arguments: spoilings)
    fileprivate func aSpoiledHistoryIsRejected(_ spoiling: Spoiling) throws {
        let details = try spoiling.finding(Self.name, in: Self.good).violations.map(\.detail)
        #expect(details.count == 1 && spoiling.isNamed(in: details), "\(details)")
    }

    @Test func aRunThatLostNothingProvesNothing() throws {
        var sample = Self.good
        sample["read"].output = Self.page(Self.entries)
        sample.steps["lost login"] = nil
        let finding = try sample.finding(Self.name)
        #expect(finding.violations == [] && finding.doubts.count == 1)
    }
}

struct ErasedIsGoneTests {
    private static let name = "ErasedIsGone"

    private static func search(_ stage: String, _ gone: JSONValue, second: Int64) -> Step {
        let output: JSONValue = ["gone": gone, "stays": ["answers", "n1/history-1"]]
        return Step(kind: .search, key: "anna", input: .text(stage), output: output, second: second)
    }

    private static var good: Sample {
        let marks: JSONValue = ["erased": ["gone"], "kept": ["stays"], "sealed": true]
        return Sample(steps: [
            "written": search("written", ["answers", "n1/wal-1", "n2/history-1"], second: 1),
            "erase": Step(kind: .erase, key: "anna", input: marks, second: 5),
            "erased": search("erased", [], second: 6), "purged": search("purged", [], second: 60),
        ])
    }

    private static func leaving(_ place: String, killing seconds: ClosedRange<Int64>? = nil)
        -> Spoiling
    {
        Spoiling("\(place), n1 down at \(seconds?.description ?? "no time")", "is in \(place)") {
            $0["purged"] = search("purged", [.text(place)], second: 60)
            if let seconds { $0.harm(1, seconds) }
        }
    }

    private static let spoilings: [Spoiling] = [
        leaving("n1/wal-1"), leaving("n1/snapshot-1"), leaving("answers"),
        leaving("n1/history-1", killing: 7...8), leaving("n2/wal-1", killing: 7...8),
        leaving("n1/spare-1", killing: 4...30), leaving("n1/wal-1", killing: 30...31),
        Spoiling("it is read before the purge", "is in answers") {
            $0["erased"] = search("erased", ["answers"], second: 6)
        },
        Spoiling("another text is gone too", "nobody has deleted") {
            $0["purged"].output = ["gone": [], "stays": ["n1/history-1"]]
        },
    ]

    private static let allowed: [Spoiling] = [
        Spoiling("nothing is left", "") { _ in }, leaving("n1/left-1-wal-1"),
        leaving("n1/damaged-1-wal-1"), leaving("n1/wal-1", killing: 7...8),
    ]

    private static let blind: [Spoiling] = [
        Spoiling("no file had the text", "did not find gone") {
            $0["written"] = search("written", ["answers"], second: 1)
        },
        Spoiling("no run had it", "in a run") {
            $0["written"] = search("written", ["n1/wal-1"], second: 1)
        },
        Spoiling("no log had it", "in a log") {
            $0["written"] = search("written", ["n1/history-1"], second: 1)
        },
        Spoiling("the backup lacked it", "did not find gone") {
            $0["restored"] = search("restored", [], second: 50)
        },
        Spoiling("the last search saw no file", "did not find stays") {
            $0["purged"].output = ["gone": [], "stays": ["answers"]]
        },
        Spoiling("there was no last search", "not searched") { $0.steps["purged"] = nil },
    ]

    @Test(arguments: allowed)
    fileprivate func whatTheManualAllowsPasses(_ change: Spoiling) throws {
        let finding = try change.finding(Self.name, in: Self.good)
        #expect(finding.violations == [] && finding.doubts == [])
    }

    @Test(arguments: spoilings)
    fileprivate func aSpoiledHistoryIsRejected(_ spoiling: Spoiling) throws {
        let details = try spoiling.finding(Self.name, in: Self.good).violations.map(\.detail)
        #expect(details.count == 1 && spoiling.isNamed(in: details), "\(details)")
    }

    @Test(arguments: blind)
    fileprivate func aSearchThatCannotSeeProvesNothing(_ spoiling: Spoiling) throws {
        let finding = try spoiling.finding(Self.name, in: Self.good)
        #expect(finding.violations == [] && spoiling.isNamed(in: finding.doubts))
    }
}
