import Base
import ChatTypes
import ChatWire
import Credentials
import MembershipWire

// Who makes an HTTP call, and the checks of e-mail addresses and passwords.
extension OperationRequest {
    /// The caller as the membership group sees it. A server key is trusted without a password,
    /// because the endpoint or `KeyGuardedOperation` has already checked its right.
    var caller: Caller {
        // Only a user's token has an `epoch`, a number that the cluster can change to invalidate
        // all tokens.
        identity.epoch == nil ? .trusted : .user(identity.logIn)
    }

    /// Checks a new `email`. A line break in it could add a header to a mail that the operator's
    /// webhook writes.
    func check(email: String?) throws(ErrorReport) {
        guard let email, !email.isEmpty else { return }
        guard !EmailAddress.hasControlCharacter(email) else {
            throw .invalidField("email", "must not contain a control character")
        }
        guard EmailAddress(email) == nil else { return }
        throw .invalidField("email", EmailAddress.rule)
    }
}

/// A password that a request wants to set.
struct NewPassword: Sendable {
    private let bytes: Bytes
    private let field: String

    init(_ typed: Bytes, in field: String) throws(ErrorReport) {
        self.field = field
        do throws(PasswordRefusal) {
            bytes = try PasswordRules.accept(typed)
        } catch {
            throw .invalidField(field, error.description)
        }
    }

    /// The step that hashes the password, unless it equals one of `names`: the account's name and
    /// e-mail addresses.
    func hash(unlike names: [String]) -> Step {
        do throws(PasswordRefusal) {
            try PasswordRules.check(bytes, unlike: names)
            return .work(.hash(password: bytes))
        } catch {
            return .end(.refused(.invalidField(field, error.description)))
        }
    }

    func hash(for account: Account) -> Step {
        hash(unlike: [account.name, account.email, account.access.recovery.text])
    }
}
