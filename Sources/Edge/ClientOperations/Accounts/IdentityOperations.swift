import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls about *outside identities*. An outside identity is a user's id at an app or at an
/// identity provider (an issuer). The user can log in with an *assertion* for it: a JSON Web Token
/// that the app or the provider has signed.
extension OperationTable {
    static let identityOperations: [any Operation.Type] = [
        ListIdentities.self, LinkIdentity.self, UnlinkIdentity.self,
    ]
}

struct ListIdentities: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users/me/identities", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listIdentities",
        answers: [200: .object("IdentitiesAnswer", ["identities": .list(.linkedIdentity)])])

    private let user: UserID
    private let seesExternalIDs: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, seesExternalIDs) = (request.user, request.seesExternalIDs)
    }

    func start() -> Step { .ask(.lookUp(.user(user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.account(let account)) = answer else { return nil }
        // Hide the ids that an app's server or an import has given the account: they would mean
        // nothing to the user.
        let shown = account.access.identities.filter {
            seesExternalIDs || $0.isUsersOwn || !$0.issuer.isEmpty
        }
        let rows = shown.map { identity in
            var row = LinkedIdentity(identity)
            if seesExternalIDs { row.external = identity.external }
            return row
        }
        return .end(.body(status: 200, IdentitiesAnswer(identities: rows).encoded()))
    }
}

/// Links an outside identity to the caller's account, so that the user can log in with it.
///
/// Accounts are never merged or linked by e-mail address. Otherwise anybody who has that address at
/// any provider would get the account.
struct LinkIdentity: Operation {
    static let endpoint = Endpoint(
        "POST /v1/users/me/identities", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "linkIdentity", body: .linkRequest, answers: [201: .linkedIdentity],
        errors: [.wrongCredentials, .nameTaken])

    /// Makes the `LinkIdentity` once the request's assertion is verified.
    struct Use: AssertionUse {
        let user: UserID
        let caller: Caller

        func operation(for assertion: VerifiedAssertion) -> any RunningOperation {
            LinkIdentity(assertion, self)
        }
    }

    private let use: Use
    private var identity: OutsideIdentity
    /// The field of the request that an error names.
    private var field = "external"

    /// For a server key, which names the external id itself. A request with an assertion runs as a
    /// `ProvenLink` instead.
    init(_ request: OperationRequest) throws(ErrorReport) {
        guard let external = try request.body(ExternalRequest.self).external else {
            throw .invalidField("assertion", "is missing")
        }
        try request.require(.users)
        (identity, use) = (OutsideIdentity(external), Use(user: request.user, caller: .trusted))
    }

    private init(_ assertion: VerifiedAssertion, _ use: Use) {
        (identity, self.use) = (OutsideIdentity(assertion.claims.subject), use)
        (identity.issuer, field) = (assertion.issuer, "assertion")
    }

    func start() -> Step {
        let link = AccessChange.link(
            external: identity.external, issuer: identity.issuer, sameAs: nil)
        return .ask(.decide(.access(.change(use.user, link, by: use.caller))))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        if answer == .membership(.refused(.nameTaken)) {
            return .end(.refused(ErrorReport(.nameTaken, in: field, "belongs to another account")))
        }
        guard answer == .membership(.recorded) else { return nil }
        return .end(.body(status: 201, LinkedIdentity(identity).encoded()))
    }
}

/// Links an identity for a user, and checks the password before it verifies the assertion. A
/// provider's authorization code works only once, so a mistyped password must not use it up.
struct ProvenLink: ProvenOperation {
    /// Verifies the password. `begin` runs after that, and `resume` gets the later answers.
    var check: ProofCheck
    /// Verifies the assertion, and goes on as a `LinkIdentity`.
    var linking: any RunningOperation

    mutating func begin() -> Step { addingProof(to: linking.start()) }

    mutating func resume(_ answer: ClusterResponse) -> Step? {
        linking.next(answer).map(addingProof)
    }

    mutating func resume(_ result: OperationWorkResult) -> Step? {
        linking.next(result).map(addingProof)
    }

    /// Adds the result of the password's check to the command that links the identity.
    private func addingProof(to step: Step) -> Step {
        guard case .ask(.decide(.access(.change(_, let change, _)))) = step else { return step }
        return check.decide(change)
    }
}

struct UnlinkIdentity: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me/identities/{key}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "unlinkIdentity", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    var check: ProofCheck
    private let id: String

    init(_ request: OperationRequest) throws(ErrorReport) {
        (id, check) = (try request.key(), try ProofCheck(request))
    }

    func begin() -> Step { check.decide(.unlink(id: id)) }

    func resume(_ answer: ClusterResponse) -> Step? {
        guard answer == .membership(.refused(.notFound)) else { return answer.endIfApplied }
        return .end(.refused(ErrorReport(.notFound, "identity not found")))
    }
}

extension LinkedIdentity {
    fileprivate init(_ identity: OutsideIdentity) {
        self.init(id: identity.id)
        issuer = identity.issuer.isEmpty ? nil : identity.issuer
        linked = identity.linked
    }
}
