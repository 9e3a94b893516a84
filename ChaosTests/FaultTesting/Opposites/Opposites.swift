public import Base
import ChatWire
import HTTPWire

/// A user who sends commands through a node whose replies are lost, and undoes them through another
/// node before the connections are reset. `CommandsApplyOnce` judges the calls.
///
/// The user never retries a request: each attempt is a call of its own, with a new client id. So
/// the exception for a client's own retry of a reaction or pin does not apply.
public struct Opposites<World: RecordingWorld>: Caller {
    /// Two toggles of one kind, and what the harmed node is asked to do with each.
    private struct Pair {
        /// The harmed node is asked to turn this toggle off although it is off. No read shows that
        /// command, and it stores no client id.
        let unchanged: Toggle
        /// The harmed node is asked to turn this toggle on just afterwards.
        let changed: Toggle
    }

    private struct OpenCommand {
        let call: Call
        let request: World.OpenRequest
    }

    private static var name: String { "opposites" }
    /// Longer than a node's router keeps retrying, so that any such retry comes before the last
    /// read.
    private static var commandTimeout: Int64 { 15 * Nanoseconds.second }
    /// A pause that keeps requests on different connections in order. It also separates two reads.
    private static var spacing: Int64 { 30 * Nanoseconds.millisecond }

    public var world: World
    public var random: SeededRandom
    /// Commands whose opposite was acknowledged while their node still lost its replies.
    public private(set) var undoneCount: Int = 0
    private var token: Bytes = Bytes()

    /// Short, because the commands must be undone before the fault ends.
    public var answerTimeout: Int64 { Nanoseconds.second }

    public init(_ world: consuming World, chance: Chance) {
        random = chance.stream(.nemesis, member: 60)
        self.world = world
    }

    public mutating func chooseNode() -> Int {
        let harmed: [Int] = world.nodesLosingReplies
        let sound: [Int] = (0..<world.nodesCount).filter {
            world.serves($0) && !harmed.contains($0)
        }
        return sound.isEmpty ? random.below(world.nodesCount) : random.choice(of: sound)
    }

    public mutating func run() throws(Violation) {
        token = try register(Self.name).session.token
        while world.faultsEnded == nil {
            let pairs: [Pair] = try makePairs()
            guard let node = awaitFault() else { return }
            let commands: [OpenCommand] = sendCommands(for: pairs, to: node)
            try undo(pairs, whileHarmed: node)
            for command in commands { try finish(command) }
            for pair in pairs {
                for toggle in [pair.unchanged, pair.changed] { _ = try read(toggle) }
            }
        }
    }

    /// Each fault gets a new chat, so that no earlier command of unknown outcome explains a state.
    private mutating func makePairs() throws(Violation) -> [Pair] {
        let created: HTTPResponse = try call(Request.createGroup(with: []).with(token))
        let chat: ChatID = try decode(created, ConversationAnswer.init(decoding:)).chat
        var messages: [SequenceNumber] = []
        for text: Bytes in ["unchanged", "changed"] {
            let response: HTTPResponse = try call(post(text, to: chat).with(token))
            messages.append(try decode(response, SendReceipt.init(decoding:)).seq)
        }
        return Toggle.Kind.allCases.map {
            Pair(
                unchanged: Toggle(kind: $0, chat: chat, message: messages[0]),
                changed: Toggle(kind: $0, chat: chat, message: messages[1]))
        }
    }

    /// Waits for the beginning of a fault, because a node that misses heartbeats soon stops sending
    /// requests to the leader. Returns nil if no further fault comes.
    private mutating func awaitFault() -> Int? {
        var harmed: [Int] = world.nodesLosingReplies
        while world.faultsEnded == nil, step() {
            let before: [Int] = harmed
            harmed = world.nodesLosingReplies
            if let node = harmed.first(where: { !before.contains($0) }) { return node }
        }
        return nil
    }

    private mutating func sendCommands(for pairs: [Pair], to node: Int) -> [OpenCommand] {
        var commands: [OpenCommand] = []
        for pair in pairs {
            commands.append(begin(pair.unchanged, isOn: false, at: node, witness: pair.changed))
        }
        pass(nanoseconds: Self.spacing)
        for pair in pairs { commands.append(begin(pair.changed, isOn: true, at: node)) }
        return commands
    }

    private mutating func undo(_ pairs: [Pair], whileHarmed node: Int) throws(Violation) {
        for pair in pairs {
            while try !read(pair.changed) {
                guard world.nodesLosingReplies.contains(node) else { return }
                pass(nanoseconds: Self.spacing)
            }
            for (toggle, isOn) in [(pair.changed, false), (pair.unchanged, true)] {
                let isDone: Bool = try finish(begin(toggle, isOn: isOn, at: chooseNode()))
                if isDone, world.nodesLosingReplies.contains(node) { undoneCount += 1 }
            }
        }
    }

    // MARK: Calls

    private mutating func begin(
        _ toggle: Toggle, isOn: Bool, at node: Int, witness: Toggle? = nil
    ) -> OpenCommand {
        var call: Call = CommandsApplyOnce.command(
            toggle.key, isOn: isOn, witness: witness?.key, at: world.now)
        call.node = node
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        let request: Request = toggle.command(isOn: isOn, id: id).with(token)
        world.recordLine("n\(node + 1) is asked to turn \(toggle.key) \(isOn ? "on" : "off")")
        return OpenCommand(
            call: call, request: world.open(request, at: node, within: Self.commandTimeout))
    }

    /// Returns whether the command was acknowledged.
    @discardableResult
    private mutating func finish(_ command: OpenCommand) throws(Violation) -> Bool {
        var call: Call = command.call
        let response: HTTPResponse? = world.response(to: command.request)
        if let response, response.isDefinite { _ = try decode(response) { $0 } }
        call.complete(response?.isDefinite == true ? .ok : .info, at: world.now)
        world.record(call)
        return call.outcome == .ok
    }

    private mutating func read(_ toggle: Toggle) throws(Violation) -> Bool {
        // A read that begins at the very time of an acknowledgement counts as concurrent with it.
        pass(nanoseconds: 1)
        let began: WorldTime = world.now
        let isOn: Bool = try decode(try call(toggle.query.with(token)), toggle.isOn(in:))
        world.record(CommandsApplyOnce.read(toggle.key, isOn: isOn, during: began...world.now))
        pass(nanoseconds: 1)
        return isOn
    }
}
