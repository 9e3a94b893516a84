import Base
import Credentials
import FaultTesting

// The episodes about stolen tokens, one-time codes, password resets and ID tokens.

extension Thefts {
    /// The thief has the owner's newest tokens, but not the password, and tries each call that
    /// would take the account over. The tokens were refreshed, so they do not count as a fresh
    /// log-in.
    mutating func stealToken() throws(Violation) {
        // Only a confirmed address gets the reset code.
        let address: String = newAddress()
        guard var owner = try newAccount(), let code: String = try enter(address, for: owner),
            try succeeds(.confirm(address, with: code, by: owner.logIn)),
            let tablet = try submit(.logIn(to: owner))?.logIn, try refresh(&owner.logIn)
        else { return }
        let (stolen, token) = (owner.logIn, idToken(of: newName("identity")))
        keys.append(.identity(token.subject))
        let guess: JSONObject = ["old": "a wrong guess", "new": "the password of the thief"]
        let orders: [Order] = [
            .setAddress(newAddress(), by: stolen), .link(token, by: stolen),
            .beginFactor(by: stolen), .endOthers(by: stolen), .end(tablet, by: stolen),
            Order(.changePassword, "PUT /v1/users/me/password", guess, by: stolen),
            Order(.deleteAccount, "DELETE /v1/users/me", by: stolen),
        ]
        try race(random.shuffled(orders))
        _ = try resetCode(of: owner)
        try race([.find(.identity(token.subject), by: stolen), .list(by: tablet)])
    }

    /// Turns the second factor on. Returns its secret, the TOTP time step whose code was used for
    /// that, and the recovery codes.
    mutating func enableFactor(
        of owner: Account
    ) throws(Violation) -> (secret: Bytes, step: UInt64, codes: [String])? {
        let begun = try submit(.beginFactor(by: owner.logIn).proven(by: owner))
        guard let secret = begun?.body["secret"]?.string.map(Self.decodeBase32) else { return nil }
        // The code of the previous time step is valid too. Using it leaves the codes of the present
        // and the next step for later calls.
        let step = TOTP.step(at: world.wall) - 1
        let order = Order.enableFactor(by: owner.logIn).proven(by: owner)
        let codes = try submit(order.showing(step: step, of: secret))?.body["recovery_codes"]?.array
        return codes.map { (secret, step, $0.compactMap(\.string)) }
    }

    private static func decodeBase32(_ text: String) -> Bytes {
        var (bytes, bits, bitsCount) = ([UInt8](), 0, 0)
        for digit in text.utf8.map(Int.init) {
            // RFC 4648 §6: A to Z are 0 to 25, and 2 to 7 follow.
            bits = (bits & 0xFF) << 5 | (digit >= 65 ? digit - 65 : digit - 24)
            bitsCount += 5
            guard bitsCount >= 8 else { continue }
            bitsCount -= 8
            bytes.append(UInt8(truncatingIfNeeded: bits >> bitsCount))
        }
        return Bytes(bytes)
    }

    /// Uses each one-time code in several calls at once. Fewer than five codes in a row are wrong,
    /// so the limit on wrong codes delays no call.
    mutating func raceFactor() throws(Violation) {
        guard var owner = try newAccount(), let (secret, step, codes) = try enableFactor(of: owner)
        else { return }
        let logIn = Order.logIn(to: owner)
        try submit(logIn.showing(step: step, of: secret))
        try race(Array(repeating: logIn.showing(step: step + 1, of: secret), count: 3))
        let code = random.choice(of: codes)
        let recovery = logIn.showing(.recoveryCode(code), code, in: "otp")
        try race([recovery, recovery, recovery])
        try submit(recovery)
        // Refreshes the tokens first. A fresh log-in is proof without a code, so the call below
        // would otherwise not use one up.
        guard try refresh(&owner.logIn) else { return }
        let proof = Order.endOthers(by: owner.logIn).proven(by: owner)
        try race([logIn, proof].map { $0.showing(step: step + 2, of: secret) })
        try submit(.list(by: owner.logIn))
    }

    /// Gets a confirmation code and a reset code, and then changes the address or the password,
    /// which must invalidate both even if the old address returns. Then races for a new reset code.
    mutating func raceReset() throws(Violation) {
        let address = newAddress()
        guard var owner = try newAccount(), let confirmation = try enter(address, for: owner),
            let ended = try resetCode(of: owner)
        else { return }
        if world.faultsEnded != nil || random.chance(0.5) {
            for next in [newAddress(), address] {
                guard try succeeds(.setAddress(next, by: owner.logIn)) else { return }
            }
        } else {
            // The old password is not set again: simulated hashes have no salt, so that would make
            // its codes valid again.
            let next = newName("next password")
            guard try succeeds(.changePassword(of: owner, to: next)) else { return }
            owner.password = next
        }
        try submit(.confirm(address, with: confirmation, by: owner.logIn))
        try submit(.reset(owner, to: newName("next password"), with: ended))
        guard let code = try resetCode(of: owner) else { return }
        try race((0..<3).map { _ in .reset(owner, to: newName("next password"), with: code) })
        try submit(.reset(owner, to: newName("next password"), with: code))
    }

    /// Logs in several times with one ID token. The token creates an account, or opens the account
    /// to which its identity was linked.
    mutating func raceIDToken() throws(Violation) {
        let subject = newName("identity")
        if random.chance(0.5) {
            guard let owner = try newAccount(),
                try succeeds(.link(idToken(of: subject), by: owner.logIn))
            else { return }
        }
        keys.append(.identity(subject))
        let order = Order.logIn(with: idToken(of: subject))
        guard var logIn = try race([order, order, order]).compactMap({ $0?.logIn }).first else {
            return
        }
        if random.chance(0.5), try !refresh(&logIn) { return }
        try submit(order)
        try submit(.list(by: logIn))
    }
}
