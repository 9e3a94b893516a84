import Base
import FaultTesting
import Testing

private let direct = Talk.direct(.anna, .ben)
private let phone = PushToken(0, at: .fcm)

/// Builds a scene with its notifications. Anna, Ben, Cleo and Dan are users 1 to 4. The direct chat
/// of the first two is 8, and the group is 9. Each step takes two seconds, and message n has
/// `seq` n.
private struct Run: Sendable {
    private var record = SceneRecord(number: 0, title: "a test")
    private var calls: [ReceiverCall] = []
    private var now = WorldTime.start
    private var calmSince: WorldTime?
    private var clockLead: Int64 = 0

    init(hasGroup: Bool = true) {
        record.users = [.anna: "1", .ben: "2", .cleo: "3", .dan: "4"]
        record.chats = [direct: "8", .group: "9"]
        if hasGroup { self = then(.anna, .createGroup([.ben, .cleo], .all)) }
    }

    var checker: NotificationsAreRight {
        NotificationsAreRight([record], calls: calls, calmSince: calmSince)
    }

    private func next(_ change: (inout Run, ClosedRange<WorldTime>) -> Void) -> Run {
        var run = wait(seconds: 2)
        change(&run, run.now...run.now.advanced(by: Nanoseconds.millisecond))
        return run
    }

    func wait(seconds: Int64) -> Run {
        var run = self
        run.now = now.advanced(by: seconds * Nanoseconds.second)
        return run
    }

    /// Lets the node's clock get further ahead of the world's time.
    func gain(seconds: Int64) -> Run {
        var run = self
        run.clockLead += seconds * Nanoseconds.second
        return run
    }

    func endFaults() -> Run { next { $0.calmSince = $1.lowerBound } }

    /// - Parameter isRepeated: whether an earlier attempt had no answer.
    func then(
        _ user: Role, _ act: Act, on device: Int = 0, status: Int = 200, isRepeated: Bool = false
    ) -> Run {
        next { run, times in
            var deed = Deed(index: record.deeds.count, user: user, act: act, began: run.now)
            (deed.device, deed.isUncertain, deed.through) = (device, isRepeated, 1)
            var body = JSONValue.null
            if case .post(let number, _, _, _) = act { body = ["seq": .integer(Int64(number))] }
            deed.answer = Deed.Answer(status: status, body: body, times: times)
            run.record.deeds.append(deed)
        }
    }

    func post(_ seq: Int, in talk: Talk = direct) -> Run { then(.anna, .post(seq, talk)) }

    func notify(
        _ seq: Int64, in talk: Talk = direct, _ token: PushToken = phone, of user: Role = .ben,
        _ outcome: ReceiverCall.Outcome = .delivered
    ) -> Run {
        let notice = ReceiverCall.Notice(
            token: token.text(inScene: 0), user: record.users[user] ?? "",
            chat: record.chats[talk] ?? "", seq: seq, isSilent: false)
        return call([notice], to: token.receiver, outcome)
    }

    func invite(_ invitation: ReceiverCall.Notice.Invitation, _ seq: Int64) -> Run {
        var notice = ReceiverCall.Notice(
            token: phone.text(inScene: 0), user: "2", chat: invitation == .added ? "9" : "",
            seq: seq, isSilent: false)
        notice.invitation = invitation
        return call([notice], to: phone.receiver)
    }

    func tellOfReading(_ token: PushToken) -> Run {
        let event: JSONValue = [
            "kind": "unread", "user": "2", "token": .text(token.text(inScene: 0)), "chat": "8",
            "read": 1,
        ]
        return call([event].compactMap(ReceiverCall.Notice.init(event:)), to: token.receiver)
    }

    /// - Parameter pause: the seconds of `Retry-After`, and those until the node gets the answer.
    func call(
        _ notices: [ReceiverCall.Notice] = [], to receiver: Receiver,
        _ outcome: ReceiverCall.Outcome = .delivered, process: UInt32 = 1,
        pause: (seconds: Int64, heardAfter: Int64)? = nil
    ) -> Run {
        next { run, times in
            let caller = ReceiverCall.Caller(node: 0, processNumber: process)
            var call = ReceiverCall(notices, from: caller, to: receiver, times: times, outcome)
            call.retryAt = pause.map { run.wait(seconds: $0.seconds).now }
            call.heard = pause.map { run.wait(seconds: $0.heardAfter).now }
            (call.clockLeadWhenSent, call.clockLeadWhenHeard) = (run.clockLead, run.clockLead)
            run.calls.append(call)
        }
    }
}

/// Two runs that differ in one point. `reason` is part of the second one's only violation.
private struct Pair: CustomTestStringConvertible {
    let testDescription: String
    let reason: String
    let good: Run
    let spoiled: Run

    init(_ name: String, _ reason: String, good: Run, spoiled: Run) {
        (testDescription, self.reason, self.good, self.spoiled) = (name, reason, good, spoiled)
    }

    /// The notification is owed after `spoiled`, and not after `good`.
    static func owed(_ name: String, good: Run, spoiled: Run = posted) -> Pair {
        Pair(name, "was not notified", good: good, spoiled: spoiled)
    }

    /// A message that was under way may still ring after `change`, but no later one.
    static func ends(_ reason: String, _ change: (Run) -> Run) -> Pair {
        Pair(
            reason, reason, good: change(posted).notify(1),
            spoiled: change(registered).post(1).notify(1))
    }
}

private let registered = Run().then(.ben, .setPush(phone))
private let posted = registered.post(1)
private let connected = registered.then(.ben, .connect)
private let failing = PushToken(1, at: .fcm, .failing)
private let accepted = registered.then(.ben, .accept(.group))
private let besideFailure = accepted.then(.cleo, .setPush(failing)).post(1, in: .group)
    .notify(1, in: .group, failing, of: .cleo, .failed).notify(1, in: .group).post(2, in: .group)

private let calm = Run(hasGroup: false).endFaults().then(.ben, .setPush(phone))
private let added = calm.then(.anna, .createGroup([.ben], .all))
private let asked = calm.then(.anna, .befriend(.ben)).invite(.friendRequest(from: "1"), 100)

private let owed: [Pair] = [
    .owed("a message", good: posted.notify(1)),
    .owed("a later one", good: posted.post(2).notify(2), spoiled: posted.notify(1).post(2)),
    .owed(
        "a failure", good: posted.notify(1, phone, .failed).notify(1),
        spoiled: posted.notify(1, phone, .failed)),
    .owed("a rejection", good: posted.notify(1, phone, .rejected)),
    .owed("a silent notice", good: posted.notify(1), spoiled: posted.tellOfReading(phone)),
    .owed(
        "a mark", good: posted.then(.ben, .markRead(direct)),
        spoiled: registered.then(.ben, .markRead(direct)).post(2)),
    .owed(
        "muting", good: posted.then(.ben, .mute(direct)),
        spoiled: posted.then(.ben, .mute(.group))),
    .owed(
        "an idle socket", good: connected.then(.ben, .comeToFront).post(1),
        spoiled: connected.post(1)),
    .owed(
        "a sign on another device", good: connected.then(.ben, .markRead(.group)).post(1),
        spoiled: connected.then(.ben, .markRead(.group), on: 1).post(1)),
    .owed(
        "a late copy of a refresh", good: posted.then(.ben, .refresh, isRepeated: true),
        spoiled: posted.then(.ben, .refresh)),
    .owed(
        "a late copy of a registration",
        good: Run().then(.cleo, .setPush(phone), isRepeated: true).then(.ben, .setPush(phone))
            .post(1),
        spoiled: Run().then(.cleo, .setPush(phone)).then(.ben, .setPush(phone)).post(1)),
    .owed(
        "the second message of a request",
        good: registered.post(1, in: .group).notify(1, in: .group).post(2, in: .group),
        spoiled: accepted.post(1, in: .group).notify(1, in: .group).post(2, in: .group)),
    .owed(
        "a sender's second request", good: registered.then(.anna, .open(.ben)).post(1),
        spoiled: posted),
    .owed("a join", good: added.invite(.added, 1), spoiled: added),
    .owed(
        "a message in place of a join", good: added.post(2, in: .group).notify(2, in: .group),
        spoiled: added),
    .owed("a failing neighbour", good: besideFailure.notify(2, in: .group), spoiled: besideFailure),
]

private let handedOn = posted.then(.cleo, .setPush(phone))
private let dead = PushToken(2, at: .apns, .dead)
private let browser = PushToken(3, at: .firstWebPush)
private let withBrowser = registered.then(.ben, .setPush(browser), on: 1)
private let told = Run().call(to: .fcm, .failed, pause: (seconds: 5, heardAfter: 0))
private let notice = ReceiverCall.Notice(
    token: phone.text(inScene: 0), user: "2", chat: "8", seq: 1, isSilent: false)

private func notifyingAfterDeath(_ run: Run) -> Run {
    run.then(.ben, .setPush(dead)).post(1, in: .group).notify(1, in: .group, dead, .dead)
        .post(1).notify(1, dead, .dead)
}

private let forbidden: [Pair] = [
    .ends("has changed hands") { $0.then(.cleo, .setPush(phone)) },
    .ends("turned off") { $0.then(.ben, .setPush(nil)) },
    .ends("a log-out") { $0.then(.ben, .logOut, status: 401, isRepeated: true) },
    .ends("a reused refresh token") { $0.then(.ben, .reuseRefresh, status: 401) },
    .ends("is muted") { $0.then(.ben, .mute(direct)) },
    Pair(
        "a message after a join", "rings twice", good: added.invite(.added, 1).invite(.added, 1),
        spoiled: added.invite(.added, 1).post(2, in: .group).notify(2, in: .group)),
    Pair(
        "a second friend request", "rings twice",
        good: asked.invite(.friendRequest(from: "1"), 100),
        spoiled: asked.invite(.friendRequest(from: "1"), 200)),
    Pair(
        "a friend request of nobody", "has not asked", good: asked,
        spoiled: asked.invite(.friendRequest(from: "3"), 100)),
    Pair(
        "an old look-up", "has changed hands", good: handedOn.wait(seconds: 40).notify(1),
        spoiled: handedOn.wait(seconds: 50).notify(1)),
    Pair(
        "a dead token", "reported dead", good: notifyingAfterDeath(Run()),
        spoiled: notifyingAfterDeath(Run().endFaults())),
    Pair(
        "another's token", "somebody else", good: posted.notify(1),
        spoiled: posted.notify(1).notify(1, of: .anna)),
    Pair(
        "another's chat", "not in this chat", good: handedOn,
        spoiled: handedOn.notify(1, of: .cleo)),
    Pair(
        "an own message", "no other user", good: posted.notify(1),
        spoiled: registered.then(.ben, .post(1, direct)).notify(1)),
    Pair(
        "a service's token at the hook", "at FCM", good: posted.call([notice], to: .fcm),
        spoiled: posted.call([notice], to: .hook)),
    Pair(
        "silent Web Push", "must show", good: withBrowser.tellOfReading(phone),
        spoiled: withBrowser.tellOfReading(browser)),
    Pair(
        "Retry-After", "to wait", good: told.wait(seconds: 3).call(to: .fcm),
        spoiled: told.call(to: .fcm)),
    Pair(
        "another route or process", "to wait",
        good: told.call(to: .apns).call(to: .fcm, process: 2),
        spoiled: told.call(to: .apns).call(to: .fcm)),
    Pair(
        "a node that is paused", "to wait",
        good: Run().call(to: .fcm, .failed, pause: (seconds: 5, heardAfter: 2)).call(to: .fcm),
        spoiled: told.call(to: .fcm)),
    Pair(
        "a clock that runs fast", "to wait", good: told.gain(seconds: 3).call(to: .fcm),
        spoiled: told.gain(seconds: 2).call(to: .fcm)),
    Pair(
        "a clock that ran fast before the wait", "to wait",
        good: told.gain(seconds: 3).call(to: .fcm),
        spoiled: Run().gain(seconds: 3).call(to: .fcm, .failed, pause: (seconds: 5, heardAfter: 0))
            .call(to: .fcm)),
]

@Suite struct NotificationsAreRightTests {
    @Test(arguments: owed + forbidden) fileprivate func onlyTheSpoiledRunFails(pair: Pair) {
        #expect(pair.good.checker.finding.violations == [])
        let details = pair.spoiled.checker.finding.violations.map(\.detail)
        #expect(details.count == 1 && details[0].contains(pair.reason), "\(details)")
    }

    @Test func aRunWaitsOnlyForWhatIsOwed() {
        #expect(posted.checker.isWaiting)
        #expect(!posted.notify(1).notify(1, of: .anna).checker.isWaiting)
    }

    @Test func aRunWithoutEvidenceProvesNothing() {
        let empty = Run().checker.finding
        #expect(empty.violations == [])
        #expect(empty.doubts.count == 20)
        let finding = besideFailure.notify(2, in: .group).checker.finding
        #expect(finding.lookedAt.contains("2 notifications through FCM"))
        #expect(finding.lookedAt.contains("1 notifications beside a failing device"))
        #expect(finding.doubts.count == 18)
    }

    @Test func aTokenTellsItsHealth() {
        for receiver in Receiver.allCases {
            let texts = PushToken.Health.allCases.map {
                PushToken(1, at: receiver, $0).text(inScene: 2)
            }
            #expect(texts.map(PushToken.Health.init(ofToken:)) == PushToken.Health.allCases)
        }
        #expect(PushToken.Health(ofToken: "740f") == .sound)
    }

    @Test func aSilentNoticeIsNoEventOfAChat() throws {
        var record = HookRecord()
        try record.accept(
            #"{"events":[{"kind":"unread","user":"2","chat":"8","read":1}]}"# as Bytes)
        #expect(record.accepted.isEmpty)
    }
}
