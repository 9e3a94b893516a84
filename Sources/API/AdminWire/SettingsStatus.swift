public import Base

/// The limits that all groups follow: the response to `/admin/v1/settings`.
public struct SettingsStatus: AdminShape {
    /// One limit.
    public struct Setting: AdminShape {
        /// Such as `chats.membersMaximum`.
        public var key: String
        public var value: Int64

        public init(key: String, value: Int64) {
            self.key = key
            self.value = value
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("key", key)
            json.member("value", value)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "setting")
            key = try fields.text("key")
            self.value = try fields.number("value")
        }
    }

    /// The key of the setting that says how many voters each replica group should have.
    public static let replicasKey = "replicas"

    /// The node that answers.
    public var node: NodeID
    /// Whether the answering node is fenced, so that its answer may be out of date.
    public var isFenced: Bool
    /// Grows with each change. 0 while the cluster has stored no settings, and each node uses the
    /// limits in its own configuration file.
    public var revision: UInt64
    public var settings: [Setting]

    public init(node: NodeID, isFenced: Bool, revision: UInt64, limits: MachineLimits) {
        self.node = node
        self.isFenced = isFenced
        self.revision = revision
        settings = MachineLimits.all.map { Setting(key: $0.name, value: limits[$0]) }
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
        json.member("revision", revision)
        json.member("settings", settings)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "settings")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
        revision = try fields.number("revision")
        settings = try fields.list("settings")
    }
}
