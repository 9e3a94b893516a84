import Base

/// The settings of a node that say who gets an account, and whom users find. A client can choose
/// its node, so the laxest node decides for the whole cluster.
public struct AccountRules: Hashable, Sendable {
    public var isRegistrationOpen: Bool
    /// The setting `accounts.reach`, as a file spells it.
    public var reach: String
    public var hasDirectory: Bool

    public init(isRegistrationOpen: Bool, reach: String, hasDirectory: Bool) {
        self.isRegistrationOpen = isRegistrationOpen
        self.reach = reach
        self.hasDirectory = hasDirectory
    }
}

/// Encoded as a JSON object.
extension AccountRules {
    func write(into json: inout JSONWriter) {
        json.beginObject()
        json.member("registration", isRegistrationOpen)
        json.member("reach", reach)
        json.member("directory", hasDirectory)
        json.endObject()
    }

    init(_ object: JSONValue) throws(DecodeFailure) {
        guard let isOpen = object["registration"]?.bool, let reach = object["reach"]?.string,
            let hasDirectory = object["directory"]?.bool
        else { throw .invalid(what: "a node's rules for accounts", offset: 0) }
        self.init(isRegistrationOpen: isOpen, reach: reach, hasDirectory: hasDirectory)
    }
}
