public import Base

/// One value of a metric that describes the whole cluster, as nodes pass it to each other.
public struct MetricSample: AdminShape {
    /// The name of a `Metric`, or of one that a later version adds.
    public var metric: String
    /// One value for each of the metric's labels, in their order.
    public var labels: [String]
    public var value: UInt64

    public init(_ metric: Metric, labels: [String] = [], value: some BinaryInteger) {
        (self.metric, self.labels, self.value) = (metric.name, labels, UInt64(value))
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("metric", metric)
        json.member("labels", texts: labels)
        json.member("value", value)
    }

    public init(from json: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(json, of: "sample")
        metric = try fields.text("metric")
        labels = try fields.textsIfAny("labels")
        value = try fields.number("value")
    }
}
