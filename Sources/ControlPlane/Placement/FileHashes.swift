import Base

/// Hashes of the settings and secrets that must be equal on all nodes. Nodes compare these hashes
/// to find a difference without revealing a secret.
public struct FileHashes: Hashable, Sendable {
    /// The settings of the hooks, which send events to the operator's servers.
    public var hooks: UInt64
    /// The keys with which apps' servers sign the log-ins of their users, and the settings of
    /// identity providers.
    public var appKeys: UInt64
    /// The keys that sign users' tokens.
    public var tokens: UInt64

    public init(hooks: UInt64, appKeys: UInt64, tokens: UInt64) {
        self.hooks = hooks
        self.appKeys = appKeys
        self.tokens = tokens
    }

    /// The names of the settings or secrets whose hashes differ, as operators know them.
    public func differences(from other: FileHashes) -> [String] {
        (hooks == other.hooks ? [] : ["hooks"])
            + (appKeys == other.appKeys ? [] : ["accounts.appKeys"])
            + (tokens == other.tokens ? [] : ["the secret tokens"])
    }
}

/// Encoded as a JSON object. The hashes are hexadecimal strings, because they need all 64 bits.
extension FileHashes {
    func write(into json: inout JSONWriter) {
        json.beginObject()
        json.member("hooks", String(hooks, radix: 16))
        json.member("app_keys", String(appKeys, radix: 16))
        json.member("tokens", String(tokens, radix: 16))
        json.endObject()
    }

    init(_ object: JSONValue) throws(DecodeFailure) {
        let numbers = ["hooks", "app_keys", "tokens"].compactMap { (key: StaticString) -> UInt64? in
            object[key]?.string.flatMap { UInt64($0, radix: 16) }
        }
        guard numbers.count == 3 else { throw .invalid(what: "a node's files", offset: 0) }
        self.init(hooks: numbers[0], appKeys: numbers[1], tokens: numbers[2])
    }
}
