internal import Base
internal import ChatTypes

/// Tells how far one member has read each thread, and whether the member follows it. A page of
/// messages shows that with the first message of each thread.
struct ThreadFollower: Sendable {
    /// The member's read positions, and the rule for what is relevant to the member.
    let concerns: Concerns
    /// True in a direct chat, whose members follow every thread.
    let followsAll: Bool

    func state(of thread: MessageThread, at first: SequenceNumber) -> ThreadState {
        concerns.state(
            of: first, followsByDefault: followsAll || thread.hasMessage(of: concerns.member.user))
    }
}
