import Base
import Credentials
import Gateway
import Testing

@Suite("The cache of verified tokens")
struct VerifiedTokensTests {
    private let now = WallTime(milliseconds: 1_000)

    private func field(_ user: UInt64) -> Bytes { Bytes("Bearer " + String(user)) }

    private func insert(_ user: UInt64, into cache: inout VerifiedTokens) {
        let claims = AccessToken(
            user: UserID(user), device: DeviceID(5), issued: now,
            expires: WallTime(milliseconds: 2_000), nonce: TokenNonce(high: 1, low: 2))
        cache.insert(claims, for: field(user), revocations: 0)
    }

    private func cached(_ users: [UInt64], in cache: VerifiedTokens) -> [UInt64] {
        users.filter { user in
            cache.claims(of: field(user), revocations: 0, at: now)?.user == UserID(user)
        }
    }

    @Test func `it holds 8192 tokens, and is emptied for the next one`() {
        var cache = VerifiedTokens(seed: 1)
        let users: [UInt64] = Array(1...8_193)
        for user in users.dropLast() { insert(user, into: &cache) }
        #expect(cached(users, in: cache).count == 8_192)
        insert(8_193, into: &cache)
        #expect(cached(users, in: cache) == [8_193])
    }
}
