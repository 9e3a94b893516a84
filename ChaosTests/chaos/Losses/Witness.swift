import Base
import ChatTypes
import ChatWire
import ClientCore
import FaultTesting
import HTTPWire
import SystemIO

/// A client beside the workload, which uses accounts, chats and tokens around a loss or an erasure.
/// Each call blocks until it has a definite answer, and is recorded as a `LossCall`. It is also the
/// world in which a `Caller` runs on real processes.
///
/// A call gives up after `timeout` even during faults. That ends the step, but not the run.
struct Witness {
    /// How long a call is retried.
    static let timeout = Duration.seconds(60)

    unowned let run: PlanRun

    // MARK: Accounts

    func register() throws(ChaosFailure) -> Person {
        let name = "witness-\(run.history.calls.count)"
        let index = run.begin(.register, key: name)
        let status = try ask(.createUser(UserRequest(name: name, password: Person.password)), index)
            .status
        // A retry finds its own name taken, and gets 409.
        let isDone = status == 201 || status == 409
        run.complete(index, as: isDone ? .ok : .fail, isDone ? .null : .integer(Int64(status)))
        return try required(try logIn(name))
    }

    /// Nil if the log-in is refused.
    func logIn(_ name: String, password: Bytes = Person.password) throws(ChaosFailure) -> Person? {
        let call = HTTPCall.openSession(SessionRequest(name: name, password: password))
        return try perform(call, run.begin(.logIn, key: name)) { (session: SessionAnswer) in
            ["user": .text(session.user.digits), "device": .text(session.device.digits)]
        }.map { Person(name: name, session: $0) }
    }

    func tryToken(of account: Person, isVoided: Bool) throws(ChaosFailure) {
        let index = run.begin(.token, key: account.name, .bool(isVoided))
        _ = try perform(account.call(.ownUser), index) { (user: UserProfile) in
            .text(user.name)
        }
    }

    /// Lists the account's chats to the end, and returns the cursor.
    func cursor(of account: Person) throws(ChaosFailure) -> Bytes {
        var page = ConversationPage(chats: [], cursor: Bytes(), isDone: false)
        while !page.isDone {
            let route = APIRoute.chats(cursor: page.cursor.isEmpty ? nil : page.cursor, limit: 100)
            page = try fetch(account.call(route))
        }
        return page.cursor
    }

    func sync(_ account: Person, from cursor: Bytes) throws(ChaosFailure) {
        let call = account.call(.chats(cursor: cursor, limit: 100))
        _ = try perform(call, run.begin(.sync, key: account.name)) { (page: ConversationPage) in
            .bool(page.isReset)
        }
    }

    // MARK: Chats

    func createChat(of owner: Person, with others: [Person]) throws(ChaosFailure) -> ChatID {
        let index = run.begin(.create, key: owner.name)
        let group = GroupRequest(title: "witnessed", members: others.map(\.user).sorted())
        var call = HTTPCall.createChat(.group(group), token: owner.session.token)
        call.idempotencyKey = "witness-\(index)"
        let answer = try perform(call, index) { (answer: ConversationAnswer) in
            .text(answer.chat.digits)
        }
        return try required(answer).chat
    }

    /// Nil if the message is refused.
    @discardableResult
    func send(_ draft: MessageDraft, to chat: ChatID, as account: Person) throws(ChaosFailure)
        -> SequenceNumber?
    {
        let index = run.begin(.send, key: chat.digits, LossCall.hash(of: draft.text))
        let call = account.call(.postMessage(chat), body: draft.encoded())
        return try perform(call, index) { (receipt: SendReceipt) in
            .integer(Int64(clamping: receipt.seq.rawValue))
        }?.seq
    }

    func draft(_ text: String, _ amendment: Amendment? = nil) -> MessageDraft {
        let id = ClientMessageID(
            time: SystemClock.now().wall, random: (SystemRandom.seed(), SystemRandom.seed()))
        return amendment.map { MessageDraft(clientID: id, $0, text: Bytes(text)) }
            ?? MessageDraft(clientID: id, text: Bytes(text))
    }

    /// All entries that the account can read.
    func read(_ chat: ChatID, as account: Person) throws(ChaosFailure) -> [EntryFrame] {
        var entries: [EntryFrame] = []
        while true {
            let after = entries.last?.seq ?? .zero
            let call = account.call(.messages(chat, .after(after), limit: 200))
            let index = run.begin(.read, key: chat.digits, .text(account.name))
            guard let page = try perform(call, index, output: LossCall.output),
                let last = page.entries.last, last.seq > after
            else { return entries }
            entries += page.entries
            if last.seq >= page.head { return entries }
        }
    }

    // MARK: Files

    /// - Returns: the id of the attachment.
    func upload(_ content: Bytes, as account: Person) throws(ChaosFailure) -> String {
        let request = UploadRequest(name: "f", type: "image/png", size: UInt64(content.count))
        let begun: UploadAnswer = try fetch(
            account.call(.createAttachment, body: request.encoded()))
        let _: ChunkAnswer = try fetch(
            account.call(.putChunk(of: begun.attachment, at: 0), body: content))
        return begun.attachment
    }

    func download(_ id: String, expecting content: Bytes, as account: Person) throws(ChaosFailure) {
        let index = run.begin(.download, key: id, LossCall.hash(of: content))
        let response = try ask(account.call(.attachment(id)), index)
        let isDone = response.status == 200
        run.complete(
            index, as: isDone ? .ok : .fail,
            isDone ? LossCall.hash(of: response.body) : .integer(Int64(response.status)))
    }

    // MARK: Requests

    /// Unwraps the result of a call. If the call was refused, it throws, which ends the step.
    func required<Value>(_ value: Value?) throws(ChaosFailure) -> Value {
        if let value { return value }
        let last = run.history.calls.last { LossCall(rawValue: $0.op) != nil }
        throw .answered("\(last?.op ?? "a call") was refused with \(last?.output.json ?? "")")
    }

    /// Asks random nodes until one gives a definite answer.
    ///
    /// - Parameter index: the call's index in the history. The call is completed here if no answer
    ///   comes.
    func ask(_ call: HTTPCall, _ index: Int? = nil) throws(ChaosFailure) -> HTTPResponse {
        let end = SystemClock.instant() + Self.timeout
        var random = SeededRandom(seed: SystemRandom.seed())
        var last = "no node answers"
        while SystemClock.instant() < end {
            let awake = run.machines.filter { $0.isUp && !$0.isPaused }
            let node = random.choice(of: awake.isEmpty ? run.machines : awake).files
            if let index { run.history.calls[index].node = node.index }
            let request = NodeRequest(call, to: node.clients)
            if let response = try run.turns.askOnce([request], within: .seconds(6))[0] {
                if response.status < 500, ![408, 429].contains(response.status) { return response }
                last = "\(response.status) \(response.body.text ?? "")"
            }
            try run.turns.pause(.milliseconds(100))
        }
        if let index { run.complete(index, as: .info) }
        throw .timedOut("\(call.name); \(last)")
    }

    /// Sends the call, and completes its record at `index`. Nil if the call is refused.
    private func perform<Answer: Body>(
        _ call: HTTPCall, _ index: Int, output: (Answer) -> JSONValue
    ) throws(ChaosFailure) -> Answer? {
        let response = try ask(call, index)
        guard response.status < 300 else {
            run.complete(index, as: .fail, .integer(Int64(response.status)))
            return nil
        }
        let answer: Answer = try decode(response, to: call)
        run.complete(index, as: .ok, output(answer))
        return answer
    }

    /// For a call that only prepares others, and is not recorded.
    private func fetch<Answer: Body>(_ call: HTTPCall) throws(ChaosFailure) -> Answer {
        let response = try ask(call)
        guard response.status < 300 else {
            throw .answered("\(call.name): \(response.status) \(response.body.text ?? "")")
        }
        return try decode(response, to: call)
    }

    private func decode<Answer: Body>(_ response: HTTPResponse, to call: HTTPCall)
        throws(ChaosFailure) -> Answer
    {
        do throws(FrameFailure) {
            return try Answer(decoding: response.body)
        } catch {
            run.report(Violation("AnswersAreWellFormed", "\(call.name): \(error)"))
            throw .answered("\(call.name): malformed answer")
        }
    }
}

extension Person {
    func call(_ route: APIRoute, body: Bytes = Bytes()) -> HTTPCall {
        HTTPCall(route, body: body, token: session.token)
    }
}

extension HTTPCall {
    fileprivate var name: String { "\(route.method) \(route.target.text ?? "")" }
}
