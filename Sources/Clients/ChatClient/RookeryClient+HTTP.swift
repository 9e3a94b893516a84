import ClientCore
import HTTPWire

// Makes an HTTP call with the client's token.
extension RookeryClient {
    /// Makes any call of the protocol, and returns the JSON of its answer, if there is some.
    ///
    /// - Parameter onBehalfOf: the user as whom a server key makes the call.
    @discardableResult
    public func call(
        _ method: String, _ path: String, json: String = "", onBehalfOf: UserID? = nil
    ) async throws(ChatClientFailure) -> String {
        guard ["GET", "POST", "PUT", "PATCH", "DELETE"].contains(method), path.hasPrefix("/v1/")
        else { throw .invalid("\(method) \(path) is no call such as GET /v1/friends") }
        let answer = try await perform(APIRoute(method, Bytes(path)), body: Bytes(json)) {
            $0.onBehalfOf = onBehalfOf
        }
        return String(decoding: answer.body.array, as: UTF8.self)
    }

    @discardableResult
    func perform(_ method: String, _ path: String, _ body: Bytes = Bytes())
        async throws(ChatClientFailure) -> HTTPAnswer
    {
        try await perform(APIRoute(method, Bytes(path)), body: body)
    }

    /// Refreshes the token if the cluster refuses it, and tries once more.
    @discardableResult
    func perform(
        _ route: APIRoute, body: Bytes = Bytes(), adjust: (inout HTTPCall) -> Void = { _ in }
    ) async throws(ChatClientFailure) -> HTTPAnswer {
        if let ending { throw ending }
        do {
            _ = try HTTPTarget(parsing: route.target)
        } catch {
            throw .invalid("invalid path \((route.target.text ?? "").debugDescription): \(error)")
        }
        // With `ClientOptions.folder`, `resume` returns a client that has no access token yet.
        if token.isEmpty, let failure = await refreshToken() { throw failure }
        var call = HTTPCall(route, body: body, token: token)
        if route.method == "POST" { call.idempotencyKey = String(DeviceSystem.seed(), radix: 16) }
        adjust(&call)
        guard call.onBehalfOf == nil || login == nil else {
            throw .invalid("onBehalfOf needs a log-in with a server key")
        }
        do {
            return try await performOnce(call)
        } catch {
            guard error.code == .tokenExpired || error.code == .unauthenticated else { throw error }
        }
        // Another call may have refreshed the token meanwhile.
        if call.token == token, let failure = await refreshToken() { throw failure }
        call.token = token
        return try await performOnce(call)
    }

    private func performOnce(_ call: HTTPCall) async throws(ChatClientFailure) -> HTTPAnswer {
        let answer = try await nodes.perform(call)
        // Tell the app which fields of its request have not taken effect.
        if !answer.ignored.isEmpty {
            noticeSubscribers.publish(
                .ignored(fields: answer.ignored, call: call.route.description))
        }
        return answer
    }
}

extension String {
    var percentEncoded: String { Query.escaped(Bytes(self)) }

    /// The text as one segment of a path. It refuses `.` and `..`, which a proxy would resolve into
    /// the path of another call.
    ///
    /// - Parameter meaning: what the text should be, for the error message.
    func pathSegment(for meaning: String) throws(ChatClientFailure) -> String {
        guard !["", ".", ".."].contains(self) else {
            throw .invalid("\(debugDescription) is no \(meaning)")
        }
        return percentEncoded
    }
}

extension JSONValue {
    /// In a request, null means that the field is absent.
    static func text(ifAny text: String?) -> JSONValue { text.map(JSONValue.text) ?? .null }
}

extension Bytes {
    /// Joins two JSON objects that the library has encoded, and that have no key in common.
    func addingMembers(of other: Bytes) -> Bytes {
        let members = [self, other].map { $0.array.dropFirst().dropLast() }.filter { !$0.isEmpty }
        let joined = Array(members.joined(separator: [UInt8(ascii: ",")]))
        return Bytes([UInt8(ascii: "{")] + joined + [UInt8(ascii: "}")])
    }
}
