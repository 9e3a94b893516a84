import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

extension OperationTable {
    static let deviceOperations: [any Operation.Type] = [ListDevices.self, RemoveDevice.self]
}

struct ListDevices: Operation {
    static let endpoint = Endpoint("GET /v1/devices", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listDevices", answers: [200: .object("DevicesAnswer", ["devices": .list(.device)])])
    private let user: UserID
    init(_ request: OperationRequest) { user = request.user }
    func start() -> Step { .ask(.lookUp(.devices(of: user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.devices(let devices)) = answer else { return nil }
        let list = DevicesAnswer(
            devices: devices.map { device in
                DevicesAnswer.Device(
                    device: device.device,
                    client: device.client.map { ClientApp(name: $0.name, version: $0.version) },
                    lastSeen: device.lastSeen, hasPush: device.hasPush)
            })
        return .end(.body(status: 200, list.encoded()))
    }
}

struct RemoveDevice: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/devices/{id}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "removeDevice", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    var check: ProofCheck
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .removeDevice(try request.id()))
        // Released programs may send any body.
        check = request.isStrict ? try ProofCheck(request) : ProofCheck(Proof(), of: request)
    }

    static func unavailableFields(for request: OperationRequest) -> [String] {
        request.isStrict ? [] : ["password", "otp"]
    }

    /// As an `AccessChange`, a key's call would also end the user's assertions, like `user revoke`.
    func begin() -> Step {
        check.caller == .trusted
            ? .ask(.decide(.account(command))) : check.decide(.account(command.change))
    }
}
