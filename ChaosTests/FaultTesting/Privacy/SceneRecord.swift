public import Base

/// All that the users of one scene did and received.
public struct SceneRecord: Sendable {
    /// A frame that a user's socket has received.
    public struct Frame: Sendable {
        let reader: Role
        let node: Int
        /// When the client sent `hello` on this connection.
        let greeted: WorldTime
        let isResumed: Bool
        let value: JSONValue
        let at: WorldTime

        /// - Parameter times: from `hello` to the frame's arrival.
        public init(
            _ value: JSONValue, to reader: Role, from node: Int, isResumed: Bool,
            times: ClosedRange<WorldTime>
        ) {
            (self.value, self.reader, self.node, self.isResumed) = (value, reader, node, isResumed)
            (greeted, at) = (times.lowerBound, times.upperBound)
        }
    }

    let number: Int
    let title: String
    /// The deeds are sequential: each one begins after the answer to the one before.
    public var deeds: [Deed] = []
    public var frames: [Frame] = []
    // The ids that the cluster has given. All three are only for lookups: their order is random.
    public var users: [Role: String] = [:]
    public var chats: [Talk: String] = [:]
    public var files: [Int: String] = [:]

    public init(number: Int, title: String) { (self.number, self.title) = (number, title) }

    func role(of id: JSONValue?) -> Role? {
        guard let id = id?.string else { return nil }
        return Role.allCases.first { users[$0] == id }
    }

    func talk(of id: JSONValue?) -> Talk? {
        guard let id = id?.string else { return nil }
        return chats.first { $0.value == id }?.key
    }

    /// The deed that sent this message.
    func post(of message: Int) -> Deed? { deeds.first { $0.act.writtenMessage == message } }

    /// The deed that logged this device in.
    func logIn(of user: Role, on device: Int) -> Deed? {
        deeds.last { $0.user == user && $0.device == device && $0.act == .logIn && $0.done != nil }
    }

    func accessToken(of user: Role, on device: Int) -> String? {
        logIn(of: user, on: device)?.answer?.body["token"]?.string
    }

    /// The chat in which the act writes an entry.
    func talk(writtenBy act: Act) -> Talk? {
        if case .post(_, let talk, _, _) = act { return talk }
        var message = act.writtenMessage
        if case .delete(let target) = act { message = target }
        if case .react(let target) = act { message = target }
        guard case .post(_, let talk, _, _)? = message.flatMap(post(of:))?.act else { return nil }
        return talk
    }
}

/// An `Act` that a user has performed, with its outcome. It covers all attempts of one request.
public struct Deed: Sendable {
    public struct Answer: Sendable {
        let status: Int
        let body: JSONValue
        /// From the start of the attempt that got this answer, to the answer.
        let times: ClosedRange<WorldTime>

        public init(status: Int, body: JSONValue, times: ClosedRange<WorldTime>) {
            (self.status, self.body, self.times) = (status, body, times)
        }
    }

    /// The deed's index in `SceneRecord.deeds`.
    let index: Int
    let user: Role
    let act: Act
    let began: WorldTime
    /// The index among the user's devices.
    public var device = 0
    /// Nil for a frame, and while no attempt has a definite answer.
    public var answer: Answer?
    /// An attempt had no definite answer, and may take effect at any later time.
    public var isUncertain = false
    /// The `seq` up to which the deed marks a chat as read, or clears it.
    public var through: Int64 = 0
    /// How far the replicas of the accounts lagged when the request was sent. All nodes had applied
    /// the changes that were answered before this time. Nil if no node lagged.
    var accountsApplied: WorldTime?

    public init(index: Int, user: Role, act: Act, began: WorldTime) {
        (self.index, self.user, self.act, self.began) = (index, user, act, began)
    }

    /// When it was answered with success.
    var done: WorldTime? { answer.flatMap { $0.status < 300 ? $0.times.upperBound : nil } }
    var mayHaveEffect: Bool { isUncertain || answer.map { $0.status < 300 } ?? true }
    var seq: Int64? { answer?.body["seq"]?.integer }

    func isDone(by time: WorldTime) -> Bool { done.map { $0 <= time } ?? false }

    var sentence: String {
        let end = answer.map { "\($0.status) at \($0.times.upperBound)" } ?? "no answer"
        let place = device > 0 ? " on device \(device)" : ""
        return "\(index). \(began) \(user)\(place) \(act): \(end)"
            + (seq.map { ", seq \($0)" } ?? "")
            + (isUncertain ? ", may still take effect" : "")
    }
}

/// A unique text for a message, status or signal. It names the deed that wrote it, so that the
/// checker can trace each text that a user is shown.
struct Marker: Hashable, Sendable {
    /// Each text has this word, so one search finds all.
    static let word = "secret"

    let scene: Int
    let deed: Int

    var text: String { "mk\(scene)x\(deed) \(Self.word)" }
}

extension Marker {
    init?(_ bytes: Bytes) {
        guard bytes.count > 2, bytes[0] == UInt8(ascii: "m"), bytes[1] == UInt8(ascii: "k"),
            let words = bytes.suffix(from: 2).text?.split(separator: " "), words.count == 2
        else { return nil }
        let numbers = words[0].split(separator: "x").compactMap { Int($0) }
        guard numbers.count == 2 else { return nil }
        self.init(scene: numbers[0], deed: numbers[1])
    }
}

/// The body of one request to the hook, whether or not the hook accepted it.
public struct HookBody: Sendable {
    let events: [JSONValue]
    let at: WorldTime

    public init(events: [JSONValue], at: WorldTime) { (self.events, self.at) = (events, at) }
}
