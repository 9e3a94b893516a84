import AdminWire
import Base

/// `clusterctl metrics`
struct MetricsCommand: Command {
    static let description = CommandDescription(
        path: ["metrics"], summary: "Lists the metrics that nodes serve at /metrics.",
        options: [
            .init("--alerts", help: "print alerting rules for Prometheus"),
            .init("--dashboard", help: "print a dashboard for Grafana"),
        ],
        columns: columns,
        details: "Needs no cluster. JSON: a list of {name, type, labels, help}.")

    private static let columns: [Table.Column] = [
        .init("NAME", means: "the metric's name"),
        .init("TYPE", means: "its type in Prometheus"),
        .init("LABELS", means: "the labels of its series"),
        .init("HELP", means: "what it measures"),
    ]

    private let printsAlerts: Bool
    private let printsDashboard: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        (printsAlerts, printsDashboard) = (arguments.has("--alerts"), arguments.has("--dashboard"))
        if printsAlerts, printsDashboard {
            throw .usage("--alerts and --dashboard exclude each other")
        }
        if printsAlerts, arguments.has("--json") { throw .usage("--alerts prints YAML, not JSON") }
    }

    func run(_ options: GlobalOptions, _ console: inout some Console) -> ControlStatus {
        if printsAlerts {
            console.write(AlertRules.yaml)
        } else if printsDashboard {
            console.write(Dashboard.json.encoded().line)
        } else {
            console.write(options.printsJSON ? json.encoded().line : table.text)
        }
        return .good
    }

    private var table: Table {
        var table = Table(columns: Self.columns)
        for metric in Metric.allCases {
            let labels = metric.labels.joined(separator: ",")
            table.append([metric.name, metric.kind.rawValue, labels, metric.help])
        }
        return table
    }

    private var json: JSONValue {
        .array(
            Metric.allCases.map { metric in
                [
                    "name": .text(metric.name), "type": .text(metric.kind.rawValue),
                    "labels": .array(metric.labels.map(JSONValue.text)), "help": .text(metric.help),
                ]
            })
    }
}
