import Admin
import AdminWire
import Base

/// Refuses an admin operation while the cluster waits for its upgrade, because its format is too
/// old for this program to serve. A node that has just started does not know the format yet, so
/// there the operation first waits for the tables.
struct AwaitFormat: AdminSteps {
    /// The longest wait for the tables. It is shorter than the 5 s after which `clusterctl` gives
    /// up, so that `clusterctl` gets the refusal.
    private static let waitMaximum: Duration = .seconds(3)

    private let operation: any AdminSteps
    private var deadline: Instant?

    init(then operation: any AdminSteps) { self.operation = operation }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        if node.tables.isFormatServed { return [.run(operation)] }
        let end: Instant = deadline ?? moment.monotonic + Self.waitMaximum
        deadline = end
        // Wait for the tables, unless the node knows that the format is too old (`upgradeAdvice`).
        if node.upgradeAdvice == nil, moment.monotonic < end { return [.runSoon(self)] }
        let message: String = node.upgradeAdvice ?? "this node has not read all tables yet"
        return [.respond(.refusal(503, "not_ready", message))]
    }
}
