import Base
import PushSender
import PushWire
import Settings
import SystemIO
import Testing

@Suite("One token pauses no other", .enabled(if: TestKeys.hasOpenSSL, "needs openssl"))
struct OneDeviceTests {
    private let device = PushAnswer.Outcome.deviceFailed(retryAfter: .zero)
    private let service = PushAnswer.Outcome.serviceFailed(retryAfter: .zero)
    private let belowWildcard = TestKeys.subscription(at: "a.any.test")

    @Test func unfitTokensAreRejectedWithoutARequest() throws {
        var sender = try Sender(.webPush)
        sender.send(to: "ab12")
        sender.send(to: TestKeys.subscription(at: "other.test"))
        sender.send(to: TestKeys.subscription(key: "BD" + TestKeys.browserKey.dropFirst(2)))
        #expect(sender.outcomes == [.rejected, .rejected, .rejected] && sender.posts.isEmpty)
        #expect(sender.answers[3]?.reason == "the subscription's key is not a point of P-256")
    }

    @Test func aHostBelowAWildcardSpeaksForTheServiceOnlyAfterADelivery() throws {
        var sender = try Sender(.webPush)
        for status in [nil, 503, 201, nil, 503] {
            sender.pass(seconds: 1)
            sender.send(to: belowWildcard)
            if let status {
                sender.answer(nil, status)
            } else {
                sender.fail(sender.posts.count - 1)
            }
        }
        sender.pass(seconds: 3600)
        sender.send(to: belowWildcard)
        sender.fail(5)
        let notice = PushAnswer.Outcome.noticeFailed(retryAfter: .zero)
        #expect(sender.outcomes == [device, notice, .delivered, service, notice, device])
    }

    @Test func unknownHostsLeaveRoomForOthers() throws {
        var sender = try Sender(.webPush)
        for _ in 0..<3 { sender.send(to: belowWildcard) }
        sender.send(to: TestKeys.subscription())
        #expect(sender.outcomes == [nil, nil, device, nil])
        sender.fail(0)
        sender.send(to: belowWildcard)
        #expect(sender.posts.count == 4)
    }

    @Test func aRequestThatHangsWhileOthersGetThroughFailsAlone() throws {
        var sender = try Sender(.apns)
        sender.send()
        sender.send()
        sender.pass(seconds: 1)
        sender.answer(1, 200)
        sender.send()
        sender.fail(0)
        sender.fail(2)
        #expect(sender.outcomes == [device, .delivered, service])
    }

    @Test func theShellAnswersARejectedNoticeWithoutWaiting() throws {
        var shell = try PushShell<Int>(
            TestKeys.credentials(.apns), connectionsMaximum: 1, proxy: nil)
        shell.send(PushNotice(.test, for: UserID(2), provider: .apns, token: "../"), ticket: 7)
        let answers = shell.wait(or: nil)
        #expect(answers.map(\.ticket) == [7] && answers.map(\.answer.outcome) == [.tokenRefused])
    }
}
