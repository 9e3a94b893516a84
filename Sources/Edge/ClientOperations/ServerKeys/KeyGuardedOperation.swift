public import Base
import ChatTypes
import ClusterRequests
import Credentials
import MembershipWire

/// Wraps a call by which a server key, acting as its bot, would revoke or change the bot's other
/// keys. Such a call needs the right `users`.
///
/// A session does not know the rights of its key, so this wrapper asks the membership group for
/// them. The same rule then holds for HTTP requests, WebSockets and long polling.
struct KeyGuardedOperation: RunningOperation {
    private var operation: any RunningOperation
    /// The calling key; nil once it is known to have the right.
    private var key: DeviceID?

    /// Returns nil for a call that needs no such check.
    init?(
        _ operation: any RunningOperation, of type: any Operation.Type, _ request: OperationRequest
    ) {
        guard let key = request.identity.ownKey, Self.reachesOthers(type, request, than: key)
        else { return nil }
        (self.operation, self.key) = (operation, key)
    }

    /// Whether the call affects other keys than `key`. A bot's keys are stored as its devices, and
    /// deleting the account or changing its password removes devices too.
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
    /// The id of the server key, if the caller is a key that acts as its own bot. The key's id is
    /// stored in `device`. A key that acts on behalf of a user has no device.
    public var ownKey: DeviceID? {
        // `epoch`, a number that is signed with each user's token, is nil for a server key.
        epoch == nil && device != Self.nobody.device ? device : nil
    }
}
