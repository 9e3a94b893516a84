import Base
import Gateway
import Settings

/// The time that clients are told.
///
/// The leaders of groups give messages the time on which the nodes' clocks agree. This node's own
/// clock may be wrong, so clients get the same time from it as messages have.
extension NodeInstance {
    mutating func followClocks(at moment: Moment) {
        if isPlanted(.clientsToldOwnTime) { return }
        let offset = peers.agreedOffset(at: moment)
        gateway.call { gateway, _ in gateway.clockOffsetMilliseconds = offset }
    }
}
