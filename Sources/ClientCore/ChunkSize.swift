import Base

/// How many bytes of a file one request carries.
///
/// A request has a time limit, in the client and in proxies. So on a slow link a large chunk fails
/// again and again, and a smaller one gets through.
public struct ChunkSize: Sendable {
    /// The cluster takes no smaller chunk, except the last one of a file.
    private static let bytesMinimum = 64 << 10

    public private(set) var bytes = Limits.clientMessageBytesMaximum

    public init() {}

    /// A chunk did not get through. Returns false if no smaller one can be tried.
    public mutating func shrink(below failedBytes: Int) -> Bool {
        bytes = max(Self.bytesMinimum, failedBytes / 4)
        return bytes < failedBytes
    }
}
