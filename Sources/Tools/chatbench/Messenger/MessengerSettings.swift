/// The load of `chatbench messenger`: one of its cases, changed by options.
public struct MessengerSettings: Hashable, Sendable {
    /// Whether receivers mark messages as delivered and read, and which receipts their sessions ask
    /// for.
    public enum Receipts: String, Hashable, Sendable {
        /// Receivers send no marks.
        case off
        /// Sessions get each member's receipt.
        case each
        /// A session gets a receipt only if it reports a higher position than any that the session
        /// has got for the chat.
        case summary
    }

    /// How receivers send their marks.
    public enum Marks: String, Hashable, Sendable {
        /// As the JavaScript library does: `delivered` by frame, and `read` by call.
        case library
        /// Each mark is a `mark` frame.
        case frames
        /// Each mark is a `call` on the socket, which the node answers after the commit.
        case calls
    }

    /// Limits on this program's memory: it keeps a bit for each delivery, and a record for each
    /// message.
    private static let deliveriesMaximum = 2_000_000_000
    static let messagesMaximum = 20_000_000

    public var name = ""
    /// The number of sockets, each of a different user.
    public var connections = 0
    /// The number of members of each chat; 2 makes direct chats.
    public var members = 2
    /// Messages a second, of all users together.
    public var rate = 0.0
    public var hasTyping = false
    public var receipts = Receipts.off
    public var marks = Marks.library
    public var usesTLS = false
    public var seconds = 10
    public var warmUpSeconds = 2
    /// The multiple of the cluster's capacity that is offered; nil for the fixed `rate`.
    public var overloadFactor: Int?
    /// Whether the run also measures syncs of chat lists and push notifications (`PhoneDay`).
    var hasPhones = false
    /// Where the `NotificationHook` listens; nil if no notifications are measured.
    var hookPort: UInt16?

    static let idle = sockets("idle", 18_000)
    static let directPlain = sockets("direct_plain", 6_000, rate: 300)
    static let direct = sockets("direct", 6_000, rate: 300).typing().marking()
    static let directBusy = sockets("direct_busy", 18_000, rate: 3_000).typing().marking()
    static let group = sockets("group1000", 1_000, members: 1_000, rate: 10)
    private static let groupRead = group.with(\.rate, 0.1).marking()

    public static let cases = [
        idle, sockets("idle_tls", 3_000).encrypted(), directPlain, direct,
        sockets("direct_tls", 3_000, rate: 300).typing().marking().encrypted(), directBusy,
        sockets("direct_full", 18_000, rate: 6_000).typing().marking(),
        sockets("group100_read", 1_000, members: 100, rate: 1).marking(), group,
        sockets("group1000_busy", 1_000, members: 1_000, rate: 300),
        groupRead.with(\.name, "group1000_read"),
        groupRead.with(\.name, "group1000_frames").with(\.marks, .frames),
        groupRead.with(\.name, "group1000_calls").with(\.marks, .calls),
        sockets("group10000", 10_000, members: 10_000, rate: 2),
        sockets("group10000_read", 10_000, members: 10_000, rate: 0.4).marking(),
        sockets("phone", 1_000, rate: 600).typing().marking().with(\.hasPhones, true),
    ]

    private static func sockets(
        _ name: String, _ count: Int, members: Int = 2, rate: Double = 0
    ) -> Self {
        Self(name: name, connections: count, members: members, rate: rate)
    }

    private func typing() -> Self { with(\.hasTyping, true) }
    /// These settings with receivers who mark messages as delivered and read.
    private func marking() -> Self { with(\.receipts, .summary) }
    private func encrypted() -> Self { with(\.usesTLS, true) }

    func with<Value>(_ setting: WritableKeyPath<Self, Value>, _ value: Value) -> Self {
        var changed = self
        changed[keyPath: setting] = value
        return changed
    }

    func messagesCount(inSeconds seconds: Int) -> Int {
        Int((rate * Double(seconds)).rounded(.up))
    }

    /// Takes the next word from the command line. The first one names the case.
    mutating func take(_ word: String, _ rest: inout ArraySlice<String>) throws(BenchFailure) {
        guard !name.isEmpty else {
            guard let found = Self.cases.first(where: { $0.name == word }) else {
                throw .usage("no case is called \"\(word)\"\n\n\(HelpTopic.messenger.text)")
            }
            self = found
            return
        }
        func number(in range: ClosedRange<Int>) throws(BenchFailure) -> Int {
            try Invocation.number(try Invocation.value(of: word, &rest), of: word, in: range)
        }
        switch word {
        case "--connections": connections = try number(in: 2...60_000)
        case "--members": members = try number(in: 2...10_000)
        case "--seconds": seconds = try number(in: 1...3_600)
        case "--warm-up": warmUpSeconds = try number(in: 0...3_600)
        case "--overload": overloadFactor = try number(in: 2...10)
        case "--hook-port": hookPort = UInt16(try number(in: 1...65_535))
        case "--tls": usesTLS = true
        case "--rate":
            let text = try Invocation.value(of: word, &rest)
            guard let given = Double(text), 0.01...100_000 ~= given else {
                throw .usage("--rate is a number from 0.01 to 100000, not \"\(text)\"")
            }
            rate = given
        case "--receipts":
            let text = try Invocation.value(of: word, &rest)
            guard let given = Receipts(rawValue: text) else {
                throw .usage("--receipts is off, each or summary, not \"\(text)\"")
            }
            receipts = given
        case "--marks":
            let text = try Invocation.value(of: word, &rest)
            guard let given = Marks(rawValue: text) else {
                throw .usage("--marks is library, frames or calls, not \"\(text)\"")
            }
            marks = given
        default: throw .usage("unknown option \"\(word)\"\n\n\(HelpTopic.messenger.text)")
        }
    }

    func checked() throws(BenchFailure) -> Self {
        guard !name.isEmpty else {
            throw .usage("messenger needs a case\n\n\(HelpTopic.messenger.text)")
        }
        guard connections.isMultiple(of: members) else {
            throw .usage("\(connections) connections do not fill chats of \(members) members")
        }
        guard overloadFactor == nil || hasTyping && members == 2 && rate >= 100 else {
            throw .usage("--overload needs direct chats with typing, and a rate of at least 100")
        }
        guard hasPhones || hookPort == nil else { throw .usage("--hook-port needs the case phone") }
        guard !hasPhones || connections > PhoneDay.absentChatsPerUser && overloadFactor == nil
        else {
            throw .usage("phone needs at least 20 connections, and takes no --overload")
        }
        let most = min(Self.messagesMaximum, Self.deliveriesMaximum / members)
        guard messagesCount(inSeconds: seconds + warmUpSeconds) <= most else {
            throw .usage("--rate and --seconds make more than \(most) messages")
        }
        return self
    }
}
