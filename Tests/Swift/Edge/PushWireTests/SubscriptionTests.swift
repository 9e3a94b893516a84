import Base
import ChatTypes
import PushWire
import Settings
import Testing

@Suite("Subscriptions and routes")
struct SubscriptionTests {
    private let hosts = ["push.example.org", "*.example.net", "localhost:8443"]

    @Test func keysMayBeBase64WithPadding() throws {
        let usual = try #require(WebPushSubscription(token: Samples.token()))
        let token = Samples.token(
            key: Base64.text(of: usual.publicKey), secret: Base64.text(of: usual.authSecret))
        #expect(token.contains("/////w=="))
        #expect(WebPushSubscription(token: token) == usual)
    }

    @Test(arguments: [
        "", "[]", "{}", String(Samples.token().dropLast()), Samples.token("http://example.org/a"),
        Samples.token("https://a@push.example.org/"), Samples.token("https://example.org/a b"),
        Samples.token("https://example.org#.example.net"), Samples.token(key: Samples.secret),
        Samples.token(key: "A" + Samples.point.dropFirst()), Samples.token(secret: "AAAA"),
    ])
    func aMalformedTokenIsNoSubscription(token: String) {
        #expect(WebPushSubscription(token: token) == nil)
    }

    @Test(
        arguments: [
            ("push.example.org", 0), ("PUSH.example.org:443", 0), ("a.b.example.net", 1),
            ("localhost:8443", 2), ("localhost", nil), ("example.net", nil),
            ("badexample.net", nil), ("a.example.net:444", nil), ("a.example.net.", nil),
            ("push.example.org.test", nil), ("a%2f.example.net", nil),
            (#"a\\.example.net"#, nil), ("[a.example.net]", nil),
        ] as [(String, Int?)])
    func onlyAllowedHostsAndPortsMatch(authority: String, index: Int?) throws {
        let token = Samples.token("https://\(authority)/a")
        #expect(try #require(WebPushSubscription(token: token)).index(among: hosts) == index)
    }

    @Test func anOriginHasOneSpelling() {
        let origins = ["PUSH.example.org:443", "localhost:08443"].map {
            WebPushSubscription(token: Samples.token("https://\($0)/a"))?.origin
        }
        #expect(origins == ["https://push.example.org", "https://localhost:8443"])
    }

    @Test func onlyTokensOfProvidersThatAreOnHaveARoute() {
        var settings = PushSettings()
        settings.hostsAllowed = hosts
        settings.webPush = Samples.webPush
        settings.apns = Samples.apns
        func host(_ provider: String, _ token: String) -> Int? {
            PushRoute(provider: provider, token: token, options: PushOptions(), under: settings)?
                .index
        }
        #expect(host("webpush", Samples.token("https://a.example.net/a")) == 1)
        #expect(host("webpush", Samples.token("https://other.test/a")) == nil)
        #expect(host("webpush", "ab12") == nil)
        #expect(host("apns", "ab12") == 0)
        #expect(host("fcm", "ab12") == nil)
        #expect(host("pager", "ab12") == nil)
    }

    @Test func eachAllowedAppAtAPNsHasARouteOfItsOwn() {
        var settings = PushSettings()
        settings.apns = Samples.apns
        func name(_ environment: PushOptions.Environment?, _ bundleID: String?) -> String {
            let options = PushOptions(environment: environment, bundleID: bundleID)
            let names = PushRoute.names(of: .apns, under: settings)
            return PushRoute(provider: "apns", token: "ab", options: options, under: settings)
                .map { names.isEmpty ? "only" : names[$0.index] }
                ?? PushRoute.causeOfAbsence(
                    provider: "apns", token: "ab", options: options, under: settings)
        }
        #expect(name(.production, "org.example.chat") == "only")
        #expect(name(.sandbox, nil).hasSuffix("push.apns has no sandboxKeyID"))
        #expect(name(nil, "beta").hasSuffix("nor in push.apns.otherTopics"))
        settings.apns?.otherTopics = ["beta"]
        settings.apns?.sandboxKeyID = "OTHER"
        #expect(name(nil, nil) == "for org.example.chat in production")
        #expect(name(nil, "beta") == "for beta in production")
        #expect(name(.sandbox, nil) == "for org.example.chat in sandbox")
        #expect(name(.sandbox, "beta") == "for beta in sandbox")
    }
}
