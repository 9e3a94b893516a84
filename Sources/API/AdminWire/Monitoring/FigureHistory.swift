public import Base

/// The response to `/admin/v1/history`: the cluster's recent rates and levels, such as messages per
/// second and users online, for the charts of the operator's web page.
public struct FigureHistory: AdminShape {
    /// When the period of the last point ends.
    public var time: WallTime
    /// The length of the period that each point covers.
    public var stepSeconds: UInt32
    /// One point for each period, the oldest first. A point is nil if no node has samples of its
    /// period.
    public var points: [Figures?]
    /// Nodes whose figures are not included.
    public var missing: [NodeID] = []

    public init(time: WallTime, stepSeconds: UInt32, points: [Figures?]) {
        self.time = time
        self.stepSeconds = stepSeconds
        self.points = points
    }

    /// Adds another node's answer to the same request.
    public mutating func add(_ other: FigureHistory) {
        for case (let index, var sum?) in zip(points.indices, other.points) {
            if let own = points[index] { sum.add(own) }
            points[index] = sum
        }
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("time", time.milliseconds)
        json.member("step_seconds", UInt64(stepSeconds))
        json.member("missing", ids: missing)
        // Each point has a histogram of the latency of sends, `send_buckets`. With the bounds of
        // its buckets, a reader can compute percentiles over several points.
        json.key("send_bounds_seconds")
        json.beginArray()
        for bound in Metric.boundsMicroseconds { json.value(Double(bound) / 1e6) }
        json.endArray()
        json.key("points")
        json.beginArray()
        for point in points {
            if let point { point.write(into: &json) } else { json.null() }
        }
        json.endArray()
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "history")
        time = try fields.time("time")
        stepSeconds = try fields.number("step_seconds")
        missing = try fields.idsIfAny("missing")
        guard let given = fields.value("points")?.array else {
            throw .invalidField("points", expected: "a list")
        }
        points = try given.map { point throws(AdminFailure) in
            point.isNull ? nil : try Figures(from: point)
        }
    }
}
