import Base

/// What the header of an answer says about the future of its object.
public struct LifecycleFields: Hashable, Sendable {
    private static let expiration = "x-amz-expiration"
    private static let version = "x-amz-version-id"
    private static let deleteMarker = "x-amz-delete-marker"
    static let names = [expiration, version, deleteMarker]

    /// The date at which a rule deletes the object, and that rule's name, in the server's words.
    public internal(set) var expiry: String?
    /// The name of that rule, if it may be one for noncurrent versions; see `ExpiryRules`.
    let doubtfulRule: String?
    /// Whether the bucket keeps the object as an old version when it is deleted.
    public let isVersioned: Bool

    public init(_ fields: [String: String] = [:]) {
        expiry = fields[Self.expiration].flatMap { text in
            // A value without a date, such as `NotImplemented`, announces nothing.
            text.contains(where: \.isNumber) ? LogLine.foreign(text) : nil
        }
        isVersioned =
            !["", "null"].contains(fields[Self.version] ?? "")
            || fields[Self.deleteMarker] == "true"
        doubtfulRule =
            isVersioned && expiry != nil ? fields[Self.expiration].flatMap(Self.rule) : nil
    }

    /// From `expiry-date="…", rule-id="tidy"`. Ceph does not escape the name.
    private static func rule(in announcement: String) -> String? {
        let parts = announcement.split(separator: "\"", omittingEmptySubsequences: false)
        return zip(parts, parts.dropFirst()).first { $0.0.hasSuffix("rule-id=") }.map { "\($0.1)" }
    }
}
