import Base
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

@Suite("Clients while several groups have the accounts")
struct SplitAccountsTests {
    private static let low = GroupShare(ReplicaGroupID(100_000), partitions: 0..<512)
    private static let high = GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024)
    private let ada = Self.user(in: low)
    private let bob = Self.user(in: high)

    private static func user(in share: GroupShare) -> UserID {
        var number = 0
        while !share.partitions.contains(.inAccounts(Rig.user(number))) { number += 1 }
        return Rig.user(number)
    }

    private func split(_ rig: inout Rig) {
        rig.act { $0.accountsSucceeded(Rig.group, by: [Self.low, Self.high], at: $1, into: &$2) }
    }

    /// The accounts are split, and each of the two users has a session.
    private func sessions() throws -> (rig: Rig, ofAda: ConnectionID, ofBob: ConnectionID) {
        var rig = Rig(ofAccounts: true)
        let clients = [try rig.session(ada), try rig.session(bob)]
        for client in clients { _ = try rig.messages(on: client) }
        split(&rig)
        return (rig, clients[0], clients[1])
    }

    private func status(_ token: String, _ rig: inout Rig, on client: ConnectionID) throws -> Int? {
        try rig.request(.get, "/v1/gateway", token: token, on: client)
        return try rig.response(on: client).map { Int($0.status) }
    }

    // MARK: - Tokens

    @Test func `an unread list stops its users, also where they were checked before`() throws {
        var (rig, ofAda, _) = try sessions()
        let client = rig.connect()
        #expect(try status(Rig.token(ada), &rig, on: client) == 200)
        rig.act { $0.awaitRevocations(of: [Self.low.partitions], at: $1, into: &$2) }
        #expect(rig.closed == [ofAda])
        try rig.request(.get, "/v1/gateway", token: Rig.token(ada), on: client)
        let response = try #require(try rig.response(on: client))
        #expect(try ErrorReport(decoding: response.body).code == .notReady)
        ofAda = try rig.session(ada)
        let restart = ClientCloseCode.restart.rawValue
        #expect(try rig.messages(on: ofAda).last == .close(code: restart, reason: ""))
        #expect(try status(Rig.token(bob), &rig, on: rig.connect()) == 200)
        rig.act { $0.awaitRevocations(of: [], at: $1, into: &$2) }
        #expect(try status(Rig.token(ada), &rig, on: rig.connect()) == 200)
    }

    @Test(arguments: [true, false]) func `a key needs the list of its bot`(isUnread: Bool) throws {
        var rig = Rig(ofAccounts: true)
        rig.act { $0.awaitRevocations(of: [Self.low.partitions], at: $1, into: &$2) }
        let key = ServerKey(
            id: DeviceID(5), bot: isUnread ? ada : bob, name: "shop", rights: [],
            created: WallTime(milliseconds: 0))
        let client = rig.connect()
        let token = ServerKeyToken(secret: SHA256.hash("secret"))
        try rig.request(.get, "/v1/gateway", token: token.text.text, on: client)
        rig.answer(.found(.app(.key(key, .active))))
        #expect(try rig.response(on: client)?.status == (isUnread ? 503 : 200))
    }

    @Test func `a new epoch voids the tokens of one group`() throws {
        var (rig, ofAda, _) = try sessions()
        let epoch = TokenEpoch(5)
        rig.act { $0.revocationsRead(of: Self.low.partitions, in: epoch, at: $1, into: &$2) }
        #expect(rig.closed == [ofAda])
        let fresh = Rig.signer.issue(
            AccessToken(
                user: ada, device: DeviceID(5), issued: rig.now.wall,
                expires: WallTime(milliseconds: Rig.wallStart + 60_000),
                nonce: TokenNonce(high: 1, low: 2), epoch: epoch))
        for (token, expected) in [(Rig.token(ada), 401), (fresh, 200), (Rig.token(bob), 200)] {
            #expect(try status(token, &rig, on: rig.connect()) == expected)
        }
        ofAda = try rig.session(ada)
        #expect(try rig.messages(on: ofAda).last == .close(code: 4003, reason: ""))
    }

    @Test func `a recovery ends the sessions of the group's own users`() throws {
        let (begun, _, ofBob) = try sessions()
        var rig = begun
        rig.act { $0.groupRecovered(Self.high.group, at: $1, into: &$2) }
        #expect(rig.closed == [ofBob])
    }

    // MARK: - Many sessions at once

    /// Sessions of 100 users, which is more than one batch of closes.
    private func crowd(in rig: inout Rig) throws -> [ConnectionID] {
        var clients: [ConnectionID] = []
        for number in 0..<100 {
            let client = try rig.session(Rig.user(number))
            _ = try rig.messages(on: client)
            clients.append(client)
        }
        return clients
    }

    @Test func `a socket that waits for its close gets no answer and starts nothing`() throws {
        var rig = Rig(ofAccounts: true)
        let clients = try crowd(in: &rig)
        let last = try #require(clients.last)
        let request = #"{"op":"sync","id":2}"#
        rig.text(request, on: last)
        try #require(rig.asked.count == 1)
        rig.act { $0.revocationsRead(of: .allPartitions, in: TokenEpoch(5), at: $1, into: &$2) }
        try #require(rig.closed.count == 64 && !rig.closed.contains(last))
        rig.answer(.failed(.timeout))
        rig.text(request, on: last)
        rig.text(#"{"op":"ping"}"#, on: last)
        #expect(rig.asked.isEmpty)
        #expect(try rig.messages(on: last).isEmpty)
        rig.pass(.milliseconds(2))
        #expect(rig.closed == Set(clients))
        let messages = try rig.messages(on: last)
        #expect(messages.count == 2)
        #expect(messages.last == .close(code: 4003, reason: ""))
    }

    @Test(arguments: [false, true])
    func `a session that waits for its close cannot be resumed`(fallsSilent: Bool) throws {
        var rig = Rig(ofAccounts: true)
        _ = try crowd(in: &rig)
        let user = Rig.user(100)
        let old = try rig.session(user)
        guard case .welcome(let first)? = try rig.frames(on: old).first else {
            Issue.record("no welcome")
            return
        }
        // Its heartbeat is then overdue while it waits, which suspends other sessions.
        if fallsSilent { rig.clock += Duration.seconds(80).nanoseconds }
        rig.act { $0.groupRecovered(Rig.group, at: $1, into: &$2) }
        try #require(!rig.closed.contains(old))
        if fallsSilent { rig.pass(.zero) }
        let new = try rig.session(user, resume: (first.session, push: 0))
        guard case .welcome(let second)? = try rig.frames(on: new).first else {
            Issue.record("no welcome")
            return
        }
        #expect(second.session != first.session)
        rig.pass(.milliseconds(2))
        #expect(rig.closed.contains(old))
        #expect(!rig.closed.contains(new))
    }

    @Test func `the fence closes many sockets in batches`() throws {
        var rig = Rig(ofAccounts: true)
        let clients = try crowd(in: &rig)
        rig.act { $0.setFenced(true, at: $1, into: &$2) }
        #expect(rig.closed.count == 64)
        rig.pass(.milliseconds(2))
        #expect(rig.closed == Set(clients))
    }

    // MARK: - Streams

    @Test func `an interruption concerns the group's own users`() throws {
        var rig = try sessions().rig
        #expect(rig.asked.isEmpty)
        rig.act { $0.deliveryInterrupted(Self.high.group, since: LogIndex(7), at: $1, into: &$2) }
        #expect(rig.asked.map(\.question) == [.lookUp(.updates(of: bob, since: LogIndex(7)))])
    }

    @Test func `what a user missed of the parent is asked of one successor`() throws {
        var rig = Rig(ofAccounts: true)
        _ = try rig.session(ada)
        rig.interrupt(since: 40)
        split(&rig)
        rig.answer(.failed(.timeout))
        rig.pass(.seconds(2))
        #expect(rig.asked.map(\.question) == [.lookUp(.updates(of: ada, since: LogIndex(40)))])
    }

    @Test func `a session waits for the stream of its own group only`() throws {
        var rig = Rig(streams: false, ofAccounts: true)
        split(&rig)
        let (ofAda, ofBob) = (try rig.session(ada), try rig.session(bob))
        rig.act { $0.streamed(Self.high.group, through: LogIndex(3), at: $1, into: &$2) }
        #expect(try rig.frames(on: ofAda).isEmpty)
        #expect(try rig.frames(on: ofBob).count == 1)
        rig.act { $0.streamed(Self.low.group, through: LogIndex(3), at: $1, into: &$2) }
        #expect(try rig.frames(on: ofAda).count == 1)
    }

    // MARK: - The directory

    @Test func `a search lists a user once`() throws {
        var rig = Rig { $0.hasDirectory = true }
        let client = rig.connect()
        try rig.request(.get, "/v1/users?q=a", token: Rig.token(ada), on: client)
        let (first, second) = (Profile(user: ada, name: "ada"), Profile(user: bob, name: "abel"))
        rig.answer(.found(.users([])))
        rig.answer(.found(.directory([first], next: 9)))
        rig.answer(.found(.directory([first, second], next: nil)))
        let response = try #require(try rig.response(on: client))
        #expect(try UsersAnswer(decoding: response.body).users.count == 2)
    }
}
