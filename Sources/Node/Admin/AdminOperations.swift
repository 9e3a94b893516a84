import AdminWire
import Base
import HTTPWire

/// The operations that serve the routes of the admin port, in one list for each topic.
/// `ClusterNode` joins the lists.
public enum AdminOperations {
    /// The operations that find and delete chats, that list all that was deleted or erased, and
    /// that repeat these deletions after a restore has brought the data back.
    public static let chats: [ServedRoute] = [
        .operation(ListErasures.self), .operation(ApplyErasure.self), .operation(DeleteChat.self),
        .operation(FindChat.self),
    ]

    /// The operation for a received request, and who may use it.
    public static func find(
        method: String, target: String, body: Bytes, among all: [ServedRoute]
    ) throws(AdminAnswer) -> (
        steps: any AdminSteps, access: AdminPath.Access
    ) {
        var otherMethod: AdminRequest.Method?
        for route in all {
            guard let parts = route.path.parts(of: target, body: body) else { continue }
            guard route.path.method.rawValue == method else {
                otherMethod = otherMethod ?? route.path.method
                continue
            }
            do throws(AdminFailure) {
                return (try route.begin(parts), route.path.access)
            } catch {
                throw .refusal(400, "malformed", "\(error)")
            }
        }
        guard let allowed = otherMethod?.rawValue else {
            throw .refusal(404, "not_found", "unknown path")
        }
        var answer = AdminAnswer.refusal(405, "unknown_op", "this path accepts only \(allowed)")
        answer.headers.append("Allow", allowed)
        throw answer
    }
}
