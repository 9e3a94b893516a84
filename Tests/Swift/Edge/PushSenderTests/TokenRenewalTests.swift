import Base
import ChatTypes
import PushSender
import PushWire
import Settings
import SystemIO
import Testing

@Suite("Renewing tokens", .enabled(if: TestKeys.hasOpenSSL, "needs openssl"))
struct TokenRenewalTests {
    private let expired: Bytes = #"{"reason":"ExpiredProviderToken"}"#
    private let fcmFailed = PushAnswer.Outcome.serviceFailed(retryAfter: .seconds(10))

    /// Whether each request has another token than the one before.
    private func changes(_ sender: Sender) -> [Bool] {
        zip(sender.posts, sender.posts.dropFirst()).map { $0.authorization != $1.authorization }
    }

    @Test func aWaitForATokenShortensTheTimeToLiveOrEndsIt() throws {
        var sender = try Sender(.fcm)
        var message = PushNotice.Message(
            chat: ChatID(1), seq: SequenceNumber(2), time: sender.now.wall, sender: UserID(3))
        for seconds: Int64 in [5, 60] {
            message.expires = WallTime(milliseconds: message.time.milliseconds + seconds * 1_000)
            sender.send(.message(message))
        }
        sender.pass(seconds: 5)
        sender.grant("late")
        #expect(sender.outcomes == [.deviceFailed(retryAfter: .zero), nil])
        try #require(sender.posts.count == 2)
        let sent = try JSONValue.parse(sender.posts[1].request.body)
        #expect(sent["message"]?["android"]?["ttl"]?.string == "55s")
    }

    @Test func eachOriginKeepsItsVAPIDTokenForSixHours() throws {
        var sender = try Sender(.webPush)
        for seconds: Int64 in [0, 21_599, 1] {
            sender.pass(seconds: seconds)
            sender.send(to: TestKeys.subscription())
        }
        sender.send(to: TestKeys.subscription(at: "a.any.test"))
        #expect(changes(sender) == [false, true, true])
        #expect(Set(sender.posts.map { $0.request.body.slice(0..<16) }).count == 4)
        #expect(Set(sender.posts.map { $0.request.body.slice(21..<86) }).count == 4)
    }

    @Test func aProviderTokenHasTheKeysSignature() throws {
        var sender = try Sender(.apns)
        sender.send()
        let parts = try #require(sender.posts[0].authorization).dropFirst(7).split(separator: ".")
        let key = try P256Key(pem: Array(TestKeys.p256.get().utf8), using: Cryptography())
        let signature = try #require(Base64URL.decode(parts[2]))
        #expect(key.isSignature(signature.array, of: Array("\(parts[0]).\(parts[1])".utf8)))
    }

    @Test func aProviderTokenLastsFortyMinutesUnlessTheClockIsSet() throws {
        var sender = try Sender(.apns)
        for (seconds, shift): (Int64, Int64) in [(0, 0), (2399, 0), (1, 0), (1, 5), (1, -3600)] {
            sender.pass(seconds: seconds, settingClockBy: shift)
            sender.send()
        }
        #expect(changes(sender) == [false, true, false, true])
    }

    @Test func anExpiredProviderTokenIsReplacedOnceInTwentyMinutes() throws {
        var sender = try Sender(.apns)
        sender.send()
        sender.send()
        sender.answer(0, 403, expired)
        sender.answer(1, 403, expired)
        sender.answer(2, 200)
        sender.answer(3, 403, expired)
        sender.send()
        sender.answer(4, 403, expired)
        let failed = PushAnswer.Outcome.serviceFailed(retryAfter: .zero)
        #expect(sender.outcomes == [.delivered, failed, failed])
        sender.pass(seconds: 1200)
        sender.send()
        sender.answer(5, 403, expired)
        #expect(changes(sender) == [false, true, false, false, false, true])
    }

    @Test func theSandboxHasAKeyAndAProviderTokenOfItsOwn() throws {
        var settings = TestKeys.settings
        settings.apns?.sandboxKeyID = "OTHER"
        var credentials = try TestKeys.credentials(.apns, under: settings)
        try credentials.add(sandboxKey: Bytes(TestKeys.p256.get()), path: "secret")
        var sender = Sender(with: credentials)
        sender.send()
        sender.send(options: PushOptions(environment: .sandbox))
        sender.answer(1, 403, expired)
        sender.send()
        let tokens = sender.posts.compactMap(\.authorization)
        let keyIDs = try tokens.map { (token: String) throws -> String? in
            let header = try #require(Base64URL.decode(token.dropFirst(7).split(separator: ".")[0]))
            return try JSONValue.parse(header)["kid"]?.string
        }
        try #require(keyIDs == ["KEY", "OTHER", "OTHER", "KEY"])
        #expect(tokens[1] != tokens[2] && tokens[0] == tokens[3])
    }

    @Test func noticesWaitForOneFetch() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.send()
        #expect(sender.posts.map(\.request.origin) == ["https://accounts.test"])
        sender.grant("one")
        #expect(sender.posts.map(\.authorization) == [nil, "Bearer one", "Bearer one"])
    }

    @Test func theOldAccessTokenServesUntilTheNewOneArrives() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.grant("one")
        sender.pass(seconds: 2700)
        sender.send()
        sender.fail(2)
        sender.send()
        sender.pass(seconds: 60)
        sender.send()
        sender.answer(5, 200, #"{"access_token":"two"}"#)
        sender.send()
        let one = "Bearer one"
        #expect(
            sender.posts.map(\.authorization) == [nil, one, nil, one, one, nil, one, "Bearer two"])
        #expect(sender.answers.isEmpty)
    }

    @Test func aRefusedAccessTokenIsRenewedOnce() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.grant("one")
        sender.answer(1, 401)
        sender.grant("two")
        sender.answer(3, 401)
        #expect(sender.posts.map(\.authorization) == [nil, "Bearer one", nil, "Bearer two"])
        #expect(sender.outcomes == [fcmFailed])
    }

    @Test func refusedCredentialsFailAllWaitingNoticesWithTheCause() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.send()
        sender.answer(0, 400, #"{"error":"invalid_grant"}"#)
        #expect(sender.outcomes == [fcmFailed, fcmFailed])
        #expect(sender.answers[2]?.reason == "no access token: status 400, invalid_grant")
    }

    @Test func aNoticeDoesNotWaitBeyondItsTime() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.grant("one")
        sender.pass(seconds: 11)
        sender.answer(1, 401)
        sender.send()
        sender.pass(seconds: 2)
        #expect(sender.outcomes == [fcmFailed, nil])
        sender.grant("two")
        sender.answer(3, 200)
        #expect(sender.outcomes == [fcmFailed, .delivered])
    }

    @Test func anAccessTokenThatArrivesExpiredStartsNoLoop() throws {
        var sender = try Sender(.fcm)
        sender.send()
        sender.pass(seconds: 2)
        sender.answer(0, 200, #"{"access_token":"one","expires_in":1}"#)
        #expect(sender.outcomes == [fcmFailed] && sender.posts.count == 1)
    }
}
