import AdminWire
import Base

/// Alerting rules for Prometheus: one for each problem code, one for a cluster that delivers no
/// metrics, and critical rules for the problems that are usually warnings.
enum AlertRules {
    /// True if no node of a cluster delivers metrics. Each cluster is one Prometheus job. A job
    /// counts as Rookery's if it has delivered Rookery's metrics in the last 30 days, so the jobs
    /// of other programs raise no alert here.
    private static let absentExpression =
        "(max by (job) (up) == 0 and on (job) last_over_time(\(Metric.buildInfo.name)[30d]))"
        + " or absent(\(Metric.buildInfo.name))"

    static var yaml: String {
        let absent = rule(
            "metrics_absent", absentExpression, .critical,
            summary: "No node of a cluster delivers metrics.",
            description: "Check that the nodes run, and that Prometheus has the right token.")
        let tooSlow = rule(
            "node_too_slow", "max by (job) (\(Metric.nodesTooSlow.name)) > 0", .critical,
            summary: "A node's disk or link is too slow for an election.",
            description: "Stop no other node. `clusterctl problems` names the slow one.")
        // Leave out the codes that other critical rules cover, so that nobody is paged twice.
        let covered =
            ProblemCode.allCases.filter { $0.severity == .critical } + [.diskSlow, .linkSlow]
        let selector: String = "code!~\"\(covered.map(\.rawValue).joined(separator: "|"))\""
        let critical = rule(
            "problem_critical",
            "max by (job, code) (\(Metric.criticalProblems.name){\(selector)}) > 0", .critical,
            summary: "A problem that is usually a warning has become critical.",
            description: "`clusterctl problems` says what to do.")
        let problems = ProblemCode.allCases.filter { $0.severity != .notice }.map { code in
            rule(
                code.rawValue,
                "max by (job, code) (\(Metric.problems.name){code=\"\(code.rawValue)\"}) > 0",
                code.severity, summary: code.when, description: "\(code.means) \(code.todo)")
        }
        let rules: [String] = [absent] + problems + [tooSlow, critical]
        return "groups:\n  - name: rookery\n    rules:\n" + rules.joined()
    }

    /// A rule fires only after a minute, so that a restart raises no alert.
    private static func rule(
        _ code: String, _ expression: String, _ severity: ProblemCode.Severity, summary: String,
        description: String
    ) -> String {
        let name = code.split(separator: "_").map { $0.prefix(1).uppercased() + $0.dropFirst() }
        return """
                  - alert: Rookery\(name.joined())
                    expr: \(expression)
                    for: 1m
                    labels:
                      severity: \(severity.rawValue)
                    annotations:
                      summary: \(quoted(summary))
                      description: \(quoted(description))

            """
    }

    /// A JSON string is also a YAML string.
    private static func quoted(_ text: String) -> String {
        JSONValue.text(text).encoded().text ?? ""
    }
}
