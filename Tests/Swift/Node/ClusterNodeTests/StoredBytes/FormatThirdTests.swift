import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Testing

@Suite("Bytes of the cases and rows that format 3 adds")
struct FormatThirdTests {
    private static let timeline = Timeline(
        id: TimelineID(41), cause: .recovery, era: Era(42), shared: LogIndex(43),
        time: FormatValues.time)
    private static let image = FormatValues.with(
        ChatImage(kind: .group, history: .joined, title: "Rooks", members: FormatValues.members)
    ) {
        ($0.settings, $0.blocked) = (FormatValues.groupSettings, [FormatValues.ben])
        $0.silences[FormatValues.anna] = FormatValues.laterTime
    }
    private static let digest = ChatDigest(chat: FormatValues.chat, version: 44, image: image)
    private static let listedAccount = FormatValues.with(ListedAccount(user: FormatValues.ben)) {
        ($0.name, $0.displayName, $0.isBot) = ("ben", "Ben", true)
        ($0.devicesCount, $0.chatsCount) = (65, 66)
    }

    /// `partition-history.txt` has those that only groups and calls can make.
    private static let partitionCommands: [PartitionCommand] = [
        .remove(128..<256, through: 60), .resynchronise(towards: 256..<512, from: 61),
        .countErasure,
    ]

    @Test("cases are read and written the same")
    func cases() throws {
        var recording = FormatRecording()
        // The tags from 160 on are all of format 4, and have their samples in its files.
        recording.tags = 96...159
        let (index, id) = (FormatValues.index, Self.timeline.id)
        let commands: [TimelineCommand] = [
            .voidTokens, .repair([Self.digest]), .agree(ReplicaGroupID(100), Self.timeline),
        ]
        var list = UserChatList(
            position: 45, count: 46, partitions: [], updates: UserUpdateList(through: index))
        (list.timeline, list.lastRecovery) = (id, LogIndex(47))
        let accountAnswers: [MembershipAnswer] = [
            .chatList(list), .lastRevocations(through: index, TokenEpoch(48), []),
            .partition(.chats([FormatValues.chat])), .timeline(Self.timeline),
            .chatList(FormatValues.with(list) { $0.keyPackages = [FormatValues.keyPackageCount] }),
        ]
        let surveys: [ChatSurvey] = [.all(after: FormatValues.chat), .missing(among: [ChatID(49)])]
        let answers: [MessageAnswer] = [
            .surveyed(SurveyedChats(timeline: Self.timeline, chats: [Self.digest])),
            .listIn(id, index: index, [], isDone: true, totals: UnreadTotals()),
        ]
        try recording.add(
            cases: "command", except: [102],
            commands.map(MembershipCommand.timeline) + FormatValues.consentCommands
                + Self.partitionCommands.map(MembershipCommand.partition)
                + FormatValues.keyPackageCommands)
        try recording.add(
            cases: "accountQuery", except: [121, 122],
            FormatValues.consentQueries + [.partition(.timeline)])
        try recording.add(
            cases: "accountReply", except: [100, 101],
            [MembershipReply.partition(.again), .resynchronised(next: 62)]
                + FormatValues.keyPackageReplies)
        try recording.add(
            cases: "messageCommand", except: [128, 129],
            FormatValues.presentCommands + FormatValues.expiryMessageCommands)
        try recording.add(
            cases: "entryDetail", except: [150, 180],
            FormatValues.presentDetails + FormatValues.expiryDetails())
        try recording.add(
            cases: "event", except: [98],
            [
                MembershipEvent.tokensVoided,
                .audienceChanged(of: FormatValues.anna, [FormatValues.ben]),
            ])
        try recording.add(
            cases: "accountAnswer", except: [106, 121, 122, 140],
            accountAnswers + FormatValues.consentAnswers
        )
        try recording.add(cases: "appQuery", [AppQuery.accounts(before: UserID(63), limit: 64)])
        try recording.add(cases: "appAnswer", [AppAnswer.accounts([Self.listedAccount])])
        try recording.add(
            cases: "action", except: [150, 180],
            [MembershipChange.Action.repair(Self.image)] + FormatValues.expiryActions)
        try recording.add(
            cases: "query", except: [128, 129, 130, 140, 150],
            surveys.map(MessageQuery.survey) + FormatValues.presentQueries
                + FormatValues.expiryQueries)
        try recording.add(
            cases: "answer", except: [128, 140, 141, 150],
            answers + FormatValues.presentAnswers + [FormatValues.welcomes])
        try recording.add(cases: "accountChange", FormatValues.pushChanges)
        try recording.add(
            cases: "refusal", except: [150],
            [
                MessageRefusal.tooManyReplies, .wrongEpoch(commitsCount: 70),
                .attachmentUnseen(FormatValues.attachment),
            ])
        try recording.compare(with: "cases.txt", of: .third)
    }

    @Test("rules and the state that follows them are read and written the same")
    func rows() throws {
        var recording = FormatRecording()
        var rules = MachineRules(
            version: MachineRules.newestVersion(in: .third), revision: 3, shardsCount: 4)
        rules.timelines.begin(Self.timeline)
        rules.timelines.markRestored(at: LogIndex(50))
        #expect(try MachineRules(decoding: rules.encoded()) == rules)
        recording.add("rules", rules.encoded())
        var machine = MembershipMachine(group: ReplicaGroupID(1))
        machine.follow(rules)
        var effects: [MembershipEffect] = []
        _ = machine.apply(
            MembershipCommand.timeline(.agree(ReplicaGroupID(100), Self.timeline)).encoded(),
            at: AppliedPosition(index: LogIndex(51), time: FormatValues.laterTime), into: &effects)
        try recording.add(snapshot: "recovered", of: machine, in: machine.group)
        try recording.compare(with: "timeline-rows.txt", of: .third)
    }

    @Test("the rules of a successor that has ended are read and written the same")
    func succession() throws {
        func share(_ group: UInt32, _ partitions: PartitionRange) -> GroupShare {
            GroupShare(ReplicaGroupID(group), partitions: partitions)
        }
        let own = share(2_001, 128..<256)
        let parent = Ancestor(
            share(100, 0..<256), lastIndex: LogIndex(52),
            lastFlush: HistoryFlush(lineage: 53, number: 54, stamp: 55))
        var rules = MachineRules(
            version: MachineRules.newestVersion(in: .third), revision: 3, shardsCount: 4)
        rules.descent = Descent(of: own, from: [parent])
        rules.end = GroupEnd(
            of: own, successors: [share(2_002, 128..<192), share(2_003, 192..<256)],
            voters: [GroupEnd.Voter(node: NodeID(56), replica: ReplicaID(57))],
            index: LogIndex(58), term: Term(59))
        #expect(try MachineRules(decoding: rules.encoded()) == rules)
        var recording = FormatRecording()
        recording.add("rules", rules.encoded())
        try recording.compare(with: "succession-rows.txt", of: .third)
    }

    @Test("expiry, threads and commits are read and written the same")
    func expiryRows() throws {
        var rules = MachineRules(version: MachineRules.newestVersion(in: .third))
        rules.limits.retentionSeconds = 1
        var replica = RecordedReplica(rules: rules)
        replica.recording.add("rules", rules.encoded())
        let creation = FormatValues.with(FormatValues.newGroup) { $0.isSealed = true }
        #expect(try CreateGroup(decoding: creation.encoded()) == creation)
        replica.recording.add("creation", creation.encoded())
        try replica.recording.add(cases: "expiryCommand", FormatValues.expiryCommands)
        try replica.recording.add(cases: "threadFilter", FormatValues.threadFilters)
        for commands in FormatValues.expiryHistory {
            for command in commands { try replica.apply(command) }
            try replica.recordSnapshot("open")
            try replica.flush()
        }
        try replica.recording.compare(with: "expiry-rows.txt", of: .third)
    }

    @Test("requests, choices, the tree of amendments and holds are read and written the same")
    func privacyRows() throws {
        let rules = MachineRules(version: MachineRules.newestVersion(in: .third))
        var replica = RecordedReplica(rules: rules)
        for command in FormatValues.messageHistory + FormatValues.presentHistory {
            try replica.apply(command)
        }
        try replica.recordSnapshot("whole")
        try replica.flush()
        for command in FormatValues.messageHistoryAfterFlush { try replica.apply(command) }
        try replica.recordSnapshot("open")
        try replica.flush()
        var machine = MembershipMachine(group: ReplicaGroupID(1))
        var effects: [MembershipEffect] = []
        for (index, command) in zip(
            1..., FormatValues.consentHistory + FormatValues.keyPackageCommands)
        {
            let position = AppliedPosition(
                index: LogIndex(UInt64(index)), time: FormatValues.time, rules: rules)
            let reply = machine.apply(command.encoded(), at: position, into: &effects)
            if case .refused(let refusal) = try MembershipReply(decoding: reply) {
                Issue.record("\(command): \(refusal)")
            }
        }
        try replica.recording.add(snapshot: "consent", of: machine, in: machine.group)
        try replica.recording.compare(with: "privacy-rows.txt", of: .third)
    }
}
