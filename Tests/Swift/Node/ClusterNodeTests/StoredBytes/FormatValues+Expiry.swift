import Base
import ChatTypes
import MessageWire

/// The cases of format 3 that concern expiry, threads and sealed chats.
extension FormatValues {
    private static let order = ExpiryOrder(through: laterTime, graceSeconds: 71)
    private static let welcomed = CommitWelcome.Recipient(user: ben, device: device)
    private static let commit = Ciphertext(
        "commit", epoch: 0, welcomes: [CommitWelcome("welcome", to: [welcomed])])

    static let expiryCommands: [ExpiryCommand] = [
        .tick, .purge(order), .acceptTime, .date([EntryPlace(time: time, chat: chat, seq: seq)]),
        .releaseFiles(ExpiredFiles([claim], by: order)), .forgetFiles([claim]),
    ]

    static let expiryMessageCommands: [MessageCommand] = [
        .expiry(.tick), sealedPost(1, commit), sealedPost(2, thread: seq),
        sealedPost(3, unseen: attachment),
    ]

    static let expiryActions: [MembershipChange.Action] = [
        .create(kind: .group, history: .all, title: "Rooks", members: members, isSealed: true),
        .settings(GroupSettings(expireSeconds: 72)),
    ]

    static let threadFilters: [ThreadFilter] = [.everything, .withoutReplies, .replies(to: seq)]

    static let expiryQueries: [MessageQuery] = [
        .welcomes(chat: chat, for: welcomed),
        .attachment(.isUnexpired(attachment, in: [.messages(of: chat)])),
    ]

    static let welcomes = MessageAnswer.welcomes([ReceivedWelcome(seq: seq, epoch: 73, bytes: "w")])

    /// Only chats make a streak, so its sample begins as bytes.
    static func expiryDetails() throws -> [EntryDetail] {
        [
            .thread(seq), .ciphertext(commit), .streak(try ReplyStreak(decoding: Bytes([8, 7]))),
            .lifetime(Lifetime(start: time, end: laterTime)), .expired,
            .replies(Replies(count: 74, last: laterSeq, users: [ben])),
        ]
    }

    /// A flush follows each part. Entry 3 is an MLS commit, and entry 4 begins a thread.
    static let expiryHistory: [[MessageCommand]] = [
        zip(1..., expiryActions).map {
            .change(MembershipChange(chat: chat, version: $0, actor: anna, action: $1))
        },
        [sealedPost(1, commit), sealedPost(2), sealedPost(3, thread: SequenceNumber(4))],
        [
            sealedPost(4, thread: SequenceNumber(4)),
            .expiry(.purge(ExpiryOrder(through: laterTime, graceSeconds: nil))),
        ],
    ]

    private static func sealedPost(
        _ number: UInt64, _ ciphertext: Ciphertext = Ciphertext("x"), thread: SequenceNumber? = nil,
        unseen: AttachmentID? = nil
    ) -> MessageCommand {
        let body =
            ciphertext.epoch == nil
            ? MessageBody(text: "", mentions: [ben], attachments: [attachment.text])
            : MessageBody(text: "")
        var post = Post(chat: chat, sender: anna, clientID: clientID(number), body: body)
        post.extras = with(MessageExtras()) { ($0.ciphertext, $0.thread) = (ciphertext, thread) }
        post.extras?.unseenAttachment = unseen
        return .post(post)
    }
}
