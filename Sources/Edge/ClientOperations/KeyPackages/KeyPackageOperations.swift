import Base
import ChatSchema
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls about MLS key packages (RFC 9420). A device stores some in advance. Another
/// device claims one, to add the first device to a sealed chat. Each package is handed out once,
/// except for the *last-resort* package, which is used when the others have run out.
extension OperationTable {
    static let keyPackageOperations: [any Operation.Type] = [
        StoreKeyPackages.self, ClaimKeyPackages.self,
    ]
}

struct StoreKeyPackages: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/devices/{id}/keys", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "storeKeyPackages", body: .keyPackagesRequest, answers: [200: .keyPackagesAnswer])
    private let command: KeyPackageCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(KeyPackagesRequest.self)
        let (device, caller): (DeviceID, Identity) = (try request.id(), request.identity)
        guard device == caller.device else {
            let own = caller.device.rawValue
            throw ErrorReport(
                .notAllowed, "a device stores only its own key packages; this is device \(own)")
        }
        command = .store(
            of: caller.user, by: LogInID(device: device, generation: caller.generation),
            oneTime: body.packages, lastResort: body.lastResort,
            KeyPackageLabel(suite: body.suite, expires: body.expires))
    }

    func start() -> Step { .ask(.decide(.keyPackages(command))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.keyPackagesLeft(let left)) = answer else { return nil }
        let body = KeyPackagesAnswer(
            count: Int(left.oneTimeCount), hasLastResort: left.hasLastResort)
        return .end(.body(status: 200, body.encoded()))
    }
}

struct ClaimKeyPackages: Operation {
    static let endpoint = Endpoint("POST /v1/keys", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "claimKeyPackages", body: .claimKeysRequest, answers: [200: .claimKeysAnswer])
    private let claim: KeyPackageClaim

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(ClaimKeysRequest.self)
        claim = KeyPackageClaim(
            by: Viewer(request.user, needsSharedChat: request.isConfined),
            on: request.identity.device, of: body.users,
            needsConsent: request.asksForConsent, suite: body.suite)
    }

    func start() -> Step { .ask(.decide(.keyPackages(.claim(claim)))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.keyPackages(let given)) = answer else { return nil }
        let keys = given.map {
            ClaimedKey(
                user: $0.user, device: $0.device, package: $0.bytes, isLastResort: $0.isLastResort)
        }
        return .end(.body(status: 200, ClaimKeysAnswer(keys: keys).encoded()))
    }
}
