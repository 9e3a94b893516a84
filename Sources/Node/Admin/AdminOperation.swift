import AdminWire
import Base
import ClusterRequests

/// The steps of an operator's request, as a small state machine.
///
/// An operation may read the node, and changes nothing but itself. Its last directive responds,
/// asks a group, or leaves the request to another operation or component.
public protocol AdminSteps: Sendable {
    /// What the steps read: `AdminFacts`. Steps in `ClusterNode` may read the whole node instead.
    associatedtype Node

    mutating func start(on node: borrowing Node, at moment: Moment) -> [AdminDirective]
    /// Takes a replica group's response to the last `AdminDirective.ask`. Returns nil for a
    /// failure, a refusal or an unexpected answer, which all operations report in the same way.
    mutating func next(_ response: ClusterResponse, on node: borrowing Node)
        -> [AdminDirective]?
    /// The change that the request makes, for the log and the audit log. Nil for a read.
    var change: AuditedChange.Request? { get }
}

/// An operation: the steps that serve one route of the admin port, from `AdminRoutes`.
/// `AdminOperations` lists them all.
public protocol AdminOperation: AdminSteps {
    associatedtype Input: AdminInput
    associatedtype Answer

    static var route: AdminRoute<Input, Answer> { get }
    init(input: Input)
}

extension AdminSteps {
    public mutating func next(_ response: ClusterResponse, on node: borrowing Node)
        -> [AdminDirective]?
    { nil }

    public var change: AuditedChange.Request? { nil }
}

extension AdminOperation {
    public func respond(_ answer: Answer, status: Int = 200) -> AdminDirective
    where Answer: AdminShape {
        .respond(AdminAnswer(status: status, body: answer.encoded()))
    }

    public func respond<Shape: AdminShape>(_ list: [Shape]) -> AdminDirective
    where Answer == [Shape] {
        .respond(AdminAnswer(status: 200, body: Shape.encodeList(list)))
    }
}
