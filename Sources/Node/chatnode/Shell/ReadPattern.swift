/// Classifies a client by its last reads, and chooses the size of its next read while many clients
/// wait.
///
/// A kilobyte can hold fifty requests or a hundredth of one. So reads begin small, and grow only
/// while they are cheap.
public struct ReadPattern {
    private static let bytesMinimum = 1 << 10
    private static let bytesMaximum = 64 << 10
    private static let backlogBytes = 4 << 10
    /// A full read that takes less time than this makes the next one larger.
    private static let cheapCost: Duration = .microseconds(30)
    private static let floodCost: Duration = .microseconds(150)
    /// The size of the largest command, so that a long message fits between two requests.
    private static let creditBytesMaximum = 512 << 10

    /// The most bytes that the next read may take.
    public private(set) var nextBytes = Self.bytesMinimum
    /// Whether the last read was short: it got less than `nextBytes`. It is false before the first
    /// read, so that a client gains nothing by connecting again.
    public private(set) var isQuiet = false
    /// The time spent on the current series of reads: some full ones, and the short one that ends
    /// them. Zero for a single short read.
    private var cost = Duration.zero
    /// How many more bytes the client may send without causing a request to the cluster, and still
    /// count as ordinary.
    private var creditBytes = 0

    public init() {}

    /// Whether the client sends faster than it is read, or its last request was long and expensive.
    public var isFlooding: Bool { cost > Self.floodCost }
    /// Whether the client's wait is a sign of overload. When the node is behind, every client sends
    /// faster than it is read. So a client stays ordinary as long as its bytes cause requests to
    /// the cluster. Any other flooding client is not ordinary, even while it is quiet between two
    /// requests.
    public var isOrdinary: Bool { creditBytes > 0 || isQuiet && !isFlooding }

    /// Enlarges the next read of a client that brings work for the cluster. The messages of one
    /// read share their system calls, so an overloaded node then stores more in the same time.
    public mutating func growForBacklog() {
        if creditBytes > 0 { nextBytes = max(nextBytes, Self.backlogBytes) }
    }

    /// - Parameter requestsCount: the requests to the cluster that the read has started or shed.
    public mutating func record(bytes: Int, cost: Duration, requestsCount: UInt64 = 0) {
        creditBytes = requestsCount > 0 ? Self.creditBytesMaximum : max(0, creditBytes - bytes)
        let earlier = isQuiet ? .zero : self.cost
        isQuiet = bytes < nextBytes
        self.cost = isQuiet && earlier == .zero ? .zero : earlier + cost
        nextBytes =
            !isQuiet && cost < Self.cheapCost
            ? min(4 * nextBytes, Self.bytesMaximum) : Self.bytesMinimum
    }
}
