public import Base

// A gateway derives the client id of a post from the HTTP header `Idempotency-Key`. A client id
// contains a time, which must be recent. So the same key gives a new id each day, and these ids
// differ only in their time.
extension Post {
    public static let derivedIDPeriodMilliseconds: Int64 = 24 * 3_600_000

    /// If `hasDerivedID`, the ids that attempts of this post can have: those of the previous, the
    /// same and the next day. The next day is included because a later attempt can overtake this
    /// one.
    public var idsOfAttempts: [ClientMessageID] {
        // The id is a UUID of version 7, whose highest 48 bits are its time in milliseconds.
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
