import Base
import FaultTesting
import Testing

private let direct = Talk.direct(.anna, .ben)

/// Builds the record of a scene. Anna, Ben, Cleo and Dan are users 1 to 4. The direct chat of the
/// first two is 8, and the group is 9. Each act takes a second, and each entry has its deed's
/// number plus 2 as `seq`.
private struct Play: Sendable {
    private var record = SceneRecord(number: 0, title: "a test")
    private var hook: [HookBody] = []
    private var seconds: Int64 = 0

    init(_ acts: (Role, Act)...) {
        record.users = [.anna: "1", .ben: "2", .cleo: "3", .dan: "4"]
        record.chats = [direct: "8", .group: "9"]
        record.files = [1: "a-01"]
        for (user, act) in acts { self = then(user, act) }
    }

    var finding: Finding { PrivacyHolds.finding(in: [record], hook: hook, hasRegions: false) }

    private mutating func nextTimes() -> ClosedRange<WorldTime> {
        seconds += 2
        let begin = WorldTime(nanoseconds: seconds * Nanoseconds.second)
        return begin...begin.advanced(by: Nanoseconds.second)
    }

    /// - Parameter status: 504 for an unknown outcome.
    func then(_ user: Role, _ act: Act, _ body: JSONValue? = nil, status: Int = 200) -> Play {
        var play = self
        let (times, seq) = (play.nextTimes(), Int64(record.deeds.count + 2))
        var deed = Deed(index: record.deeds.count, user: user, act: act, began: times.lowerBound)
        (deed.through, deed.isUncertain) = (seq, status == 504)
        if status != 504 {
            let usual: JSONValue = status == 200 ? ["seq": .integer(seq)] : .null
            deed.answer = Deed.Answer(status: status, body: body ?? usual, times: times)
        }
        play.record.deeds.append(deed)
        return play
    }

    /// A frame on a connection that began with the scene, or on one that has just resumed.
    func push(_ frame: JSONValue, to reader: Role, isResumed: Bool = false) -> Play {
        var play = self
        let times = play.nextTimes()
        play.record.frames.append(
            SceneRecord.Frame(
                frame, to: reader, from: 0, isResumed: isResumed,
                times: isResumed ? times : .start...times.upperBound))
        return play
    }

    func post(toHook events: JSONValue...) -> Play {
        var play = self
        play.hook.append(HookBody(events: events, at: play.nextTimes().upperBound))
        return play
    }
}

/// An entry with the text that a deed wrote.
private func entry(_ deed: Int, in chat: String = "8", at seq: Int64 = 3) -> JSONValue {
    ["chat": .text(chat), "seq": .integer(seq), "text": .text("mk0x\(deed) secret")]
}

/// Two records that differ in one point. `reason` is part of the second one's only violation.
private struct Pair: CustomTestStringConvertible {
    let reason: String
    let good: Play
    let spoiled: Play

    init(_ reason: String, good: Play, spoiled: Play) {
        (self.reason, self.good, self.spoiled) = (reason, good, spoiled)
    }

    /// The same ending is allowed after `before`, and forbidden once `change` has followed it.
    init(_ reason: String, _ before: Play, _ change: (Role, Act), _ end: (Play) -> Play) {
        self.init(reason, good: end(before), spoiled: end(before.then(change.0, change.1)))
    }

    var testDescription: String { reason }
}

private let chat = Play((.anna, .open(.ben)), (.anna, .post(1, direct, mentions: [.ben])))
private let request = Play((.ben, .open(.anna)))
private let group = Play((.anna, .createGroup([.ben], .joined)), (.anna, .post(1, .group)))
private let groupRequest = Play((.ben, .createGroup([.anna], .all)))
private let annaOffline: JSONValue = ["offline": ["1"]]
private let withFile = Play(
    (.anna, .open(.ben)), (.anna, .beginUpload(file: 1)), (.anna, .post(1, direct, files: [1])))
private let online: JSONValue = ["op": "presence", "users": [["user": "1", "state": "online"]]]
private let row: JSONValue = ["chat": "8", "head": 9, "request": true, "unread": 1, "mentions": 1]
private let notice: JSONValue = ["kind": "notify", "user": "2", "entry": entry(1)]

private let texts: [Pair] = [
    Pair("has replaced it", chat, (.anna, .edit(1))) { $0.then(.ben, .look(.list), entry(1)) },
    Pair("is deleted", chat, (.anna, .delete(1))) { $0.then(.ben, .look(.page(direct)), entry(1)) },
    Pair("has cleared it", chat, (.ben, .clear(direct))) {
        $0.then(.ben, .look(.search), entry(1))
    },
    Pair("exports), but deed", chat, (.anna, .edit(1))) {
        $0.then(.anna, .look(.export), [entry(1)])
    },
    Pair(
        "the export lacks", good: chat.then(.anna, .look(.export), [entry(1)]),
        spoiled: chat.then(.anna, .look(.export), [])),
    Pair("not in the chat", group, (.anna, .remove(.ben))) {
        $0.then(.ben, .look(.list), entry(1))
    },
    Pair(
        "has joined after",
        good: group.then(.anna, .add(.cleo)).then(.anna, .edit(1)).push(entry(3), to: .ben),
        spoiled: group.then(.anna, .add(.cleo)).then(.anna, .edit(1)).push(entry(3), to: .cleo)),
    Pair(
        "it was refused", good: chat.then(.anna, .edit(1), status: 504).push(entry(2), to: .ben),
        spoiled: chat.then(.anna, .edit(1), status: 403).push(entry(2), to: .ben)),
    Pair(
        "after a resume",
        good: chat.then(.anna, .delete(1)).push(entry(1), to: .ben, isResumed: true),
        spoiled: chat.then(.anna, .delete(1)).push(["chat": "8", "seq": 4], to: .anna)
            .push(entry(1), to: .ben, isResumed: true)),
    Pair(
        "at the hook", good: chat.then(.anna, .delete(1)).post(toHook: ["entry": entry(1)]),
        spoiled: chat.then(.anna, .delete(1))
            .post(toHook: ["entry": entry(1)], ["entry": ["chat": "8", "seq": 4]])),
    Pair(
        "whom she blocks", good: chat.then(.ben, .block(.anna)).post(toHook: notice),
        spoiled: Play((.anna, .createGroup([.ben], .all)), (.ben, .block(.anna)))
            .then(.anna, .post(1, .group))
            .post(toHook: ["kind": "notify", "user": "2", "entry": entry(2, in: "9", at: 4)])),
    Pair("no report has", chat.then(.ben, .report(1)).then(.anna, .edit(1)), (.ben, .report(1))) {
        $0.then(.ben, .look(.reports), [entry(1)])
    },
    Pair("no reporter saw", good: chat, spoiled: chat.then(.ben, .look(.reports), [entry(1)])),
    Pair("gets file 1", withFile, (.anna, .edit(1, files: []))) {
        $0.then(.ben, .download(file: 1))
    },
    Pair("downloads", Play((.anna, .setAvatar(file: 1))), (.anna, .deleteAccount)) {
        $0.then(.dan, .download(file: 1))
    },
    Pair("1 mentions", chat, (.anna, .edit(1, mentions: []))) { $0.then(.ben, .look(.list), row) },
]

private let signs: [Pair] = [
    Pair(
        "has not agreed", good: request.then(.anna, .accept(direct)).push(online, to: .ben),
        spoiled: request.push(online, to: .ben)),
    Pair("her choice", chat, (.anna, .choosePresence(.friends))) {
        $0.then(.ben, .watch).push(online, to: .ben)
    },
    Pair("as offline", chat, (.anna, .choosePresence(.nobody))) {
        $0.then(.ben, .post(2, direct), annaOffline)
    },
    Pair(
        "as offline (users in offline), but she has not accepted",
        good: request.then(.anna, .accept(direct)).then(.ben, .post(1, direct), annaOffline),
        spoiled: request.then(.ben, .post(1, direct), annaOffline)),
    Pair(
        "(receipts), but she has not accepted",
        good: request.then(.anna, .markRead(direct))
            .push(["chat": "8", "user": "1", "delivered": 3, "read": 3], to: .ben),
        spoiled: request.then(.anna, .markDelivered(direct))
            .push(["chat": "8", "user": "1", "delivered": 3], to: .ben)),
    Pair(
        "may not see her presence",
        good: groupRequest.then(.anna, .markRead(.group)).then(.ben, .post(1, .group), annaOffline),
        spoiled: groupRequest.then(.anna, .markDelivered(.group))
            .then(.ben, .post(1, .group), annaOffline)),
    Pair("a receipt", group, (.anna, .block(.ben))) {
        $0.then(.anna, .markRead(.group)).push(["chat": "9", "user": "1", "read": 4], to: .ben)
    },
    Pair("the typing", group, (.ben, .block(.anna))) {
        $0.then(.anna, .type(.group)).push(["op": "typing", "chat": "9", "user": "1"], to: .ben)
    },
    Pair(
        "a signal", good: group.then(.anna, .signal(.group)).push(entry(2), to: .ben),
        spoiled: group.then(.anna, .signal(.group)).push(entry(2), to: .dan)),
    Pair("the status", Play((.anna, .setStatus)), (.anna, .block(.ben))) {
        $0.then(.ben, .look(.profile(.anna)), entry(0))
    },
]

private let calls: [Pair] = [
    Pair("only friends", Play(), (.anna, .chooseReach(.friends))) {
        $0.then(.ben, .open(.anna), status: 201)
    },
    Pair("has declined him", request, (.anna, .declineAll(.ben))) { $0.then(.ben, .add(.anna)) },
    Pair("declined the chat", request, (.anna, .decline(direct))) {
        $0.then(.ben, .post(1, direct))
    },
    Pair("anna is deleted", chat, (.anna, .deleteAccount)) { $0.then(.ben, .post(2, direct)) },
    Pair("the invite has ended", group.then(.ben, .invite), (.anna, .demote(.ben))) {
        $0.then(.dan, .join(invitedBy: .ben))
    },
    Pair("has inherited", group, (.ben, .disable)) {
        $0.then(.anna, .leave)
            .then(.ben, .look(.members), ["members": [["user": "2", "role": "owner"]]])
    },
    Pair("0 owners", group.then(.anna, .leave, status: 504), (.anna, .leave)) {
        $0.then(.ben, .look(.members), ["members": [["user": "2", "role": "member"]]])
    },
    Pair("the directory", Play(), (.anna, .leaveDirectory)) {
        $0.then(.ben, .look(.directory), ["users": [["user": "1"]]])
    },
]

@Suite struct PrivacyHoldsTests {
    @Test(arguments: texts + signs + calls) fileprivate func onlyTheSpoiledRecordFails(pair: Pair) {
        #expect(pair.good.finding.violations == [])
        let details = pair.spoiled.finding.violations.map(\.detail)
        #expect(details.count == 1 && details[0].contains(pair.reason), "\(details)")
    }

    @Test func aChangeWithoutAnAnswerForbidsNothing() {
        let play = chat.then(.anna, .delete(1), status: 504).then(.ben, .look(.list), entry(1))
        #expect(play.finding.violations == [])
    }

    @Test func aLateCopyMayUndoALaterChange() {
        let play = chat.then(.anna, .unblock(.ben), status: 504).then(.anna, .block(.ben))
        #expect(play.then(.ben, .post(2, direct)).finding.violations == [])
    }

    @Test func aRunThatShowsNothingProvesNothing() {
        let finding = chat.then(.ben, .look(.page(direct)), entry(1)).finding
        #expect(finding.lookedAt.contains("1 texts in pages"))
        #expect(finding.doubts.contains("the run had no receipts"))
        #expect(!finding.doubts.contains("the run had no texts in pages"))
    }

    @Test(arguments: [false, true]) func onlyDistantNodesNeedNotListOfflineUsers(hasRegions: Bool) {
        let doubts = PrivacyHolds.finding(in: [], hook: [], hasRegions: hasRegions).doubts
        #expect(doubts.contains("the run had no users in offline") != hasRegions)
        #expect(doubts.contains("the run had no receipts"))
    }
}
