import Base
import ChatWire
import ClientOperations
import Testing

let caller = UserID(3)

/// The operation of a call such as `PUT /v1/blocks/7`, before its first step.
func operation(
    _ call: String, body: String = ""
) throws -> any RunningOperation {
    let parts = call.split(separator: " ").map { Bytes(String($0)) }
    let found = try #require(OperationTable.standard.find(method: parts[0], target: parts[1]))
    var request = OperationRequest(
        ids: found.ids, query: found.query, body: .document(Bytes(body)),
        identity: Identity(user: caller, device: DeviceID(5), epoch: .first))
    request.format = .newest
    return try OperationFactory(push: PushOffer()).operation(found.type, for: request)
}
