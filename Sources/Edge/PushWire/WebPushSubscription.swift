public import Base
public import Settings

/// A browser's subscription. As a push token it is the JSON that `PushSubscription.toJSON()` gives.
public struct WebPushSubscription: Hashable, Sendable {
    public let endpoint: HookAddress
    /// An uncompressed point of P-256.
    public let publicKey: Bytes
    public let authSecret: Bytes

    /// Nil unless the token has an `https` address and keys of the sizes in RFC 8291.
    public init?(token: String) {
        guard let value = JSONValue(document: Bytes(token)),
            let endpoint = value["endpoint"]?.string.flatMap(HookAddress.init), endpoint.usesTLS,
            let key = Self.decode(value["keys"]?["p256dh"]), key.count == 65, key.array[0] == 4,
            let secret = Self.decode(value["keys"]?["auth"]), secret.count == 16
        else { return nil }
        self.endpoint = endpoint
        publicKey = key
        authSecret = secret
    }

    /// Decodes a key in either form of base64. Browsers write base64url, but apps that take the
    /// keys from `getKey` often encode them with `btoa`.
    private static func decode(_ value: JSONValue?) -> Bytes? {
        value?.string.flatMap { text in
            let letters = text.filter { $0 != "=" }.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 }
            return Base64URL.decode(String(letters))
        }
    }

    /// The index of the first pattern in `hostsAllowed` that matches the subscription's host and
    /// port; nil if none does. A leading `*.` stands for any name below a domain.
    public func index(among hostsAllowed: [String]) -> Int? {
        let host = endpoint.host.lowercased()
        // Other characters could make libcurl see another host than this code does.
        let isPlain = host.allSatisfy { $0.isLetter || $0.isNumber || $0 == "." || $0 == "-" }
        guard isPlain, !endpoint.authority.hasPrefix("[") else { return nil }
        let name = endpoint.port == 443 ? host : "\(host):\(endpoint.port)"
        return hostsAllowed.firstIndex { pattern in
            pattern.hasPrefix("*.") ? name.hasSuffix(pattern.dropFirst()) : name == pattern
        }
    }
}
