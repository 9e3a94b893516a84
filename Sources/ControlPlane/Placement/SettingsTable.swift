public import Base

/// The content of `/rookery/settings`: the limits that all groups follow, such as
/// `{"revision":2,"chats.membersMaximum":500}`.
///
/// Each change must raise the revision. A group applies each revision only once, so it would miss a
/// change that kept the revision.
public struct SettingsTable: Hashable, Sendable {
    public var revision: UInt64
    public var limits: MachineLimits
    /// The number of voters that each membership group and message group should have. Nil before
    /// format 3, where only the configuration files have it.
    public var replicas: Int?

    public init(revision: UInt64, limits: MachineLimits) {
        self.revision = revision
        self.limits = limits
    }

    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 128)
        json.beginObject()
        json.member("revision", revision)
        for limit in MachineLimits.all {
            // Limits of later formats are left out while they have their defaults, so that the
            // table of an earlier format keeps its bytes.
            if limit.format > Feature.loggedRules.format, limits[limit] == MachineLimits()[limit] {
                continue
            }
            json.key(limit.key)
            json.value(limits[limit])
        }
        if let replicas { json.member("replicas", UInt64(replicas)) }
        json.endObject()
        return json.take()
    }

    /// Limits that an older program did not know have their default.
    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let value = try JSONValue.parsed(bytes)
        guard let revision = value["revision"]?.integer, revision > 0 else {
            throw .invalid(what: "the revision of settings", offset: 0)
        }
        self.revision = UInt64(revision)
        limits = MachineLimits()
        for limit in MachineLimits.all {
            guard let found = value[limit.key] else { continue }
            guard let number = found.integer, limit.range.contains(number) else {
                throw .invalid(what: "\(limit.key) of the settings", offset: 0)
            }
            limits[limit] = number
        }
        guard let found = value["replicas"] else { return }
        guard let count = found.integer, (1...Int64(Limits.votersMaximum)).contains(count) else {
            throw .invalid(what: "replicas of the settings", offset: 0)
        }
        replicas = Int(count)
    }
}
