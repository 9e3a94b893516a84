import Base
import HTTPWire

/// Plays one `Script` with users of its own. It performs one act after the other, and retries each
/// until it has an answer.
struct Scene: Sendable {
    /// One attempt of the last deed's request.
    private struct Attempt: Sendable {
        let connection: ConnectionID
        /// Nil until the connection is open.
        var sent: WorldTime?
        var decoder = HTTPResponseDecoder()
    }

    /// What a connection needs to resume a session.
    struct Session: Sendable {
        let id: JSONValue
        let node: Int
        var lastPush: Int64 = 0
    }

    static let answerTimeout = 3 * Nanoseconds.second
    /// The bits of a connection's id from this one up hold the scene's number.
    static let connectionBits: UInt64 = 32

    var record: SceneRecord
    var violations: [Violation] = []
    /// When the scene acts next without an event; nil after its end.
    private(set) var dueAt: WorldTime?
    var random: SeededRandom
    let client: Int
    private var steps: ArraySlice<Script.Step>
    private var call: SceneCall?
    private var attempt: Attempt?
    /// While an export is being read: when it began, and the entries of its pages so far.
    private var export: (began: WorldTime, entries: [JSONValue])?
    private var connectionsCount: UInt64 = 0
    // Both are only for lookups: their order is random.
    var sockets: [Role: SceneSocket] = [:]
    var sessions: [Role: Session] = [:]
    /// The user who waits for `welcome`, and how many more connections to try.
    var connecting: (user: Role, triesLeft: Int)?
    let sharesNode: Bool
    /// See `Deed.accountsApplied`.
    var accountsApplied: WorldTime?

    init(_ script: Script, number: Int, client: Int, random: SeededRandom, at start: WorldTime) {
        record = SceneRecord(number: number, title: script.title)
        (steps, sharesNode) = (script.allSteps[...], script.sharesNode)
        (self.client, self.random, dueAt) = (client, random, start)
    }

    /// Called when `dueAt` is reached.
    mutating func run(_ world: inout some ClientWorld) {
        if attempt != nil { return retry(&world) }
        if call != nil { return dial(&world) }
        if connecting != nil { return connectAgain(&world) }
        keepSocketsAlive(&world)
        guard let step = steps.popFirst() else {
            for user in Role.allCases { closeSocket(of: user, &world) }
            return dueAt = nil
        }
        rest(&world)
        begin(step, &world)
    }

    mutating func wake(after nanoseconds: Int64, _ world: inout some ClientWorld) {
        let time = world.now.advanced(by: nanoseconds)
        dueAt = time
        world.wake(client, at: time)
    }

    /// Schedules the next act. Most acts follow the last answer at once, while other nodes may
    /// still lag behind.
    mutating func rest(_ world: inout some ClientWorld) {
        let longest = (random.chance(0.7) ? 1 : 100) * Nanoseconds.millisecond
        wake(after: random.within(1...longest), &world)
    }

    mutating func nextConnection() -> ConnectionID {
        connectionsCount += 1
        return ConnectionID(UInt64(record.number) << Self.connectionBits | connectionsCount)
    }

    private mutating func begin(_ step: Script.Step, _ world: inout some ClientWorld) {
        if case .pause(let milliseconds) = step.act {
            return wake(after: milliseconds * Nanoseconds.millisecond, &world)
        }
        if step.act == .suspend { return closeSocket(of: step.user, &world) }
        var deed = Deed(index: record.deeds.count, user: step.user, act: step.act, began: world.now)
        deed.device = step.device
        if case .markDelivered(let talk) = step.act { deed.through = head(of: talk) }
        if case .markRead(let talk) = step.act { deed.through = head(of: talk) }
        if case .clear(let talk) = step.act { deed.through = head(of: talk) }
        let wall = VirtualClock.wall(at: world.now)
        let writer = CallWriter(
            record: record, deed: deed,
            messageID: ClientMessageID(time: wall, random: (random.next(), random.next())))
        do throws(CallWriter.MissingID) {
            call = try writer.call()
            guard call != nil else { return useSocket(deed, try writer.frame(), &world) }
            record.deeds.append(deed)
            dial(&world)
        } catch {
            world.recordLine("scene \(record.number) leaves out \(step.user) \(step.act)")
        }
    }

    private func head(of talk: Talk) -> Int64 {
        record.deeds.filter { record.talk(writtenBy: $0.act) == talk }.compactMap(\.seq).max() ?? 1
    }

    // MARK: Requests

    private mutating func dial(_ world: inout some ClientWorld) {
        let connection = ClientConnection(client, .request, nextConnection())
        let node = random.below(world.nodesCount)
        attempt = Attempt(connection: connection.id)
        wake(after: Self.answerTimeout, &world)
        if call?.isOfOperator == true {
            world.dialAdminPort(connection, of: node)
        } else {
            world.dial(connection, to: node)
        }
    }

    mutating func take(_ delivery: ClientDelivery, _ world: inout some ClientWorld) {
        guard delivery.connection.channel == .request else {
            return deliverToSocket(delivery, &world)
        }
        guard delivery.connection.id == attempt?.connection, let call, let deed = record.deeds.last
        else { return }
        switch delivery.event {
        case .connected:
            attempt?.sent = world.now
            record.deeds[deed.index].accountsApplied = accountsApplied
            let token =
                call.isOfOperator
                ? world.adminToken : record.accessToken(of: deed.user, on: deed.device)
            world.send(
                call.encoded(token: token, key: "deed \(deed.index)"), over: delivery.connection)
        case .closed: retry(&world)
        case .received(let bytes):
            attempt?.decoder.append(bytes)
            do {
                if let response = try attempt?.decoder.next() { try finish(response, &world) }
            } catch {
                violations.append(Violation("AnswersAreWellFormed", "\(deed.sentence): \(error)"))
            }
        }
    }

    private mutating func retry(_ world: inout some ClientWorld) {
        if attempt?.sent != nil { record.deeds[record.deeds.count - 1].isUncertain = true }
        endAttempt(&world)
        wake(after: random.within(10...300) * Nanoseconds.millisecond, &world)
    }

    private mutating func endAttempt(_ world: inout some ClientWorld) {
        if let attempt { world.close(ClientConnection(client, .request, attempt.connection)) }
        attempt = nil
    }

    private mutating func finish(
        _ response: HTTPResponse, _ world: inout some ClientWorld
    ) throws(JSONFailure) {
        let status = response.status
        guard status < 500, status != 429, status != 408, let sent = attempt?.sent,
            var deed = record.deeds.last
        else { return retry(&world) }
        var hasJSON = !response.body.isEmpty
        if case .download = deed.act { hasJSON = false }
        var body = hasJSON ? try JSONValue.parse(response.body) : .null
        let start = export?.began ?? sent
        if deed.act == .look(.export), status == 200 {
            var entries = export?.entries ?? []
            for text in body["entries"]?.array?.compactMap(\.bytes) ?? [] {
                entries.append(try JSONValue.parse(text))
            }
            if let next = body["next"], let user = record.users[deed.user] {
                (export, call) = ((start, entries), .export(of: user, from: next))
                endAttempt(&world)
                return dial(&world)
            }
            body = .array(entries)
        }
        deed.answer = Deed.Answer(status: status, body: body, times: start...world.now)
        record.deeds[deed.index] = deed
        world.recordLine("scene \(record.number): \(deed.sentence) \(body.json)")
        world.mix(UInt64(status), XXH64.hash(response.body))
        if status < 300 { learn(from: body, deed) }
        (call, export) = (nil, nil)
        endAttempt(&world)
        rest(&world)
    }

    private mutating func learn(from body: JSONValue, _ deed: Deed) {
        if deed.act == .logIn {
            record.users[deed.user] = body["user"]?.string
        } else if case .open(let other) = deed.act {
            record.chats[.between(deed.user, other)] = body["chat"]?.string
        } else if case .createGroup = deed.act {
            record.chats[.group] = body["chat"]?.string
        } else if case .beginUpload(let file) = deed.act {
            record.files[file] = body["attachment"]?.string
        }
    }
}
