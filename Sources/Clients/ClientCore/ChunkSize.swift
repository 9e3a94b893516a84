import Base

/// How many bytes of a file one request carries.
///
/// A request has a time limit, in the client and in proxies. So the size adapts to the speed of the
/// connection, and stays below a size that has failed.
public struct ChunkSize: Sendable {
    /// The cluster takes no smaller chunk, except the last one of a file.
    private static let bytesMinimum = 64 << 10
    /// How long one chunk should take: a third of the time that a client waits for an answer.
    private static let durationWanted = Duration.seconds(4)

    public private(set) var bytes = 256 << 10
    private var bytesMaximum = Limits.clientMessageBytesMaximum

    public init() {}

    /// Call it when a chunk of the present size has got through in `duration`.
    public mutating func adapt(to duration: Duration) {
        resize(to: Int(Double(bytes) * (Self.durationWanted / max(duration, .milliseconds(1)))))
    }

    /// Call it when a chunk of `failedBytes` has failed. Returns false if no smaller one can be
    /// tried.
    public mutating func shrink(below failedBytes: Int) -> Bool {
        bytesMaximum = failedBytes / 2
        resize(to: failedBytes / 4)
        return bytes < failedBytes
    }

    private mutating func resize(to wantedBytes: Int) {
        bytes = max(Self.bytesMinimum, min(wantedBytes, bytesMaximum))
    }
}
