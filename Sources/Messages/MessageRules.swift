internal import Base
internal import MessageWire
internal import Settings

/// The settings of the state machine that the commands of a chat depend on.
struct MessageRules: Sendable {
    var limits = MachineLimits()
    /// Whether the rules of format 3 are in force.
    var isThirdFormat = false
    var isFourthFormat = false
    /// The users whose messages are erased.
    var erased = SortedMap<UserID, UInt64>()
    /// At log time. Since format 4, plain messages without `seen` leave it as it was.
    var expiry = Expiry()

    /// Always false in normal builds.
    func ignoresMentions(in body: MessageBody) -> Bool {
        isPlanted(.mentionOfAllUncounted) && body.mentionsAll
    }
}
