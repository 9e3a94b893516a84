import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls that list and remove a user's devices.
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

    /// Verifies the password that the call may carry. `begin` runs after that.
    var check: ProofCheck
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .removeDevice(try request.id()))
        check = try ProofCheck(request)
    }

    /// A user's call sends the command as an `AccessChange`, with the result of the password check.
    /// A server key (`.trusted`) sends a plain account command. As an `AccessChange`, its call
    /// would also invalidate the user's earlier assertions (the signed tokens with which users log
    /// in), as `clusterctl user revoke` does.
    func begin() -> Step {
        check.caller == .trusted
            ? .ask(.decide(.account(command))) : check.decide(.account(command.change))
    }
}
