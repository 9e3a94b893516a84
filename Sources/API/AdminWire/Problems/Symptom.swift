public import Base

/// Something wrong that one node keeps seeing in its periodic checks. `Diagnosis` combines the
/// symptoms of all nodes into problems.
public struct Symptom: AdminShape {
    /// A `ProblemCode`, or one that a later version adds.
    public var code: String
    /// The node that it is about, which may be another than the one that reports it.
    public var node: NodeID?
    public var group: ReplicaGroupID?
    /// Such as `syncs take 31 ms`.
    public var detail: String
    /// How long the symptom has lasted. A duration is right even on a node with a wrong clock.
    public var seconds: UInt32 = 0
    /// Whether this case is critical although its code is usually only a warning. An example is a
    /// certificate that has expired, and is not just about to.
    public var isCritical = false
    /// Whether the disk is so full that the node refuses uploads. That is critical for users, but
    /// the node can still store entries.
    public var stopsUploads: Bool = false
    /// The measured latency of a disk or link. It is set only if that is so slow that the node
    /// hands the groups that it leads to other nodes.
    public var milliseconds: UInt32?

    public init(
        _ code: ProblemCode, node: NodeID? = nil, group: ReplicaGroupID? = nil, detail: String = ""
    ) {
        self.code = code.rawValue
        self.node = node
        self.group = group
        self.detail = detail
    }

    /// - Parameter other: the node with the only other known clock, which could be the wrong one
    ///   as well. Nil if more clocks are known.
    public static func clockOff(
        _ node: NodeID, aheadMilliseconds: Int64, of other: NodeID?
    ) -> Symptom {
        let isAhead = aheadMilliseconds > 0
        var detail =
            "the clock is \(aheadMilliseconds.magnitude) ms \(isAhead ? "ahead" : "behind")"
        if let other {
            detail += "\(isAhead ? " of" : "") that of \(other), and no third clock is known:"
            detail += " check both"
        }
        return Symptom(.clockOff, node: node, detail: detail)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("code", code)
        json.member("node", numbered: node)
        json.member("group", numbered: group)
        json.member("detail", detail)
        json.member("seconds", UInt64(seconds))
        if isCritical { json.member("critical", true) }
        if stopsUploads { json.member("stops_uploads", true) }
        json.member("milliseconds", ifAny: milliseconds.map { UInt64($0) })
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "symptom")
        code = try fields.text("code")
        node = try fields.numberedIfAny("node")
        group = try fields.numberedIfAny("group")
        detail = try fields.text("detail")
        seconds = try fields.number("seconds")
        isCritical = try fields.flagIfAny("critical")
        stopsUploads = try fields.flagIfAny("stops_uploads")
        if fields.value("milliseconds") != nil {
            milliseconds = try fields.number("milliseconds", UInt32.self)
        }
    }
}
