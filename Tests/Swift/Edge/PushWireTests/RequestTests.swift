import Base
import ChatTypes
import PushWire
import Settings
import Testing

@Suite("Requests to push services")
struct RequestTests {
    private func apns(_ notice: PushNotice) throws -> PushPost {
        try #require(PushPost.apns(notice, under: Samples.apns, at: Samples.now))
    }

    private func fcm(_ notice: PushNotice) throws -> PushPost {
        .fcm(notice, of: try Samples.account(), under: PushSettings.FCM(), at: Samples.now)
    }

    private func webPush(_ notice: PushNotice, token: String = Samples.token()) throws
        -> PushPost
    {
        let subscription = try #require(WebPushSubscription(token: token))
        return .webPush(
            notice, encrypted: "", to: subscription, under: Samples.webPush, at: Samples.now)
    }

    @Test func aBrowserGetsTheMembersThatHaveAValue() {
        let start = #"{"kind":"message","user":"2","chat":"17","seq":3041,"sender":"1","#
        #expect(
            Samples.message(title: "Team", files: 1).webPushPayload?.text
                == start + #""unread_total":3,"time":5,"name":"Anna","title":"Team","#
                + #""text":"Hello","attachments":1}"#)
        #expect(
            Samples.message(nil, name: "").webPushPayload?.text
                == start + #""unread_total":3,"time":5}"#)
        #expect(Samples.notice(Samples.read).webPushPayload == nil)
    }

    @Test func aTopicHas32DigitsAndNamesOneChatOfOneSubscription() throws {
        let other = Samples.token(secret: String(repeating: "A", count: 22))
        let topics = try [
            webPush(Samples.message(chat: 1)), webPush(Samples.message("Later", chat: 1)),
            webPush(Samples.message(chat: .max)), webPush(Samples.message(chat: 1), token: other),
        ].compactMap { $0[header: "topic"] }
        #expect(topics.map { HexDigits.decode($0)?.count } == [16, 16, 16, 16])
        #expect(topics[0] == topics[1] && Set(topics).count == 3)
    }

    @Test(arguments: [
        ("fcm.googleapis.com", false), ("JMT17.google.com", false), ("web.push.apple.com", true),
        ("updates.push.services.mozilla.com", true), ("notgoogle.com", true),
    ])
    func onlyGoogleGetsNoTopic(host: String, hasTopic: Bool) throws {
        let request = try webPush(Samples.message(), token: Samples.token("https://\(host)/a"))
        #expect((request[header: "topic"] != nil) == hasTopic)
    }

    @Test func anAddressForTestsReplacesOnlyTheOrigin() throws {
        var settings = Samples.webPush
        settings.address = HookAddress("http://[::1]:9/ignored")
        let subscription = try #require(WebPushSubscription(token: Samples.token()))
        let request = PushPost.webPush(
            Samples.message(), encrypted: "", to: subscription, under: settings, at: Samples.now)
        #expect(request.origin + request.target == "http://[::1]:9/a?b=%2b")
        #expect(request[header: "ttl"] == "86400" && request[header: "urgency"] == "high")
    }

    private func notice(_ change: (inout PushNotice.Message) -> Void) -> PushNotice {
        var message = PushNotice.Message(
            chat: ChatID(1 << 40), seq: SequenceNumber(1 << 30), time: Samples.now,
            sender: UserID(1 << 40))
        change(&message)
        return Samples.notice(.message(message), total: 99_999)
    }

    @Test func theDayToLiveCountsFromTheMessage() throws {
        var late = notice { $0.expires = nil }
        late.causedAt = WallTime(milliseconds: Samples.now.milliseconds - 86_000_000)
        #expect(try webPush(late)[header: "ttl"] == "400")
    }

    @Test(arguments: [(60_900, 60), (900, 0), (-5_000, 0), (1 << 40, 86_400)] as [(Int64, Int64)])
    func noServiceKeepsAMessageBeyondItsExpiry(milliseconds: Int64, seconds: Int64) throws {
        let end = WallTime(milliseconds: Samples.now.milliseconds + milliseconds)
        let notice = notice { $0.expires = end }
        #expect(try webPush(notice)[header: "ttl"] == String(max(1, seconds)))
        let expiration = String(seconds == 0 ? 0 : 1_800_000_000 + seconds)
        #expect(try apns(notice)[header: "apns-expiration"] == expiration)
        let message = try JSONValue.parse(fcm(notice).body)["message"]
        #expect(message?["android"]?["ttl"]?.string == "\(seconds)s")
        #expect(message?["data"]?["expires"]?.string == String(end.milliseconds))
    }

    @Test(arguments: [1_400, 2_048])
    func aCiphertextArrivesWholeUnlessWebPushHasNoRoom(bytesCount: Int) throws {
        let ciphertext = Bytes([UInt8](repeating: 0xFF, count: bytesCount))
        let name = String(repeating: "n", count: 256)
        let notice = notice {
            ($0.senderName, $0.chatTitle, $0.thread, $0.expires) = (name, name, $0.seq, $0.time)
            ($0.isSealed, $0.ciphertext) = (true, ciphertext)
        }
        let (web, apple) = (try #require(notice.webPushPayload), try apns(notice).body)
        let google = try fcm(notice).body
        var asking = notice
        asking.options.isDataOnly = true
        let bodies = [google, try fcm(asking).body]
        #expect(web.count <= 2_641 && (bodies + [apple]).allSatisfy { $0.count < 4_096 })
        let browser = try JSONValue.parse(web)
        #expect(browser["type"]?.string == "sealed" && browser["name"] != nil)
        #expect(
            browser["sealed"]?.string == (bytesCount < 2_048 ? Base64.text(of: ciphertext) : nil))
        let data = try bodies.map { try JSONValue.parse($0)["message"]?["data"] }
        for members in data + [try JSONValue.parse(apple)] {
            #expect(members?["sealed"]?.string == Base64.text(of: ciphertext))
            #expect(members?["type"]?.string == "sealed" && members?["thread"] != nil)
        }
        let aps = try JSONValue.parse(apple)["aps"]
        #expect(aps?["mutable-content"]?.integer == 1)
        #expect(aps?["alert"]?["body"]?.string?.hasSuffix(": Encrypted message") == true)
    }

    @Test func theLargestIdsShortenTheTextOfWebPush() throws {
        let long = String(repeating: "a", count: 5000)
        let notice = notice {
            ($0.chat, $0.seq, $0.sender) = (ChatID(.max), SequenceNumber(1 << 62), UserID(.max))
            ($0.senderName, $0.chatTitle, $0.text) = (long, long, long)
            ($0.thread, $0.expires, $0.isRequest) = ($0.seq, $0.time, true)
        }
        let payload = try #require(notice.webPushPayload)
        #expect(payload.count == 2_744 - 103)
        #expect(try JSONValue.parse(payload)["text"]?.string?.hasSuffix("a…") == true)
    }

    @Test func aChatRequestSaysSoAtEachService() throws {
        let notice = notice { $0.isRequest = true }
        for payload in [try #require(notice.webPushPayload), try apns(notice).body] {
            #expect(try JSONValue.parse(payload)["request"]?.bool == true)
        }
        let data = try JSONValue.parse(fcm(notice).body)["message"]?["data"]
        #expect(data?["request"]?.string == "true")
    }

    @Test func aGroupWithoutATitleDoesNotLookLikeADirectChat() throws {
        let notice = notice { ($0.senderName, $0.text, $0.isUntitledGroup) = ("Anna", "Hi", true) }
        let alert = try JSONValue.parse(apns(notice).body)["aps"]?["alert"]
        #expect(alert?["title"]?.string == "Group" && alert?["body"]?.string == "Anna: Hi")
        let browser = try JSONValue.parse(#require(notice.webPushPayload))
        #expect(browser["untitled_group"]?.bool == true && browser["title"] == nil)
    }

    @Test func anIPhoneRingsAndShowsTheTotal() throws {
        let request = try apns(Samples.message())
        #expect(request.origin + request.target == "https://api.push.apple.com/3/device/ab12")
        #expect(
            request.headers.map { "\($0.name): \($0.value)" } == [
                "content-type: application/json", "apns-topic: org.example.chat",
                "apns-push-type: alert", "apns-priority: 10", "apns-expiration: 1800086400",
                "apns-collapse-id: chat-17",
            ])
        #expect(
            try JSONValue.parse(request.body)["aps"] == [
                "sound": "default", "badge": 3, "thread-id": "chat-17",
                "alert": ["title": "Anna", "body": "Hello"],
            ])
    }

    @Test func theSilentKindOnlySetsTheBadge() throws {
        let request = try apns(Samples.notice(Samples.read, total: 0))
        #expect(
            try JSONValue.parse(request.body) == [
                "kind": "unread", "user": "2", "chat": "17", "read": 9, "unread_total": 0,
                "aps": ["content-available": 1, "badge": 0],
            ])
        #expect(request.headers.suffix(3).map(\.value) == ["alert", "5", "0"])
        let unknown = try apns(Samples.notice(Samples.read, total: nil))
        #expect(unknown[header: "apns-push-type"] == "background")
        let message = try JSONValue.parse(fcm(Samples.notice(Samples.read)).body)["message"]
        #expect(message?["notification"] == nil)
        #expect(message?["android"] == ["priority": "normal", "ttl": "86400s"])
    }

    @Test(arguments: ["", "../a", "ab?c", "ab\r\n", "ａｂ", String(repeating: "a", count: 513)])
    func aTokenThatIsUnfitForAPathGivesNoRequest(token: String) {
        var notice = Samples.message()
        notice.token = token
        #expect(PushPost.apns(notice, under: Samples.apns, at: Samples.now) == nil)
    }

    @Test func aMessageOfFCMServesAndroidAndIOS() throws {
        let request = try fcm(Samples.message(title: "Team"))
        #expect(request.target == "/v1/projects/chat-1/messages:send")
        let message = try #require(JSONValue.parse(request.body)["message"])
        #expect(message["notification"] == ["title": "Team", "body": "Anna: Hello"])
        #expect(
            message["data"] == [
                "kind": "message", "user": "2", "chat": "17", "seq": "3041", "sender": "1",
                "unread_total": "3",
            ])
        #expect(message["android"]?["priority"] == "high")
        #expect(message["android"]?["notification"] == ["sound": "default", "tag": "chat-17"])
        #expect(message["apns"]?["headers"]?["apns-collapse-id"] == "chat-17")
        #expect(message["apns"]?["payload"]?["aps"]?["badge"] == 3)
    }

    @Test func anAppThatAsksForDataGetsTheTextsAndNothingThatCollapses() throws {
        var (ringing, silent) = (Samples.message(title: "Team"), Samples.notice(Samples.read))
        (ringing.options.isDataOnly, silent.options.isDataOnly) = (true, true)
        let data: JSONValue = [
            "kind": "message", "user": "2", "chat": "17", "seq": "3041", "sender": "1",
            "unread_total": "3", "time": "5", "name": "Anna", "title": "Team", "text": "Hello",
        ]
        #expect(
            try JSONValue.parse(fcm(ringing).body)["message"] == [
                "token": "ab12", "data": data, "android": ["priority": "high", "ttl": "86400s"],
            ])
        let message = try JSONValue.parse(fcm(silent).body)["message"]
        #expect(message?["android"]?["priority"] == "normal" && message?["data"]?["read"] == "9")
    }

    @Test func androidGetsTheChannelThatTheAppHasNamed() throws {
        var notice = Samples.message()
        notice.options.channel = "chats"
        let message = try JSONValue.parse(fcm(notice).body)["message"]
        #expect(message?["android"]?["notification"]?["channel_id"] == "chats")
    }

    @Test(arguments: [
        ("dQw4w9WgXcQ_-0123456aB", "fid"), ("fQw4w9WgXcQ", "fid"), ("token-12345", "token"),
        ("dQw4w9WgXcQ_-0123456aB:APA91b", "token"), ("dQw4w9WgXcQ:APA91b1234", "token"),
    ])
    func anInstallationIDHasAFieldOfItsOwn(token: String, field: String) throws {
        var notice = Samples.message()
        notice.token = token
        let message = try #require(JSONValue.parse(fcm(notice).body)["message"])
        let (fid, plain) = (message["fid"]?.string, message["token"]?.string)
        #expect([fid, plain] == (field == "fid" ? [token, nil] : [nil, token]))
    }

    @Test func aTokenChoosesApplesEnvironmentAndTopic() throws {
        var notice = Samples.message()
        notice.options = PushOptions(environment: .sandbox, bundleID: "org.example.beta")
        let request = try apns(notice)
        #expect(request.origin == "https://api.sandbox.push.apple.com")
        #expect(request[header: "apns-topic"] == "org.example.beta")
    }

    @Test(arguments: [
        (
            "## Your order\n\n**Shipped** today: 2 * 3 mugs",
            "Your order\n\nShipped today: 2 * 3 mugs"
        ),
        ("Run:\n  ```sh\n# all **of** it\n  ```\n# Done", "Run:\n# all **of** it\nDone"),
        ("| a | b |\r\n|:--|--:|\r\n| 1 | 2 |", "| a | b |\r\n| 1 | 2 |"),
        ("See [**the** map](https://example.org/a_(b)).", "See the map."),
        ("**[`a`](http://example.org)**, 已**发货**", "`a`, 已发货"),
    ])
    func onlyTheFinishedBodyOfABotLosesItsMarkdown(text: String, body: String) throws {
        let notice = Samples.message(text, isFromBot: true)
        #expect(try JSONValue.parse(apns(notice).body)["aps"]?["alert"]?["body"]?.string == body)
        let personal = try JSONValue.parse(apns(Samples.message(text)).body)
        #expect(personal["aps"]?["alert"]?["body"]?.string == text)
        let source = try #require(notice.webPushPayload)
        #expect(try JSONValue.parse(source)["text"]?.string == text)
    }

    @Test(arguments: [
        "#1 and #news", "2**8 + 3**2", "a ** b ** c", "**cut of…", "card **** 1234", "`**a**`",
        "calls[0](x)", "[cut](https://exa…", "well\n:-|", "a\n```b```", "```", "**",
    ])
    func whatIsNoMarkStaysInTheBody(text: String) throws {
        let payload = try JSONValue.parse(apns(Samples.message(text, isFromBot: true)).body)
        #expect(payload["aps"]?["alert"]?["body"]?.string == text)
    }

    @Test(arguments: [(0, "New message"), (1, "Sent a file"), (3, "Sent 3 files")])
    func aMessageWithoutTextStillHasABody(files: Int, body: String) throws {
        let payload = try JSONValue.parse(apns(Samples.message(nil, files: files)).body)
        #expect(payload["aps"]?["alert"]?["body"]?.string == body)
    }

    @Test(arguments: ["a", "\"", "\n", "\u{1}", "ü", "e\u{301}", "👩‍👩‍👧‍👦"])
    func longTextsAreCutAtACharacterAndFit(character: String) throws {
        let long = String(repeating: character, count: 5000)
        let notice = Samples.message(long, name: long, title: long, files: .max, chat: .max)
        let payload = try #require(notice.webPushPayload)
        for body in try [payload, apns(notice).body] { #expect((2000..<2800).contains(body.count)) }
        #expect(try fcm(notice).body.count < 3200)
        let text = try #require(JSONValue.parse(payload)["text"]?.string)
        #expect(text == String(repeating: character, count: text.count - 1) + "…")
    }

    @Test func onlyWhatIsTooLongIsCut() throws {
        func text(_ text: String) throws -> String? {
            try JSONValue.parse(#require(Samples.message(text).webPushPayload))["text"]?.string
        }
        let longest = String(repeating: "a", count: 2048)
        #expect(try text(longest) == longest)
        #expect(try text(longest + "a") == longest.dropLast(3) + "…")
        #expect(try text("a" + String(repeating: "\u{301}", count: 2000)) == "…")
    }
}
