import Base
import Credentials
import Testing

struct TokenEpochTests {
    @Test("a token is valid in its own epoch alone, whichever accepted key has signed it")
    func epochs() throws {
        let key = Bytes([UInt8](repeating: 7, count: 32))
        let old = TokenSigner(key: key, keyID: 1)
        let signer = TokenSigner(key: Bytes([UInt8](repeating: 8, count: 32)), keyID: 1)
            .accepting(key: key, keyID: 1)
        let (now, end) = (WallTime(milliseconds: 1), WallTime(milliseconds: 9))
        for (own, other) in [(TokenEpoch.first, TokenEpoch(5)), (TokenEpoch(5), .first)] {
            let access = AccessToken(
                user: UserID(1), device: DeviceID(2), issued: now, expires: end,
                nonce: TokenNonce(high: 3, low: 4), epoch: own)
            let refresh = RefreshToken(
                user: UserID(1), device: DeviceID(2), generation: 0, logIn: 3, serial: 4,
                issued: now, expires: end, epoch: own)
            #expect(try signer.verify(old.issue(access), in: own, at: now) == access)
            #expect(try signer.verifyRefresh(old.issue(refresh), in: own, at: now) == refresh)
            #expect(throws: TokenFailure.forged) {
                try signer.verify(old.issue(access), in: other, at: now)
            }
            #expect(throws: TokenFailure.forged) {
                try signer.verifyRefresh(old.issue(refresh), in: other, at: now)
            }
        }
    }
}
