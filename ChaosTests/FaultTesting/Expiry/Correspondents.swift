import AdminWire
public import Base
import ChatWire
import HTTPWire

/// Three scripted users who test expiring messages, threads and a sealed (end-to-end encrypted)
/// chat. Only one of them acts at a time, so the model of each chat (`KnownChat`) can judge each
/// answer at once.
///
/// - *ExpiredIsNotServed*: No page, list, search, waiting push or download has an expired text,
///   edit or file.
/// - *NothingIsHiddenEarly*: Pages, searches and downloads have each text and file until it
///   expires.
/// - *ExpiryIsTold*: A message and its edits have the right `expires`.
/// - *ExpiredLeavesDisks*: After the faults, history files, attachment parts and snapshots lose all
///   that has expired within 40 s, without an operator. After one more purge, so do the write-ahead
///   logs. Files that a node has set aside do not count.
/// - *NothingIsDestroyedEarly*: Some disk has each text and file that has not expired. This is
///   checked at the end, and also after any wrong answer.
/// - *ThreadCountsAreExact*: `replies` counts what is neither deleted nor expired. Its count, last
///   reply and users equal the replies in the same page.
/// - *PagesMatchLog*: Pages with `thread`, `threads=false` and `only=messages` equal the filtered
///   log, in both directions.
/// - *OneCommitPerEpoch*: Of two commits at one moment, one is accepted and in the log. The other's
///   answer has the new number of commits.
/// - *RepeatsGetFirstAnswer*: A retry gets the first acknowledgement, even for the commit of an old
///   MLS epoch, for a purged message, and for a message whose file has expired.
/// - *CiphertextIsOfItsEpoch*: A message or a proposal with `in_epoch` is in the log only before
///   the next commit. The answer to a late one has the number of commits.
/// - *WelcomesComeWithCommit*: Whatever one member sends, a device gets the three newest welcomes
///   of the others, and none of a refused commit. The GroupInfos are those of the last two senders.
/// - *TreesStayWithWelcomes*: The attachment of each such commit can be downloaded, also under an
///   expiry or a retention.
/// - *DevicesAreTold*: After the faults, the sealed chat has one entry for each device that has
///   come, gone or refilled an empty stock, in order.
/// - *KeyPackageEnds*: No claim gets a package after its `expires`.
/// - *KeyPackageIsGivenOnce*: No two claims get the same one-time package, also at one moment or
///   after a retried upload.
public struct Correspondents<World: CorrespondentsWorld>: Caller {
    struct Answer {
        let response: HTTPResponse
        /// From the start of the attempt that was answered until its answer, in correct wall time.
        let times: ClosedRange<WallTime>
    }

    // Indexes in `chats`: the chat whose `expire_s` changes most, the chat without expiry, and the
    // sealed chat.
    static var changingChat: Int { 0 }
    static var lastingChat: Int { 2 }
    static var sealedChat: Int { 3 }

    public var world: World
    public var random: SeededRandom
    /// How often each `CheckedCase` was checked. It also counts the checkers that have no case.
    var counts: Tally = Tally()
    var people: [Person] = []
    var chats: [KnownChat] = []
    var accepted: [AcceptedPost] = []
    var keys = KeyLedger()
    var poll: Poll?
    private var markersCount = 0
    private var attemptBegan: WallTime
    private let faultSeconds: Int64
    /// False in a plan with scenes: a retention applies to all chats, and scenes expect that their
    /// messages stay.
    private let maySetRetention: Bool
    /// Extra tolerance in a plan with a clock that is behind. A leader's time may then be 100 ms
    /// behind the median clock.
    private let lagMilliseconds: Int64

    /// Shorter than the timeout of other clients, because one slow call holds up all
    /// correspondents.
    public var answerTimeout: Int64 { Nanoseconds.second }

    /// The first wrong answer. It is kept here in case the run stops before `run` has searched the
    /// disks and can throw it.
    public private(set) var firstViolation: Violation?

    /// How often each case was checked, and how much each checker has compared.
    public var tally: Tally { CorrespondentsRecord.addingCheckers(to: counts) }

    var wall: WallTime { world.wall }
    /// Whether the faults are not over yet. It is also true before the first fault.
    var hasFaults: Bool { world.faultsEnded == nil }

    public init(_ world: consuming World, plan: FaultPlan, chance: Chance) {
        random = chance.stream(.nemesis, member: 6)
        faultSeconds = plan.faultSeconds
        maySetRetention = plan.scenes == 0
        lagMilliseconds = plan.wrongClockMinutes < 0 ? 100 : 0
        attemptBegan = world.wall
        self.world = world
    }

    public mutating func run() throws(Violation) {
        do throws(Violation) {
            try openChats()
            try actDuringFaults()
            try actAfterFaults()
        } catch {
            // Only the disks tell whether a missing text is hidden or destroyed, so wait for the
            // end of the faults and search them. The simulator's world is a value, so there only
            // the copy in `later` goes on.
            world.recordLine("violation: \(error)")
            var later = self
            // A violation counts only if the run was still going when it was found.
            if later.step() { firstViolation = error }
            guard var destruction = later.destructionAfterFaults() else { throw error }
            destruction.detail += ", after \(error)"
            throw destruction
        }
        try checkDisks()
    }

    private mutating func openChats() throws(Violation) {
        for number in 0..<3 { people.append(try register("correspondent-\(number)")) }
        let others: [JSONValue] = people.dropFirst().map { .text("\($0.user.rawValue)") }
        let group: JSONValue = ["kind": "group", "members": .array(others)]
        let kinds: [(body: JSONValue, expiryChoices: [Int64])] = [
            (group, [2, 0, 1, 3, 300]), (["kind": "direct", "user": others[0]], [300, 2, 4]),
            (group, [0]), (["kind": "group", "members": .array(others), "sealed": true], [2, 0]),
        ]
        let runBegan = wall.adding(milliseconds: -world.now.nanoseconds / Nanoseconds.millisecond)
        for (body, choices) in kinds {
            let created: ConversationAnswer = try decode(
                try ask(Request("POST", "/v1/chats", body), by: 0))
            chats.append(
                KnownChat(
                    id: created.chat, membersCount: body["user"] == nil ? people.count : 2,
                    isSealed: body["sealed"] != nil, expiryChoices: choices, runBegan: runBegan,
                    lagMilliseconds: lagMilliseconds))
            try setExpiry(of: chats.count - 1, to: choices[0])
        }
    }

    /// In about a third of the runs, the operator sets a retention meanwhile.
    private mutating func actDuringFaults() throws(Violation) {
        let span = faultSeconds * Nanoseconds.second
        var retentionAt =
            random.chance(0.35) && maySetRetention ? random.within(0...span / 2) : .max
        while hasFaults, step() {
            if let began = world.faultsBegan,
                retentionAt <= world.now.nanoseconds - began.nanoseconds
            {
                retentionAt = .max
                try setRetention(seconds: random.within(4...8))
            }
            try act(in: random.below(chats.count))
            pass(nanoseconds: random.delay(around: 20 * Nanoseconds.millisecond))
        }
    }

    private mutating func act(in chat: Int) throws(Violation) {
        switch random.below(54) {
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
        case 49: try sendInEpoch(isProposal: random.chance(0.5), isLate: random.chance(0.4))
        case 50: try commit(by: random.below(people.count), welcoming: random.below(people.count))
        case 51: try readGroupInfos()
        case 52: try useFurtherDevice(of: random.below(people.count))
        default: if random.chance(0.3) { send(Request(AdminRoutes.purge())) }
        }
    }

    /// Tries each feature once after the faults, so that every run checks each rule, however few
    /// calls succeeded during the faults.
    private mutating func actAfterFaults() throws(Violation) {
        // This loop needs no limit: the run fails if the cluster takes too long to recover.
        repeat { pass(nanoseconds: 130 * Nanoseconds.millisecond) } while !world.isSettled && step()
        try setExpiry(of: Self.changingChat, to: 1)
        try sendFile(to: Self.changingChat)
        let first = try sendMessage(to: Self.lastingChat)
        try write(
            KnownChat.Draft(author: 1, text: newMarker(), thread: first), to: Self.lastingChat)
        try raceCommits()
        try repeatPost(among: accepted.filter(\.isCommit))
        try useSealedChat()
        for person in people.indices {
            try readWelcomes(by: person)
            try storeKeys(by: person)
            try claimKeys(of: person)
        }
        try claimAfterEnd()
        try checkDeviceChanges()
        for chat in chats.indices {
            chats[chat].isRetentionInForce = chats[chat].retentionSeconds != nil
        }
        try readEverything()
    }

    private mutating func setRetention(seconds: Int64) throws(Violation) {
        for chat in chats.indices { chats[chat].retentionSeconds = seconds }
        let setting = SettingsStatus.Setting(key: MachineLimits.retention.name, value: seconds)
        let request = Request(AdminRoutes.changeSetting(setting))
        var response = try call(request)
        // Retry after a conflict with another change of the cluster's settings.
        for _ in 0..<20 where response.status == 409 {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            response = try call(request)
        }
        _ = try decode(response) { $0 }
    }

    // MARK: Calls

    public mutating func chooseNode() -> Int {
        attemptBegan = wall
        return chooseServingNode()
    }

    /// Calls as `people[person]`, who logs in again on the same device if a node takes the token
    /// for expired.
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
        world.recordLine(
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

    mutating func newMarker() -> ContentMarker {
        markersCount += 1
        return ContentMarker(number: markersCount)
    }

    mutating func someMember(of chat: Int) -> Int { random.below(chats[chat].membersCount) }

    /// Chooses a message, mostly a recent one, because that may be about to expire.
    mutating func someMessage(
        of chat: Int, where isWanted: (KnownChat.Message) -> Bool
    ) -> KnownChat.Message? {
        let all = chats[chat].messages.values.filter { !$0.draft.isHandshake && isWanted($0) }
        return all.isEmpty ? nil : random.choice(of: random.chance(0.7) ? all.suffix(3) : all)
    }

    mutating func count(_ reached: CheckedCase, _ number: Int = 1) {
        counts.count(reached, number)
    }
}
