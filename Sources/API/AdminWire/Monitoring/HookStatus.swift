public import Base

/// One hook as one node sees it. It lacks the URL, which may contain a secret.
public struct HookStatus: AdminShape {
    public enum State: String, CaseIterable, Sendable {
        /// The last request has succeeded, or none was made.
        case fine
        case failing
        /// It has failed for so long that the node retries only rarely.
        case parked
    }

    public let name: String
    public let events: [String]
    public var state = State.fine
    /// Entries and reports whose delivery to the hook is still pending, in the groups that the node
    /// leads.
    public var waitingCount: UInt64 = 0
    /// Since the node started. Both are nil if no request has failed.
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
