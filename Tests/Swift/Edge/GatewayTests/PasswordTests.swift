import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import Settings
import TestSupport
import Testing

/// People who log in and people who guess, at a gateway.
private struct LogIns {
    var rig: Rig

    init(_ change: (inout GatewaySettings) -> Void = { _ in }) { rig = Rig(change) }

    private static func account(_ name: String) -> Account {
        Account(
            user: Rig.user(0), name: name, displayName: "", email: "", hash: "$y$hash", devices: [])
    }

    /// Sends a log-in and does not wait for its answer.
    ///
    /// - Parameter forwarded: what proxies say about the client.
    mutating func begin(
        from host: String, name: String = "ada", password: String = "long enough",
        forwarded: String? = nil
    ) throws -> ConnectionID {
        let client = rig.connect(from: host)
        try rig.request(
            .post, "/v1/sessions", body: #"{"name":"\#(name)","password":"\#(password)"}"#,
            headers: forwarded.map { [("X-Forwarded-For", $0)] } ?? [], on: client)
        return client
    }

    /// Returns the status and, for a log-in that has to wait, the milliseconds.
    mutating func logIn(
        from host: String, name: String = "ada", isRight: Bool, exists: Bool = true
    ) throws -> (status: Int, wait: Int) {
        let client = try begin(from: host, name: name)
        if !rig.asked.isEmpty {
            rig.answer(.found(exists ? .account(Self.account(name)) : .refused(.notFound)))
            rig.finishWork(.verified(isRight))
            let id = LogInID(device: DeviceID(4), generation: 0)
            let opened = OpenedLogIn(of: Self.account(name).user, id)
            if isRight { rig.answer(.membership(.opened(opened))) }
        }
        let response = try #require(try rig.response(on: client))
        rig.act { $0.clientClosed(client, at: $1, into: &$2) }
        guard response.status == 429 else { return (response.status, 0) }
        let report = try ErrorReport(decoding: response.body)
        #expect(report.code == .rateLimited)
        #expect(response.headers["Retry-After"] != nil)
        return (429, try #require(report.afterMilliseconds))
    }

    mutating func guess(_ count: Int, from host: String, name: String = "ada") throws {
        for _ in 0..<count {
            #expect(try logIn(from: host, name: name, isRight: false).status == 401)
        }
    }
}

@Suite("Wrong guesses of a password")
struct WrongGuessTests {
    private let guesser = "203.0.113.66"
    private let home = "198.51.100.1"

    /// Source: OWASP ASVS 5.0 §6.3.1.
    @Test("cost nothing ten times, then each doubles the time to wait, up to about a minute")
    func growth() throws {
        var people = LogIns()
        try people.guess(11, from: guesser)
        // One guess has been forgiven after the first 32.
        for seconds in [1, 2, 4, 8, 16, 32, 32, 64, 64] {
            let (status, wait) = try people.logIn(from: guesser, isRight: true)
            #expect(status == 429)
            let expected = seconds * 1_000
            #expect((expected - 10...expected + 250).contains(wait), "\(seconds) s: \(wait) ms")
            people.rig.pass(.milliseconds(expected))
            try people.guess(1, from: guesser)
        }
    }

    @Test("are forgiven, one in a minute")
    func forgiveness() throws {
        var people = LogIns()
        try people.guess(10, from: guesser)
        people.rig.pass(.seconds(60))
        try people.guess(2, from: guesser)
        #expect(try people.logIn(from: guesser, isRight: false).status == 429)
        people.rig.pass(.seconds(20 * 60))
        try people.guess(11, from: guesser)
        #expect(try people.logIn(from: guesser, isRight: false).status == 429)
    }

    /// Source: OWASP ASVS 5.0 §6.1.1.
    @Test("by others never keep the owner waiting")
    func owner() throws {
        var people = LogIns()
        #expect(try people.logIn(from: home, isRight: true).status == 201)
        for number in 0..<40 { try people.guess(1, from: "203.0.113.\(number)") }
        // The account is under attack, so a second guess of one network has to wait.
        #expect(try people.logIn(from: "203.0.113.39", isRight: false).status == 429)
        // The owner is somewhere else for the first time.
        #expect(try people.logIn(from: "192.0.2.9", isRight: true).status == 201)
        // At home, ten mistakes are free as always.
        try people.guess(10, from: home)
        #expect(try people.logIn(from: home, isRight: true).status == 201)
        try people.guess(11, from: home)
        let (status, wait) = try people.logIn(from: home, isRight: true)
        #expect(status == 429)
        #expect(wait <= 1_250)
    }

    /// Source: OWASP ASVS 5.0 §6.3.1.
    @Test("at many accounts are counted for the network, and spare those who have logged in there")
    func network() throws {
        var people = LogIns()
        #expect(try people.logIn(from: guesser, name: "ben", isRight: true).status == 201)
        for number in 0..<31 { try people.guess(1, from: guesser, name: "user\(number)") }
        let (status, wait) = try people.logIn(from: guesser, name: "cleo", isRight: true)
        #expect(status == 429)
        #expect(wait <= 1_250)
        #expect(try people.logIn(from: guesser, name: "ben", isRight: true).status == 201)
        #expect(try people.logIn(from: home, name: "cleo", isRight: true).status == 201)
    }

    @Test("cannot be made at once instead of one after the other")
    func parallel() throws {
        var people = LogIns()
        try people.guess(10, from: guesser)
        _ = try people.begin(from: guesser)
        let second = try people.begin(from: guesser)
        #expect(try people.rig.response(on: second)?.status == 429)
    }

    @Test("of names that do not exist have the same consequences")
    func unknownNames() throws {
        var people = LogIns()
        for _ in 0..<11 {
            let answer = try people.logIn(from: guesser, isRight: false, exists: false)
            #expect(answer.status == 401)
        }
        #expect(try people.logIn(from: guesser, isRight: false, exists: false).status == 429)
    }

    @Test("by very many networks do not make the gateway forget who guessed most", .needsOptimizer)
    func memory() throws {
        var people = LogIns()
        try people.guess(11, from: home, name: "ben")
        for number in 0..<26_000 {
            let host = "10.0.\(number >> 8).\(number & 0xFF)"
            guard try people.logIn(from: host, isRight: false).status == 401 else {
                Issue.record("\(host) has to wait for others")
                return
            }
        }
        #expect(try people.logIn(from: home, name: "ben", isRight: true).status == 429)
    }

    @Test(
        "are counted for the first half of an IPv6 address",
        arguments: [
            ("2001:db8:1:2:3:4:5:6", "2001:db8:1:2::9", true), ("2001:db8::1", "2001:db8::2", true),
            ("2001:db8:1:2:3:4:5:6", "2001:db8:1:3:3:4:5:6", false),
            ("2001:db8::1", "2001:db8:0:1::1", false), ("::1", "1::", false),
        ])
    func subscribers(first: String, second: String, isSame: Bool) throws {
        var people = LogIns()
        try people.guess(11, from: first)
        #expect(try people.logIn(from: second, isRight: true).status == (isSame ? 429 : 201))
    }

    @Test(
        "are counted for the client and not for its proxies, if the operator has declared these",
        arguments: [
            (0, "203.0.113.1", "192.0.2.1"), (1, "203.0.113.1", "203.0.113.1"),
            (1, "forged, 203.0.113.1", "203.0.113.1"), (1, "203.0.113.1:4711", "203.0.113.1"),
            (2, "forged, 203.0.113.1, 192.0.2.7", "203.0.113.1"),
            (2, "203.0.113.1", "203.0.113.1"), (1, "::ffff:203.0.113.1", "203.0.113.1"),
            (1, "2001:db8::1", "2001:db8::1"), (1, "unknown", "192.0.2.1"), (1, "", "192.0.2.1"),
        ])
    func proxies(count: Int, header: String, host: String) throws {
        var people = LogIns { $0.proxiesCount = count }
        _ = try people.begin(from: "192.0.2.1", forwarded: header)
        people.rig.answer(.found(.refused(.notFound)))
        people.rig.finishWork(.verified(false))
        #expect(people.rig.observations == [.logInRejected(account: "ada", from: host)])
    }

    @Test("are all reported with the address and the name, and nothing that may be a password")
    func report() throws {
        var people = LogIns()
        try people.guess(2, from: guesser, name: "Ada")
        try people.guess(1, from: home, name: "my password!")
        let ada = GatewayObservation.logInRejected(account: "ada", from: guesser)
        #expect(
            people.rig.observations == [ada, ada, .logInRejected(account: nil, from: home)])
    }
}

@Suite("Passwords at the gateway")
struct PasswordQueueTests {
    @Test("are tried as composed letters, then as typed")
    func forms() throws {
        var people = LogIns()
        let client = try people.begin(from: "::1", password: "cafe\u{301}")
        people.rig.answer(.found(.refused(.notFound)))
        #expect(people.rig.works.map(\.work) == [.verify(password: "caf\u{e9}", hash: nil)])
        people.rig.finishWork(.verified(false))
        #expect(people.rig.works.map(\.work) == [.verify(password: "cafe\u{301}", hash: nil)])
        people.rig.finishWork(.verified(false))
        #expect(try people.rig.response(on: client)?.status == 401)
    }

    @Test("that no account can have are wrong without being hashed")
    func impossible() throws {
        var people = LogIns()
        let client = try people.begin(from: "::1", password: String(repeating: "x", count: 512))
        people.rig.answer(.found(.refused(.notFound)))
        #expect(people.rig.works.isEmpty)
        #expect(try people.rig.response(on: client)?.status == 401)
    }

    private func register(
        _ password: String, from host: String, at rig: inout Rig
    ) throws -> ConnectionID {
        let client = rig.connect(from: host)
        let body = #"{"name":"of-\#(password)","password":"\#(password)"}"#
        try rig.request(.post, "/v1/users", body: body, on: client)
        return client
    }

    private func job(_ password: Bytes) -> GatewayWork { .hash(password: password) }

    @Test("are hashed by as many workers as there are, and networks take turns")
    func turns() throws {
        var rig = Rig { $0.passwordWorkersCount = 2 }
        for number in 1...4 { _ = try register("guesser\(number)", from: "a", at: &rig) }
        _ = try register("neighbour1", from: "b", at: &rig)
        _ = try register("neighbour2", from: "b", at: &rig)
        #expect(rig.works.map(\.work) == [job("guesser1"), job("guesser2")])
        var order: [GatewayWork] = []
        while let next = rig.works.first?.work {
            order.append(next)
            rig.finishWork(.hashed("$y$x"))
        }
        #expect(
            order.dropFirst(2) == [
                job("guesser3"), job("neighbour1"), job("guesser4"), job("neighbour2"),
            ])
    }

    @Test("that are too many are refused to the network that has the most")
    func bound() throws {
        var rig = Rig { $0.passwordJobsMaximum = 4 }
        var guessers: [ConnectionID] = []
        for number in 1...4 {
            guessers.append(try register("guesser\(number)", from: "a", at: &rig))
        }
        let fifth = try register("guesser5", from: "a", at: &rig)
        #expect(try rig.response(on: fifth)?.status == 503)
        #expect(try rig.response(on: guessers[3]) == nil)
        let neighbour = try register("neighbour", from: "b", at: &rig)
        #expect(try rig.response(on: guessers[3])?.status == 503)
        #expect(try rig.response(on: neighbour) == nil)
        var order: [GatewayWork] = []
        while let next = rig.works.first?.work {
            order.append(next)
            rig.finishWork(.hashed("$y$x"))
        }
        #expect(
            order == [job("guesser1"), job("guesser2"), job("neighbour"), job("guesser3")])
    }

    @Test("of clients that have gone are not hashed")
    func gone() throws {
        var rig = Rig()
        _ = try register("somebody1", from: "a", at: &rig)
        let second = try register("somebody2", from: "a", at: &rig)
        _ = try register("somebody3", from: "a", at: &rig)
        rig.act { $0.clientClosed(second, at: $1, into: &$2) }
        rig.finishWork(.hashed("$y$x"))
        #expect(rig.works.map(\.work) == [job("somebody3")])
    }
}
