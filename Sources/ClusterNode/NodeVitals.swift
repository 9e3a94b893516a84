public import Base

/// What only the shell knows about the process.
public struct NodeVitals: Sendable {
    public var pid: Int32 = 0
    public var startedAt = Instant(nanoseconds: 0)
    /// The processor time of all threads since the start.
    public var cpu: Duration = .zero
    public var residentBytes: UInt64 = 0
    public var openDescriptorsCount: Int?
    public var descriptorsMaximum: Int?
    public var dataDirectory: String?
    public var longestTurn: Duration = .zero
    /// Of the batches of the write-ahead log.
    public var syncs = Histogram()
    /// Lines that standard error had no room for, since the start.
    public var droppedLogLinesCount = 0
    public var memoryBytesMaximum: Int?
    public var certificateEnd: WallTime?

    public init() {}
}
