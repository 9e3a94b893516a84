/// One request to the bucket that has a cluster's old attachments. It is safe to retry.
public struct ObjectRequest: Hashable, Sendable {
    /// Keys are relative to the prefix in `address`.
    public enum Action: Hashable, Sendable {
        /// Reads an object of at most `AttachmentPart.bytesMaximum`.
        case read(key: String)
        case write(key: String, Bytes)
        case writeIfAbsent(key: String, Bytes)
        case delete(key: String)
        /// Lists one page of all objects. The token is the `next` of the page before, or nil.
        case list(token: String?)
    }

    /// The key of the object that names the owner: the only cluster that may change objects under
    /// the prefix.
    public static let ownerKey = "owner"
    public static let addressBytesMaximum = 512

    /// The bucket and the prefix of its keys, as `s3://BUCKET/PREFIX`.
    public let address: String
    public let action: Action

    public init(_ action: Action, at address: String) {
        self.address = address
        self.action = action
    }
}

/// The answer to an `ObjectRequest`.
public enum ObjectResult: Hashable, Sendable {
    case bytes(Bytes)
    case done
    /// The bucket exists, and has no such object.
    case missing
    /// `writeIfAbsent` has found an object.
    case exists
    case page([ListedObject], next: String?)
    /// The cause, for operators. A write or a deletion may still take effect, even much later.
    case failure(String)
}

public struct ListedObject: Hashable, Sendable {
    public let key: String
    public let bytesCount: Int
    /// Whether the object is in a storage class that cannot be read, such as `GLACIER`.
    public let isArchived: Bool

    public init(key: String, bytesCount: Int, isArchived: Bool = false) {
        self.key = key
        self.bytesCount = bytesCount
        self.isArchived = isArchived
    }
}

extension ClusterID {
    /// What this cluster stores under `ObjectRequest.ownerKey`: its id as a line of text. Nil until
    /// the id has its nonce, which the controller chooses when the cluster begins.
    public var ownerObject: Bytes? { nonce == nil ? nil : Bytes(description + "\n") }
}
