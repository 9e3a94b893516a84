import Base

/// A quantity that plans with `wideRanges` draw from the whole range that real machines show.
///
/// Ordinary plans draw mild and short delays, so that many faults fit into a run.
public enum WideRange: Sendable {
    /// From a busy SSD to a cloud volume that has used up its credits.
    case syncMilliseconds
    /// From a neighbouring region to the full queue of an overloaded link.
    case roundTripMilliseconds
    case bytesPerSecond
    case lostPacketsPerThousand
    /// How long a process waits for a processor between two iterations of its event loop.
    case turnMilliseconds
    /// From a throttled cgroup to a migrating virtual machine.
    case pauseMilliseconds
    /// The range goes far beyond the drift of real clocks.
    case driftPartsPerMillion
    case faultMilliseconds

    public var range: ClosedRange<Int64> {
        switch self {
        case .syncMilliseconds, .roundTripMilliseconds: 16...8_000
        case .bytesPerSecond: 4_000...16_000_000
        case .lostPacketsPerThousand: 1...300
        case .turnMilliseconds: 1...1_000
        case .pauseMilliseconds: 10...10_000
        case .driftPartsPerMillion: 100...50_000
        case .faultMilliseconds: 250...64_000
        }
    }

    /// The values at which the manual promises service, even if all nodes have the fault.
    public var tolerated: ClosedRange<Int64> {
        switch self {
        case .syncMilliseconds: 0...2_000
        case .roundTripMilliseconds: 0...1_000
        case .bytesPerSecond: 32_000...Int64.max
        case .lostPacketsPerThousand: 0...50
        case .turnMilliseconds: 0...100
        case .pauseMilliseconds: 0...300
        case .driftPartsPerMillion, .faultMilliseconds: range
        }
    }

    /// Draws a value on a logarithmic scale: each doubling within the range is about equally
    /// likely.
    public func draw(_ random: inout SeededRandom) -> Int64 {
        let doublings =
            Int64.bitWidth - ((range.upperBound - 1) / range.lowerBound).leadingZeroBitCount
        let lowest = range.lowerBound << Int64(random.below(doublings))
        return random.within(lowest...min(2 * lowest, range.upperBound))
    }
}
