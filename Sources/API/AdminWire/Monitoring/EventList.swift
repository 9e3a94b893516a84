public import Base

/// The response to `/admin/v1/events`.
public struct EventList: AdminShape {
    /// A line of a node's log.
    public struct Event: AdminShape {
        public let time: WallTime
        public let node: NodeID
        public let level: String
        public let text: String
        /// The whole log line with all its fields, as the JSON log has it.
        private let line: JSONObject

        public func writeMembers(into json: inout JSONWriter) { json.members(of: line) }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "event")
            time = try fields.time("time")
            node = try fields.numbered("node")
            level = try fields.text("level")
            text = try fields.text("text")
            line = fields.object
        }
    }

    /// The oldest first.
    public var events: [Event]
    /// The nodes that did not answer, so that their events are missing.
    public var missing: [NodeID] = []

    public init(events: [Event]) { self.events = events }

    /// Merges the events of `other` into this list, and keeps the newest `limit`.
    public mutating func add(_ other: EventList, limit: Int) {
        events = (events + other.events).sorted { ($0.time, $0.node) < ($1.time, $1.node) }
            .suffix(limit)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("events", events)
        json.member("missing", ids: missing)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "events")
        events = try fields.list("events")
        missing = try fields.idsIfAny("missing")
    }
}
