public import Base

/// A request as this node made it.
public struct SubmittedRequest: Hashable, Sendable {
    public var group: ReplicaGroupID
    public var kind: RoutedRequest.Kind
    public var payload: Bytes
    /// When it was submitted, if the router has sent it again although an earlier attempt may have
    /// succeeded.
    public var repeatedSince: Instant?

    public init(group: ReplicaGroupID, kind: RoutedRequest.Kind, payload: Bytes) {
        self.group = group
        self.kind = kind
        self.payload = payload
    }
}
