import Base
import ClusterRequests
import Hooks
import MembershipWire
import MessageWire
import Placement
import Settings
import Testing

@Suite("Totals that take two seconds")
struct SlowTotalsTests {
    private let user = UserID(1)
    private let chat = ChatID(1)
    private let group = GroupNumbers.messages(of: ShardID(0))
    private var dispatcher: HookDispatcher
    private var milliseconds: Int64 = 1_000

    private var now: Moment {
        Moment(
            monotonic: Instant(nanoseconds: milliseconds * 1_000_000),
            wall: WallTime(milliseconds: milliseconds))
    }

    init() throws {
        let address = try #require(HookAddress("http://app"))
        let hook = HookSettings(name: "app", address: address, events: ["unread"])
        dispatcher = HookDispatcher([hook], push: PushSettings())
        tick()
    }

    private mutating func tick() {
        milliseconds += 100
        dispatcher.timeDidAdvance(
            to: now, leading: [GroupNumbers.membership, group], accounts: .firstAccounts)
    }

    private func answer(to request: ClusterRequest) -> (ClusterResponse, delay: Int64) {
        if case .merged(_, let partitions) = request {
            // The chat counts although the user's membership group has not listed it.
            #expect(partitions == [[.of(chat: chat)]])
            return (.page(.totals([UnreadTotals(messages: 7)])), 2_000)
        }
        let phone = PushDevice(
            device: DeviceID(1), target: PushTarget(provider: "apns", token: "a"))
        let recipient = PushRecipient(
            user: user, devices: [phone], muted: [], mentionsOnly: [], uncounted: [])
        var own = FilteringRecipient(recipient)
        own.partitions = []
        return (.found(.filteringRecipients([own])), 0)
    }

    /// The totals that the hook gets in the next 20 seconds.
    private mutating func badges() throws -> [Int64?] {
        var (events, due) = ([JSONValue](), [Int64: [(RequestID, ClusterResponse)]]())
        for _ in 0..<200 {
            tick()
            for directive in dispatcher.takeDirectives() {
                if case .ask(let id, let request) = directive {
                    let (response, delay) = answer(to: request)
                    due[milliseconds + delay, default: []].append((id, response))
                } else if case .work(_, .post(let post)) = directive {
                    events += try JSONValue.parse(post.body)["events"]?.array ?? []
                }
            }
            for (id, response) in due[milliseconds] ?? [] {
                dispatcher.handle(response, for: id, at: now)
            }
        }
        return events.map { $0["unread_total"]?.integer }
    }

    @Test mutating func `follow the first silent event, and are part of later ones`() throws {
        for (read, expected): (UInt64, [Int64?]) in [(2, [nil, 7]), (3, [7])] {
            recordRead(through: read, by: user)
            #expect(try badges() == expected)
        }
    }

    @Test mutating func `are in time if the nodes may defer them so long`() throws {
        dispatcher.queryDeferral = .seconds(2)
        recordRead(through: 2, by: user)
        #expect(try badges() == [7])
    }

    @Test(arguments: [0, 75], [1, PushRecipient.usersMaximum])
    mutating func `are deferred only for a batch with room`(deferralMilliseconds: Int, count: Int) {
        dispatcher.queryDeferral = .milliseconds(deferralMilliseconds)
        for number in 1...count { recordRead(through: 2, by: UserID(UInt64(number))) }
        for _ in 0..<12 { tick() }
        var flags: [Bool] = []
        while case .ask(let id, let request)? = dispatcher.takeDirectives().first {
            flags.append(dispatcher.isDeferrable(id))
            dispatcher.handle(answer(to: request).0, for: id, at: now)
        }
        #expect(flags == [false, deferralMilliseconds > 0 && count == 1])
    }

    private mutating func recordRead(through read: UInt64, by user: UserID) {
        var left = UnreadCounts()
        left.messages = 1
        let mark = Mark(chat: chat, user: user, read: SequenceNumber(read))
        let change = AppliedChange.marked(mark, left: left, hasReceipt: true)
        dispatcher.record(
            [AppliedEffect(index: LogIndex(read), effect: change)], in: group, at: now.monotonic)
    }
}
