import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Testing

@Suite("Requests that repeat the head of the one before")
struct RepeatedRequestTests {
    static let target = "/v1/chats/4/messages"
    static let body = #"{"client_id":"01890a5d-ac96-774b-bcce-b302099a8057","text":"hi"}"#

    @Test("need a new token when theirs has expired")
    func expiry() throws {
        var rig = Rig()
        let client = rig.connect()
        let token = Rig.token(Rig.user(0), expires: Rig.wallStart + 2_000)
        for _ in 0..<2 {
            try rig.request(.post, Self.target, body: Self.body, token: token, on: client)
            #expect(rig.asked.count == 1)
            rig.answer(.failed(.overloaded))
            #expect(try rig.response(on: client)?.status == 503)
        }
        rig.pass(.seconds(3))
        try rig.request(.post, Self.target, body: Self.body, token: token, on: client)
        #expect(rig.asked.isEmpty)
        #expect(try rig.response(on: client)?.status == 401)
    }

    enum Invalidation: CaseIterable { case expiry, revocation, newEpoch, unreadList }

    @Test("or only its token fail once the token is invalid", arguments: Invalidation.allCases)
    func cachedToken(after invalidation: Invalidation) throws {
        var rig = Rig()
        let client = rig.connect()
        let token = Rig.token(Rig.user(0), expires: Rig.wallStart + 2_000)
        for limit in 1...2 {
            try rig.request(.get, Self.target + "?limit=\(limit)", token: token, on: client)
            #expect(rig.asked.count == 1)
            rig.answer(.failed(.overloaded))
            #expect(try rig.response(on: client)?.status == 503)
        }
        switch invalidation {
        case .revocation:
            let revocation = Revocation(
                user: Rig.user(0), index: LogIndex(9), newestDevice: DeviceID(9), valid: [],
                isDisabled: false, lastIssued: WallTime(milliseconds: Rig.wallStart))
            rig.act { $0.revoke([revocation], at: $1, into: &$2) }
        case .expiry: rig.pass(.seconds(3))
        case .newEpoch:
            rig.act { $0.revocationsRead(of: .allPartitions, in: TokenEpoch(7), at: $1, into: &$2) }
        case .unreadList: rig.act { $0.awaitRevocations(of: [.allPartitions], at: $1, into: &$2) }
        }
        let status = invalidation == .unreadList ? 503 : 401
        for connection in [client, rig.connect()] {
            try rig.request(.get, Self.target, token: token, on: connection)
            #expect(try rig.response(on: connection)?.status == status)
        }
    }

    @Test("stay refused after a revocation, when another token has been cached since")
    func cachedBeforeRevocation() throws {
        var rig = Rig()
        let client = rig.connect()
        let revocation = Revocation(
            user: Rig.user(0), index: LogIndex(9), newestDevice: DeviceID(9), valid: [],
            isDisabled: false, lastIssued: WallTime(milliseconds: Rig.wallStart))
        for number in 0...1 {
            try rig.request(.get, Self.target, token: Rig.token(Rig.user(number)), on: client)
            #expect(rig.asked.count == 1)
            rig.answer(.failed(.overloaded))
            #expect(try rig.response(on: client)?.status == 503)
            if number == 0 { rig.act { $0.revoke([revocation], at: $1, into: &$2) } }
        }
        try rig.request(.get, Self.target, token: Rig.token(Rig.user(0)), on: client)
        #expect(try rig.response(on: client)?.status == 401)
    }

    @Test("belong to the user of their own token")
    func others() throws {
        var rig = Rig()
        let client = rig.connect()
        for number in [0, 0, 1, 0] {
            let user = Rig.user(number)
            try rig.request(
                .post, Self.target, body: Self.body, token: Rig.token(user), on: client)
            guard case .command(.post(let post), _) = try #require(rig.asked.first).question else {
                Issue.record("no post was asked for")
                return
            }
            #expect(post.sender == user)
            rig.answer(.failed(.overloaded))
            #expect(try rig.response(on: client)?.status == 503)
        }
        for _ in 0..<2 {
            try rig.request(.post, Self.target, body: Self.body, on: client)
            #expect(rig.asked.isEmpty)
            #expect(try rig.response(on: client)?.status == 401)
        }
    }
}
