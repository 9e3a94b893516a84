/// Limits and intervals of the streams that carry a group's effects to subscribed nodes.
public struct DeliverySettings: Sendable {
    /// Effects of a group kept in memory for subscribers that reconnect. Older ones become gaps.
    public var recentEffectsMaximum = 16_384
    /// The longest interval at which a subscriber learns the log's position.
    public var progressInterval: Duration = .milliseconds(100)
    /// A subscriber without messages from the leader for this long asks again, and looks for
    /// another leader.
    public var silenceMaximum: Duration = .milliseconds(300)
    /// Effects in one batch.
    public var batchEffectsMaximum = 512
    /// Unsent bytes to a subscriber's node at which its stream pauses. Effects that leave memory in
    /// the meantime become gaps.
    public var backlogBytesMaximum = 1 << 20

    public init() {}
}
