internal import Base
internal import ChatTypes

/// Adds to a page how far its reader has read each thread.
struct ThreadFollower: Sendable {
    let concerns: Concerns
    /// True in a direct chat, whose members follow every thread.
    let followsAll: Bool

    func state(of thread: MessageThread, at first: SequenceNumber) -> ThreadState {
        concerns.state(
            of: first, followsByDefault: followsAll || thread.hasMessage(of: concerns.member.user))
    }
}
