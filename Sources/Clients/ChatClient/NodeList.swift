import ClientCore

/// The known nodes of a cluster. It makes an HTTP call at one node after the other, until one
/// answers.
actor NodeList {
    /// No attempt begins later than this after the first one.
    static let retryTimeout = Duration.seconds(30)
    /// Longer than the 10 s after which a node answers `timeout` by itself.
    private static let answerTimeout = Duration.seconds(12)
    private static let learnedMaximum = 8

    let transport: any ClientTransport
    private let given: [ServerAddress]
    /// The addresses that nodes have told this client, the newest last.
    private var learned: [ServerAddress] = []
    private var lastAnswered: ServerAddress?
    /// The nodes on other machines that have taken plain text from this one.
    private var trusting: Set<ServerAddress> = []

    init(_ options: ClientOptions) throws(ChatClientFailure) {
        let given = try options.urls.map { url throws(ChatClientFailure) in
            guard let address = ServerAddress(url: url) else {
                throw .invalid("\(url.debugDescription) is no address such as https://chat.example")
            }
            return address
        }
        guard let first = given.first else { throw .invalid("urls names no node") }
        guard given.allSatisfy({ $0.usesTLS == first.usesTLS }) else {
            throw .invalid("urls must be all http or all https")
        }
        self.given = given
        transport = try options.chosenTransport(for: first)
    }

    /// Adds the addresses that a node has named, and returns all known ones. An address is ignored
    /// unless it agrees with the given ones in using TLS.
    func learn(_ urls: [String]) -> [ServerAddress] {
        for address in urls.compactMap(given[0].sibling) where !given.contains(address) {
            learned = (learned.filter { $0 != address } + [address]).suffix(Self.learnedMaximum)
        }
        return given + learned
    }

    /// Makes the call, and retries it at the next node while the error is temporary. Gives up when
    /// every node in turn has failed to answer, or after `retryTimeout`.
    func perform(_ call: HTTPCall) async throws(ChatClientFailure) -> HTTPAnswer {
        let nodes = given + learned
        let deadline = DeviceSystem.instant() + Self.retryTimeout
        var index = nodes.firstIndex { $0 == lastAnswered } ?? 0
        var random = SeededRandom(seed: DeviceSystem.seed())
        var backoff = Backoff(minimum: .milliseconds(100), maximum: .seconds(2))
        // Why each node has not answered, since the last node that did.
        var unanswered: [String] = []
        // Whether an earlier attempt was sent, and its outcome is unknown.
        var mayHaveHappened = false
        while !Task.isCancelled {
            var delay = Duration.zero
            let failure: ChatClientFailure
            var isSent = false
            do {
                try await checkPlainText(at: nodes[index])
                let answer = try await exchange(call, with: nodes[index], isSent: &isSent)
                lastAnswered = nodes[index]
                return answer
            } catch let report as ErrorReport {
                if mayHaveHappened, call.succeedsIfGone, report.code == .notFound {
                    return .noContent
                }
                if isSent, report.code == .timeout || report.code == .internal {
                    mayHaveHappened = true
                }
                failure = .refused(report)
                // The node may have stopped trusting this machine.
                if [.notAllowed, .notReady].contains(report.code) { trusting.remove(nodes[index]) }
                guard report.code.retry != .no else { throw failure }
                unanswered = []
                delay = .requested(milliseconds: report.afterMilliseconds) + backoff.fail(&random)
            } catch {
                if isSent { mayHaveHappened = true }
                trusting.remove(nodes[index])
                unanswered.append("\(nodes[index]): \(error)")
                failure =
                    Task.isCancelled ? .cancelled : .unreachable(unanswered.joined(separator: "; "))
            }
            guard unanswered.count < nodes.count, DeviceSystem.instant() + delay < deadline else {
                throw failure
            }
            index = (index + 1) % nodes.count
            await pause(for: delay)
        }
        throw .cancelled
    }

    /// Like `checkPlainText`, but forgets all earlier answers. A device that needs a new WebSocket
    /// may have moved to another network.
    func checkPlainTextAnew(at node: ServerAddress) async throws {
        trusting = []
        try await checkPlainText(at: node)
    }

    /// When a node refuses plain text, the network has seen the request already. So this provokes
    /// the refusal with a request that has no password or token.
    ///
    /// - Throws: as `exchange` does, but a lasting refusal counts as no answer. Another node may
    ///   trust this machine, and `not_allowed` would end the log-in.
    private func checkPlainText(at node: ServerAddress) async throws {
        guard node.isExposed, !trusting.contains(node) else { return }
        let probe = HTTPCall(APIRoute("GET", "/v1/logins"))
        var isSent = false
        do {
            _ = try await exchange(probe, with: node, isSent: &isSent)
        } catch let report as ErrorReport where report.code.retry == .no {
            throw NoAnswer(description: report.message)
        }
        trusting.insert(node)
    }

    private struct NoAnswer: Error, CustomStringConvertible {
        let description: String
    }

    /// Makes the call at one node, on a new connection. Sets `isSent` once that is open.
    ///
    /// - Throws: an `ErrorReport` if the node has refused the call, and another error if it has not
    ///   answered.
    private func exchange(
        _ call: HTTPCall, with node: ServerAddress, isSent: inout Bool
    ) async throws -> HTTPAnswer {
        let connection = try NodeConnection(
            to: node, over: transport, silenceMaximum: Self.answerTimeout)
        var timeout = Self.endAfterSilence(connection.events)
        defer {
            timeout.cancel()
            connection.close()
        }
        let deadline = DeviceSystem.instant() + Self.retryTimeout
        var caller = HTTPCaller(to: node)
        for try await event in connection.events.stream {
            switch event {
            case .connected:
                if !isSent { connection.send(caller.write(call)) }
                isSent = true
            case .received(let bytes):
                if let answer = try Self.answer(completedBy: bytes, of: &caller) { return answer }
            }
            if DeviceSystem.instant() > deadline { break }
            timeout.cancel()
            timeout = Self.endAfterSilence(connection.events)
        }
        throw NoAnswer(description: "no complete answer")
    }

    /// Starts a timer that ends the connection after `answerTimeout`.
    private static func endAfterSilence(_ events: TransportEvents) -> Task<Void, Never> {
        Task {
            guard await pause(for: answerTimeout) else { return }
            events.ended(NoAnswer(description: "timed out after \(answerTimeout)"))
        }
    }

    private static func answer(
        completedBy bytes: Bytes, of caller: inout HTTPCaller
    ) throws -> HTTPAnswer? {
        let answer: HTTPAnswer?
        do {
            answer = try caller.receive(bytes).first
        } catch {
            throw NoAnswer(description: error.message)
        }
        guard let answer, !answer.isSuccess else { return answer }
        do {
            throw try ErrorReport(decoding: answer.body)
        } catch is FrameFailure {
            // The body is not a node's error. It may be the page of a proxy whose node is down.
            let text = String(decoding: answer.body.array.prefix(80), as: UTF8.self)
            throw NoAnswer(description: "status \(answer.status), \(text.debugDescription)")
        }
    }
}

extension HTTPAnswer {
    func value<Value: Body>(_ type: Value.Type) throws(ChatClientFailure) -> Value {
        do {
            return try decoded()
        } catch {
            throw .unreachable("the answer is not that of a node: \(error.message)")
        }
    }
}

/// Sleeps. Returns false if the task was cancelled.
@discardableResult
func pause(for duration: Duration) async -> Bool {
    do {
        try await Task.sleep(for: duration)
        return true
    } catch {
        return false
    }
}
