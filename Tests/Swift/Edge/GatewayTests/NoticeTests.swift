import Base
import ChatTypes
import Gateway
import Settings
import Testing

@Suite("Codes and notices for hooks and the mail server")
struct NoticeTests {
    private let start = Instant(nanoseconds: 1_000_000_000)
    private let time = WallTime(milliseconds: 1_700_000_000_000)
    private let user = UserID(1)
    private let address: EmailAddress
    private let hook: HookSettings
    private var queue = NoticeQueue()

    init() throws {
        address = try #require(EmailAddress("Jörg@app.example"))
        let url = try #require(HookAddress("http://127.0.0.1:1/"))
        hook = HookSettings(name: "app", address: url, events: HookSettings.accountKinds)
        queue.deliver(to: [hook], mail: MailSettings(url: "smtps://a:465", from: "chat@a.example"))
    }

    private func mail(_ text: MailText) -> Mail {
        Mail(text, from: ("app.example", "chat@a.example"), to: address, id: "7-1-1", at: time)
    }

    private mutating func addMail(_ kind: NoticeKind) -> Bool {
        queue.add(
            .mail(mail(.notice(.logIn, of: "a", ip: "", at: time))), kind, for: user, at: start)
    }

    private mutating func take(after seconds: Int = 0) -> NoticeQueue.Notice? {
        queue.takeDue(at: start + .seconds(seconds))
    }

    @Test func `a mail has its headers, and its link and code on lines of their own`() throws {
        let made = mail(
            .reset(of: "anna", code: "CODE", link: "https://a/#reset=CODE", until: time))
        let lines = try #require(made.text.text).split(separator: "\r\n").map(String.init)
        #expect(
            lines.prefix(6) == [
                "Date: Tue, 14 Nov 2023 22:13:20 +0000", "From: \"app.example\" <chat@a.example>",
                "To: Jörg@app.example", "Subject: Reset your password",
                "Message-ID: <7-1-1@a.example>", "MIME-Version: 1.0",
            ])
        #expect(lines.contains("CODE") && lines.contains("https://a/#reset=CODE"))
        #expect(lines.last == "Sent by app.example")
        #expect(made.secret == "CODE" && made.text.array.suffix(2) == [0x0D, 0x0A])
    }

    @Test(arguments: AccountEvent.allCases)
    func `a name cannot begin a line`(event: AccountEvent) throws {
        let made = mail(.notice(event, of: "a\r\n.\r\nBcc: b@c", ip: "203.0.113.7", at: time))
        let lines = try #require(made.text.text).split(separator: "\r\n")
        #expect(lines.contains("Account: a??.??Bcc: b@c"))
        #expect(lines.contains("IP address: 203.0.113.7"))
        #expect(lines.allSatisfy { $0.count <= 78 && !$0.contains(where: \.isNewline) })
    }

    @Test mutating func `mails that have hung leave a connection to the others`() throws {
        let added = [addMail(.passwordReset), addMail(.passwordReset), addMail(.account(.logIn))]
        try #require(added == [true, true, true])
        let hanging = [take(), take()].compactMap { $0 }
        let failure = DeliveryFailure(reason: "no reply")
        for notice in hanging { queue.end(notice, with: failure, at: start + .seconds(120)) }
        let (retried, other) = (take(after: 121), take(after: 121))
        #expect(retried?.kind == .passwordReset)
        #expect(other?.kind == .account(.logIn))
        queue.end(try #require(other), with: nil, at: start + .seconds(122))
        let during = take(after: 122)
        #expect(during?.kind == nil)
        queue.end(try #require(retried), with: nil, at: start + .seconds(123))
        let after = take(after: 123)
        #expect(after?.kind == .passwordReset)
    }

    @Test func `each kind has its own rate, for an account and for a recipient`() throws {
        var rates = NoticeRates(seed: 1)
        let spellings = [address, try #require(EmailAddress("jörg@APP.example"))]
        let kinds: [NoticeKind] = [
            .emailConfirmation, .account(.logIn), .passwordReset, .account(.password),
        ]
        let forUser = kinds.map { kind in
            (0..<20).count { _ in rates.admits(kind, for: user, at: start) }
        }
        let toRecipient = kinds.map { kind in
            (0..<20).count { rates.admits(kind, to: spellings[$0 % 2], at: start) }
        }
        #expect(forUser == [5, 10, 3, 10] && toRecipient == forUser)
        let later = [299, 300, 300].map {
            rates.admits(.passwordReset, for: user, at: start + .seconds($0))
        }
        #expect(later == [false, true, false])
    }

    @Test mutating func `a mail server that hangs leaves hooks and urgent mails their room`() {
        let added = (0...NoticeQueue.waitingMaximum).count { _ in addMail(.account(.logIn)) }
        #expect(added == NoticeQueue.waitingMaximum)
        let post = GatewayWork.post(event: "{}", to: hook)
        let further = [
            addMail(.account(.email)), addMail(.passwordReset),
            queue.add(post, .account(.logIn), for: user, at: start),
        ]
        #expect(further == [true, true, true])
        let taken = [take(), take(), take(), take()]
        #expect(
            taken.map { $0?.kind } == [.account(.logIn), .passwordReset, .account(.email), nil])
        #expect(taken[0]?.work == post && queue.nextDeadline == nil)
    }

    @Test mutating func `a failure is tried again until the code ends, and a refusal is not`()
        throws
    {
        _ = [addMail(.passwordReset), addMail(.passwordReset)]
        let taken = [take(), take()].compactMap { $0 }
        try #require(taken.count == 2)
        queue.end(taken[0], with: DeliveryFailure(reason: "550", isFinal: true), at: start)
        queue.end(taken[1], with: DeliveryFailure(reason: "451"), at: start)
        let early = take()
        #expect(early == nil && queue.nextDeadline == start + .seconds(1))
        let again = [take(after: 1), take(after: 1)].compactMap { $0 }
        try #require(again.count == 1)
        queue.end(again[0], with: DeliveryFailure(reason: "451"), at: start + .seconds(1))
        let late = take(after: 900)
        #expect(late == nil && queue.nextDeadline == nil)
    }

    @Test mutating func `a mail that may have arrived is repeated only once`() throws {
        _ = addMail(.passwordReset)
        var failure = DeliveryFailure(reason: "timed out")
        failure.mayHaveArrived = true
        var attemptsCount = 0
        for seconds in 0..<100 {
            guard let notice = take(after: seconds) else { continue }
            queue.end(notice, with: failure, at: start + .seconds(seconds))
            attemptsCount += 1
        }
        #expect(attemptsCount == 2)
    }

    @Test mutating func `a hook gets no notice before its Retry-After is over`() throws {
        let post = GatewayWork.post(event: "{}", to: hook)
        _ = queue.add(post, .account(.logIn), for: user, at: start)
        let taken = take()
        let first = try #require(taken)
        var failure = DeliveryFailure(reason: "status 429")
        failure.retryAfter = .seconds(120)
        queue.end(first, with: failure, at: start)
        _ = queue.add(post, .passwordReset, for: user, at: start)
        let early = take(after: 119)
        #expect(early == nil && queue.nextDeadline == start + .seconds(120))
        let due = take(after: 120)
        #expect(due?.kind == .passwordReset)
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    mutating func `all mails leave within a minute of the first that is accepted`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let count: Int = 1 + random.below(10)
        let outageSeconds: Int = random.below(900)
        for _ in 0..<count { _ = addMail(.account(.logIn)) }
        var accepted: [Int] = []
        for second in 0..<outageSeconds + 130 {
            // Slow failures of some mails move the retries of the others apart.
            if second < outageSeconds, random.chance(0.3) { continue }
            while let notice = take(after: second) {
                let failure = second < outageSeconds ? DeliveryFailure(reason: "451") : nil
                queue.end(notice, with: failure, at: start + .seconds(second))
                if failure == nil { accepted.append(second) }
            }
        }
        let seconds: Int = (accepted.last ?? 0) - (accepted.first ?? 0)
        #expect(accepted.count == count && seconds <= 60)
    }

    @Test func `a failure is a problem until a mail passes, unless the address is to blame`() {
        var health = MailHealth()
        health.record(DeliveryFailure(reason: "no such user", refusedRecipient: "a@b"), at: start)
        #expect(health.problem(at: start) == nil)
        health.record(DeliveryFailure(reason: "timed out"), at: start)
        #expect(health.problem(at: start) == "the mail server takes no mail: timed out")
        #expect(health.problem(at: start + .seconds(3_600)) == nil)
        health.record(nil, at: start)
        #expect(health.problem(at: start) == nil)
    }

    @Test func `three different recipients that are refused in a row are a problem`() {
        var health = MailHealth()
        let refused: [String?] = ["a@x", "b@x", nil, "c@x", "C@x", "c@x", "d@x", "e@x", nil]
        let alerting = refused.filter { recipient in
            let failure = recipient.map { DeliveryFailure(reason: "550", refusedRecipient: $0) }
            health.record(failure, at: start)
            return health.problem(at: start) != nil
        }
        #expect(alerting == ["e@x"])
    }

    @Test func `all spellings of a domain share one rate`() throws {
        var rates = NoticeRates(seed: 1)
        let spellings = try ["a@bücher.example", "a@BÜCHER.example", "a@xn--bcher-kva.example"]
            .map { try #require(EmailAddress($0)) }
        let count = (0..<9).count { rates.admits(.passwordReset, to: spellings[$0 % 3], at: start) }
        #expect(count == 3)
    }

    @Test(arguments: [
        ("https://chat.example:8443/app", "chat.example"), ("http://10.0.0.1:8081", "shop"),
        ("http://[fd00::1]", "shop"), ("", "shop"),
    ])
    func `the service has the name of its host, or else of its cluster`(url: String, name: String) {
        var rig = Rig()
        rig.gateway.nameService(at: url, cluster: "shop")
        let given = rig.gateway.serviceName
        #expect(given == name)
    }
}
