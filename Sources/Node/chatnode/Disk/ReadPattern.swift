/// What the last reads of a connection say about the next one, for a node with many clients
/// waiting.
///
/// A kilobyte can hold fifty requests or a hundredth of one. So reads begin small, and grow only
/// while they are cheap.
public struct ReadPattern {
    private static let bytesMinimum = 1 << 10
    private static let bytesMaximum = 64 << 10
    private static let cheapCost: Duration = .microseconds(30)
    private static let floodCost: Duration = .microseconds(150)

    public private(set) var nextBytes = Self.bytesMinimum
    /// The last read was short. False before the first one, so connecting again gains nothing.
    public private(set) var isQuiet = false
    /// Of the reads that belong together: some full ones, and the short one that ends them. Zero
    /// for a single short one.
    private var cost = Duration.zero

    public init() {}

    /// It sends faster than it is read, or its last request was long and expensive.
    public var isFlooding: Bool { cost > Self.floodCost }
    /// A flooding client is also quiet between two requests, but never ordinary.
    var isOrdinary: Bool { isQuiet && !isFlooding }

    public mutating func record(bytes: Int, cost: Duration) {
        let earlier = isQuiet ? .zero : self.cost
        isQuiet = bytes < nextBytes
        self.cost = isQuiet && earlier == .zero ? .zero : earlier + cost
        nextBytes =
            !isQuiet && cost < Self.cheapCost
            ? min(4 * nextBytes, Self.bytesMaximum) : Self.bytesMinimum
    }
}
