import Base
import ChatTypes
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Settings

/// Three users who send bursts of messages and edits that the `SimulatedApp` accepts, changes,
/// refuses or fails to check.
///
/// - *RefusedIsNeverPublished*: Each entry has the text and the flag `changed` that one of the
///   app's answers allows. A failure allows the original text, and only under `accept`.
/// - *AcceptedIsThereOnce*: No id is in a log twice. An acknowledged post is at that `seq`, and its
///   retry over HTTP gets the same `seq` and `changed`.
/// - *AcceptedIsInOrder*: A burst with `follows` is stored in its order. Without `follows`, that
///   holds among the posts whose first attempt was accepted.
/// - *RepeatsAreNotChecked*: The app does not see the retry of a stored post.
/// - *NothingIsRefusedWrongly*: Only what the app refuses gets a final error, and that has the
///   app's reason.
/// - *WorkCompletes*: Under `accept`, a post whose check always fails is stored.
struct CheckedSenders: Caller {
    /// A message or an edit. Its text is unique.
    struct Sent {
        enum Fate: Equatable {
            case open
            case stored(at: SequenceNumber, isChanged: Bool)
            /// The app has refused it, or the sender has given up.
            case dropped
        }

        let sender: Int
        let chat: ChatID
        var draft: MessageDraft
        var attemptsCount = 0
        var fate = Fate.open

        var text: String { draft.text.text ?? "" }
        var isEdit: Bool { draft.extras?.amendment != nil }
        var seq: SequenceNumber? { if case .stored(let seq, _) = fate { seq } else { nil } }
    }

    var world: Simulation
    var random: SeededRandom
    var people: [Person] = []
    var chats: [ChatID] = []
    var sent: [Sent] = []
    let onFailure: CheckSettings.OnFailure?
    /// The stored messages that nobody has tried to edit, as indexes into `sent`.
    private var editable: [Int] = []

    /// Shorter than the timeout of other clients, because one slow burst holds up all senders.
    let answerTimeout = 2 * Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 30)
        onFailure = world.cluster.plans[0].settings.hooks.compactMap(\.check).first?.onFailure
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        for number in 0..<3 { people.append(try register("sender-\(number)")) }
        for _ in 0..<2 {
            let request = Request.createGroup(with: people.dropFirst().map(\.user))
            let response = try call(request, as: people[0])
            chats.append(try decode(response, ConversationAnswer.init(decoding:)).chat)
        }
        while world.phase == .faults, step() {
            try sendBurst()
            pass(nanoseconds: random.delay(around: 100 * Nanoseconds.millisecond))
        }
        // Bursts after the faults, so that each run checks something even if the faults let nothing
        // through.
        for _ in 0..<8 { try sendBurst() }
        for chat in chats { try checkLog(of: chat) }
    }

    mutating func chooseNode() -> Int { chooseServingNode() }

    private mutating func sendBurst() throws(Violation) {
        let (sender, first) = (random.below(people.count), sent.count)
        for _ in 0..<random.within(2...8) { compose(by: sender) }
        let (burst, usesFollows) = (Array(first..<sent.count), random.chance(0.5))
        let began = world.now
        while burst.contains(where: { sent[$0].fate == .open }) {
            let end = max(began, world.faultsEnded ?? world.now)
            guard world.now < end.advanced(by: 40 * Nanoseconds.second), step() else {
                let texts = burst.filter { sent[$0].fate == .open }.map { sent[$0].text }
                throw Violation("WorkCompletes", "\(texts) get no answer:" + world.unfinished)
            }
            if usesFollows { chain(burst) }
            try attempt(burst.filter { sent[$0].fate == .open }, by: sender)
        }
        // Without `follows`, a message that its sender has to retry may be overtaken.
        try checkOrder(of: usesFollows ? burst : burst.filter { sent[$0].attemptsCount == 1 })
        let stored = burst.filter { sent[$0].seq != nil }
        editable += stored.filter { !sent[$0].isEdit }
        if !stored.isEmpty { try checkRepeat(of: random.choice(of: stored)) }
    }

    private mutating func compose(by sender: Int) {
        let wishes: [SimulatedApp.Answer] = [.accept, .accept, .accept, .change, .refuse, .fail]
        let text = Bytes("\(random.choice(of: wishes).rawValue) \(sent.count)")
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        var post = Sent(
            sender: sender, chat: random.choice(of: chats),
            draft: MessageDraft(clientID: id, text: text))
        if random.chance(0.2), let place = editable.firstIndex(where: { sent[$0].sender == sender })
        {
            let message = sent[editable.remove(at: place)]
            let edit = Amendment(.edit, of: message.seq ?? .zero)
            post = Sent(
                sender: sender, chat: message.chat,
                draft: MessageDraft(clientID: id, edit, text: text))
        } else if random.chance(0.2) {
            // A mention needs a lookup after the check. A later message must not overtake
            // meanwhile.
            post.draft.mentions = [random.choice(of: people).user]
        }
        sent.append(post)
    }

    /// Sets each post's `follows` to the previous post to the same chat that was not dropped.
    private mutating func chain(_ burst: [Int]) {
        for index in burst {
            let previous = burst.last {
                $0 < index && sent[$0].chat == sent[index].chat && sent[$0].fate != .dropped
            }
            sent[index].draft.follows = previous.map { sent[$0].draft.clientID }
        }
    }

    // MARK: One attempt

    /// Sends the posts over a new socket, without waiting between them.
    private mutating func attempt(_ posts: [Int], by sender: Int) throws(Violation) {
        let node = chooseNode()
        cluster.openSenderSocket(with: people[sender].session.token, to: node)
        // Frames that come before `welcome` take another path through the gateway.
        if random.chance(0.5) { awaitAnswers(1) }
        for index in posts {
            sent[index].attemptsCount += 1
            let frame = try frame(for: index)
            cluster.sendOverSenderSocket(frame)
        }
        awaitAnswers(1 + posts.count)
        let answers = cluster.senderSocket?.answers
        cluster.closeSenderSocket()
        for index in posts { try take(answers?[Int64(index) + 1], for: index) }
        guard posts.contains(where: { sent[$0].fate == .open }) else { return }
        pass(nanoseconds: 100 * Nanoseconds.millisecond)
    }

    private mutating func awaitAnswers(_ count: Int) {
        let end = world.now.advanced(by: answerTimeout)
        while cluster.hasSenderSocket, cluster.senderSocket?.answers.count ?? 0 < count,
            world.now < end, step()
        {}
    }

    private mutating func frame(for index: Int) throws(Violation) -> JSONValue {
        let (post, id) = (sent[index], JSONValue.integer(Int64(index) + 1))
        var frame: JSONObject
        do throws(JSONFailure) {
            frame = try JSONValue.parse(post.draft.encoded()).object ?? JSONObject()
        } catch {
            throw Violation("AnswersAreWellFormed", "a draft: \(error)")
        }
        if random.chance(0.2) {
            return [
                "op": "call", "id": id, "method": "POST", "body": .object(frame),
                "path": .text("/v1/chats/\(post.chat.digits)/messages"),
            ]
        }
        if !post.isEdit { frame.set("op", to: "send") }
        frame.set("id", to: id)
        frame.set("chat", to: .text(post.chat.digits))
        return .object(frame)
    }

    private mutating func take(_ answer: JSONValue?, for index: Int) throws(Violation) {
        let (text, receipt) = (sent[index].text, answer?["body"] ?? answer)
        world.recordLine("\(text) gets \(answer?.json ?? "no answer")")
        let wish = SimulatedApp.Answer(to: text)
        if let seq = receipt?["seq"]?.integer {
            sent[index].fate = .stored(
                at: SequenceNumber(UInt64(seq)), isChanged: receipt?["changed"]?.bool == true)
        } else if let answer, answer["retry"]?.string == "no" {
            guard wish == .refuse, answer["reason"]?.string == SimulatedApp.reason else {
                throw Violation("NothingIsRefusedWrongly", "\(text) gets \(answer.json)")
            }
            sent[index].fate = .dropped
        } else if wish == .fail, onFailure == .wait {
            sent[index].fate = .dropped
        }
    }
}
