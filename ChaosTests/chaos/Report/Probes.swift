import Base
import ChatWire
import ClientCore
import FaultTesting
import HTTPWire
import Placement
import SystemIO

/// Sends a `Probe` through each node to each message group, again and again. The probes have a
/// user and chats of their own.
final class Probes: RunPart {
    /// The probes of one node for one group. Only one of them is open at a time.
    private struct Lane {
        let node: NodeID
        let group: ReplicaGroupID
        let chat: ChatID
        var next: WorldTime
        var open: (call: Int, exchange: Exchange, isLogIn: Bool)?
    }

    private static let account = (name: "probe", password: Bytes("a password of the probes"))
    /// The time between two probes of one node, while it answers.
    private static let interval = 250 * Nanoseconds.millisecond
    /// Chats get their groups by a hash, so it takes some tries to have one in each group.
    private static let chatsMaximum = 2_000

    private unowned let run: PlanRun
    private var random: SeededRandom
    private var lanes: [Lane] = []
    /// The token of the probes' user. Nil after a node has rejected it, such as after a rotation of
    /// the secrets.
    private var token: Bytes?
    /// How far the cluster's time is ahead, as the last refusal of a message id has reported.
    private var clockOffsetMilliseconds: Int64 = 0

    init(_ run: PlanRun) {
        self.run = run
        random = SeededRandom(seed: run.options.seed)
    }

    var logIn: HTTPCall {
        .openSession(SessionRequest(name: Self.account.name, password: Self.account.password))
    }

    func start() throws(ChaosFailure) {
        let address = run.files[run.members[0]].clients
        let user = UserRequest(name: Self.account.name, password: Self.account.password)
        // Ignore the answer. If the registration has failed, the log-in fails too.
        _ = try run.turns.ask([NodeRequest(.createUser(user), to: address)], "register the probes")
        let token = try run.turns.ask(
            [NodeRequest(logIn, to: address)], "log the probes in", as: SessionAnswer.self)[0].token
        self.token = token
        let chats = try createChats(at: address, token)
        let step = Self.interval / Int64(run.machines.count)
        for (group, chat) in chats {
            for machine in run.machines {
                let next = run.now.advanced(by: Int64(lanes.count) * step)
                lanes.append(Lane(node: machine.id, group: group, chat: chat, next: next))
            }
        }
    }

    /// Creates a chat in each message group. It waits, and runs the event loop meanwhile.
    func createChats(at address: SocketAddress, _ token: Bytes) throws(ChaosFailure)
        -> SortedMap<ReplicaGroupID, ChatID>
    {
        let map = run.files.partitions
        let call = HTTPCall.createChat(
            .group(GroupRequest(title: "probes", members: [])), token: token)
        var chats = SortedMap<ReplicaGroupID, ChatID>()
        for _ in 0..<Self.chatsMaximum {
            let chat = try run.turns.ask(
                [NodeRequest(call, to: address)], "create a chat for the probes",
                as: ConversationAnswer.self)[0].chat
            chats[map.group(of: chat)] = chat
            if chats.count == map.shardsCount { return chats }
        }
        throw .answered("\(Self.chatsMaximum) new chats were not enough for one in each group")
    }

    func advance() {
        for index in lanes.indices {
            if let open = lanes[index].open, open.exchange.isOver || !run.hasLoad {
                complete(open.call, open.exchange.response, isLogIn: open.isLogIn)
                lanes[index].open = nil
            }
            let lane = lanes[index]
            guard run.hasLoad, lane.open == nil, run.now >= lane.next else { continue }
            // Keep the phase, so that the probes of a group stay spread over time.
            let period = Self.interval * Int64(run.plan.shards)
            let missed = (lane.next...run.now).nanoseconds / period
            lanes[index].next = lane.next.advanced(by: (missed + 1) * period)
            if run[lane.node].isWanted { begin(index) }
        }
    }

    private func begin(_ index: Int) {
        guard token != nil || !lanes.contains(where: { $0.open?.isLogIn == true }) else { return }
        let lane = lanes[index]
        let request = token.map { post(to: lane.chat, $0) } ?? logIn
        var call = Call(
            Probe.op, key: "\(lane.group)", token == nil ? "log-in" : "send",
            by: "probe-\(lane.node)-\(lane.group)", at: run.now)
        call.node = run.files[lane.node].index
        let exchange = Exchange(
            NodeRequest(request, to: run.files[lane.node].clients),
            within: .seconds(run.plan.pauseSecondsMaximum + 1), run.turns.sockets)
        lanes[index].open = (run.history.begin(call), exchange, token == nil)
    }

    /// A new message, whose id has the cluster's time.
    func post(to chat: ChatID, _ token: Bytes) -> HTTPCall {
        let id = ClientMessageID(time: wallTime, random: (random.next(), random.next()))
        let body = MessageDraft(clientID: id, text: "probe").encoded()
        return HTTPCall(.postMessage(chat), body: body, token: token)
    }

    private var wallTime: WallTime {
        WallTime(milliseconds: SystemClock.now().wall.milliseconds + clockOffsetMilliseconds)
    }

    private func complete(_ call: Int, _ response: HTTPResponse?, isLogIn: Bool) {
        var (outcome, text) = (Call.Outcome.info, "no answer")
        if let response {
            text = "status \(response.status)"
            if response.status < 300 {
                outcome = .ok
            } else {
                text += " " + (response.body.text ?? "").prefix(200)
                if response.status < 500, response.status != 429 { outcome = .fail }
            }
            if outcome != .info { learn(from: response, isLogIn: isLogIn) }
        }
        run.history.calls[call].complete(outcome, .text(text), at: run.now)
    }

    private func learn(from response: HTTPResponse, isLogIn: Bool) {
        do throws(FrameFailure) {
            if response.status == 401 {
                token = nil
            } else if response.status >= 400 {
                guard let time = try ErrorReport(decoding: response.body).time else { return }
                clockOffsetMilliseconds = time.milliseconds - SystemClock.now().wall.milliseconds
            } else if isLogIn {
                token = try SessionAnswer(decoding: response.body).token
            }
        } catch {
            run.report(Violation("AnswersAreWellFormed", "the answer to a probe: \(error)"))
        }
    }
}
