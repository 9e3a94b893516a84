/// Classifies a client by its last reads, and chooses the size of its next read while many clients
/// wait.
///
/// A kilobyte can hold fifty requests or a hundredth of one. So reads begin small, and grow only
/// while they are cheap. A read is *full* if it gets `nextBytes`, and otherwise *short*.
///
/// Neither bytes nor time tell a flood from a backlog, so this type goes by whether the gateway has
/// made requests of what was read.
public struct ReadPattern {
    private static let bytesMinimum = 1 << 10
    private static let bytesMaximum = 64 << 10
    /// The size to which `growForBacklog` raises a read.
    private static let backlogBytes = 4 << 10
    /// A full read that takes less time than this makes the next one larger.
    private static let cheapCost: Duration = .microseconds(30)
    /// A client whose series of reads (`cost`) has taken longer than this is flooding.
    private static let floodCost: Duration = .microseconds(150)
    /// The value of `creditBytes` after a read that has caused a request to the cluster. A message
    /// causes its request only when its last byte is read. So this is the size of the largest
    /// command, and a client stays ordinary while it is in the middle of a long message.
    private static let creditBytesMaximum = 512 << 10

    /// The most bytes that the next read may take.
    public private(set) var nextBytes = Self.bytesMinimum
    /// Whether the last read was short. It is false before the first read, so that a client gains
    /// nothing by connecting again.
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
    /// Whether the client uses the node normally, so that its wait to be read is a sign of
    /// overload. Other clients may be waiting only because the node holds them back on purpose.
    ///
    /// A client is ordinary if it is quiet and not flooding. But when the node is behind, every
    /// client sends faster than it is read. So a client is also ordinary as long as its bytes cause
    /// requests to the cluster, as messages do. A client that floods with anything else is not
    /// ordinary, even if its last read was short.
    public var isOrdinary: Bool { creditBytes > 0 || isQuiet && !isFlooding }

    /// Enlarges the next read of a client that brings work for the cluster. The messages of one
    /// read share their system calls, so an overloaded node then stores more in the same time.
    public mutating func growForBacklog() {
        if creditBytes > 0 { nextBytes = max(nextBytes, Self.backlogBytes) }
    }

    /// Records a read that got `bytes` and took the time `cost`.
    ///
    /// - Parameter requestsCount: the requests to the cluster that the read has caused, including
    ///   those that were refused because of overload.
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
