import ClientCore

// The shell around `ChatClientInstance`, which has the WebSocket's logic. It carries out the
// instance's directives, and passes on its reports to the app.
extension RookeryClient {
    /// Longer than the interval of pings plus their timeout, so that the instance notices a silent
    /// connection before the transport does.
    private static let silenceMaximum = Duration.seconds(60)

    /// Connects, and returns when the client has read the list of chats and fetched what it lacks.
    /// From then on it reports every new entry. A client that was resumed from its local storage
    /// (`folder`) has no token yet. It then only schedules a token refresh, and returns at once.
    func start() async throws(ChatClientFailure) {
        // Messages may have expired while no client ran.
        saveCache()
        do {
            guard !token.isEmpty else {
                try holdUnsentOfEndedLogIn()
                return scheduleRefresh(after: .zero)
            }
            try await checkFolderAfterLogIn()
        } catch {
            end(error)
            throw error
        }
        scheduleRefresh(after: Self.refreshInterval)
        step { $0.start(at: $1, into: &$2) }
        let timeout = Task {
            guard await pause(for: NodeList.retryTimeout) else { return }
            firstSync?.yield(.failure(.unreachable("WebSocket: \(socketFailure)")))
        }
        defer { timeout.cancel() }
        do {
            try await result { firstSync = $0 }
        } catch {
            end(error)
            throw error
        }
    }

    /// Ends the client for good. Waiting calls throw `reason`.
    func end(_ reason: ChatClientFailure) {
        guard ending == nil else { return }
        ending = reason
        step { $0.stop(at: $1, into: &$2) }
        timer?.task.cancel()
        refreshTimer?.cancel()
        closeFolder()
        firstSync?.yield(.failure(reason))
        for send in sends.values.joined() { send.yield(.failure(reason)) }
        sends = [:]
        eventSubscribers.end(reason)
        noticeSubscribers.end(reason)
        wakeInboxes()
    }

    /// Calls the instance with the present time, and carries out the directives that it returns.
    func step<Value>(
        _ call: (inout ChatClientInstance, Moment, inout [ChatClientDirective]) -> Value
    ) -> Value {
        var directives: [ChatClientDirective] = []
        let value = call(&instance, DeviceSystem.now(), &directives)
        for directive in directives {
            switch directive {
            case .connect(let id, let address): Task { await connect(id, to: address) }
            case .send(let id, let bytes): connections[id]?.send(bytes)
            case .close(let id): connections.removeValue(forKey: id)?.close()
            case .report(let report): if ending == nil { handle(report) }
            }
        }
        // Send the next of the unsent messages in the local storage.
        sendBatches()
        setTimer()
        return value
    }

    private func connect(_ id: ConnectionID, to address: ServerAddress) async {
        guard ending == nil else { return }
        do {
            let connection = try NodeConnection(
                to: address, over: nodes.transport, silenceMaximum: Self.silenceMaximum)
            connections[id] = connection
            for try await event in connection.events.stream {
                switch event {
                case .connected:
                    // The instance sends nothing before it learns of the connection.
                    if address.isExposed { try await nodes.checkPlainTextAnew(at: address) }
                    step { $0.handle(.connected(id), at: $1, into: &$2) }
                case .received(let bytes):
                    step { $0.handle(.received(id, bytes), at: $1, into: &$2) }
                }
            }
        } catch {
            socketFailure = "\(address): \(error)"
        }
        connections.removeValue(forKey: id)?.close()
        step { $0.handle(.closed(id), at: $1, into: &$2) }
    }

    /// A timer that fires too early does no harm, so only an earlier deadline replaces it.
    private func setTimer() {
        guard let deadline = instance.nextDeadline else { return }
        if let timer, timer.deadline <= deadline { return }
        timer?.task.cancel()
        let task = Task {
            await pause(for: max(.zero, deadline - DeviceSystem.instant()))
            guard !Task.isCancelled else { return }
            timer = nil
            step { $0.timeDidAdvance(to: $1, into: &$2) }
        }
        timer = (deadline, task)
    }

    private func handle(_ report: ChatClientReport) {
        store(report)
        if let event = ChatEvent(report), hasCaughtUp || !event.isConnection {
            eventSubscribers.publish(event)
        }
        switch report {
        case .welcomed(let welcome):
            (device, node) = (welcome.device, welcome.node)
            wakeInboxes()
            Task { await didConnect(welcome) }
        case .caughtUp: didCatchUp()
        case .acknowledged(let id, let chat, let receipt):
            didAcknowledge(SendKey(id: id, chat: chat), receipt)
        case .refused(let id, let chat, let report):
            didRefuse(SendKey(id: id, chat: chat), report)
        case .disconnected: cancelBatches()
        case .stopped(let reason): didStop(reason)
        case .entry(let entry): if entry.from != user { wakeInboxes() }
        case .notice(let frame):
            if let notice = ChatNotice(frame) { noticeSubscribers.publish(notice) }
        case .skipped, .left, .changed, .receipt, .presence: break
        }
    }

    /// Gives the result of a send to the calls that wait for it. Returns whether there was such a
    /// call.
    @discardableResult
    func settle(_ key: SendKey, _ result: Result<SendReceipt, ChatClientFailure>) -> Bool {
        var isAwaited = false
        for send in sends.removeValue(forKey: key) ?? [] {
            if case .enqueued = send.yield(result) { isAwaited = true }
        }
        return isAwaited
    }

    /// Publishes the first `connected`, now that the client knows the end of each chat. An app
    /// reads its history after that event. If the event came earlier, an entry could fall between
    /// that history and the later events.
    private func didCatchUp() {
        guard !hasCaughtUp else { return }
        hasCaughtUp = true
        if let node { eventSubscribers.publish(.connected(node)) }
        firstSync.take()?.yield(.success(()))
        if folder != nil { scheduleUpdate() }
    }

    private func didConnect(_ welcome: Welcome) async {
        if !watched.isEmpty {
            step { instance, _, directives in instance.watch(watched, into: &directives) }
        }
        let addresses = await nodes.learn(welcome.others)
        instance.replaceNodes(addresses)
    }

    /// The node has refused the token or the session. A token refresh shows whether the log-in is
    /// still valid.
    private func didStop(_ reason: Disconnection) {
        cancelBatches()
        if case .refused(let report) = reason, !report.code.concernsLogin {
            return end(.refused(report))
        }
        scheduleRefresh(after: .zero)
    }
}
