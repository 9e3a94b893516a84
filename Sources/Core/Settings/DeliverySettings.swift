/// Limits and intervals of the streams that carry a replica group's effects, such as new entries of
/// its chats, from its leader to the other nodes. Those nodes are the subscribers.
public struct DeliverySettings: Sendable {
    /// Effects of a group kept in memory for subscribers that reconnect. For older effects, clients
    /// get a `gap`, which tells them to fetch the entries.
    public var recentEffectsMaximum = 16_384
    /// The longest time between two batches of a stream. The leader then sends an empty batch,
    /// which tells the subscriber up to which log index it has all effects.
    public var progressInterval: Duration = .seconds(1)
    /// A subscriber without messages from the leader for this long subscribes again, and looks for
    /// another leader.
    public var silenceMaximum: Duration = .seconds(3)
    /// Effects in one batch.
    public var batchEffectsMaximum = 512
    /// A batch also ends when the leader has looked up this many users for each of
    /// `batchEffectsMaximum`, even if none of them is connected.
    public static let lookupsPerEffect: Int = 64
    /// Unsent bytes to a subscriber's node at which its stream pauses. Effects that leave memory in
    /// the meantime become gaps.
    public var backlogBytesMaximum = 1 << 20

    public init() {}

    /// A subscriber that waits for the first batch of a stream repeats its subscription after this
    /// time at the latest. It is also the shortest default of `silenceMaximum`.
    public static let answerTimeout: Duration = .milliseconds(300)
}
