public import Base

/// A request as this node submitted it to `RequestRouter`, which returns it with the result.
public struct SubmittedRequest: Hashable, Sendable {
    public var group: ReplicaGroupID
    public var kind: RoutedRequest.Kind
    public var payload: Bytes
    /// Set if the router has retried the request after an attempt whose outcome is unknown. It is
    /// the time at which the request was first submitted.
    public var repeatedSince: Instant?

    public init(group: ReplicaGroupID, kind: RoutedRequest.Kind, payload: Bytes) {
        self.group = group
        self.kind = kind
        self.payload = payload
    }
}
