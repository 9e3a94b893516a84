import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

extension OperationTable {
    static let identityOperations: [any Operation.Type] = [
        ListIdentities.self, LinkIdentity.self, UnlinkIdentity.self,
    ]
}

struct ListIdentities: Operation {
    static let endpoint = Endpoint("GET /v1/users/me/identities", .user, onBehalf: .needs(.read))
    static let contract = Contract(
        "listIdentities",
        answers: [200: .object("IdentitiesAnswer", ["identities": .list(.linkedIdentity)])])

    private let user: UserID
    private let seesExternalIDs: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireFourthFormat(for: Self.endpoint)
        (user, seesExternalIDs) = (request.user, request.seesExternalIDs)
    }

    func start() -> Step { .ask(.lookUp(.user(user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.account(let account)) = answer else { return nil }
        let rows = account.access.identities.map { identity in
            var row = LinkedIdentity(identity)
            if seesExternalIDs { row.external = identity.external }
            return row
        }
        return .end(.body(status: 200, IdentitiesAnswer(identities: rows).encoded()))
    }
}

/// Nothing is merged, or linked by an e-mail address: whoever controls an address at one provider
/// would get the account.
struct LinkIdentity: Operation, ProvenOperation {
    static let endpoint = Endpoint("POST /v1/users/me/identities", .user, onBehalf: .needs(.users))
    static let contract = Contract(
        "linkIdentity", body: .linkRequest, answers: [201: .linkedIdentity],
        errors: [.wrongCredentials, .nameTaken])

    struct Use: AssertionUse {
        let check: ProofCheck

        init(_ request: OperationRequest) throws(ErrorReport) {
            try request.requireFourthFormat(for: LinkIdentity.endpoint)
            check = try ProofCheck(request)
        }

        func operation(for assertion: VerifiedAssertion) -> any RunningOperation {
            LinkIdentity(assertion, after: check)
        }
    }

    var check: ProofCheck
    private var identity: OutsideIdentity
    private var field = "external"

    /// For a server key. A request with an assertion goes through `Use`.
    init(_ request: OperationRequest) throws(ErrorReport) {
        guard let external = try request.body(ExternalRequest.self).external else {
            throw .invalidField("assertion", "is missing")
        }
        try request.require(.users)
        (identity, check) = (OutsideIdentity(external), ProofCheck(Proof(), of: request))
    }

    private init(_ assertion: VerifiedAssertion, after check: ProofCheck) {
        (identity, self.check) = (OutsideIdentity(assertion.claims.subject), check)
        (identity.issuer, field) = (assertion.issuer, "assertion")
    }

    func begin() -> Step {
        check.decide(.link(external: identity.external, issuer: identity.issuer, sameAs: nil))
    }

    func resume(_ answer: ClusterResponse) -> Step? {
        if answer == .membership(.refused(.nameTaken)) {
            return .end(.refused(ErrorReport(.nameTaken, in: field, "belongs to another account")))
        }
        guard answer == .membership(.recorded) else { return nil }
        return .end(.body(status: 201, LinkedIdentity(identity).encoded()))
    }
}

struct UnlinkIdentity: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me/identities/{key}", .user, onBehalf: .needs(.users))
    static let contract = Contract(
        "unlinkIdentity", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    var check: ProofCheck
    private let id: String

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireFourthFormat(for: Self.endpoint)
        (id, check) = (try request.key(), try ProofCheck(request))
    }

    func begin() -> Step { check.decide(.unlink(id: id)) }

    func resume(_ answer: ClusterResponse) -> Step? {
        guard answer == .membership(.refused(.notFound)) else { return answer.recorded }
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
