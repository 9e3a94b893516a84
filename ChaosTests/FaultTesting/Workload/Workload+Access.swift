import Base
import ChatWire

/// Records the requests that grant, end or need a right, for `RevokedStaysOut`.
extension Workload {
    /// Records the start of a call when an attempt's bytes are sent. An attempt that got no
    /// connection cannot take effect, and is not recorded.
    mutating func beginCall(_ client: Int, to node: Int, at now: WorldTime) {
        guard case .access(var request) = clients[client].attempt?.request else { return }
        var call = Call(
            request.operation.rawValue, key: request.key, .object(request.input),
            by: "client\(client + 1)", at: now)
        call.node = node
        request.call = history.begin(call)
        if request.operation == .createGroup, let change = request.change {
            history.changes[change].attemptsCount += 1
        }
        clients[client].attempt?.request = .access(request)
    }

    mutating func completeCall(_ client: Int, _ end: AttemptResult, at now: WorldTime) {
        guard case .access(var request) = clients[client].attempt?.request, let call = request.call
        else { return }
        var (outcome, output) = (Call.Outcome.info, JSONObject())
        if case .answered(let status, let body) = end {
            output.set("status", to: .integer(Int64(status)))
            if status < 500, status != 429 { outcome = status < 300 ? .ok : .fail }
            let answer = parse(body, of: request)
            if let code = answer["code"] { output.set("code", to: code) }
            if request.operation == .createGroup, let chat = answer["chat"] {
                output.set("chat", to: chat)
            }
        }
        history.calls[call].complete(outcome, .object(output), at: now)
        request.call = nil
        // The attempt may still take effect, so the change of members stays without an answer.
        if outcome == .info, request.operation != .createGroup { request.change = nil }
        clients[client].attempt?.request = .access(request)
    }

    /// `RevokedStaysOut` judges the status. Here the clients only learn what to do next.
    mutating func answered(
        _ attempt: RequestAttempt, _ status: Int, _ body: Bytes, _ client: Int,
        _ world: inout some ClientWorld
    ) throws(FrameFailure) {
        guard case .access(let request) = attempt.request else { return }
        if let send = request.send { return try posted(attempt, send, status, body, client, world) }
        if request.operation == .createGroup { isCreatingGroup = false }
        if request.credential == .admin {
            keyChanged(request, to: status < 300 ? parse(body, of: request) : nil, &world)
        } else if request.credential == .token, status < 300 {
            try groupChanged(request, body, client, &world)
        }
    }

    private mutating func parse(_ body: Bytes, of request: AccessRequest) -> JSONValue {
        guard !body.isEmpty else { return .null }
        do throws(JSONFailure) {
            return try JSONValue.parse(body)
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "\(request.route): \(error)"))
            return .null
        }
    }

    /// Wakes the client at once if it may queue one more request. Returns whether it may.
    mutating func alert(_ client: Int, _ world: inout some ClientWorld) -> Bool {
        guard !clients[client].isFinishing, clients[client].queuedRequests.count < 4 else {
            return false
        }
        wake(client, at: world.now, &world)
        return true
    }
}
