import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("What a chat does for the check before publishing")
struct CheckTests {
    private func post(
        _ text: Bytes, _ extras: MessageExtras? = nil, by user: UInt64 = 2,
        in group: inout TestGroup
    ) -> Post {
        var post = Post(
            chat: TestGroup.chat, sender: UserID(user), clientID: group.freshID(),
            body: MessageBody(text: text))
        post.extras = extras
        return post
    }

    private func changed(_ post: Post, to text: Bytes) -> Post {
        var changed = post
        (changed.body.text, changed.extras) = (text, post.extras ?? MessageExtras())
        changed.extras?.isChanged = true
        return changed
    }

    private func edit(of seq: UInt64) -> MessageExtras {
        MessageExtras(amendment: Amendment(.edit, of: SequenceNumber(seq)))
    }

    private func reply(to seq: UInt64) -> MessageExtras {
        var extras = MessageExtras()
        extras.thread = SequenceNumber(seq)
        return extras
    }

    /// After one flush the entries are still in memory. A restart leaves them only in history
    /// files.
    @Test(arguments: ["open", "held", "in a run"])
    func `a dry run answers as the command would, and changes nothing`(place: String) throws {
        var group = try TestGroup.counting()
        group.rules.limits.textScalarsMaximum = 10
        let first = post("first", in: &group)
        #expect(try group.apply(.post(first)).seq == 2)
        #expect(try group.post("deleted", by: 2).seq == 3)
        #expect(try group.amend(3, .delete, by: 2).seq == 4)
        if place == "held" { group.flush() }
        if place == "in a run" { try group.restart(isFlushed: true) }
        _ = try group.apply(.purge)
        group.wait(seconds: 1)
        var (conflicting, early) = (first, post("early", in: &group))
        conflicting.body.text = "second"
        early.clientID = group.freshID(at: group.now + 120_000)
        let taken = [
            post("new", in: &group), post("edit", edit(of: 2), in: &group),
            post("reply", reply(to: 2), in: &group),
        ]
        let others = [
            first, conflicting, early, post("much too long", in: &group),
            post("stranger", by: 9, in: &group), post("foreign", edit(of: 2), by: 3, in: &group),
            post("gone", edit(of: 3), in: &group), post("gone", reply(to: 3), in: &group),
        ]
        let digest = group.machine.digest
        for post in taken + others {
            var copy = group
            let reply = try copy.apply(.post(post))
            #expect((reply.posted?.isDuplicate == false) == taken.contains(post))
            #expect(try group.ask(.dryRun(post)) == .dryRun(taken.contains(post) ? nil : reply))
        }
        #expect(group.machine.digest == digest)
    }

    @Test func `a dry run does not ask for the message that a post follows`() throws {
        var group = try TestGroup.counting()
        group.wait(seconds: 0)
        var second = post("second", in: &group)
        second.follows = group.freshID()
        #expect(try group.ask(.dryRun(second)) == .dryRun(nil))
        #expect(try group.apply(.post(second)) == .refused(.previousMissing))
        second.chat = ChatID(99)
        #expect(try group.ask(.dryRun(second)) == .refused(.notFound))
    }

    @Test func `a dry run takes the epoch of a commit that is on its way, but no past one`() throws
    {
        var group = TestGroup()
        group.beginFourthFormat()
        let members = [ChatMember(user: UserID(2), role: .owner)]
        _ = try group.change(
            1, by: 2,
            .create(kind: .group, history: .all, title: "", members: members, isSealed: true))
        var extras = MessageExtras()
        extras.ciphertext = Ciphertext("commit", epoch: 0)
        #expect(try group.apply(.post(post("", extras, in: &group))).seq == 2)
        group.wait(seconds: 0)
        extras.ciphertext = Ciphertext("message")
        let answers = try [0, 1, 2].map { (epoch: UInt64) in
            extras.ciphertext?.inEpoch = epoch
            return try group.ask(.dryRun(post("", extras, in: &group)))
        }
        let late = MessageReply.refused(.notInEpoch(commitsCount: 1))
        #expect(answers == [.dryRun(late), .dryRun(nil), .dryRun(nil)])
    }

    @Test(arguments: [false, true])
    func `the id alone decides if the entry or its repeat is changed`(isFlushed: Bool) throws {
        var group = try TestGroup.counting()
        let (one, two) = (post("call 555", in: &group), post("call 777", in: &group))
        #expect(try group.apply(.post(changed(one, to: "call ***"))).posted?.isChanged == true)
        #expect(try group.apply(.post(two)).posted?.isChanged == false)
        try group.restart(isFlushed: isFlushed)
        let repeats = try [one, changed(one, to: "other"), changed(two, to: "call ***")].map {
            try #require(try group.apply(.post($0)).posted)
        }
        #expect(repeats.map(\.seq.rawValue) == [2, 2, 3] && repeats.allSatisfy { $0.isDuplicate })
        #expect(repeats.map(\.isChanged) == [true, true, false])
    }

    @Test func `no digest covers the mark`() throws {
        var group = try TestGroup.counting()
        let sent = post("same", in: &group)
        var other = group
        _ = try group.apply(.post(sent))
        _ = try other.apply(.post(changed(sent, to: "same")))
        let (plain, marked) = (try group.shownEntry(2), try other.shownEntry(2))
        #expect(plain.digest == marked.digest && !plain.isChanged && marked.isChanged)
    }

    @Test func `a message shows the mark of its newest edit`() throws {
        var group = try TestGroup.counting()
        _ = try group.apply(.post(changed(post("555", in: &group), to: "***")))
        _ = try group.apply(.post(post("hello", edit(of: 2), in: &group)))
        #expect(try !group.shownEntry(2).isChanged)
        let reply = try group.apply(.post(changed(post("777", edit(of: 2), in: &group), to: "***")))
        #expect(reply.posted?.isChanged == true)
        #expect(try group.shownEntry(2).isChanged)
    }

    @Test(arguments: ["deleted", "edited", "expired"])
    func `the mark outlasts a purge`(end: String) throws {
        var group = try TestGroup.counting()
        try group.setExpiry(seconds: 60)
        let sent = post("call 555", in: &group)
        #expect(try group.apply(.post(changed(sent, to: "censored"))).seq == 3)
        if end == "deleted" { _ = try group.amend(3, .delete, by: 2) }
        if end == "edited" { _ = try group.amend(3, .edit, by: 2, text: "later") }
        group.wait(seconds: end == "expired" ? 61 : 1)
        _ = try group.apply(.purge)
        try group.purge()
        #expect(group.stored("censored").isEmpty)
        let posted = try #require(try group.apply(.post(sent)).posted)
        #expect(posted.isDuplicate && posted.isChanged && posted.seq.rawValue == 3)
    }
}
