import Base

/// The opening handshake (RFC 6455 §4), in terms of header fields.
public enum WebSocketHandshake {
    public struct Field: Hashable, Sendable {
        public let name: String
        public let value: String
    }

    /// A server's answer to an upgrade request.
    public enum Answer: Hashable, Sendable {
        /// Status 101 with these fields. The subprotocol is nil if the client offered no supported
        /// one.
        case accepted(subprotocol: String?, fields: [Field])
        /// An error status with these fields.
        case refused(status: Int, what: String, fields: [Field])
    }

    /// The proof that the server has read `key`; nil if `key` is not the base64 text of 16 bytes.
    /// The appended constant is from RFC 6455 §1.3.
    public static func acceptKey(for key: String) -> String? {
        guard Base64.decode(key)?.count == 16 else { return nil }
        return Base64.text(of: SHA1.digest(of: Bytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")))
    }

    /// A server's answer to a request for the WebSocket's path.
    public static func answer(to request: HTTPRequest, subprotocols: [String]) -> Answer {
        // Source: RFC 6455 §4.2.1 — the request is HTTP/1.1 or higher.
        guard !request.isVersion10 else {
            return .refused(
                status: 400, what: "a WebSocket request must use HTTP/1.1, not HTTP/1.0",
                fields: [])
        }
        return answer(method: request.method.rawValue, subprotocols: subprotocols) {
            request.headers.values(of: $0)
        }
    }

    /// The same for the method and the fields of an HTTP/1.1 request.
    ///
    /// - Parameters:
    ///   - subprotocols: the supported subprotocols. Of these, the one that comes first in the
    ///     client's offer is selected.
    ///   - values: returns the values of all fields with a name, in order.
    public static func answer(
        method: String, subprotocols: [String], values: (String) -> [String]
    ) -> Answer {
        guard method == "GET" else {
            return refusal(405, "a WebSocket request must use GET", ("Allow", "GET"))
        }
        guard words(in: values("Upgrade")).contains(where: { isEqual($0, "websocket") }),
            words(in: values("Connection")).contains(where: { isEqual($0, "upgrade") })
        else {
            return refusal(426, "only WebSocket connections are accepted", ("Upgrade", "websocket"))
        }
        guard values("Sec-WebSocket-Version") == ["13"] else {
            return refusal(426, "the WebSocket version must be 13", ("Sec-WebSocket-Version", "13"))
        }
        let keys = values("Sec-WebSocket-Key")
        guard keys.count == 1, let accept = keys.first.flatMap(acceptKey(for:)) else {
            return .refused(status: 400, what: "missing or invalid Sec-WebSocket-Key", fields: [])
        }
        let offered = words(in: values("Sec-WebSocket-Protocol"))
        let subprotocol = offered.first { subprotocols.contains($0) }
        var fields = [
            Field(name: "Upgrade", value: "websocket"),
            Field(name: "Connection", value: "Upgrade"),
            Field(name: "Sec-WebSocket-Accept", value: accept),
        ]
        if let subprotocol {
            fields.append(Field(name: "Sec-WebSocket-Protocol", value: subprotocol))
        }
        return .accepted(subprotocol: subprotocol, fields: fields)
    }

    /// The fields of a client's request, except Host.
    ///
    /// - Precondition: `nonce` has 16 bytes, random for each connection.
    public static func requestFields(nonce: Bytes, subprotocol: String?) -> [Field] {
        invariant(nonce.count == 16, "nonce of \(nonce.count) bytes")
        var fields = [
            Field(name: "Upgrade", value: "websocket"),
            Field(name: "Connection", value: "Upgrade"),
            Field(name: "Sec-WebSocket-Key", value: Base64.text(of: nonce)),
            Field(name: "Sec-WebSocket-Version", value: "13"),
        ]
        if let subprotocol {
            fields.append(Field(name: "Sec-WebSocket-Protocol", value: subprotocol))
        }
        return fields
    }

    /// Whether a server's response opens the requested WebSocket (RFC 6455 §4.1).
    ///
    /// The server must not select an extension, since none was offered. It may decline the
    /// subprotocol.
    public static func isOpened(
        byStatus status: Int, nonce: Bytes, subprotocol: String?, values: (String) -> [String]
    ) -> Bool {
        let chosen = values("Sec-WebSocket-Protocol")
        return status == 101
            && words(in: values("Upgrade")).contains { isEqual($0, "websocket") }
            && words(in: values("Connection")).contains { isEqual($0, "upgrade") }
            && values("Sec-WebSocket-Accept") == [acceptKey(for: Base64.text(of: nonce)) ?? ""]
            && values("Sec-WebSocket-Extensions").isEmpty
            && (chosen.isEmpty || chosen == [subprotocol ?? ""])
    }

    private static func refusal(
        _ status: Int, _ what: String, _ field: (name: String, value: String)
    ) -> Answer {
        var fields = [Field(name: field.name, value: field.value)]
        if status == 426, field.name != "Upgrade" {
            // Source: RFC 9110 §15.5.22 — a 426 response names the required protocol.
            fields.append(Field(name: "Upgrade", value: "websocket"))
        }
        return .refused(status: status, what: what, fields: fields)
    }

    /// The elements of comma-separated lists, without surrounding white space.
    private static func words(in values: [String]) -> [String] {
        values.flatMap { value in
            value.utf8.split(separator: UInt8(ascii: ",")).map { element in
                let isSpace = { (byte: UInt8) in byte == 0x20 || byte == 0x09 }
                let end = element.lastIndex { !isSpace($0) }.map { element.index(after: $0) }
                let word = element[..<(end ?? element.startIndex)].drop(while: isSpace)
                return String(decoding: Array(word), as: UTF8.self)
            }
        }
    }

    /// Whether `left` equals `right`, ignoring case. `right` must be in lower case.
    private static func isEqual(_ left: String, _ right: String) -> Bool {
        left.lowercased() == right
    }
}
