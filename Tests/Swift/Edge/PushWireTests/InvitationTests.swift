import Base
import ChatTypes
import PushWire
import Settings
import Testing

@Suite("Notices of additions and friend requests")
struct InvitationTests {
    private static let time = WallTime(milliseconds: 5_000)

    private static func notice(title: String?) -> PushNotice {
        let group = title.map {
            PushNotice.Invitation.Group(
                ChatID(17), joinedAt: SequenceNumber(4), title: $0, isRequest: true)
        }
        let invitation = PushNotice.Invitation(from: UserID(1), named: "Anna", at: time, to: group)
        return PushNotice(.invitation(invitation), for: UserID(2), provider: .apns, token: "740f")
    }

    @Test(arguments: [
        (String?("Team"), ["Team", "Anna added you", "chat-17"]),
        ("", ["Anna", "Added you to a group", "chat-17"]),
        (nil, ["Anna", "Wants to be your friend", "friend-1"]),
    ])
    func aPhoneGetsFinishedWords(title: String?, expected: [String]) throws {
        let settings = PushSettings.APNs(keyID: "K", team: "T", topic: "org.example")
        let post = try #require(
            PushPost.apns(Self.notice(title: title), under: settings, at: Self.time))
        let aps = try #require(JSONValue.parse(post.body)["aps"])
        let shown = [aps["alert"]?["title"], aps["alert"]?["body"], aps["thread-id"]]
        #expect(shown.compactMap { $0?.string } == expected)
    }

    @Test func anAppThatAsksForDataGetsTheNames() throws {
        var notice = Self.notice(title: "Team")
        notice.options.isDataOnly = true
        let post = PushPost.fcm(
            notice, of: try Samples.account(), under: PushSettings.FCM(), at: Self.time)
        let message = try #require(JSONValue.parse(post.body)["message"])
        #expect(message["notification"] == nil && message["android"]?["priority"] == "high")
        let data = try #require(message["data"])
        #expect(data["kind"] == "added" && data["seq"] == "4" && data["request"] == "true")
        #expect(data["name"] == "Anna" && data["title"] == "Team")
    }

    @Test func aBrowserGetsTheNames() throws {
        let added = try JSONValue.parse(try #require(Self.notice(title: "Team").webPushPayload))
        #expect(added["kind"] == "added" && added["chat"] == "17" && added["seq"] == 4)
        #expect(added["name"] == "Anna" && added["title"] == "Team" && added["request"] == true)
        let asked = try JSONValue.parse(try #require(Self.notice(title: nil).webPushPayload))
        #expect(asked["kind"] == "friend_request" && asked["sender"] == "1")
        #expect(asked["time"] == 5_000 && asked["chat"] == nil)
    }
}
