public import Base

/// Checks that clients were relocated no faster than configured.
///
/// The limit on `goaway` frames (`--pace`) applies to each node, so all nodes together may exceed
/// it. A node may also exceed it by one or two in a second, because it shifts a frame by up to one
/// interval.
public struct PaceCheck: Sendable {
    /// The largest number of reconnections in any second.
    public let peak: Int
    /// The largest number in any second that one node requested.
    public let peakOfOneNode: Int
    /// The largest number in any second to one node.
    public let peakToOneNode: Int

    /// The tolerated excess. A node spaces its requests to reconnect evenly, but `chaos` runs many
    /// clients on one thread, and receives them less evenly.
    private static let tolerancePerCent = 5

    public init(_ reconnections: [Reconnection]) {
        let causes: [Reconnection.Cause] = [.ring, .stop]
        let asked = reconnections.filter { causes.contains($0.cause) }
        peak = Self.peak(of: reconnections.map(\.at))
        peakOfOneNode = Self.peak(asked, by: \.from)
        peakToOneNode = Self.peak(reconnections, by: \.to)
    }

    private static func peak<Key: Hashable>(
        _ reconnections: [Reconnection], by key: (Reconnection) -> Key
    ) -> Int {
        let parts = Dictionary(grouping: reconnections, by: key)
        return parts.values.map { peak(of: $0.map(\.at)) }.max() ?? 0
    }

    /// The largest number of moments within a half-open window.
    public static func peak(of moments: [Instant], within window: Duration = .seconds(1)) -> Int {
        let sorted = moments.sorted()
        var (first, most) = (0, 0)
        for (last, moment) in sorted.enumerated() {
            while moment - sorted[first] >= window { first += 1 }
            most = max(most, last - first + 1)
        }
        return most
    }

    /// - Parameters:
    ///   - perSecond: how many clients a node may relocate in a second; 0 relocates none.
    ///   - admissionsPerSecond: how many clients a node admits in a second; 0 means no limit.
    public func violations(perSecond: Int, admissionsPerSecond: Int) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        if perSecond > 0, peakOfOneNode > Self.bound(perSecond) {
            let text = "one node relocated \(peakOfOneNode) clients in a second"
            violations.append(LoadViolation(.pace, "\(text); the limit is \(perSecond)"))
        }
        if admissionsPerSecond > 0, peakToOneNode > Self.bound(admissionsPerSecond) {
            let text = "\(peakToOneNode) clients connected to one node in a second"
            violations.append(LoadViolation(.pace, "\(text); the limit is \(admissionsPerSecond)"))
        }
        return violations
    }

    private static func bound(_ count: Int) -> Int {
        // Allow two more, since the node may shift a request by up to one interval.
        count + 2 + count * tolerancePerCent / 100
    }
}
