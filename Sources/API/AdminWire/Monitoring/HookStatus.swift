public import Base

/// One hook as one node sees it. A hook is a URL of the operator to which the cluster posts events.
/// The status leaves out that URL, which may contain a secret.
public struct HookStatus: AdminShape {
    public enum State: String, CaseIterable, Sendable {
        /// The last request has succeeded, or none was made.
        case fine
        case failing
        /// The hook has failed for so long that the node retries only rarely.
        case parked
    }

    public let name: String
    /// The kinds of events that the hook gets.
    public let events: [String]
    public var state = State.fine
    /// The chat entries and users' reports that have yet to be delivered to the hook, in the
    /// replica groups that the node leads.
    public var waitingCount: UInt64 = 0
    /// The last failure since the node started. It and `lastErrorTime` are nil if no request has
    /// failed.
    public var lastError: String?
    public var lastErrorTime: WallTime?

    public init(name: String, events: [String]) { (self.name, self.events) = (name, events) }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("events", texts: events)
        json.member("state", state.rawValue)
        json.member("waiting", waitingCount)
        json.member("error", ifAny: lastError)
        json.member("error_time", ifAny: lastErrorTime?.milliseconds)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "hook")
        self.init(name: try fields.text("name"), events: try fields.textsIfAny("events"))
        state = try fields.choice("state")
        waitingCount = try fields.number("waiting")
        lastError = try fields.textIfAny("error")
        lastErrorTime = lastError == nil ? nil : try fields.time("error_time")
    }
}
