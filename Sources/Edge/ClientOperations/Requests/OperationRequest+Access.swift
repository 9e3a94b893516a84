import Base
import ChatTypes
import ChatWire
import Credentials
import MembershipWire

// Who makes an HTTP call, and the checks of e-mail addresses and passwords. The setting
// `accounts.strict` (`isStrict`) makes these checks stricter.
extension OperationRequest {
    /// The caller as the membership group sees it. A server key is trusted without a password,
    /// because the endpoint or `KeyGuardedOperation` has already checked its right.
    var caller: Caller {
        // Only a user's token has an `epoch`, a number that the cluster can change to invalidate
        // all tokens. The nil in `logIn` means that no password was checked.
        identity.epoch == nil ? .trusted : .logIn(identity.logIn, nil, isStrict: isStrict)
    }

    /// Checks a new `email`. Without `accounts.strict` it need not be an address, so apps may
    /// store any text there. Control characters are always refused: a line break could add
    /// a header to a mail that the operator's webhook writes.
    func check(email: String?) throws(ErrorReport) {
        guard let email, !email.isEmpty else { return }
        guard !EmailAddress.hasControlCharacter(email) else {
            throw .invalidField("email", "must not contain a control character")
        }
        // The membership group reports a text that is too long.
        guard isStrict, EmailAddress(email) == nil, email.utf8.count <= EmailAddress.bytesMaximum
        else { return }
        throw .invalidField("email", EmailAddress.rule)
    }
}

/// A password that a request wants to set.
struct NewPassword: Sendable {
    private let bytes: Bytes
    private let field: String
    private let isStrict: Bool

    init(_ typed: Bytes, in field: String, of request: OperationRequest) throws(ErrorReport) {
        (self.field, isStrict) = (field, request.isStrict)
        do throws(PasswordRefusal) {
            bytes = try PasswordRules.accept(typed)
        } catch {
            throw .invalidField(field, error.description)
        }
    }

    /// The step that hashes the password. Under `accounts.strict` it refuses a weak password, which
    /// is also compared with `names`: the account's name and e-mail addresses.
    func hash(unlike names: [String]) -> Step {
        do throws(PasswordRefusal) {
            if isStrict { try PasswordRules.checkStrictly(bytes, of: names) }
            return .work(.hash(password: bytes))
        } catch {
            return .end(.refused(.invalidField(field, error.description)))
        }
    }

    func hash(for account: Account) -> Step {
        hash(unlike: [account.name, account.email, account.access.recovery.text])
    }
}
