import Base
import SystemIO
import Testing

/// The rule sends nothing. The other machines have addresses for documentation (RFC 5737, 3849).
@Suite struct PlainTextRuleTests {
    private func rule(_ network: String) -> PlainTextRule {
        PlainTextRule(trusting: [network].compactMap { IPNetwork($0) })
    }

    @Test(arguments: [
        ("", "127.0.0.1", true), ("", "127.8.9.10", true), ("", "::1", true),
        ("", "::ffff:127.0.0.1", true), ("", "203.0.113.7", false), ("", "2001:db8::7", false),
        ("203.0.113.0/29", "203.0.113.7", true), ("203.0.113.0/29", "203.0.113.8", false),
        ("203.0.113.7", "::ffff:203.0.113.7", true), ("0.0.0.0/0", "2001:db8::7", false),
    ])
    func `plain text goes to this machine and to listed networks`(
        network: String, host: String, passes: Bool
    ) throws {
        let address = try #require(SocketAddress(host: host, port: 80))
        #expect((rule(network).refusal(of: address) == nil) == passes)
    }

    @Test(arguments: [
        ("", "app.test", false), ("203.0.113.0/24", "app.test", false),
        ("0.0.0.0/0", "app.test", true), ("203.0.113.0/24", "203.0.113.7", true),
        ("", "203.0.113.7", false),
    ])
    func `a name behind a proxy may have any address`(network: String, host: String, passes: Bool) {
        #expect((rule(network).refusal(behindProxy: host) == nil) == passes)
    }

    @Test func `a log has room for the longest address and both remedies`() throws {
        let host = "2001:db8:1111:2222:3333:4444:5555:6666"
        let address = try #require(SocketAddress(host: host, port: 80))
        let refusal = try #require(PlainTextRule().refusal(of: address))
        let line: String = LogLine.foreign(refusal.reason)
        for words in [host, "https", "\"trustedNetworks\""] { #expect(line.contains(words)) }
    }

    @Test func `a new list replaces the old one`() throws {
        let address = try #require(SocketAddress(host: "203.0.113.7", port: 80))
        let changing = PlainTextRule(trusting: IPNetwork.everything)
        #expect(changing.refusal(of: address) == nil)
        changing.trust(only: [])
        #expect(changing.refusal(of: address) != nil)
    }
}
