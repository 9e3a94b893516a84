import Base
import ChatTypes
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes that format 4 adds for keys that manage chats")
struct FormatKeyTests {
    private static let (anna, ben, chat) = (FormatValues.anna, FormatValues.ben, FormatValues.chat)

    private static let marked = FormatValues.with(GroupCommand(.ban(ben), in: chat, by: anna)) {
        $0.isByKey = true
    }

    private static let commands: [MembershipCommand] = [
        .group(marked),
        .createGroup(FormatValues.with(FormatValues.newGroup) { $0.isByKey = true }),
        .app(.createKey(name: "bot", hash: "hash", rights: [.chats])),
    ]

    @Test("commands, queries and answers are read and written the same")
    func cases() throws {
        var recording = FormatRecording()
        recording.tags = 160...169
        let changes: [GroupCommand.Change] = [
            .setMember(Self.ben, role: .admin), .removeMember(Self.ben),
        ]
        try recording.add(cases: "command", Self.commands)
        try recording.add(
            cases: "groupCommand", tagOffset: 16,
            changes.map { GroupCommand($0, in: Self.chat, by: Self.anna) } + [Self.marked])
        var invites = InviteQuery(
            chat: Self.chat, user: Self.anna, secret: nil, time: FormatValues.time)
        invites.isByKey = true
        try recording.add(cases: "accountQuery", [MembershipQuery.invites(invites)])
        try recording.add(cases: "privacyQuery", [PrivacyQuery.bansForKey(of: Self.chat)])

        let removals = MessageQuery.removals(
            WantedRemovals(
                chat: Self.chat, moderator: Self.anna, author: Self.ben,
                before: FormatValues.laterSeq))
        try recording.add(cases: "query", [removals, .byKey(removals)])
        let found = FoundRemovals(
            [Amendment(.delete, of: FormatValues.laterSeq)], reached: FormatValues.seq)
        try recording.add(cases: "answer", [MessageAnswer.removals(found)])
        try recording.compare(with: "keys-cases.txt", of: .fourth)
    }
}
