import SystemIO
import Testing

@Suite("The way to a host")
struct HTTPProxyTests {
    private let proxy = HTTPProxy(
        host: "proxy.test", port: 3128, direct: ["Hooks.internal", ".svc", "10.0.0.7", "fd00:0::7"])

    @Test(arguments: [
        "localhost", "LOCALHOST.", "app.localhost", "127.0.0.1", "127.8.9.10", "::1", "0:0::1",
        "::ffff:127.0.0.1", "hooks.internal", "hooks.INTERNAL.", "app.chat.svc", "10.0.0.7",
        "FD00::7",
    ])
    func `loopback and the listed hosts are direct`(host: String) { #expect(!proxy.carries(host)) }

    @Test(arguments: [
        "127.example.org", "notlocalhost", "my.hooks.internal", "hooks.internal.example.org", "svc",
        "mysvc", "a.svc.example.org", "10.0.0.70", "110.0.0.7", "::2",
    ])
    func `a host that only looks alike is not`(host: String) { #expect(proxy.carries(host)) }

    @Test func `a request for a tunnel has the log-in, if there is one`() {
        #expect(
            proxy.tunnelRequest(to: "fd00::8", port: 443)
                == ["CONNECT [fd00::8]:443 HTTP/1.1", "Host: [fd00::8]:443"])
        // Source: the example of RFC 7617 §2.
        var guarded = HTTPProxy(host: "proxy.test", port: 3128, user: "Aladdin")
        guarded.password = "open sesame"
        #expect(
            guarded.tunnelRequest(to: "a.test", port: 80).last
                == "Proxy-Authorization: Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==")
    }
}
