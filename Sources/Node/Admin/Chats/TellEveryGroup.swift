import Base
import ClusterRequests
import MessageWire
import Placement

/// Sends a command to one message group after the other. The command must be idempotent, so that an
/// operator who gets an error can ask again. If a group was split, its successors get the command.
public struct TellEveryGroup: AdminSteps {
    /// What the audit log records of the request.
    public let change: AuditedChange.Request?
    private let command: MessageCommand
    /// The steps that take the operator's request over when all groups have the command.
    private let last: any AdminSteps
    /// The groups that have yet to get the command.
    private var left: [ReplicaGroupID] = []
    private var asked: [ReplicaGroupID] = []

    public init(
        _ command: MessageCommand, as change: AuditedChange.Request, then last: any AdminSteps
    ) {
        (self.command, self.change, self.last) = (command, change, last)
    }

    public mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        left = node.partitions.messageGroups
        return tellNext()
    }

    public mutating func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]?
    {
        let groups = node.partitions.messageGroups
        if response == .failed(.groupEnded), let ended = asked.last, !groups.contains(ended) {
            left = groups.filter { !asked.contains($0) }
            return tellNext()
        }
        // `marked` is a group's reply to such a command when it has succeeded.
        return response == .message(.marked) ? tellNext() : nil
    }

    private mutating func tellNext() -> [AdminDirective] {
        guard !left.isEmpty else { return [.audit, .run(last)] }
        let group = left.removeFirst()
        asked.append(group)
        return [.ask(.groupCommand(command, group))]
    }
}
