internal import Base
internal import ChatTypes
internal import MembershipWire

// Turns the second factor on, in two steps: the account stores a new TOTP secret, and the user then
// enters a valid code for it.
extension AccountGuard {
    mutating func beginFactor(_ secret: Bytes) -> MembershipRefusal? {
        guard !hash.isEmpty else { return .access(.obstacle(.noPassword)) }
        guard access.factor?.isOn != true else { return .access(.obstacle(.factorIsOn)) }
        guard let factor = SecondFactor(secret: secret) else { return .undecodable }
        access.factor = factor
        return nil
    }

    /// The second step. It stores the hashes of the recovery codes, and ends all log-ins except
    /// `kept`.
    mutating func enableFactor(
        _ code: OneTimeCode, _ hashes: [Bytes], keeping kept: LogInID?
    )
        -> MembershipRefusal?
    {
        guard hashes.allSatisfy({ $0.count == SHA256.digestBytes }) else { return .undecodable }
        guard var factor = access.factor else { return .access(.obstacle(.factorNotBegun)) }
        guard !factor.isOn else { return .access(.obstacle(.factorIsOn)) }
        guard factor.turnOn(with: code, recoveryHashes: hashes, at: now) else {
            return .access(.wrongCode)
        }
        access.factor = factor
        announce(.secondFactor, except: kept)
        lockOut(except: kept)
        return nil
    }
}
