import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    /// The same state under the rules of format 3, a millisecond later.
    init(upgrading old: TestGroup) {
        rules = MachineRules(version: MachineRules.newestVersion(in: .third))
        machine = old.machine
        machine.follow(rules)
        (index, now, chunks) = (old.index, old.now + 1, old.chunks)
    }

    /// Sends a message, or an amendment if `extras` have one.
    mutating func send(
        _ body: MessageBody = MessageBody(text: ""), _ extras: MessageExtras?, by user: UInt64,
        id: ClientMessageID? = nil
    ) throws -> MessageReply {
        var post = Post(
            chat: Self.chat, sender: UserID(user), clientID: id ?? freshID(), body: body)
        post.extras = extras
        #expect(try MessageCommand(decoding: MessageCommand.post(post).encoded()) == .post(post))
        return try apply(.post(post))
    }

    /// Restores the group from a snapshot, after a flush if `isFlushed`.
    mutating func restart(isFlushed: Bool) throws {
        if isFlushed { flush() }
        while writeRun() {}
        let digest = machine.digest
        self = try restored()
        machine.follow(rules)
        // New ids are later than the flushed ones, so the leader need not look for them.
        now += 1
        #expect(machine.digest == digest)
    }

    func shownEntry(_ seq: UInt64, to user: UInt64 = 1) throws -> ChatEntry {
        try #require(try page(of: user, .at(SequenceNumber(seq)), limit: 1)?.first)
    }

    func shownReactions(of seq: UInt64, to user: UInt64 = 1) throws -> [Reaction] {
        for case .reactions(let all) in try shownEntry(seq, to: user).details { return all }
        return []
    }
}
