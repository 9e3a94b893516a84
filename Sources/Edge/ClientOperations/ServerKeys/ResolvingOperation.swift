import ChatWire
import ClusterRequests

/// The first step of a server key's call that names users or chats by the app's own ids, as
/// `ext:ID`. It looks these ids up, and then lets the call's own operation start with Rookery's
/// numbers in their places.
///
/// `ExternalReferences` finds the ids by the names of path segments and of the body's fields, so a
/// new operation needs no code for them. An `ext:ID` in `On-Behalf-Of` is looked up only after the
/// key is known to be valid, and the key is then checked again for that user. A connection caches
/// none of these answers, since an id can move to another owner.
struct ResolvingOperation: RunningOperation {
    private let type: any Operation.Type
    private let request: OperationRequest
    private let lookup: ClusterRequest

    /// Returns nil unless a server key makes the call, and the request has an `ext:ID`.
    init?(_ type: any Operation.Type, _ request: OperationRequest) throws(ErrorReport) {
        guard request.serverKey != nil,
            let lookup = try ExternalReferences(in: request, to: type.endpoint).lookup
        else { return nil }
        (self.type, self.request, self.lookup) = (type, request, lookup)
    }

    func start() -> Step { .ask(lookup) }

    func next(_ answer: ClusterResponse) -> Step? {
        do throws(ErrorReport) {
            return .restart(
                type, try ExternalReferences.resolve(request, to: type.endpoint, with: answer))
        } catch {
            return .end(.refused(error))
        }
    }
}
