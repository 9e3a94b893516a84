import Base

/// What the headers of an answer say about the expiry and the versions of its object.
public struct LifecycleFields: Hashable, Sendable {
    private static let expiration = "x-amz-expiration"
    private static let version = "x-amz-version-id"
    private static let deleteMarker = "x-amz-delete-marker"
    static let names = [expiration, version, deleteMarker]

    /// The date at which a rule deletes the object, and that rule's name, in the server's words.
    public internal(set) var expiry: String?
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
    }
}
