import Base

/// Which lifecycle rules of a bucket delete no current object.
///
/// A server announces the deletion of an object in `x-amz-expiration`. Until 2026, Ceph did so also
/// for a rule that deletes only noncurrent versions, which the manual advises. Only the rule itself
/// tells the two apart.
struct ExpiryRules {
    /// An operator may change a rule and keep its name.
    private static let lifetime: Duration = .seconds(60)

    /// Nil if the server has not shown its rules.
    private let harmless: Set<String>?
    let endsAt: Instant

    /// - Parameter answer: the body of `GET ?lifecycle`; nil if that has failed.
    init(_ answer: [UInt8]?, at now: Instant) {
        endsAt = now + Self.lifetime
        harmless = answer.map { body in
            let rules = XMLText(body).all("Rule").filter { rule in
                rule.all("Expiration").allSatisfy { $0["Days"] == nil && $0["Date"] == nil }
            }
            return Set(rules.compactMap { $0["ID"] })
        }
    }

    func correcting(_ fields: LifecycleFields) -> LifecycleFields {
        var fields = fields
        guard let harmless else {
            fields.expiry = fields.expiry.map {
                $0 + "; Ceph says so also of a rule for noncurrent versions, which is harmless:"
                    + " give the key s3:GetLifecycleConfiguration, so that the rule can be read"
            }
            return fields
        }
        if fields.doubtfulRule.map(harmless.contains) == true { fields.expiry = nil }
        return fields
    }
}
