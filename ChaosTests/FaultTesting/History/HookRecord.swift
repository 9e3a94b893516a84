public import Base

/// The events that the operator's hook has accepted.
public struct HookRecord: Sendable {
    public struct Event: Sendable {
        public let chat: ChatID
        public let seq: SequenceNumber
        /// The recipient if the event is a notification; nil if it is a chat's entry.
        public let user: UserID?
    }

    /// Since when all message groups deliver their entries to the hook; nil in a run without a
    /// hook.
    public var since: WorldTime?
    public internal(set) var accepted: [Event] = []

    /// The entries of each chat that cause no event, because they were imported.
    public var imported = SortedMap<ChatID, [SequenceNumber]>()

    public init() {}

    /// Adds the events in the body of one request.
    public mutating func accept(_ body: Bytes) throws(JSONFailure) {
        accept(try JSONValue.parse(body)["events"]?.array ?? [])
    }

    /// Adds a notification that a push service has got in the hook's place.
    public mutating func accept(
        notificationOf seq: SequenceNumber, in chat: ChatID, for user: UserID
    ) {
        accepted.append(Event(chat: chat, seq: seq, user: user))
    }

    /// Adds events. It leaves out silent notifications and invitations, which have no entry.
    public mutating func accept(_ events: [JSONValue]) {
        let others: [JSONValue?] = ["unread", "added", "friend_request"]
        for event in events where !others.contains(event["kind"]) {
            accepted.append(
                Event(
                    chat: ChatID(event["entry"]?["chat"]?.bytes?.decimalNumber ?? 0),
                    seq: SequenceNumber(UInt64(event["entry"]?["seq"]?.integer ?? 0)),
                    user: event["user"]?.bytes?.decimalNumber.map(UserID.init(rawValue:))))
        }
    }
}
