import Base
import FaultTesting

// The episodes about identities and confirmed addresses.

extension Thefts {
    /// Three accounts ask for the key at once. In most runs the winner then gives it up, and the
    /// other two ask again.
    mutating func race(for key: AccountCall.Key) throws(Violation) {
        var rivals: [(account: Account, order: Order)] = []
        for _ in 0..<3 {
            guard let account = try newAccount(), let order = try order(for: key, by: account)
            else {
                return
            }
            rivals.append((account, order))
        }
        keys.append(key)
        var orders = rivals.map(\.order)
        if case .identity(let subject) = key, random.chance(0.3) {
            // A log-in with this identity competes too: it would create a fourth account.
            orders.append(.logIn(with: idToken(of: subject)))
        }
        try race(random.shuffled(orders))
        let found = try race(rivals.map { .find(key, by: $0.account.logIn) })
        guard let winner = found.firstIndex(where: { $0?.hasKey == true }), random.chance(0.7)
        else { return }
        try release(key, by: rivals.remove(at: winner).account, found[winner])
        try race(rivals.map(\.order))
        try race(rivals.map { .find(key, by: $0.account.logIn) })
    }

    /// The order with which the account asks for the key; nil if an address's code has not come.
    private mutating func order(
        for key: AccountCall.Key, by account: Account
    ) throws(Violation) -> Order? {
        switch key {
        case .identity(let subject): .link(idToken(of: subject), by: account.logIn)
        case .address(let address):
            try enter(address, for: account).map { .confirm(address, with: $0, by: account.logIn) }
        }
    }

    /// Makes the account give up the key.
    ///
    /// - Parameter found: the answer that has shown the key.
    private mutating func release(
        _ key: AccountCall.Key, by account: Account, _ found: Answer?
    ) throws(Violation) {
        if let id = found?.body["identities"]?.array?.first?["id"]?.string {
            try submit(
                Order(.release(key), "DELETE /v1/users/me/identities/\(id)", by: account.logIn))
        } else {
            try submit(Order(.release(key), "PATCH /v1/users/me", ["email": ""], by: account.logIn))
        }
    }

    /// Lets a new account ask for each key after the faults. If an interrupted call has left a key
    /// reserved for ever, that request gets no answer.
    mutating func askForAllKeys() throws(Violation) {
        for key in exchange(&keys, with: []) {
            guard let account = try newAccount(), let order = try order(for: key, by: account)
            else {
                continue
            }
            // Tries twice, because a split may still be under way. One key that stays without an
            // answer is enough for the checker.
            if try submit(order) == nil, try submit(order) == nil { return }
        }
    }
}
