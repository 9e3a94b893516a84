public import Base
import ChatTypes
import ClusterRequests
import Credentials
import MembershipWire

/// Runs a call by which a server key, as its bot, would end or change the bot's other keys. Such a
/// call needs the right `users`.
///
/// A session does not know the rights of its key, so the membership group is asked for them. That
/// gives HTTP requests, WebSockets and long polling one rule.
struct KeyGuardedOperation: RunningOperation {
    private var operation: any RunningOperation
    /// Nil once its right is known.
    private var key: DeviceID?

    /// Nil for every other call.
    init?(
        _ operation: any RunningOperation, of type: any Operation.Type, _ request: OperationRequest
    ) {
        guard let key = request.identity.ownKey, Self.reachesOthers(type, request, than: key)
        else { return nil }
        (self.operation, self.key) = (operation, key)
    }

    /// Keys are the devices of their bot. A deletion and a new password remove devices as well.
    private static func reachesOthers(
        _ type: any Operation.Type, _ request: OperationRequest, than key: DeviceID
    ) -> Bool {
        if type is DeleteUser.Type || type is ChangePassword.Type { return true }
        guard type.endpoint.segments[0].equals("devices"), !type.endpoint.method.equals("GET")
        else { return false }
        return request.ids.first?.decimalNumber != key.rawValue
    }

    func start() -> Step { .ask(.lookUp(.app(.keys))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard let key else { return operation.next(answer) }
        guard case .found(.app(.keys(let keys))) = answer else { return nil }
        guard keys.contains(where: { $0.id == key && $0.rights.contains(.users) }) else {
            return .end(.refused(.lacking(.users)))
        }
        self.key = nil
        return operation.start()
    }

    mutating func next(_ result: OperationWorkResult) -> Step? { operation.next(result) }
    mutating func next(_ secret: InviteSecret) -> Step? { operation.next(secret) }
    mutating func next(_ token: RefreshToken) -> Step? { operation.next(token) }
}

extension Identity {
    /// The server key, if one acts as its own bot. On behalf of a user it has no device.
    public var ownKey: DeviceID? {
        epoch == nil && device != Self.nobody.device ? device : nil
    }
}
