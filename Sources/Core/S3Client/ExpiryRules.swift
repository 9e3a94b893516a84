import Base

/// Tells whether a bucket's lifecycle rules delete the current version of an object. Its other
/// versions, which were overwritten or deleted, are called noncurrent.
///
/// A server announces the deletion of an object in `x-amz-expiration`. Until 2026, Ceph did so also
/// for a rule that deletes only noncurrent versions. Rookery's manual advises such a rule, and it
/// is harmless. Only the rules themselves tell the two cases apart.
struct ExpiryRules {
    /// How long the rules are cached. An operator may change them at any time.
    private static let lifetime: Duration = .seconds(60)
    /// If reading the rules fails, the earlier rules are used until they are this old.
    private static let ageMaximum: Duration = .seconds(600)

    /// The prefixes of the rules that delete current objects. Nil if the server has not shown its
    /// rules lately.
    private let expiringPrefixes: [String]?
    private let readAt: Instant
    /// When the rules must be read again.
    let endsAt: Instant

    /// - Parameter answer: the body of `GET ?lifecycle`; nil if that has failed.
    init(_ answer: [UInt8]?, after earlier: ExpiryRules?, at now: Instant) {
        endsAt = now + Self.lifetime
        let rules: [XMLText] = XMLText(answer ?? []).all("Rule")
        let expiring: [XMLText] = rules.filter { rule in
            rule["Status"] != "Disabled"
                && rule.all("Expiration").contains { $0["Days"] != nil || $0["Date"] != nil }
        }
        if !rules.isEmpty {
            (expiringPrefixes, readAt) = (expiring.map { $0["Prefix"] ?? "" }, now)
        } else if let earlier, now - earlier.readAt < Self.ageMaximum {
            (expiringPrefixes, readAt) = (earlier.expiringPrefixes, earlier.readAt)
        } else {
            (expiringPrefixes, readAt) = (nil, now)
        }
    }

    /// Returns `fields` without the announced expiry if no rule deletes the current object `key`.
    /// If the rules are unknown, the expiry stays, with a hint for the operator.
    func correcting(_ fields: LifecycleFields, of key: String) -> LifecycleFields {
        var fields = fields
        guard let expiringPrefixes else {
            fields.expiry = fields.expiry.map {
                $0 + "; Ceph says so also of a rule for noncurrent versions, which is harmless:"
                    + " give the key s3:GetLifecycleConfiguration, so that the rule can be read"
            }
            return fields
        }
        if !expiringPrefixes.contains(where: key.hasPrefix) { fields.expiry = nil }
        return fields
    }
}
