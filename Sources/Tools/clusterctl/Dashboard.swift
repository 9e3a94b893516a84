import AdminWire
import Base

/// A dashboard for Grafana with a panel for each metric, three in a row.
enum Dashboard {
    private static let source: JSONValue = ["type": "prometheus", "uid": "${source}"]

    static var json: JSONValue {
        let sources: JSONValue = ["name": "source", "type": "datasource", "query": "prometheus"]
        let jobs: JSONValue = [
            "name": "job", "type": "query", "datasource": source, "refresh": 1,
            "query": .text("label_values(\(Metric.buildInfo.name), job)"),
        ]
        return [
            "uid": "rookery", "title": "Rookery", "schemaVersion": 39, "refresh": "30s",
            "time": ["from": "now-1h", "to": "now"], "templating": ["list": [sources, jobs]],
            "panels": .array(zip(0..., Metric.allCases).map(panel)),
        ]
    }

    private static func panel(_ place: Int64, _ metric: Metric) -> JSONValue {
        let words = metric.name.split(separator: "_").dropFirst()
        // A counter's panel shows its rate, so `rookery_elections_total` is "elections a second".
        let title = words.map { $0 == "total" ? "a second" : $0 }.joined(separator: " ")
        let unit = words.last == "bytes" ? "bytes" : words.last == "seconds" ? "s" : "short"
        let targets = zip(["A", "B"], queries(metric)).map { id, query -> JSONValue in
            ["refId": .text(id), "expr": .text(query.text), "legendFormat": .text(query.legend)]
        }
        let (left, top) = (place % 3 * 8, place / 3 * 8)
        return [
            "id": .integer(place + 1), "type": "timeseries", "title": .text(title),
            "description": .text(metric.help), "datasource": source, "targets": .array(targets),
            "gridPos": ["x": .integer(left), "y": .integer(top), "w": 8, "h": 8],
            "fieldConfig": ["defaults": ["unit": .text(unit)], "overrides": []],
        ]
    }

    private static func queries(_ metric: Metric) -> [(text: String, legend: String)] {
        // Summed by node, `groupLeader` shows how many groups each node leads.
        let labels = metric.labels.isEmpty || metric == .groupLeader ? ["instance"] : metric.labels
        let legend = labels.map { "{{\($0)}}" }.joined(separator: " ")
        let by = "by (\(labels.joined(separator: ", ")))"
        let series = metric.name + (metric.kind == .histogram ? "_bucket" : "") + "{job=\"$job\"}"
        let rate = "rate(\(series)[$__rate_interval])"
        switch metric.kind {
        case .counter: return [("sum \(by) (\(rate))", legend)]
        // Several nodes report the same problem or group.
        case .gauge where metric == .problems: return [("max \(by) (\(series)) > 0", legend)]
        case .gauge where labels == ["group"]: return [("max \(by) (\(series))", legend)]
        case .gauge: return [("sum \(by) (\(series))", legend)]
        case .histogram:
            return [50, 99].map { ("histogram_quantile(0.\($0), sum by (le) (\(rate)))", "\($0)%") }
        }
    }
}
