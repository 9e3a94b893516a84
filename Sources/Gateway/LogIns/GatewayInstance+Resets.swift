public import Base
import ChatTypes
import ChatWire
public import Credentials
public import MembershipWire

/// What an operation wants done about a forgotten password.
enum ResetStep: Sendable {
    case countRequest
    case send(Account)
    case check(ResetCode, Account)
}

// Forgotten passwords: makes and checks codes, and carries out what `PasswordResets` decides.
extension GatewayInstance {
    /// A code, and the address at which the web client takes it. Nil for an account with a
    /// `resetObstacle`, and until this node has read the revocations of the account's group.
    public func resetLink(
        for account: Account, until expires: WallTime
    ) -> (code: ResetCode, url: String)? {
        guard let state = resetState(of: account) else { return nil }
        let code = ResetCode(for: state, until: expires, by: logIns.tokens)
        // Neither a code nor a name has a character that needs an escape.
        return (code, "\(urls[node] ?? "")/#reset=\(code.text)&name=\(account.name)")
    }

    /// A change of any of this ends the account's codes.
    private func resetState(of account: Account) -> Bytes? {
        guard account.resetObstacle == nil, let epoch = logIns.revoked.epoch(of: account.user)
        else { return nil }
        var writer = ByteWriter()
        writer.write(epoch.rawValue, account.user, account.name, account.email, account.hash)
        return writer.take()
    }

    /// Returns the error that ends the operation, if there is one.
    mutating func take(_ step: ResetStep, on connection: ConnectionID) -> ErrorReport? {
        switch step {
        case .countRequest:
            guard let client = clients[connection],
                let report = resets.count(from: client, at: now.monotonic)
            else { return nil }
            counters.limited += 1
            return report
        case .send(let account): sendResetCode(for: account)
        case .check(let code, let account):
            guard logIns.revoked.hasList(of: account.user) else { return .listUnread }
            guard let state = resetState(of: account),
                code.isValid(for: state, by: logIns.tokens, at: now.wall)
            else { return .wrongResetCode }
            // The user has probably guessed wrong before, and logs in next.
            if let client = clients[connection] {
                logIns.loggedIn(to: account.name, from: client, at: now.monotonic)
            }
        }
        return nil
    }

    private mutating func sendResetCode(for account: Account) {
        let (user, expires) = (account.user, now.wall.advanced(by: PasswordResets.lifetime))
        guard let link = resetLink(for: account, until: expires) else { return }
        let code = AccountMessage.Code(text: link.code.text, link: link.url, expires: expires)
        send(
            AccountMessage(
                user: user, name: account.name, email: account.email,
                recipient: EmailAddress(account.email), content: .passwordReset(code)))
    }
}

extension Account {
    /// It gets no password, which would still work after the issuer has locked the user out.
    public var belongsToIssuer: Bool { app.external.isIssuersID }

    /// Why no code can set its password.
    public var resetObstacle: String? {
        if belongsToIssuer { return "the account logs in at its issuer, and gets no password" }
        if app.isBot { return "the account is the bot of a server key" }
        if isDeleted { return "the account is deleted" }
        return isDisabled ? "the account is disabled" : nil
    }
}
