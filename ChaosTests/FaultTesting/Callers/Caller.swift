public import Base
public import ChatWire
public import HTTPWire

/// A script that plays users of the cluster. Its code is sequential: each call blocks until its
/// answer arrives, while the rest of the run goes on.
public protocol Caller {
    associatedtype World: CallerWorld

    var world: World { get set }
    var random: SeededRandom { get set }
    /// The nanoseconds after which a call goes to another node.
    var answerTimeout: Int64 { get }

    mutating func run() throws(Violation)
    /// The node for the next attempt.
    mutating func chooseNode() -> Int
}

extension Caller {
    public var answerTimeout: Int64 { Workload.answerTimeout }

    public mutating func chooseNode() -> Int { random.below(world.nodesCount) }

    /// Chooses a node that accepts clients, if there is one, because each failed attempt has an
    /// unknown outcome and so weakens the checks.
    public mutating func chooseServingNode() -> Int {
        let serving = (0..<world.nodesCount).filter(world.serves)
        return serving.isEmpty ? random.below(world.nodesCount) : random.choice(of: serving)
    }

    /// Lets a moment pass. Returns false if the run cannot go on.
    public mutating func step() -> Bool { world.proceed() }

    public mutating func pass(seconds: Int64) { pass(nanoseconds: seconds * Nanoseconds.second) }

    public mutating func pass(nanoseconds: Int64) { world.pass(nanoseconds: nanoseconds) }

    // MARK: Calls

    /// Sends each request to its node, and then waits for all responses.
    public mutating func attempt(_ requests: [(request: Request, node: Int)]) -> [HTTPResponse?] {
        let timeout = answerTimeout
        return world.attempt(requests, within: timeout)
    }

    /// Sends a request whose response nobody reads.
    public mutating func send(_ request: Request) {
        let node = chooseNode()
        _ = world.attempt([(request, node)], within: 0)
    }

    /// Tries one node after the other until one gives a definite answer. It keeps trying while the
    /// faults last, and for 40 s without faults.
    ///
    /// - Returns: the response, and whether an earlier attempt may still take effect.
    public mutating func callUntilAnswered(
        _ request: Request
    ) throws(Violation) -> (response: HTTPResponse, isUncertain: Bool) {
        let began = world.now
        var isUncertain = false
        while world.now
            < max(began, world.faultsEnded ?? world.now).advanced(by: 40 * Nanoseconds.second)
        {
            let node = chooseNode()
            guard world.isUp(node) else {
                if (0..<world.nodesCount).contains(where: world.isUp) || step() { continue }
                break
            }
            if let response = attempt([(request, node)])[0], response.isDefinite {
                world.recordLine("n\(node + 1) answers \(request) -> \(response.status)")
                return (response, isUncertain)
            }
            isUncertain = true
            let retryAt = world.now.advanced(by: 300 * Nanoseconds.millisecond)
            pass(nanoseconds: 300 * Nanoseconds.millisecond)
            if world.now < retryAt { break }
        }
        throw Violation("WorkCompletes", "\(request) gets no answer:" + world.unfinished)
    }

    public mutating func call(_ request: Request) throws(Violation) -> HTTPResponse {
        try callUntilAnswered(request).response
    }

    public mutating func call(_ request: Request, as person: Person) throws(Violation)
        -> HTTPResponse
    {
        try call(request.with(person.session.token))
    }

    public func decode<Answer>(
        _ response: HTTPResponse, _ read: (Bytes) throws(FrameFailure) -> Answer
    ) throws(Violation) -> Answer {
        let text = "\(response.status) \(response.body.text ?? "")"
        guard response.status < 300 else { throw Violation("NothingIsRefusedWrongly", text) }
        do throws(FrameFailure) {
            return try read(response.body)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(text): \(error)")
        }
    }

    public mutating func register(_ name: String) throws(Violation) -> Person {
        _ = try call(Request(.register, name: name))
        return try logIn(name)
    }

    public mutating func logIn(_ name: String) throws(Violation) -> Person {
        let response = try call(Request(.openSession, name: name))
        return Person(name: name, session: try decode(response, SessionAnswer.init(decoding:)))
    }

    /// A request that sends `text` with a new client id.
    public mutating func post(_ text: Bytes, to chat: ChatID) -> Request {
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        return Request(.post(MessageDraft(clientID: id, text: text), to: chat, send: 0))
    }
}

extension HTTPResponse {
    /// Whether the status tells what became of the request.
    public var isDefinite: Bool { status < 500 && status != 429 }
}
