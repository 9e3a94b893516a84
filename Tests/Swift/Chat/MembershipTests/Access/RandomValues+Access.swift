import Base
import ChatTypes
import Credentials
import MembershipWire

/// The commands of format 4. Most callers and codes are right, so that most commands do something.
extension RandomValues {
    static let addresses = (0..<4).map { "mail\($0)@a.example" }

    mutating func call(in format: ClusterFormat) -> MembershipCommand {
        format >= .fourth && flag() ? .access(accessCall()) : call()
    }

    mutating func accessCall() -> AccessCommand {
        let user = user()
        let terms = LogInTerms(ip: text(), secondsMaximum: random.chance(0.1) ? 3_600 : 0)
        switch random.below(20) {
        case 0: return .register(name: name(), displayName: text(), email: address(), hash: "x")
        case 1...3: return .logIn(user, optional { $0.device() }, proof(), terms)
        case 4: return .issueToken(user, PasswordMark("x"))
        case 5, 6: return .assertion(assertedUser(), optional { $0.device() }, terms)
        case 7:
            let use = RefreshUse(
                device: device(), generation: 0, logIn: random.below(2),
                serial: UInt32(clamping: number() / 2), issued: Self.start)
            return .refresh(user, use, terms)
        default:
            let caller = Caller.logIn(logIn(), optional { $0.proof() }, isStrict: flag())
            return .change(user, accessChange(of: user), by: flag() ? .trusted : caller)
        }
    }

    /// The time at which registries begin.
    private static let start = WallTime(milliseconds: Registry().now)

    private mutating func address() -> String { Self.addresses[random.below(Self.addresses.count)] }
    private mutating func logIn() -> LogInID { LogInID(device: device(), generation: 0) }

    private mutating func code() -> OneTimeCode {
        let step = TOTP.step(at: Self.start) + random.below(3) - 1
        return flag()
            ? .timed(TOTP.code(of: AccessScene.secret, in: step))
            : .recovery(hash: RecoveryCodes.hash(of: text()))
    }

    private mutating func proof() -> PasswordProof {
        PasswordProof(PasswordMark("x"), code: optional { $0.code() })
    }

    private mutating func assertedUser() -> AssertedUser {
        let end = WallTime(milliseconds: flag() ? .max : Self.start.milliseconds + 60_000)
        var asserted = AssertedUser(AppUser(external: external()), until: end)
        asserted.user.profile.displayName = optional { $0.text() }
        (asserted.issuer, asserted.fingerprint) = (text(), Bytes(text()))
        asserted.issued = flag() ? Self.start : nil
        return asserted
    }

    private mutating func accessChange(of user: UserID) -> AccessChange {
        let access = known.flatMap { known in
            known.users.firstIndex(of: user).flatMap { known.access[$0] }
        }
        let (count, mark) = (access?.codesEnded ?? number(), PasswordMark("x"))
        switch random.below(24) {
        case 0..<4: return .setEmail(random.chance(0.1) ? text() : address())
        case 4..<9:
            return .confirmEmail(access?.recovery.unconfirmed?.text ?? address(), codesEnded: count)
        case 9..<13: return .link(external: external(), issuer: text(), sameAs: nil)
        case 13: return .link(external: external(), issuer: text(), sameAs: external())
        case 14, 15: return .unlink(id: element(of: access?.identities ?? [])?.id ?? "")
        case 16: return .endLogIn(logIn())
        case 17: return flag() ? .endOtherLogIns : .account(.removeDevice(device()))
        case 18: return .setPassword(hash: "x", replacing: mark)
        case 19: return .resetPassword(hash: "x", replacing: mark, codesEnded: count)
        case 20: return .beginFactor(secret: AccessScene.secret)
        case 21: return .enableFactor(code(), recoveryHashes: [RecoveryCodes.hash(of: "a")])
        case 22: return flag() ? .removeFactor : .removePassword
        default: return random.chance(0.3) ? .account(.delete) : .removeFactor
        }
    }
}
