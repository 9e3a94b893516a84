import Base
import FaultTesting
import Testing

/// Calls, one after the other. User 1 has the log-ins `own` and `thief`, both opened by password.
private struct Script {
    static let identity = AccountCall.Key.identity("anna")
    static let address = AccountCall.Key.address("a@example.org")

    var history = AccountHistory()
    private var seconds: Int64 = 0

    init() {
        history.faultsEnded = .start
        for logIn in ["own", "thief"] { call(.logIn, by: logIn, 201, with: .password("old")) }
    }

    var checker: AccountsStaySafe { AccountsStaySafe(history) }
    var rules: [String] { checker.violations.map(\.checker) }

    private var now: WorldTime { WorldTime(nanoseconds: seconds * Nanoseconds.second) }

    /// - Parameter status: nil for an unknown outcome.
    mutating func call(
        _ action: AccountCall.Action, of user: UInt64 = 1, by logIn: String? = "own",
        _ status: Int?, with secret: AccountCall.Secret? = nil
    ) {
        var call = AccountCall(action, of: UserID(user), by: logIn)
        seconds += 2
        call.times = now...now.advanced(by: Nanoseconds.second)
        (call.status, call.secrets) = (status, secret.map { [$0] } ?? [])
        history.calls.append(call)
    }

    /// The next call runs at the same time as the last one.
    mutating func overlap() { seconds -= 2 }

    mutating func list(_ logIns: String...) {
        call(.listLogIns, 200)
        history.calls[history.calls.count - 1].listed = logIns
    }

    mutating func deliver(_ content: AccountDelivery.Content) {
        seconds += 2
        history.deliveries.append(AccountDelivery(content, for: UserID(1), at: now))
    }
}

@Suite("The checker of accounts")
struct AccountsStaySafeTests {
    private static let ended = ["EndedLogInStaysOut"]
    private var script = Script()

    // MARK: Log-ins

    @Test(
        "An ended log-in must get 401",
        arguments: [
            AccountCall.Action.end(logIn: "thief"), .endOthers, .changePassword, .enableFactor,
            .resetPassword,
        ], [AccountCall.Action.use, .refresh])
    mutating func endedLogIn(end: AccountCall.Action, use: AccountCall.Action) {
        script.call(end, 204)
        script.call(use, by: "thief", 401)
        #expect(script.rules == [])
        var expected: Tally = Tally()
        expected.count(use == .use ? .endedCalls : .endedRefreshes)
        expected.count("EndedLogInStaysOut")
        #expect(script.checker.tally == expected)
        script.call(use, by: "thief", 200)
        #expect(script.rules == Self.ended)
    }

    @Test("After an end with an unknown outcome both answers are right")
    mutating func unknownEnd() {
        script.call(.endOthers, nil)
        for status in [200, 401] { script.call(.use, by: "thief", status) }
        script.list("own")
        script.list("own", "thief")
        #expect(script.rules == [])
        script.call(.use, 401)
        #expect(script.rules == Self.ended)
    }

    @Test("A reused refresh token ends its own log-in and no other")
    mutating func reuse() {
        script.call(.reuseRefresh, by: "thief", 401)
        script.call(.use, by: "thief", 200)
        script.call(.use, 401)
        #expect(script.rules == Self.ended + Self.ended)
    }

    @Test("A log-in that races with a new password ends, too")
    mutating func lateLogIn() {
        script.call(.changePassword, 204, with: .password("old"))
        script.overlap()
        script.call(.logIn, by: "late", 201, with: .password("old"))
        script.call(.use, by: "late", 200)
        #expect(script.rules == Self.ended)
    }

    @Test(
        "An ended log-in may hear of an earlier message, but not of a later one",
        arguments: [true, false])
    mutating func deliveries(isFrame: Bool) {
        func content(_ text: String) -> AccountDelivery.Content {
            isFrame ? .frame(text: text, logIn: "thief") : .push(text: text, token: "t")
        }
        script.call(.registerPush(token: "t"), by: "thief", 204)
        script.call(.post(text: "early"), by: nil, 201)
        script.call(.endOthers, 204)
        script.call(.post(text: "late"), by: nil, 201)
        script.deliver(content("early"))
        #expect(script.rules == [])
        script.deliver(content("late"))
        #expect(script.rules == Self.ended)
    }

    @Test("The list has exactly the living log-ins, and those whose answer was lost")
    mutating func lists() {
        script.list("own")
        script.list("own", "thief", "stranger")
        script.call(.endOthers, 204)
        script.list("own", "thief")
        #expect(script.rules.count == 3)
        script.call(.logIn, by: nil, nil, with: .password("old"))
        script.list("own", "stranger")
        #expect(script.rules.count == 3)
    }

    // MARK: Proof

    @Test(
        "A refreshed log-in needs the password",
        arguments: [AccountCall.Action.beginFactor, .setAddress("b@example.org"), .endOthers])
    mutating func proof(action: AccountCall.Action) {
        script.call(action, 204)
        script.call(.refresh, 200)
        script.call(action, 403)
        script.call(action, 204, with: .password("old"))
        #expect(script.rules == [])
        script.call(action, 204)
        #expect(script.rules == ["TokenIsNoProof"])
    }

    @Test("A thief gets no code and no identity, whatever the answers were")
    mutating func hiddenEffects() {
        script.call(.refresh, 200)
        script.call(.setAddress("thief@example.org"), nil)
        script.call(.take(Script.identity), 403)
        #expect(script.rules == [])
        script.deliver(.mail(code: "c", to: "thief@example.org"))
        script.call(.logIn, by: "back", 201, with: .idToken("t", of: Script.identity))
        #expect(script.rules == ["TokenIsNoProof", "TokenIsNoProof"])
    }

    // MARK: Codes

    @Test(
        "A code works once, also in a race",
        arguments: [AccountCall.Secret.step(7), .recoveryCode("r"), .mailedCode("m")])
    mutating func codes(secret: AccountCall.Secret) {
        script.call(.logIn, by: nil, nil, with: secret)
        script.call(.logIn, by: "first", 201, with: secret)
        #expect(script.rules == [])
        script.overlap()
        script.call(.logIn, by: "second", 201, with: secret)
        #expect(script.rules == ["CodesWorkOnce"])
    }

    @Test("An ID token may return its log-in, and opens no other")
    mutating func idToken() {
        let token = AccountCall.Secret.idToken("t", of: Script.identity)
        for _ in 0..<2 { script.call(.logIn, of: 2, by: "first", 201, with: token) }
        #expect(script.rules == [])
        script.call(.logIn, of: 2, by: "second", 201, with: token)
        #expect(script.rules == ["CodesWorkOnce"])
    }

    @Test("A code does not return with its address", arguments: [204, nil])
    mutating func endedCode(status: Int?) {
        script.call(.setAddress("a@example.org"), 204)
        script.deliver(.mail(code: "c", to: "a@example.org"))
        script.call(.setAddress("b@example.org"), status)
        script.call(.setAddress("a@example.org"), 204)
        script.call(.resetPassword, by: nil, 200, with: .mailedCode("c"))
        #expect(script.rules == (status == nil ? [] : ["CodesWorkOnce"]))
    }

    // MARK: Identities and addresses

    @Test("A key goes to a second account only after its release", arguments: [204, nil, 403])
    mutating func twoAccounts(release: Int?) {
        script.call(.take(Script.address), 204)
        script.call(.release(Script.address), release)
        script.call(.take(Script.address), of: 2, 204)
        #expect(script.rules == (release == 403 ? ["KeyHasOneAccount"] : []))
    }

    @Test("A released key is not taken")
    mutating func danglingKey() {
        script.call(.take(Script.identity), 201)
        script.call(.take(Script.identity), of: 2, 409)
        script.call(.release(Script.identity), 204)
        #expect(script.rules == [])
        script.call(.take(Script.identity), of: 2, 409)
        #expect(script.rules == ["KeyHasOneAccount"])
    }

    @Test("After the faults a request for a key is answered")
    mutating func openClaim() {
        script.call(.take(Script.identity), nil)
        #expect(script.rules == ["KeyHasOneAccount"])
        script.history.faultsEnded = nil
        #expect(script.rules == [])
    }

    @Test("A history without thefts has reached none of the situations")
    func nothingReached() {
        #expect(script.checker.missing == CheckedCase.ofAccounts)
    }
}
