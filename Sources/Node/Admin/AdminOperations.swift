import AdminWire
import Base
import HTTPWire

/// The lists of operations. Each family declares its own, and `ClusterNode` joins them.
public enum AdminOperations {
    /// Finding chats, and deleting what a list of erasures names.
    public static let chats: [AdminHandler] = [
        .operation(ListErasures.self), .operation(ApplyErasure.self), .operation(DeleteChat.self),
        .operation(FindChat.self),
    ]

    /// The operation for a received request, and who may use it.
    public static func find(
        method: String, target: String, body: Bytes, among all: [AdminHandler]
    ) throws(AdminAnswer) -> (
        steps: any AdminSteps, access: AdminPath.Access
    ) {
        var otherMethod: AdminRequest.Method?
        for handler in all {
            guard let parts = handler.path.parts(of: target, body: body) else { continue }
            guard handler.path.method.rawValue == method else {
                otherMethod = otherMethod ?? handler.path.method
                continue
            }
            do throws(AdminFailure) {
                return (try handler.begin(parts), handler.path.access)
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
