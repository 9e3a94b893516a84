public import Base
import Settings

/// A POST to a push service.
public struct PushPost: Hashable, Sendable {
    public struct Header: Hashable, Sendable {
        /// In lower case.
        public let name: String
        public let value: String

        init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// The scheme, the host and the port.
    public let origin: String
    /// The path with the query.
    public let target: String
    public private(set) var headers: [Header]
    public let body: Bytes

    /// Returns the request with an `Authorization` header.
    public func authorized(by credentials: String) -> PushPost {
        var request = self
        request.headers.append(Header("authorization", credentials))
        return request
    }
}

extension HookAddress {
    /// The scheme, host and port of this URL, in lower case and without the scheme's usual port.
    ///
    /// Source: RFC 6454 §6.2.
    var origin: String {
        let name = authority.hasPrefix("[") ? "[\(host)]" : host
        let suffix = port == (usesTLS ? 443 : 80) ? "" : ":\(port)"
        return (usesTLS ? "https://" : "http://") + name.lowercased() + suffix
    }
}
