/// What users may upload.
public struct AttachmentSettings: Hashable, Sendable {
    /// Bytes of one attachment. With 0 nothing can be uploaded.
    public var bytesMaximum = 32 << 20
    /// Bytes of all attachments of one user.
    public var quotaBytes = 4 << 30
    /// Media types such as `image/png` or `image/*`. While there are none, all are allowed.
    public var typesAllowed: [String] = []
    /// Whether uploads are still accepted when the disks are nearly full. Otherwise the remaining
    /// space is kept for messages and deletions.
    public var mayFillDisks = false

    public init() {}

    /// - Parameter type: in lower case, without parameters.
    public func allows(_ type: String) -> Bool {
        typesAllowed.isEmpty
            || typesAllowed.contains {
                $0.hasSuffix("/*") ? type.hasPrefix(String($0.dropLast())) : $0 == type
            }
    }
}
