public import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
public import MembershipWire
import Settings

// Carries out `CodeStep`s: has `MailedCodes` make and check codes, and sends them.

extension GatewayInstance {
    /// A code, and the address at which the web client takes it. Nil for an account with a
    /// `resetObstacle`, and until this node has read the revocations of the account's group.
    public func resetLink(for account: Account, until expires: WallTime) -> (
        code: String, url: String
    )? {
        codes(of: account)?.make(.passwordReset, until: expires).map { ($0.text, $0.link) }
    }

    private func codes(of account: Account) -> MailedCodes? {
        logIns.revoked.epoch(of: account.user).map {
            MailedCodes(of: account, in: $0, by: logIns.tokens, url: urls[node] ?? "")
        }
    }

    /// Returns the error that ends the operation, if there is one.
    mutating func take(_ step: CodeStep, on connection: ConnectionID) -> ErrorReport? {
        switch step {
        case .countRequest:
            guard let report = countCodeRequest(on: connection) else { return nil }
            counters.limited += 1
            return report
        case .sendReset(let account): sendResetCode(for: account)
        case .sendConfirmation(let account):
            guard sendsConfirmationCodes else {
                return ErrorReport(
                    .notAllowed,
                    "the cluster sends no mail, and no hook has the event "
                        + HookSettings.emailConfirmation)
            }
            sendConfirmationCode(for: account)
        case .offerReset(let address): ask(.lookUp(.account(name: address)), .code(.passwordReset))
        case .offerConfirmation(let user):
            // Each new account could name another stranger's address.
            guard format >= .fourth, sendsConfirmationCodes, countCodeRequest(on: connection) == nil
            else { return nil }
            ask(.lookUp(.user(user)), .code(.emailConfirmation))
        case .check(let code, let purpose, let account):
            guard let codes = codes(of: account) else { return .listUnread }
            guard codes.accepts(code, as: purpose, at: now.wall) else { return .wrongMailedCode }
        case .forgiveGuesses(let name):
            if let client = clients[connection] {
                logIns.loggedIn(to: name, from: client, at: now.monotonic)
            }
        }
        return nil
    }

    private mutating func countCodeRequest(on connection: ConnectionID) -> ErrorReport? {
        guard let client = clients[connection] else { return nil }
        return notices.rates.count(from: client, at: now.monotonic)
    }

    /// Continues an offer. After a failure the user gets no code, and asks again.
    mutating func accountFound(_ answer: ClusterResponse, for purpose: AccountCode.Purpose) {
        guard case .found(.account(let account)) = answer else { return }
        switch purpose {
        case .passwordReset: sendResetCode(for: account)
        case .emailConfirmation:
            let recovery = account.access.recovery
            // An address without proof gets no code, and one that somebody vouches for needs none.
            guard recovery.unconfirmed?.text == account.email, recovery.standing != .vouched else {
                return
            }
            sendConfirmationCode(for: account)
        }
    }

    private mutating func sendResetCode(for account: Account) {
        let expires = now.wall.advanced(by: MailedCodes.resetLifetime)
        // An account without a password logs in through its app, which must stay in control.
        guard !account.hash.isEmpty,
            let code = codes(of: account)?.make(.passwordReset, until: expires)
        else { return }
        send(
            AccountMessage(
                .passwordReset(code), to: (account.user, account.name), at: account.access.recovery)
        )
    }

    private mutating func sendConfirmationCode(for account: Account) {
        let expires = now.wall.advanced(by: MailedCodes.confirmationLifetime)
        guard let address = account.access.recovery.unconfirmed,
            let code = codes(of: account)?.make(.emailConfirmation, until: expires)
        else { return }
        send(
            AccountMessage(
                user: account.user, name: account.name, email: address.text, recipient: address,
                content: .emailConfirmation(code)))
    }
}
