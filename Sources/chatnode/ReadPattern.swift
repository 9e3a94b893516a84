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
    /// Of all reads since the last short one.
    private var cost = Duration.zero

    public init() {}

    /// It sends faster than it is read.
    public var isFlooding: Bool { cost > Self.floodCost }

    public mutating func record(bytes: Int, cost: Duration) {
        isQuiet = bytes < nextBytes
        self.cost = isQuiet ? .zero : self.cost + cost
        nextBytes =
            !isQuiet && cost < Self.cheapCost
            ? min(4 * nextBytes, Self.bytesMaximum) : Self.bytesMinimum
    }
}
