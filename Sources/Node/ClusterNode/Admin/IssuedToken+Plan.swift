import AdminWire
import Base
import Credentials
import Settings

extension IssuedToken {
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
    /// Signs with one key and accepts the tokens of all.
    var signer: TokenSigner {
        otherTokens.reduce(TokenSigner(key: tokens, keyID: 1)) { signer, key in
            signer.accepting(key: key, keyID: 1)
        }
    }
}
