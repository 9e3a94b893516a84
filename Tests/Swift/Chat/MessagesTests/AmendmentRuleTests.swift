import Base
import ChatTypes
import MessageWire
import Messages
import Placement
import Testing

/// User 1 owns the group chat, and entry 2 is a message of user 2 that mentions user 3.
@Suite("Amendments since format 3")
struct AmendmentRuleTests {
    private static let message = SequenceNumber(2)
    private static let heart: Bytes = "\u{2764}"
    private static let redHeart: Bytes = "\u{2764}\u{FE0F}"

    private func group(isUpgraded: Bool = true) throws -> TestGroup {
        var group = try TestGroup(users: [1, 2, 3, 4])
        if isUpgraded { group = TestGroup(upgrading: group) }
        _ = try group.send(MessageBody(text: "ferry", mentions: [UserID(3)]), nil, by: 2)
        return group
    }

    private func edit(
        _ seq: UInt64 = 2, by user: UInt64 = 2, in group: inout TestGroup,
        mentions: [UInt64]? = nil, all: Bool? = nil, blockers: [UInt64] = []
    ) throws {
        var body = MessageBody(text: "bus", mentions: (mentions ?? []).map { UserID($0) })
        body.mentionsAll = all ?? false
        var extras = MessageExtras(amendment: Amendment(.edit, of: SequenceNumber(seq)))
        if mentions != nil { extras.editedFields.insert(.mentions) }
        if all != nil { extras.editedFields.insert(.mentionsAll) }
        extras.blockers = blockers.map { UserID($0) }
        #expect(try group.send(body, extras, by: user).posted?.isDuplicate == false)
    }

    private func details(of user: UInt64, in group: TestGroup) throws -> RowDetails? {
        let answer = try group.ask(.row(chat: TestGroup.chat, user: UserID(user)))
        guard case .list(_, let rows, _, _) = answer else { return nil }
        return rows.first?.details
    }

    /// The numbers of unread mentions of the users 1 to 4.
    private func mentions(in group: TestGroup) throws -> [Int] {
        try (1...4).map { Int(try #require(try details(of: $0, in: group)).mentions) }
    }

    private func removal(of user: UInt64, key: String? = nil) -> MessageExtras {
        var extras = MessageExtras(
            amendment: Amendment(.react(emoji: Self.heart, isOn: false), of: Self.message))
        (extras.reactor, extras.key) = (UserID(user), key)
        return extras
    }

    // MARK: Mentions

    @Test(arguments: [false, true])
    func `an edit sets the mentions that it gives, for those who have not read`(isFlushed: Bool)
        throws
    {
        var group = try group()
        try group.mark(user: 1, read: 2)
        for (given, expected): ([UInt64]?, [Int]) in [
            (nil, [0, 0, 1, 0]), ([1, 3, 4], [0, 0, 1, 1]), ([4], [0, 0, 0, 1]),
            ([], [0, 0, 0, 0]),
        ] {
            try edit(in: &group, mentions: given)
            try group.restart(isFlushed: isFlushed)
            #expect(try mentions(in: group) == expected)
        }
    }

    @Test(arguments: [false, true])
    func `mentions and the mention of all change apart`(isFlushed: Bool) throws {
        var group = try group()
        _ = try group.amend(2, .delete, by: 2)
        let seq = try group.send(MessageBody(text: "", mentions: [UserID(3)]), nil, by: 1).seq
        for (given, all, expected): ([UInt64]?, Bool?, [Int]) in [
            (nil, true, [0, 1, 1, 1]), (nil, false, [0, 0, 1, 0]), (nil, true, [0, 1, 1, 1]),
            ([4], nil, [0, 1, 1, 1]), (nil, false, [0, 0, 0, 1]),
        ] {
            try group.restart(isFlushed: isFlushed)
            try edit(seq, by: 1, in: &group, mentions: given, all: all)
            #expect(try mentions(in: group) == expected)
        }
    }

    @Test(arguments: [false, true])
    func `a deletion ends a mention, but not in format 2`(isUpgraded: Bool) throws {
        var group = try group(isUpgraded: isUpgraded)
        _ = try group.amend(2, .delete, by: 2)
        try group.restart(isFlushed: false)
        #expect(try mentions(in: group) == [0, 0, isUpgraded ? 0 : 1, 0])
    }

    @Test(arguments: [false, true])
    func `a mention does not count for a user who has blocked its sender`(isFlushed: Bool) throws {
        var group = try group()
        var (body, extras) = (MessageBody(text: "all"), MessageExtras())
        (body.mentionsAll, extras.blockers) = (true, [UserID(4)])
        let id = group.freshID()
        let seq = try group.send(body, extras, by: 1, id: id).seq
        try edit(in: &group, mentions: [1, 4], blockers: [4])
        try group.restart(isFlushed: isFlushed)
        #expect(try mentions(in: group) == [1, 1, 1, 0])
        #expect(try group.shownEntry(seq).details == [])
        #expect(try group.send(body, nil, by: 1, id: id).posted?.isDuplicate == true)
    }

    @Test(arguments: 0...2)
    func `an erased message has no pin and is no mention`(stage: Int) throws {
        var group = try group()
        _ = try group.amend(2, .pin(isOn: true), by: 1)
        let other = try group.send(MessageBody(text: "", mentions: [UserID(4)]), nil, by: 1).seq
        _ = try group.amend(other, .pin(isOn: true), by: 1)
        if stage == 1 { group.flush() }
        if stage == 2 { try group.restart(isFlushed: true) }
        _ = try group.apply(.erase(UserID(2)))
        for isFlushed in [false, true, false] {
            #expect(try mentions(in: group) == [0, 0, 0, 1])
            #expect(try details(of: 1, in: group)?.pins == [SequenceNumber(other)])
            try group.restart(isFlushed: isFlushed)
            #expect(try group.amend(2, .pin(isOn: true), by: 1).posted?.isDuplicate == true)
        }
    }

    // MARK: Edits

    @Test(arguments: [false, true])
    func `a member who may not post may not edit, but can in format 2`(isUpgraded: Bool) throws {
        var group = try group(isUpgraded: isUpgraded)
        var settings = GroupSettings()
        settings.posting = .admins
        _ = try group.change(2, .settings(settings))
        #expect((try group.amend(2, .edit, by: 2) == .refused(.adminsOnly)) == isUpgraded)
        #expect(try group.amend(2, .react(emoji: "+", isOn: true), by: 2).posted != nil)
        #expect(try group.amend(2, .delete, by: 2).posted != nil)
    }

    @Test func `an edit decides who may download attachments, where it gives them`() throws {
        var group = TestGroup(upgrading: TestGroup(group: GroupNumbers.messages(of: ShardID(0))))
        group.machine.follow(MachineRules(shardsCount: 1))
        _ = try group.create(users: [1, 2, 3])
        _ = try group.post(by: 2)
        let file = AttachmentID(5)
        var extras = MessageExtras(amendment: Amendment(.edit, of: Self.message))
        for (fields, given, isReadable): (EditedFields, [String], Bool) in [
            (.attachments, [file.text], true), ([], [], true), (.attachments, [], false),
        ] {
            extras.editedFields = fields
            _ = try group.send(MessageBody(text: "", attachments: given), extras, by: 2)
            let query = AttachmentQuery.isReadable(file, in: TestGroup.chat, by: UserID(3))
            #expect((try group.ask(.attachment(query)) == .attachment(.readable)) == isReadable)
        }
    }

    @Test func `a purge removes replaced texts, and keeps pages and repeats right`() throws {
        var group = try group()
        let id = group.freshID()
        _ = try group.amend(2, .edit, by: 2, text: "bicycle", data: "[111]", id: id)
        var purges: [any HistoryPurge] = []
        for (text, data): (Bytes, Bytes?) in [("tram", "[222]"), ("train", nil)] {
            _ = try group.amend(2, .edit, by: 2, text: text, data: data)
            try group.restart(isFlushed: false)
            _ = try group.apply(.purge)
            try group.restart(isFlushed: true)
            purges.append(try #require(group.machine.flushedContents.purge))
        }
        let (page, chunks) = (try group.page(of: 1), group.chunks)
        var (first, second, both) = (purges[0], purges[1], purges[1])
        group.chunks = try chunks.map { try both.purged($0, cleanThrough: 0) }
        let stepwise = try chunks.map {
            try second.purged(try first.purged($0, cleanThrough: 0), cleanThrough: 1)
        }
        #expect(stepwise == group.chunks)
        #expect(try group.page(of: 1) == page)
        let bytes = group.chunks.flatMap(\.bytes.array)
        let left = ["ferry", "bicycle", "[111]", "tram", "[222]", "train"].filter {
            bytes.firstRange(of: Array($0.utf8)) != nil
        }
        #expect(left == ["[222]", "train"])
        #expect(try group.amend(2, .edit, by: 2, text: "bicycle", data: "[111]", id: id).seq == 3)
        #expect(try group.amend(2, .edit, by: 2, id: id) == .refused(.clientIDConflict))
    }

    // MARK: Reactions

    @Test(arguments: [false, true])
    func `spellings are one reaction, also those of format 2`(isFlushed: Bool) throws {
        var group = try group(isUpgraded: false)
        _ = try group.amend(2, .react(emoji: Self.redHeart, isOn: true), by: 1)
        _ = try group.amend(2, .react(emoji: Self.heart, isOn: true), by: 2)
        try group.restart(isFlushed: isFlushed)
        #expect(try group.shownReactions(of: 2).map(\.count) == [2])
        group = TestGroup(upgrading: group)
        let again = try group.amend(2, .react(emoji: "\u{2764}\u{FE0E}", isOn: true), by: 2)
        #expect(again.posted?.isDuplicate == true)
        let (id, action) = (group.freshID(), Amendment.Action.react(emoji: Self.heart, isOn: false))
        #expect(try group.amend(2, action, by: 1, id: id).seq == 5)
        try group.restart(isFlushed: isFlushed)
        #expect(try group.amend(2, action, by: 1, id: id).seq == 5)
        let stored = Amendment(.react(emoji: Self.redHeart, isOn: false), of: Self.message)
        #expect(try group.shownEntry(5).details == [.amendment(stored)])
        #expect(
            try group.shownReactions(of: 2)
                == [Reaction(emoji: Self.redHeart, count: 1, users: [UserID(2)])])
    }

    @Test func `no member crowds out the reactions of others, and all see their own`() throws {
        var group = try group()
        for user: UInt64 in [3, 4] {
            for number in 0..<20 {
                _ = try group.amend(2, .react(emoji: Bytes("\(number)"), isOn: true), by: user)
            }
        }
        _ = try group.amend(2, .react(emoji: "+", isOn: true), by: 2)
        let shown = try group.shownReactions(of: 2).map(\.emoji)
        #expect(shown.count == 20 && shown.last == "+")
        #expect(try group.shownReactions(of: 2, to: 3).count == 21)
    }

    @Test(arguments: [false, true])
    func `of many users' emojis the most popular are shown, one for each user first`(
        isShared: Bool
    ) throws {
        var group = TestGroup(upgrading: try TestGroup(users: Array(1...50)))
        _ = try group.post(by: 1)
        // The emojis 0 to 19 have two users each. Those of 19 may be the same as those of 0.
        for number: UInt64 in 0..<20 {
            let first: UInt64 = isShared && number == 19 ? 2 : 2 + 2 * number
            for user in [first, first + 1] {
                _ = try group.amend(2, .react(emoji: Bytes("\(number)"), isOn: true), by: user)
            }
        }
        _ = try group.amend(2, .react(emoji: "+", isOn: true), by: 50)
        let shown = try group.shownReactions(of: 2).map(\.emoji)
        let last: Bytes = isShared ? "+" : "19"
        #expect(shown.count == 20 && shown.last == last)
    }

    // MARK: Moderators

    @Test(arguments: [false, true])
    func `an admin removes a reaction in the name of its owner`(isFlushed: Bool) throws {
        var group = try group()
        _ = try group.amend(2, .react(emoji: Self.heart, isOn: true), by: 3)
        _ = try group.change(2, .leave(UserID(3)))
        #expect(try group.send(.init(text: ""), removal(of: 3), by: 2) == .refused(.notAllowed))
        let id = group.freshID()
        for _ in 1...2 {
            #expect(try group.send(.init(text: ""), removal(of: 3), by: 1, id: id).seq == 5)
            _ = try group.post(by: 2)
            try group.restart(isFlushed: isFlushed)
        }
        let entry = try group.shownEntry(5)
        #expect(entry.from == UserID(3) && entry.moderator == UserID(1))
        #expect(try group.shownReactions(of: 2) == [])
    }

    @Test(arguments: [false, true])
    func `a key removes reactions and messages from outside, and nothing else`(isFlushed: Bool)
        throws
    {
        var group = try group()
        _ = try group.amend(2, .react(emoji: Self.heart, isOn: true), by: 3)
        try group.restart(isFlushed: isFlushed)
        let empty = MessageBody(text: "")
        #expect(try group.send(empty, removal(of: 3), by: 9) == .refused(.notFound))
        #expect(try group.send(empty, removal(of: 3, key: "guard"), by: 9).seq == 4)
        var extras = MessageExtras()
        extras.key = "guard"
        for action: Amendment.Action? in [nil, .edit, .pin(isOn: true)] {
            extras.amendment = action.map { Amendment($0, of: Self.message) }
            #expect(try group.send(empty, extras, by: 9) == .refused(.notFound))
        }
        extras.amendment = Amendment(.delete, of: Self.message)
        let id = group.freshID()
        for _ in 1...2 {
            #expect(try group.send(empty, extras, by: 9, id: id).seq == 5)
            _ = try group.post(by: 2)
            try group.restart(isFlushed: isFlushed)
        }
        #expect(try group.shownEntry(2).body == nil)
    }
}
