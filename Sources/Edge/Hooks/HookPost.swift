public import Base
public import Settings

/// One request to a hook, which is a webhook at the operator's server. A worker thread signs and
/// sends it.
public struct HookPost: Sendable {
    public let hook: HookSettings
    public let body: Bytes

    /// The value of the header `Rookery-Signature`.
    public func signature(with key: Bytes, at time: WallTime) -> String {
        let prefix = "\(time.milliseconds / 1_000)."
        return prefix
            + HexDigits.encode(HMAC(key: key).code(for: Bytes(Array(prefix.utf8) + body.array)))
    }

    /// The header lines of Standard Webhooks. Requests with the same body have the same id.
    ///
    /// - Parameter nextKey: adds a second signature, so that the receiver can switch to that key at
    ///   any time.
    public func standardHeaders(with key: Bytes, and nextKey: Bytes? = nil, at time: WallTime)
        -> [String]
    {
        let id = "msg_" + HexDigits.encode(SHA256.hash(body).slice(0..<16))
        let seconds = time.milliseconds / 1_000
        let signed = Bytes(Array("\(id).\(seconds).".utf8) + body.array)
        let signatures = [key, nextKey].compactMap(\.self).map {
            "v1," + Base64.text(of: HMAC(key: $0).code(for: signed))
        }
        return [
            "webhook-id: \(id)", "webhook-timestamp: \(seconds)",
            "webhook-signature: \(signatures.joined(separator: " "))",
        ]
    }

    /// - Parameter documents: a JSON object for each event.
    public init(documents: [Bytes], to hook: HookSettings) {
        var json = JSONWriter()
        json.beginObject()
        json.key("events")
        json.beginArray()
        for document in documents { json.raw(document) }
        json.endArray()
        json.endObject()
        self.hook = hook
        body = json.take()
    }
}

public enum HookAnswer: Hashable, Sendable, CustomStringConvertible {
    case status(Int, retryAfter: Duration = .zero)
    /// No valid answer came, for this reason. The server may have got the request.
    case none(String)
    /// The request could not be sent, for this reason.
    case unreached(String)

    /// How long the server has asked to get no requests, with `Retry-After` and an error status.
    public var requestedPause: Duration {
        guard case .status(let status, let pause) = self, !(200..<300).contains(status) else {
            return .zero
        }
        return pause
    }

    public var description: String {
        switch self {
        case .status(let status, _): "status \(status)"
        case .none(let reason), .unreached(let reason): LogLine.foreign(reason)
        }
    }
}
