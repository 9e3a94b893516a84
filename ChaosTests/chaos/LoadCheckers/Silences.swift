public import Base

/// The longest time for which a connected device heard nothing while a node was away.
///
/// All devices are members of a chat to which somebody writes all the time, so a long silence means
/// that entries did not reach them.
public struct Silences: Sendable {
    /// When each connected device heard something last.
    private var heardAt: [Int: Instant] = [:]
    private var isNodeAway = false
    /// The longest silence during each absence of a node.
    public private(set) var longest: [Duration] = []

    public init() {}

    public mutating func nodeLeft() {
        isNodeAway = true
        longest.append(.zero)
    }

    public mutating func nodeReturned(at now: Instant) {
        for device in heardAt.keys { record(device, at: now) }
        isNodeAway = false
    }

    /// The device was welcomed, or received an entry.
    public mutating func heard(_ device: Int, at now: Instant) {
        record(device, at: now)
        heardAt[device] = now
    }

    public mutating func disconnected(_ device: Int) { heardAt[device] = nil }

    private mutating func record(_ device: Int, at now: Instant) {
        guard isNodeAway, let last = heardAt[device] else { return }
        longest[longest.count - 1] = max(longest[longest.count - 1], now - last)
    }
}
