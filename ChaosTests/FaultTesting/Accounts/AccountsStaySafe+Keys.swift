import Base

// Checks that each key (an outside identity or a confirmed address) belongs to at most one account,
// and can be taken if it belongs to none.

extension AccountsStaySafe {
    private static let rule = "KeyHasOneAccount"

    mutating func checkKeys(in history: AccountHistory) {
        for key in history.calls.compactMap(\.wantedKey).withoutRepeats {
            let requests = history.calls.filter { $0.wantedKey == key }
            let releases = history.calls.filter { $0.action == .release(key) && $0.mayBeAccepted }
            checkHolders(history.calls.filter { $0.heldKey == key }, of: key, releases)
            for refused in requests where refused.status == 409 {
                check(refused, among: requests, releases)
            }
            // A claim that was never finished would make every request for its key wait. To reveal
            // that, the callers ask for each key once more after the faults.
            guard let last = requests.last, history.isCalm(during: last) else { continue }
            count(Self.rule)
            if last.status == nil { report(Self.rule, "the claim of \(key) stays open", [last]) }
            if last.isAccepted, requests.contains(where: { $0.status == 403 }) {
                count(.keysAfterRefusal)
            }
        }
    }

    private mutating func checkHolders(
        _ signs: [AccountCall], of key: AccountCall.Key, _ releases: [AccountCall]
    ) {
        func mayRelease(after first: AccountCall, before second: AccountCall) -> Bool {
            releases.contains {
                $0.user == first.user && !$0.precedes(first) && !second.precedes($0)
            }
        }
        for (index, one) in signs.enumerated() {
            for other in signs[..<index] where other.user != one.user {
                count(Self.rule)
                guard mayRelease(after: other, before: one) || mayRelease(after: one, before: other)
                else { return report(Self.rule, "two accounts have \(key)", [other, one]) }
                if one.action == .take(key), other.action == one.action { count(.keysPassedOn) }
            }
        }
    }

    /// Checks a refusal with `name_taken`. It is right only if another account may have the key.
    private mutating func check(
        _ refused: AccountCall, among requests: [AccountCall], _ releases: [AccountCall]
    ) {
        let rivals = requests.filter { rival in
            rival.user != refused.user && rival.mayBeAccepted && !refused.precedes(rival)
                && !releases.contains {
                    $0.user == rival.user && rival.precedes($0) && $0.precedes(refused)
                }
        }
        count(Self.rule)
        if rivals.isEmpty { report(Self.rule, "a key without an account is taken", [refused]) }
        guard rivals.contains(where: { $0.times.overlaps(refused.times) }) else { return }
        if case .identity? = refused.wantedKey {
            count(.identityRaces)
        } else {
            count(.addressRaces)
        }
    }
}

extension AccountCall {
    /// The key that the account had at some moment of this call.
    var heldKey: Key? {
        guard isAccepted else { return nil }
        if case .find(let key) = action { return isFound ? key : nil }
        return wantedKey
    }
}
