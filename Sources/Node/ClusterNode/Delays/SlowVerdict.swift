import Base

/// Whether this node counts as slow: in one group, compared with the other voters, or in reading
/// its disk. It gets one measurement each second, but changes far less often, so that leadership
/// does not flap.
package struct SlowVerdict: Sendable {
    /// A slow second adds this many points, and a fast one takes one away. The node counts as slow
    /// at `pointsMaximum`. So five slow seconds in a row are enough, and so are short slow periods
    /// that keep recurring.
    private static let slowPoints = 4
    private static let pointsMaximum = 20
    /// The time without a slow second after which the node has recovered. It doubles with each
    /// relapse, since a node may be slow only while it has a leader's work.
    private static let recoveryMinimum: Duration = .seconds(20)
    private static let recoveryMaximum: Duration = .seconds(640)
    /// Becoming slow again within this time after a recovery is a relapse.
    private static let relapseWindow: Duration = .seconds(60)

    package private(set) var isSlow = false
    private var points = 0
    /// The time without a slow second that the next recovery takes.
    private var recovery = recoveryMinimum
    private var recoversAt: Instant?

    package init() {}

    /// Whether the node is slow, or more than one recent second was. It then takes over no further
    /// groups. It gives up those that it leads only if `isSlow`.
    var mayBeSlow: Bool { isSlow || points > Self.slowPoints }
    /// No recent second was slow.
    var isClear: Bool { !isSlow && points == 0 }

    package mutating func record(wasSlow: Bool, at now: Instant) {
        points = min(max(points + (wasSlow ? Self.slowPoints : -1), 0), Self.pointsMaximum)
        if !isSlow, points == Self.pointsMaximum {
            let isRelapse = recoversAt.map { now - $0 < Self.relapseWindow } ?? false
            recovery = isRelapse ? min(recovery * 2, Self.recoveryMaximum) : Self.recoveryMinimum
            isSlow = true
        }
        guard isSlow else { return }
        if wasSlow { recoversAt = now + recovery }
        isSlow = now < recoversAt ?? now
    }
}
