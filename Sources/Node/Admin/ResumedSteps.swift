import AdminWire
import Base
import ZooKeeperWire

/// A small state machine that serves an operator's request, and can wait for the nodes' status
/// reports, the coordination tree or the S3 bucket. When the result arrives, `AdminServer` sets
/// `result`, and `start` is called again.
public protocol ResumedSteps: AdminSteps {
    var result: AwaitedResult? { get set }
}

public enum AwaitedResult: Sendable {
    /// Each node that answered has a report here, in the order of node ids.
    case reports([StatusReport])
    /// The tree has accepted or refused a change of the tables.
    case written(ZooKeeperError?)
    /// The bucket's answer.
    case object(ObjectResult, ObjectLifecycle)
}

/// What the bucket has said about the future of an object.
public struct ObjectLifecycle: Sendable {
    /// The date at which a rule deletes the object, and that rule's name.
    public let expiry: String?
    /// Whether the bucket keeps the object as an old version when it is deleted.
    public let isVersioned: Bool

    public init(expiry: String? = nil, isVersioned: Bool = false) {
        (self.expiry, self.isVersioned) = (expiry, isVersioned)
    }
}
