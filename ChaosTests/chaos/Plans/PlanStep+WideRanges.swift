import Base
import FaultTesting

/// What the key `wideRanges` means for real processes.
extension PlanStep {
    /// For each nemesis, the quantity that its `value` sets, and the factor that converts `value`
    /// into that quantity.
    private static let scales: [NemesisKind: (quantity: WideRange, factor: Int64)] = [
        .slowDisk: (.syncMilliseconds, 1), .slowLinks: (.roundTripMilliseconds, 2),
        .narrowLinks: (.bytesPerSecond, 1), .noise: (.lostPacketsPerThousand, 10),
    ]

    var isSlowing: Bool { Self.scales[kind] != nil }

    /// Whether the manual promises service during this fault.
    var isTolerated: Bool {
        guard let (quantity, factor) = Self.scales[kind], let value else { return false }
        return quantity.tolerated.contains(value * factor)
    }

    /// Draws the strength, the length and the nodes of a random fault.
    mutating func drawFromWideRanges(_ random: inout SeededRandom) {
        if kind == .pause { milliseconds = WideRange.pauseMilliseconds.draw(&random) }
        guard let (quantity, factor) = Self.scales[kind] else { return }
        value = max(1, quantity.draw(&random) / factor)
        milliseconds = WideRange.faultMilliseconds.draw(&random)
        on = random.chance(0.5) ? .all : .minority
    }
}
