public import Base

/// An operation of any kind, in the form that the history file has for all of them.
public struct Call: Sendable {
    public enum Outcome: String, Sendable {
        /// It took effect.
        case ok
        /// It certainly had no effect.
        case fail
        /// Unknown: it may take effect at any time after it began, or never.
        case info
    }

    /// Who calls, such as `client3` or `operator`.
    public let caller: String
    /// The kind of operation, such as `znode-write`.
    public let op: String
    /// The chat, znode or other object on which the call operates.
    public let key: String
    public let input: JSONValue
    public let invoked: WorldTime
    /// Nil while the call is open.
    public private(set) var completed: WorldTime?
    public private(set) var outcome = Outcome.info
    public private(set) var output = JSONValue.null
    /// The index of the node that was asked last.
    public var node: Int?

    public init(
        _ op: String, key: String, _ input: JSONValue = .null, by caller: String, at now: WorldTime
    ) {
        self.caller = caller
        self.op = op
        self.key = key
        self.input = input
        invoked = now
    }

    public mutating func complete(
        _ outcome: Outcome, _ output: JSONValue = .null, at now: WorldTime
    ) {
        self.outcome = outcome
        self.output = output
        completed = now
    }
}

extension History {
    /// - Returns: the index of the call, with which the caller completes it.
    public mutating func begin(_ call: Call) -> Int {
        calls.append(call)
        return calls.count - 1
    }
}
