public import Base

/// The query of `GET /readyz`.
public struct ReadinessQuery: AdminInput {
    /// Whether the node counts as ready only if its replicas have all caught up, at least once
    /// since it started. The API calls such replicas whole.
    public let wantsWholeReplicas: Bool

    public init(wholeReplicas: Bool) { wantsWholeReplicas = wholeReplicas }

    public var parts: AdminParts { AdminParts(query: wantsWholeReplicas ? "replicas=whole" : "") }

    /// Refuses a mistyped value of `replicas`, which must not be answered like the weaker plain
    /// probe. Other parameters are ignored.
    public init(parts: AdminParts) throws(AdminFailure) {
        let given = parts.query.split(separator: "&").filter {
            $0 == "replicas" || $0.hasPrefix("replicas=")
        }
        guard given.allSatisfy({ $0 == "replicas=whole" }) else {
            throw .invalidField("replicas", expected: "\"whole\"")
        }
        wantsWholeReplicas = !given.isEmpty
    }
}

/// The body of a response to `GET /readyz`, with status 200 or 503.
public struct Readiness: AdminShape {
    public enum Status: String, CaseIterable, Hashable, Sendable {
        case ready, starting, stopping, draining
        /// The node serves clients, but the query has asked for whole replicas, and some are still
        /// catching up.
        case catchingUp = "catching_up"
    }

    public var status: Status
    /// Whether the node confirms whole replicas. `clusterctl` of 0.9 does not accept `ready`
    /// without this.
    public var isWhole: Bool
    /// What an empty node waits for; nil for any other node.
    public var advice: String?

    public init(_ status: Status, isWhole: Bool = false) {
        (self.status, self.isWhole) = (status, isWhole)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("status", status.rawValue)
        if isWhole { json.member("whole", true) }
        if let advice { json.member("advice", advice) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "readiness")
        status = try fields.choice("status")
        isWhole = try fields.flagIfAny("whole")
        advice = try fields.textIfAny("advice")
    }
}
