import AdminWire
import Base
import Credentials
import Settings

extension IssuedToken {
    /// Signs a new access token for an operator's request, with the key and the lifetime of the
    /// node's configuration (`plan`).
    init(
        for user: UserID, on device: DeviceID, in epoch: TokenEpoch, by plan: NodePlan,
        at now: WallTime,
        random: inout SeededRandom
    ) {
        let lifetime = plan.settings.gateway.tokenLifetime
        let expires = WallTime(milliseconds: now.milliseconds + lifetime.nanoseconds / 1_000_000)
        let token = plan.secrets.signer.issue(
            AccessToken(
                user: user, device: device, issued: now, expires: expires,
                nonce: TokenNonce(high: random.next(), low: random.next()), epoch: epoch))
        self.init(token: token, user: user, device: device, expires: expires)
    }
}

extension NodeSecrets {
    /// Signs with the key `tokens`, and also accepts tokens that were signed with one of
    /// `otherTokens`. All keys can have the same id, because the signer tries each of them.
    var signer: TokenSigner {
        otherTokens.reduce(TokenSigner(key: tokens, keyID: 1)) { signer, key in
            signer.accepting(key: key, keyID: 1)
        }
    }
}
