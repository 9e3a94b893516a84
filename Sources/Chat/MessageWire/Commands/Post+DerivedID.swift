public import Base

// A gateway derives the id of a post from its `Idempotency-Key`. The time in an id must be recent,
// so a key has one id for each period of a day. These ids differ only in their time.
extension Post {
    public static let derivedIDPeriodMilliseconds: Int64 = 24 * 3_600_000

    /// If `hasDerivedID`, the ids that other attempts of this post can have, and its own. An
    /// attempt can be overtaken by a later one, so they include that of the next period.
    public var idsOfAttempts: [ClientMessageID] {
        let period = UInt64(Self.derivedIDPeriodMilliseconds) << 16
        return [clientID.high &- period, clientID.high, clientID.high &+ period].map {
            ClientMessageID(high: $0, low: clientID.low)
        }
    }

    /// Whether the sender's entry with this id is another attempt of this post.
    public func repeats(_ id: ClientMessageID) -> Bool {
        hasDerivedID ? idsOfAttempts.contains(id) : id == clientID
    }
}
