import Base
import ChatWire
import HTTPWire

/// A long-polling session. It seldom acknowledges its pushes, so that texts expire while their
/// pushes wait on the node.
struct Poll {
    let session: String
    var ack: Int64 = 0
}

extension Correspondents {
    mutating func readPushes() throws(Violation) {
        guard let poll else {
            let opened = race([(Request("POST", "/v1/poll", ["op": "hello"]), 0)])[0]
            guard let opened, opened.status == 201 else { return }
            return self.poll = try parse(opened.body)["session"]?.string.map { Poll(session: $0) }
        }
        let began = wall
        let request = Request("GET", "/v1/poll/\(poll.session)?ack=\(poll.ack)&wait_ms=0")
        guard let response = race([(request, 0)])[0], response.status == 200 else {
            return self.poll = nil
        }
        let body = try parse(response.body)
        for frame in body["frames"]?.array ?? [] { try check(push: frame, during: began...wall) }
        if random.chance(0.1), let ack = body["ack"]?.integer { self.poll?.ack = ack }
    }

    private mutating func check(
        push frame: JSONValue, during times: ClosedRange<WallTime>
    ) throws(Violation) {
        let id = frame["chat"]?.bytes?.decimalNumber
        guard let chat = chats.first(where: { $0.id.rawValue == id }),
            let seq = (frame["target"] ?? frame["seq"] ?? frame["head"])?.integer,
            let message = chat.messages[SequenceNumber(UInt64(seq))]
        else { return }
        // A push knows only the retention that was in force when it was made.
        let end = message.isSentUnderRetention ? chat.latestEnd(of: message) : message.ownEnd
        let hasContent = frame["text"] != nil || frame["sealed"] != nil
        guard let end, end.adding(milliseconds: KnownChat.lateMilliseconds) <= times.lowerBound
        else { return count(.liveInPushes, hasContent ? 1 : 0) }
        guard hasContent else { return count(.expiredInPushes, frame["op"] == "gap" ? 1 : 0) }
        throw Violation(
            Self.servedLate, "a push has \(chat.describe(message, during: times)): \(frame.json)")
    }
}
