import Base

/// Checks that a stolen token does not let a thief take over an account.
///
/// A call with an unknown outcome may or may not have taken effect, so the checker accepts answers
/// that fit either case.
///
/// - *EndedLogInStaysOut*: After the answer that ended it, a log-in gets 401 for each call and
///   refresh, and no frame or notification of a later message. A log-in with the old password that
///   races with its change is refused or ended. A valid log-in is not refused. The list has all
///   valid log-ins, no ended one, and no more unknown ones than answers were lost.
/// - *TokenIsNoProof*: A refreshed log-in without the password changes nothing that needs proof.
///   Codes go only to addresses that were entered with proof, and an account has only identities
///   that were linked with it.
/// - *CodesWorkOnce*: A mailed code, a step or a recovery code is accepted once, and an ID token
///   opens one log-in. A code does not work after a later reset or change of the address, and a
///   reset code does not work after any change of the password.
/// - *KeyHasOneAccount*: An identity or a confirmed address has one account at a time. `name_taken`
///   needs another account that may have it. After the faults each request for an identity or an
///   address is answered, which shows that no unfinished claim blocks it.
///
/// It cannot see:
///
/// - Mail and signatures: no simulated node talks to a mail server, and every ID token counts as
///   signed.
/// - Time limits: no token, code or fresh log-in gets old enough to expire, and no clock jumps.
public struct AccountsStaySafe: Sendable {
    public private(set) var violations: [Violation] = []
    /// How often each situation has happened in which a rule could have been broken, and how much
    /// each rule has compared.
    public private(set) var tally: Tally = Tally()

    public init(_ history: AccountHistory) {
        var accounts = SortedMap<UserID, AccountHistory>()
        for call in history.calls {
            if let user = call.user { accounts[user, default: AccountHistory()].calls.append(call) }
        }
        for delivery in history.deliveries {
            accounts[delivery.user, default: AccountHistory()].deliveries.append(delivery)
        }
        // An ID token whose answer was lost may have opened a log-in of any account with its key.
        let unplaced = history.calls.filter { $0.user == nil && $0.status == nil }
        for var account in accounts.values {
            account.faultsEnded = history.faultsEnded
            let keys = account.calls.compactMap(\.wantedKey)
            checkLogIns(of: account, unplaced.filter { $0.wantedKey.map(keys.contains) == true })
            checkProof(of: account)
            checkSecrets(of: account)
        }
        checkKeys(in: history)
    }

    /// The situations that no call has reached so far.
    public var missing: [CheckedCase] { CheckedCase.ofAccounts.filter { tally[$0] == 0 } }

    mutating func count(_ reached: CheckedCase) { tally.count(reached) }

    mutating func count(_ rule: String) { tally.count(rule) }

    mutating func report(_ rule: String, _ text: String, _ calls: [AccountCall]) {
        let sentences = calls.map(\.description)
        var violation = Violation(rule, ([text] + sentences).joined(separator: "; "))
        violation.operations = sentences
        violations.append(violation)
    }

    // MARK: Proof

    private mutating func checkProof(of account: AccountHistory) {
        let rule = "TokenIsNoProof"
        let unproven = account.calls.filter { $0.needsProof && !account.mayHaveProof($0) }
        for call in unproven where call.status != nil {
            count(rule)
            if call.isAccepted { report(rule, "a call without proof is accepted", [call]) }
            if call.status == 403 { count(.thievesRefused) }
        }
        let proven = account.calls.filter { $0.mayBeAccepted && account.mayHaveProof($0) }
        for delivery in account.deliveries {
            guard case .mail(_, let address) = delivery.content, !address.isEmpty else { continue }
            let entry = AccountCall.Action.setAddress(address)
            if unproven.contains(where: { $0.action.setsAddress && $0.invoked < delivery.time }) {
                count(.mailsAfterTheft)
            }
            count(rule)
            guard !proven.contains(where: { $0.action == entry }) else { continue }
            report(
                rule, "a code of \(delivery.user) goes to \(address)",
                account.calls.filter { $0.action == entry })
        }
        // An account without a password was created by its identity.
        guard account.calls.contains(where: { $0.password != nil }) else { return }
        for call in account.calls {
            guard let key = call.heldKey else { continue }
            count(rule)
            if proven.contains(where: { $0.action == .take(key) }) { continue }
            report(rule, "the account has \(key), which nobody with proof has added", [call])
        }
    }

    // MARK: Codes and ID tokens

    private mutating func checkSecrets(of account: AccountHistory) {
        let rule = "CodesWorkOnce"
        for secret in account.calls.flatMap(\.secrets).withoutRepeats {
            guard let race = secret.race else { continue }
            let uses = account.calls.filter { $0.secrets.contains(secret) && $0.status != nil }
            let accepted = uses.filter(\.isAccepted)
            guard let first = accepted.first else { continue }
            if uses.count > 1 { count(rule) }
            if uses.count(where: { $0.times.overlaps(first.times) }) > 1 { count(race) }
            if uses.contains(where: first.precedes) { count(.usedCodesTried) }
            // A retry with an ID token may get the log-in that the token has already opened.
            let others = accepted.dropFirst()
            if others.contains(where: { race != .idTokenRaces || $0.logIn != first.logIn }) {
                report(rule, "\(secret) works twice", accepted)
            }
        }
        for delivery in account.deliveries {
            guard case .mail(let code, let address) = delivery.content else { continue }
            let later = account.calls.filter { $0.isAccepted && $0.invoked >= delivery.time }
            for use in account.calls
            where use.secrets.contains(.mailedCode(code)) && use.status != nil {
                let end = later.first { $0.precedes(use) && $0.endsCode(of: use, sentTo: address) }
                guard let end else { continue }
                count(rule)
                count(.endedCodesTried)
                if use.isAccepted { report(rule, "an ended code works", [end, use]) }
            }
        }
    }
}

extension AccountHistory {
    /// Whether the call needs no proof, or may have it. A password is proof, and so is a fresh
    /// log-in. Runs are too short for a log-in to get old, so it is fresh until it is refreshed.
    fileprivate func mayHaveProof(_ call: AccountCall) -> Bool {
        !call.needsProof || call.password != nil
            || !calls.contains {
                $0.action == .refresh && $0.logIn == call.logIn && $0.isAccepted
                    && $0.precedes(call)
            }
    }
}

extension AccountCall.Action {
    fileprivate var setsAddress: Bool { if case .setAddress = self { true } else { false } }
}

extension AccountCall {
    fileprivate var needsProof: Bool {
        switch action {
        case .end(let ended): ended != logIn
        case .endOthers, .changePassword, .beginFactor, .enableFactor, .deleteAccount, .setAddress,
            .take(.identity), .release:
            true
        case .logIn, .use, .refresh, .reuseRefresh, .listLogIns, .resetPassword, .take(.address),
            .find, .registerPush, .post:
            false
        }
    }

    /// Whether this call invalidates the code that was mailed to `address` and presented in `use`.
    /// A change of the password invalidates a reset code, but not a confirmation code.
    fileprivate func endsCode(of use: AccountCall, sentTo address: String) -> Bool {
        action == .resetPassword || action == .changePassword && use.action == .resetPassword
            || action.setsAddress && action != .setAddress(address)
    }
}

extension AccountCall.Secret {
    /// The case to count when several calls present this secret at the same time. Nil for a secret
    /// that may be used many times.
    fileprivate var race: CheckedCase? {
        switch self {
        case .password: nil
        case .mailedCode: .mailedCodeRaces
        case .step: .stepRaces
        case .recoveryCode: .recoveryCodeRaces
        case .idToken: .idTokenRaces
        }
    }
}

extension Array where Element: Hashable {
    /// The elements without duplicates, in the order of their first appearance.
    var withoutRepeats: [Element] {
        var seen = Set<Element>()
        return filter { seen.insert($0).inserted }
    }
}
