import Base
import ChatTypes
import MembershipWire
import MessageWire

/// The cases of format 3 that concern consent, blocks and the present state of messages.
extension FormatValues {
    private static let viewer = Viewer(anna, needsSharedChat: true)
    private static let answered = AnsweredChat(chat: chat, user: ben, membersVersion: 61)
    private static let cleared = [ClearedChat(chat: chat, through: seq)]
    private static let choices = PrivacyChange(
        reach: .friends, presence: .nobody, isInDirectory: false)

    static let consentCommands: [MembershipCommand] =
        [
            .createDirect(actor: anna, other: ben), .createGroup(newGroup),
            .setMember(actor: anna, chat: chat, user: ben, role: .admin, mayAdd: true),
            .findDirect(actor: anna, other: ben), .accept(chat, by: ben), .decline(chat, by: ben),
            .declineAll(of: anna, by: ben), .choose(choices, by: ben),
        ].map(MembershipCommand.privacy) + [
            .answered([answered]), .awaitChanges(by: anna, after: chat, through: otherChat),
            .group(GroupCommand(.unban(ben), in: chat, by: anna)),
        ]

    static let pushChanges: [AccountCommand.Change] = [
        .dropPush(device, push),
        .registerPush(device, push, by: LogInID(device: DeviceID(64), generation: 65)),
    ]

    static let consentQueries: [MembershipQuery] =
        [
            .choices(of: anna), .profiles(.account(name: "ben"), for: viewer),
            .profiles(.user(ben), for: viewer), .profiles(.profiles([ben]), for: viewer),
            .profiles(.people([ben]), for: viewer), .directory("be", position: 62, for: viewer),
            .withheld([SignOfLife(.signal, of: anna, in: chat, to: [ben])]),
            .absencesHidden(among: [UserBlock(by: anna, user: ben)]), .blockers(of: anna, in: chat),
            .bans(of: chat, for: anna),
        ].map(MembershipQuery.privacy) + [.filteringRecipients(among: [anna], at: time)]

    static let consentAnswers: [MembershipAnswer] = [
        .choices(with(PrivacyChoices()) { $0.apply(choices) }), .directory([profile], next: 63),
        .withheld([[ben], []], privateReaders: [cleo]), .users([ben]),
        .bans(with(UserTimes()) { $0[ben] = time }),
        .filteringRecipients([
            FilteringRecipient(
                PushRecipient(user: anna, devices: [], muted: [], mentionsOnly: [], uncounted: []),
                blocked: [ben], cleared: cleared)
        ]),
        .settings(with(ChatSettings()) { $0.request = ChatRequest(from: ben, isDeclined: true) }),
        .refused(.tooManyRequests(to: ben, .chats)),
    ]

    /// Leaves a request, a declined sender, choices and the author of an invite in a snapshot.
    static let consentHistory: [MembershipCommand] =
        ["anna", "ben", "cleo"].map {
            .register(name: $0, displayName: "", email: "", hash: "$y$1")
        }
        + [
            .privacy(.createGroup(newGroup)), .privacy(.createDirect(actor: cleo, other: ben)),
            .privacy(.decline(ChatID(2), by: ben)), .privacy(.choose(choices, by: anna)),
            .group(GroupCommand(.createInvite(invite, key: ""), in: ChatID(1), by: anna)),
            .openDevice(user: ben, device: nil, label: ""),
        ]

    private static let hold = AttachmentHold(claim, ticket: HoldTicket(64))
    private static let uploadPlace = UploadPlace(time: laterTime, attachment: attachment)
    private static let authoredPlace = AuthoredPlace(chat: chat, seq: seq)
    private static let shown = ShownChats(
        CountedChats(user: anna, except: [otherChat]), cleared: cleared)

    static let presentCommands: [MessageCommand] = [
        .post(
            with(post) {
                $0.extras = with(extras) {
                    ($0.editedFields, $0.reactor) = ([.mentions], ben)
                    ($0.key, $0.blockers) = ("key", [cleo])
                }
            }),
        .attachment(.hold(hold)), .attachment(.withdraw(hold)),
        .attachment(.delete(attachment, by: anna)),
        .importEntries(
            with(EntryImport(chat: chat, isDryRun: true, entries: [])) {
                $0.formerMembers = [ben]
            }),
    ]

    static let presentDetails: [EntryDetail] = [.replaces([.mentions, .attachments]), .by(ben)]

    static let presentQueries: [MessageQuery] = [
        .shownList(shown, since: index, before: ListPlace(time: time, chat: chat), limit: 65),
        .shownRow(chat: chat, user: anna, cleared: seq), .shownTotals([shown]),
        .filtered(
            chat: chat, user: anna, anchor: .before(seq), limit: 66,
            PageFilter(isOnlyMessages: true)),
        .notices([
            WantedNotice(chat: chat, user: anna, after: seq, isMentionsOnly: true, blocked: [ben])
        ]),
        .authored(AuthoredEntries(of: anna, after: authoredPlace)),
        .attachment(.isShown(attachment, in: [.messages(of: chat)], to: anna)),
        .attachment(.uploads(of: anna, before: uploadPlace)),
    ]

    static let presentAnswers: [MessageAnswer] = [
        .listIn(
            TimelineID(67), index: index,
            [
                with(head) {
                    $0.details = with(details) { ($0.lastMessage, $0.hasAnswered) = (entry, true) }
                }
            ], isDone: true, totals: UnreadTotals()),
        .notices([NoticeMessage(entry, chatTitle: "Team"), nil]),
        .authored(
            AuthoredPage(entries: [FoundEntry(chat: chat, entry: entry)], next: authoredPlace)),
        .attachment(.notShown(elsewhere: [.groupPicture(chat)])),
        .attachment(
            .uploads(
                UploadList(
                    rows: [UploadList.Row(attachment, upload, storedBytes: 3, time: time)],
                    usedBytes: 68, next: uploadPlace))),
    ]

    /// Leaves a hold, and a replaced text, behind `messageHistory`.
    static let presentHistory: [MessageCommand] = [
        .attachment(.hold(hold)),
        .post(
            with(
                Post(chat: chat, sender: anna, clientID: clientID(9), body: MessageBody(text: "1"))
            ) {
                $0.extras = with(MessageExtras(amendment: Amendment(.edit, of: SequenceNumber(2))))
                {
                    $0.editedFields = [.attachments]
                }
            }),
    ]
}
