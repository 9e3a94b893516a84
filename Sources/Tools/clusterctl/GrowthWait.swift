import AdminWire
import Base
import SystemIO

/// The option `--wait` of commands such as `node drain` and `group move`, whose work goes on in the
/// cluster after they have got their answer.
struct GrowthWait {
    private static let pollInterval = Duration.milliseconds(200)

    private let limit: Duration

    static func option(until: String) -> CommandDescription.Option {
        .init("--wait", "SECONDS", help: "wait until \(until), or else exit with 1")
    }

    /// Nil without the option.
    init?(_ arguments: CommandArguments) throws(ControlFailure) {
        guard let limit = try arguments.seconds("--wait") else { return nil }
        self.limit = limit
    }

    /// Polls the node list until `left`, which describes the remaining work, returns nil. Returns
    /// the remaining work if the time is up first.
    func run(
        _ endpoints: AdminEndpoints, left: (RosterStatus) -> [String]?
    ) throws(ControlFailure) -> [String]? {
        let deadline = SystemClock.instant() + limit
        // Ask all nodes, because the node that `--node` names may be the one that leaves.
        let all = endpoints.widened
        while true {
            var sentences = ["no node answers that is in contact with the cluster"]
            if let roster = try all.readProgress(), !roster.isFenced {
                guard let found = left(roster) else { return nil }
                sentences = found
            }
            let time = deadline - SystemClock.instant()
            guard time > .zero else { return sentences }
            try pause(min(time, Self.pollInterval))
        }
    }

    /// Prints the work that is left, if any, and returns the command's exit status.
    static func status(left: [String]?, _ console: inout some Console) -> ControlStatus {
        guard let left else { return .good }
        let lines =
            ["the time is up, and the work goes on:"]
            + left.map { (line: String) in Table.printable(line) }
        console.writeError(lines.joined(separator: "\n"))
        return .bad
    }
}

extension AdminEndpoints {
    /// Reads the node list with the progress of all changes. The timeout is longer, because the
    /// node waits up to a second for the reports of the others.
    func readProgress() throws(ControlFailure) -> RosterStatus? {
        try readRoster(AdminRoutes.progress(), within: .seconds(3))?.roster
    }

    /// Sends a change to the first node that can accept it.
    func order<Shape: AdminShape>(_ call: AdminCall<Shape>) throws(ControlFailure) -> Shape {
        switch try askAny(call) {
        case .success(let shape): return shape
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}
