import AdminWire
import Base
import ChatWire
import FaultTesting
import HTTPWire

/// Three users with chats whose messages expire, with threads, and with a sealed chat. One of them
/// acts at a time, so a `KnownChat` can judge each answer at once. <doc:Expiry> lists the checkers.
struct Correspondents: Caller {
    struct Answer {
        let response: HTTPResponse
        /// The right times of the attempt that was answered, and of the answer.
        let times: ClosedRange<WallTime>
    }

    /// Places in `chats`.
    static let (changingChat, lastingChat, sealedChat) = (0, 2, 3)

    var simulation: Simulation
    var random: SeededRandom
    var people: [Person] = []
    var chats: [KnownChat] = []
    var accepted: [AcceptedPost] = []
    var keys = KeyLedger()
    var poll: Poll?
    private var markersCount = 0
    private var attemptBegan = VirtualClock.wall(at: .start)

    /// Shorter than that of other clients: all correspondents wait for one call.
    let answerTimeout = Nanoseconds.second

    var wall: WallTime { VirtualClock.wall(at: cluster.now) }

    init(_ simulation: consuming Simulation) {
        random = Chance(seed: simulation.seed).stream(.nemesis, member: 6)
        self.simulation = simulation
    }

    /// Only one `Caller` can act during the faults, and the checkers allow for one fast clock.
    static func problems(of plan: FaultPlan) -> [PlanFailure.Problem] {
        guard plan.hasCorrespondents else { return [] }
        let drawn = plan.nemeses ?? (plan.steps.isEmpty ? NemesisKind.ordinary : [])
        let clocks: [NemesisKind] = [.wallJump, .weekPasses, .clocksAhead]
        let others =
            clocks.filter((drawn + plan.steps.map(\.kind)).contains).map(\.rawValue)
            + (plan.acquaintances > 0 ? ["acquaintances"] : [])
        return others.map {
            plan.problem(with: "correspondents", "\"correspondents\" does not go with \"\($0)\"")
        }
    }

    mutating func run() throws(Violation) {
        simulation.isHeld = true
        defer { simulation.isHeld = false }
        // The workload's users get the first ids, if one group gives them.
        while simulation.phase == .faults, !simulation.workload.hasAllUsers, step() {}
        do throws(Violation) {
            try openChats()
            try actDuringFaults()
            try actAfterFaults()
        } catch {
            // Only the disks tell whether a missing text is hidden or destroyed. A copy of the run
            // goes on until they do.
            cluster.note("violation: \(error)")
            var later = self
            guard var destruction = later.destructionAfterFaults() else { throw error }
            destruction.detail += ", after \(error)"
            throw destruction
        }
        try checkDisks()
        if let missing = CheckedCase.required.first(where: { simulation.checked[$0] == nil }) {
            throw Violation("ChecksTakeEffect", "the run has checked no \(missing)")
        }
    }

    private mutating func openChats() throws(Violation) {
        for number in 0..<3 { people.append(try register("correspondent-\(number)")) }
        let others: [JSONValue] = people.dropFirst().map { .text("\($0.user.rawValue)") }
        let group: JSONValue = ["kind": "group", "members": .array(others)]
        let kinds: [(body: JSONValue, expiryChoices: [Int64])] = [
            (group, [2, 0, 1, 3, 300]), (["kind": "direct", "user": others[0]], [300, 2, 4]),
            (group, [0]), (["kind": "group", "members": .array(others), "sealed": true], [2, 0]),
        ]
        for (body, choices) in kinds {
            let created: ConversationAnswer = try decode(
                try ask(Request("POST", "/v1/chats", body), by: 0))
            chats.append(
                KnownChat(
                    id: created.chat, membersCount: body["user"] == nil ? people.count : 2,
                    isSealed: body["sealed"] != nil, expiryChoices: choices))
            try setExpiry(of: chats.count - 1, to: choices[0])
        }
    }

    /// In about a third of the runs, the operator sets a retention meanwhile.
    private mutating func actDuringFaults() throws(Violation) {
        let span = cluster.plan.faultSeconds * Nanoseconds.second
        var retentionAt = random.chance(0.35) ? random.within(0...span / 2) : .max
        while simulation.phase == .faults, step() {
            if retentionAt <= cluster.now.nanoseconds {
                retentionAt = .max
                try setRetention(seconds: random.within(4...8))
            }
            try act(in: random.below(chats.count))
            pass(nanoseconds: random.delay(around: 20 * Nanoseconds.millisecond))
        }
    }

    private mutating func act(in chat: Int) throws(Violation) {
        switch random.below(50) {
        case 0..<4: try sendMessage(to: chat)
        case 4..<11: try reply(in: chat)
        case 11..<13: try sendFile(to: chat)
        case 13..<16: try amend(.edit, in: chat)
        case 16..<18: try amend(.delete, in: chat)
        case 18: try setExpiry(of: chat, to: random.choice(of: chats[chat].expiryChoices))
        case 19: try repeatPost(among: accepted)
        case 20..<30: try readSomePage(of: chat)
        case 30..<32: try readList()
        case 32..<35: try search(in: chat)
        case 35..<39: try download(from: chat)
        case 39..<43: try readPushes()
        case 43: try raceCommits()
        case 44: try readWelcomes(by: random.below(people.count))
        case 45..<47: try storeKeys(by: random.below(people.count))
        case 47..<49: try claimKeys(of: random.below(people.count))
        default: if random.chance(0.3) { send(Request(AdminRoutes.purge())) }
        }
    }

    /// So each run checks something of each kind, however little the faults have let through.
    private mutating func actAfterFaults() throws(Violation) {
        // The run fails if this takes too long.
        repeat { pass(nanoseconds: 130 * Nanoseconds.millisecond) } while !isSettled && step()
        try setExpiry(of: Self.changingChat, to: 1)
        try sendFile(to: Self.changingChat)
        let first = try sendMessage(to: Self.lastingChat)
        try write(
            KnownChat.Draft(author: 1, text: newMarker(), thread: first), to: Self.lastingChat)
        try raceCommits()
        try repeatPost(among: accepted.filter(\.isCommit))
        for person in people.indices {
            try readWelcomes(by: person)
            try storeKeys(by: person)
            try claimKeys(of: person)
        }
        for chat in chats.indices {
            chats[chat].isRetentionInForce = chats[chat].retentionSeconds != nil
        }
        try readEverything()
    }

    private var isSettled: Bool {
        cluster.hasConverged && cluster.unfinishedChange == nil
            && !cluster.network.hasStall(at: cluster.now)
    }

    private mutating func setRetention(seconds: Int64) throws(Violation) {
        for chat in chats.indices { chats[chat].retentionSeconds = seconds }
        let setting = SettingsStatus.Setting(key: MachineLimits.retention.name, value: seconds)
        let request = Request(AdminRoutes.changeSetting(setting))
        var response = try call(request)
        // Another change of the settings may come between.
        for _ in 0..<20 where response.status == 409 {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            response = try call(request)
        }
        _ = try decode(response) { $0 }
    }

    // MARK: Calls

    mutating func chooseNode() -> Int {
        attemptBegan = wall
        return chooseServingNode()
    }

    /// Calls as `people[person]`, who logs in again on her device if a node takes her token for
    /// expired.
    mutating func ask(_ request: Request, by person: Int) throws(Violation) -> Answer {
        var response = try call(request, as: people[person])
        for _ in 0..<20 where response.status == 401 {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            var login = SessionRequest(name: people[person].name, password: Person.password)
            login.device = people[person].session.device
            let opened = try call(Request(APIRoute.openSession, body: login.encoded()))
            people[person].session = try decode(opened, SessionAnswer.init(decoding:))
            response = try call(request, as: people[person])
        }
        cluster.note(
            "\(request.route.target.text ?? "") has \(response.body.text?.prefix(300) ?? "")")
        return Answer(response: response, times: attemptBegan...wall)
    }

    /// One attempt of each request, all at the same time.
    mutating func race(_ requests: [(request: Request, person: Int)]) -> [HTTPResponse?] {
        let aimed = requests.map {
            ($0.request.with(people[$0.person].session.token), chooseNode())
        }
        return attempt(aimed)
    }

    func decode<Value: Body>(_ answer: Answer) throws(Violation) -> Value {
        try decode(answer.response, Value.init(decoding:))
    }

    func parse(_ bytes: Bytes) throws(Violation) -> JSONValue {
        do throws(JSONFailure) {
            return try JSONValue.parse(bytes)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(bytes.text ?? ""): \(error)")
        }
    }

    mutating func newMarker() -> Marker {
        markersCount += 1
        return Marker(number: markersCount)
    }

    mutating func someMember(of chat: Int) -> Int { random.below(chats[chat].membersCount) }

    /// Mostly a recent one, which may be about to expire.
    mutating func someMessage(
        of chat: Int, where isWanted: (KnownChat.Message) -> Bool
    ) -> KnownChat.Message? {
        let all = chats[chat].messages.values.filter { !$0.isCommit && isWanted($0) }
        return all.isEmpty ? nil : random.choice(of: random.chance(0.7) ? all.suffix(3) : all)
    }

    mutating func count(_ checked: CheckedCase, _ number: Int = 1) {
        if number > 0 { simulation.checked[checked, default: 0] += number }
    }
}
