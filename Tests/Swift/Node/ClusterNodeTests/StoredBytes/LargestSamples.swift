import Base
import ChatTypes
import ChatWire
import ClientOperations
import Coordination
import Gateway
import HistoryStorage
import LogStorage
import MembershipWire
import MessageWire
import Peering
import Placement
import Raft
import Replication
import ZooKeeperWire

/// Every kind of command, query, answer and message between nodes at its largest legal value.
///
/// `LargestSampleTests` fails if a kind has no sample here, and if a sample does not fit.
enum LargestSamples {
    static func text(_ bytes: Int) -> String { String(repeating: "x", count: bytes) }
    static func bytes(_ count: Int) -> Bytes { Bytes([UInt8](repeating: 120, count: count)) }

    private static let chat = ChatID(.max)
    private static let user = UserID(.max)
    private static let seq = SequenceNumber(.max)
    /// The most that `chats.membersMaximum` can be set to.
    static let members = (1...10_000).map { ChatMember(user: UserID($0), role: .member) }
    private static let title = text(1_024)
    private static let settings = GroupSettings(
        avatar: text(64), about: text(1_024), posting: .admins, slowSeconds: .max)
    private static let invite = Invite(
        secret: InviteSecret(high: .max, low: .max),
        terms: InviteTerms(uses: .max, expires: WallTime(milliseconds: .max)))
    private static let silences = members.reduce(into: UserTimes()) {
        $0[$1.user] = WallTime(milliseconds: .max)
    }

    // MARK: Accounts and chats

    private static let image = FormatValues.with(
        ChatImage(kind: .group, history: .all, title: title, members: members)
    ) { ($0.settings, $0.silences) = (settings, silences) }
    private static let digests = [ChatDigest](
        repeating: ChatDigest(missing: chat), count: ChatSurvey.chatsMaximum)

    /// Only groups make facts and consequences, so these samples begin as bytes.
    private static func decoded<Value: ByteCodable>(_ write: (inout ByteWriter) -> Void) -> Value {
        var writer = ByteWriter()
        write(&writer)
        do throws(DecodeFailure) {
            return try Value(decoding: writer.take())
        } catch {
            unreachable("a sample of \(Value.self) does not decode: \(error)")
        }
    }

    private static let facts: UserFacts = decoded { writer in
        let refusal: MembershipRefusal? = .tooManyRequests(to: user, .chats)
        writer.write(user, UInt64.max, UInt8.max, true, refusal, WallTime?(FormatValues.time))
    }
    private static let context: CallContext = decoded { writer in
        writer.write(members.map { _ in facts }, Referral?.none, UInt8?.none)
    }
    /// Cross-partition commands from two partitions to all others.
    private static let consequences = [Consequence](
        repeating: .crossPartitionCommands(
            from: PartitionID(1), to: PartitionID(2), first: .max, last: .max),
        count: 2 * Int(Limits.partitionsCount))

    private static let keyPackage = GivenKeyPackage(
        user: user, device: DeviceID(.max), bytes: bytes(KeyPackageBounds.bytesMaximum),
        isLastResort: true)
    private static let storedKeyPackages = KeyPackageCommand.store(
        of: user, by: LogInID(device: DeviceID(.max), generation: .max),
        oneTime: [Bytes](repeating: keyPackage.bytes, count: KeyPackageBounds.oneTimeMaximum),
        lastResort: keyPackage.bytes)

    private static let logIn = LogInID(device: DeviceID(.max), generation: .max)
    private static let logIns = [LogInID](
        repeating: logIn,
        count: MembershipBounds.devicesMaximum * (MembershipBounds.logInsMaximum + 1))
    private static let opened = MembershipReply.opened(OpenedLogIn(of: user, logIn))
    private static let notice = AccountNotice(
        .logIn, of: (user, text(64)), version: .max,
        to: FormatValues.with(RecoveryAddress(text(254), .confirmed)) { $0.next = text(254) })

    static let accounts: [MembershipCommand] = [
        .access(
            .change(
                user, .link(external: bytes(8 << 10), issuer: text(64), sameAs: bytes(8 << 10)),
                by: .logIn(logIn, PasswordProof(PasswordMark("x")), isStrict: true))),
        .partition(
            .informed(
                .createGroup(
                    CreateGroup(
                        actor: user, title: title, members: members.map(\.user), key: bytes(64))),
                context)),
        .timeline(.repair(digests)),
        .privacy(
            .createGroup(
                CreateGroup(
                    actor: user, title: title, members: members.map(\.user), key: bytes(64)))),
        .answered(
            [AnsweredChat](
                repeating: AnsweredChat(chat: chat, user: user, membersVersion: .max),
                count: AnsweredChat.countMaximum)),
        .awaitChanges(by: user, after: chat, through: chat), .keyPackages(storedKeyPackages),
        .app(
            .audit(
                AuditBatch(
                    node: NodeID(.max), incarnation: Incarnation(.max), serial: .max,
                    entries: Array(audited.prefix(AuditBatch.entriesMaximum))))),
        .register(
            name: text(64), displayName: text(256), email: text(254), hash: bytes(512)),
        .openDevice(user: user, device: DeviceID(.max), label: text(256)),
        .createDirect(actor: user, other: user),
        .createGroup(
            CreateGroup(
                actor: user, title: title, members: members.map(\.user), key: bytes(64))),
        .setMember(actor: user, chat: chat, user: user, role: .owner),
        .removeMember(actor: user, chat: chat, user: user),
        .group(
            GroupCommand(.edit(GroupEdit(title: title, settings: settings)), in: chat, by: user)),
        .delivered(chat: chat, version: .max, seq: seq),
        .account(
            AccountCommand(
                user, .setData(key: text(64), value: bytes(16 << 10), version: .max))),
        .seen(seen),
    ]

    private static let audited = [AuditEntry](
        repeating: AuditEntry(
            .key, action: text(512), result: text(512), at: WallTime(milliseconds: .max)),
        count: 1_000)
    private static let seen = [LastSeen](
        repeating: LastSeen(user, at: WallTime(milliseconds: .max)), count: LastSeen.usersMaximum)
    private static let recipients = [UserID](repeating: user, count: Signal.recipientsMaximum)

    private static let profile: Profile = {
        var profile = Profile(user: user, name: text(64))
        profile.displayName = text(256)
        (profile.app.external, profile.app.avatar) = (bytes(128), bytes(1_024))
        profile.status = UserStatus(
            emoji: text(64), text: text(256), until: WallTime(milliseconds: .max))
        return profile
    }()
    private static let updates = UserUpdateList(
        through: LogIndex(.max),
        [UserUpdate](repeating: .data(key: text(64), version: .max), count: 256))

    /// A user's own chats, and the requests to her.
    private static let chats = [ChatID](
        repeating: chat, count: MembershipBounds.chatSettingsMaximum)
    private static let cleared = chats.map { ClearedChat(chat: $0, through: seq) }
    private static let blocked = [UserID](repeating: user, count: 1_000)
    private static let requested = FormatValues.with(
        FilteringRecipient(
            PushRecipient(
                user: user, devices: devices, muted: chats, mentionsOnly: chats, uncounted: chats),
            blocked: blocked, cleared: cleared)
    ) {
        $0.requests.ringing = Array(chats.prefix(RequestBound.chats.maximum))
        $0.requests.addingFriends = Array(blocked.prefix(200))
    }
    private static let blocks = [UserBlock](
        repeating: UserBlock(by: user, user: user), count: 25_600)
    private static let devices = [PushDevice](
        repeating: PushDevice(
            device: DeviceID(.max),
            target: PushTarget(
                provider: "apns", token: text(4_096),
                options: PushOptions(environment: .sandbox, bundleID: text(155)))),
        count: 32)

    private static let account = Account(
        user: user, name: text(64), displayName: text(256), email: text(254), hash: bytes(512),
        devices: (1...32).map { DeviceID($0) })

    static let accountQueries: [MembershipQuery] = [
        .partition(.group(among: chats, of: members.map(\.user))),
        .app(.user(external: bytes(8 << 10))), .logIns(of: user), .ownAccount(user),
        // Names of log-ins are looked up as clients send them.
        .account(name: text(Limits.clientMessageBytesMaximum)), .user(user), .chats(user: user),
        .chat(chat), .image(of: chat), .outbox(after: chat, limit: .max), .counts,
        .invites(InviteQuery(chat: chat, user: user, secret: invite.secret, time: entry.time)),
        .chatList(user: user, since: LogIndex(.max)), .revocations(after: LogIndex(.max)),
        .chatList(user: user, since: LogIndex(.max), seen: lastSeen),
        .chatList(
            user: user, since: LogIndex(.max), seen: lastSeen,
            known: KnownSettings(at: lastSeen, requestsCount: .max)),
        .awaitRevocations(RevocationScope(user)),
        .devices(of: user), .friends(of: user), .blocked(by: user),
        .profiles([UserID](repeating: user, count: 100)), .data(of: user, key: text(64)),
        .updates(of: user, since: LogIndex(.max)), .settings(of: user, chat),
        .visible(seen.map(\.user), to: user), .privateReaders(among: members.map(\.user)),
        .people(recipients), .blocks(among: blocks),
        .pushRecipients(among: recipients, at: entry.time),
        .filteringRecipients(among: recipients, at: entry.time),
        .privacy(.absencesHidden(among: blocks)),
        .privacy(.hitContext(senders: recipients, for: user)),
        .privacy(.directoryMatches(title, among: recipients, for: Viewer(user))),
        .privacy(
            .withheld(blocks.map { SignOfLife(.absence, of: $0.by, in: chat, to: [user]) })),
    ]

    static let accountAnswers: [MembershipAnswer] = [
        .partition(.facts(members.map { _ in facts })), .timeline(nil),
        .chatList(
            FormatValues.with(UserChatList(position: 1, count: 1, partitions: [], updates: updates))
            {
                $0.timeline = TimelineID(.max)
            }),
        .chatList(
            FormatValues.with(UserChatList(position: 1, count: 1, partitions: [], updates: updates))
            {
                $0.keyPackages = Array(repeating: FormatValues.keyPackageCount, count: 32)
            }),
        .chatList(
            FormatValues.with(UserChatList(position: 1, count: 1, partitions: [], updates: updates))
            {
                $0.accountVersion = .max
            }),
        .logIns(
            logIns.map { id in
                let client = ClientDescription(name: text(64), version: text(64))
                return FormatValues.with(ListedLogIn(id, client: client)) { $0.ip = text(64) }
            }),
        .choices(PrivacyChoices()),
        .directory([Profile](repeating: profile, count: 20), next: .max),
        .withheld(blocks.map { [$0.user] }, privateReaders: members.map(\.user)),
        .users(members.map(\.user)), .bans(silences),
        .filteringRecipients(
            [FilteringRecipient](
                repeating: FilteringRecipient(
                    PushRecipient(
                        user: user, devices: devices, muted: chats, mentionsOnly: chats,
                        uncounted: chats), blocked: blocked, cleared: cleared),
                count: PushRecipient.usersMaximum)),
        .filteringRecipients(
            [FilteringRecipient](repeating: requested, count: PushRecipient.usersMaximum)),
        .filteringRecipients(
            [FilteringRecipient](
                repeating: FormatValues.with(requested) { $0.partitions.removeFirst() },
                count: PushRecipient.usersMaximum)),
        .lastRevocations(through: LogIndex(.max), TokenEpoch(.max), []),
        .app(.audit(audited)), .revokedAt(LogIndex(.max)),
        .account(account), .ownAccount(account, PrivacyChoices()),
        .chats(
            position: .max,
            [ListedChat](
                repeating: ListedChat(chat: chat, kind: .group, title: title, peer: user),
                count: 8_192)),
        .chat(kind: .group, title: title, version: .max, pending: true, members), .image(image),
        .invites([Invite](repeating: invite, count: 100)),
        .preview(GroupPreview(title: title, avatar: text(64), membersCount: .max)),
        // A page is only read on the node itself.
        .outbox([change(.create(kind: .group, history: .all, title: title, members: members))]),
        .counts(users: .max, chats: .max, outbox: .max),
        .refused(.invalidField("idempotency_key")),
        .chatList(
            UserChatList(
                position: .max, count: .max,
                partitions: (0..<Limits.partitionsCount).map { PartitionID($0) },
                settings: [ChatID](repeating: chat, count: MembershipBounds.chatSettingsMaximum),
                values: [ChatSettings](
                    repeating: ChatSettings(), count: MembershipBounds.chatSettingsMaximum),
                updates: updates)),
        .revocations(
            through: LogIndex(.max), isDone: false,
            [Revocation](
                repeating: FormatValues.with(
                    Revocation(
                        user: user, index: LogIndex(.max), newestDevice: DeviceID(.max),
                        valid: Array(logIns.prefix(32)), isDisabled: true,
                        lastIssued: WallTime(milliseconds: .max))
                ) { $0.living = logIns }, count: 512)),
        .devices(
            [DeviceDescription](
                repeating: DeviceDescription(
                    device: DeviceID(.max),
                    client: ClientDescription(name: text(64), version: text(64)),
                    lastSeen: WallTime(milliseconds: .max), hasPush: true), count: 32)),
        .friends(
            [UserID](repeating: user, count: 1_000),
            [FriendRelation](repeating: .incoming, count: 1_000),
            [Profile](repeating: profile, count: 1_000)),
        .blocked([UserID](repeating: user, count: 1_000)),
        .profiles([Profile](repeating: profile, count: 1_000)),
        .hitContext(senders: [Profile](repeating: profile, count: 1_000), cleared: cleared),
        .data([OwnValue(key: text(64), version: .max, value: bytes(16 << 10))]),
        .updates(updates), .settings(ChatSettings()), .visible(seen),
        .privateReaders(members.map(\.user)), .blocks(blocks),
        .pushRecipients(
            [PushRecipient](
                repeating: PushRecipient(
                    user: user, devices: devices, muted: chats, mentionsOnly: chats,
                    uncounted: chats), count: PushRecipient.unfilteredUsersMaximum)),
    ]

    static let accountReplies: [MembershipReply] = [
        .partition(.after(consequences, .partition(.search(chats)))), .resynchronised(next: .max),
        .app(.loggedIn(user, DeviceID(.max), generation: .max, revokedAt: LogIndex(.max))),
        .registered(user), .deviceOpened(DeviceID(.max)), opened, .noticed(notice, opened),
        .pending(chat: chat, version: .max, isNew: true), .invited(invite.secret),
        .settled(chat: chat, version: .max, seq: seq, isNew: true), .recorded,
        .loggedIn(DeviceID(.max), generation: .max, revokedAt: LogIndex(.max)),
        .refreshed(serial: .max), .revoked(at: LogIndex(.max)), .stored(version: .max),
        .unfinished, .keyPackagesLeft(FormatValues.keyPackageCount),
        .keyPackages(Array(repeating: keyPackage, count: 32 * KeyPackageBounds.usersMaximum)),
        .refused(.invalidField("idempotency_key")),
    ]

    private static func change(_ action: MembershipChange.Action) -> MembershipChange {
        MembershipChange(chat: chat, version: .max, actor: user, action: action)
    }

    // MARK: Messages

    static let body = MessageBody(
        text: Bytes(String(repeating: "\u{1F600}", count: Limits.textScalarsMaximum)), replyTo: seq,
        mentions: [UserID](repeating: user, count: MessageDraft.mentionsMaximum),
        attachments: [String](
            repeating: text(MessageDraft.attachmentBytesMaximum),
            count: MessageDraft.attachmentsMaximum))
    static let entry = ChatEntry(
        seq: seq, ord: .max, time: WallTime(milliseconds: .max), from: user, kind: .message,
        clientID: ClientMessageID(high: 0x7000, low: 1 << 63), body: body, digest: .max)
    private static let head = ChatHead(
        chat: chat, kind: .group, title: title, head: seq, ord: .max, read: seq, unread: .max,
        last: entry, membersVersion: .max)
    private static let place = ListPlace(time: WallTime(milliseconds: .max), chat: chat)

    private static let spans = [ChatSpan](
        repeating: ChatSpan(chat: chat, after: seq, through: seq), count: 2_048)
    private static let found = FoundEntry(chat: chat, entry: entry)

    private static func post(after previous: ClientMessageID?, extras: MessageExtras? = nil)
        -> MessageCommand
    {
        var post = Post(
            chat: chat, sender: user, clientID: ClientMessageID(high: 0x7000, low: 1 << 63),
            body: body, seen: seq)
        post.follows = previous
        post.extras = extras
        return .post(post)
    }

    private static let extras = MessageExtras(
        amendment: Amendment(.react(emoji: bytes(64), isOn: true), of: seq), type: bytes(64),
        data: bytes(MessageExtras.dataBytesMaximum))
    private static let imported = ImportedEntry(
        source: bytes(128), time: WallTime(milliseconds: .max), from: user, body: body,
        extras: extras)

    private static let file = AttachmentID(.max)
    private static let part = bytes(AttachmentPart.bytesMaximum)
    private static let parts = [AttachmentPart](
        repeating: AttachmentPart(
            group: ReplicaGroupID(100), flush: 1, attachment: file, offset: 0, bytesCount: 1,
            hash: 0
        ),
        count: BucketCommand.partsMaximum)
    private static let claims = [AttachmentClaim](
        repeating: AttachmentClaim(file, for: .messages(of: chat)), count: 768)

    private static let sealed = bytes(Ciphertext.bytesMaximum)
    private static let welcomed = CommitWelcome.Recipient(user: user, device: DeviceID(.max))
    private static let commit = Ciphertext(
        sealed, epoch: .max,
        welcomes: [CommitWelcome](
            repeating: CommitWelcome(
                bytes(CommitWelcome.totalBytesMaximum / CommitWelcome.recipientsMaximum + 1),
                to: [welcomed]), count: CommitWelcome.recipientsMaximum))
    private static let expiredFiles = ExpiredFiles(
        [AttachmentClaim](repeating: claims[0], count: 2_048),
        by: ExpiryOrder(through: entry.time, graceSeconds: .max))

    static let messages: [MessageCommand] = [
        .expiry(.date([EntryPlace](repeating: found.place, count: 2_048))),
        .expiry(.purgeExpired(expiredFiles.order)),
        .expiry(.releaseFiles(expiredFiles)), .expiry(.forgetFiles(expiredFiles.claims)),
        // A ciphertext stands in place of the text.
        .post(
            FormatValues.with(FormatValues.post) {
                $0.extras = FormatValues.with(MessageExtras()) { $0.ciphertext = commit }
            }),
        .change(MembershipChange(chat: chat, version: .max, actor: user, action: .repair(image))),
        .attachment(.append(file, by: user, offset: .max, part, chunkEnd: .max)),
        .attachment(.bucket(.step(.markForDeletion(parts), epoch: .max))),
        .attachment(.release(claims, madeBefore: WallTime(milliseconds: .max))), .erase(user),
        .purge,
        post(after: entry.clientID, extras: extras),
        .post(FormatValues.with(FormatValues.post) { ($0.body, $0.hasDerivedID) = (body, true) }),
        post(
            after: entry.clientID,
            extras: FormatValues.with(extras) {
                ($0.key, $0.reactor, $0.blockers) = (text(64), user, members.map(\.user))
            }),
        .importEntries(EntryImport(chat: chat, isDryRun: true, entries: [imported])),
        .importEntries(
            FormatValues.with(EntryImport(chat: chat, isDryRun: true, entries: [imported])) {
                $0.formerMembers = [UserID](repeating: user, count: 100)
            }),
        post(after: nil), post(after: entry.clientID),
        .change(change(.create(kind: .group, history: .all, title: title, members: members))),
        .mark(
            [Mark](
                repeating: Mark(chat: chat, user: user, delivered: seq, read: seq), count: 4_096)),
        .mark(
            [Mark](
                repeating: Mark(
                    chat: chat, user: user, delivered: seq, read: seq, in: .replies(to: seq)),
                count: 4_096)),
        post(
            after: entry.clientID,
            extras: FormatValues.with(extras) { $0.limitsSeenToColumn = true }),
        .follow(Following(chat: chat, user: user, thread: seq, isOn: true)),
        .moveHook(reader: bytes(80), past: spans),
        .moveHook(
            reader: bytes(80), past: spans,
            postponed: [
                Postponement(
                    chat: chat, through: seq,
                    users: [UserID](repeating: user, count: Limits.commandBytesMaximum / 2 / 8))
            ]),
    ]

    private static let shown = ShownChats(
        CountedChats(user: user, except: chats), cleared: cleared, blocked: blocked)
    private static let threadState = ThreadState(read: seq, isFollowing: true)
    private static let lastSeen = TimelinePosition(LogIndex(.max), of: TimelineID(7))
    private static var clearedSearch: Search {
        var search = Search(
            user: user, words: bytes(Search.bytesMaximum), chat: chat, before: found.place,
            limit: .max)
        search.cleared = cleared
        return search
    }

    static let messageQueries: [MessageQuery] = [
        .shownList(shown, since: LogIndex(.max), before: place, limit: .max),
        .shownList(shown, since: LogIndex(.max), before: place, limit: .max, seen: lastSeen),
        .keptList(
            user: user, digest: .max, since: LogIndex(.max), before: place, limit: .max,
            seen: lastSeen),
        .search(clearedSearch),
        .shownRow(chat: chat, user: user, cleared: seq),
        .shownRow(chat: chat, user: user, cleared: seq, blocked: blocked),
        .threads(ThreadQuery(shown, chat: chat, before: found.place, limit: .max)),
        .threadPositions(chat: chat, user: user, thread: seq),
        .shownTotals([ShownChats](repeating: shown, count: PushRecipient.usersMaximum)),
        .filtered(
            chat: chat, user: user, anchor: .at(seq), limit: .max,
            PageFilter(threads: .replies(to: seq))),
        .welcomes(chat: chat, for: welcomed), .groupInfos(chat: chat, user: user),
        .removals(WantedRemovals(chat: chat, moderator: user, author: user, before: seq)),
        .byKey(.shownRow(chat: chat, user: user, cleared: seq, blocked: blocked)),
        .notices(
            [WantedNotice](
                repeating: WantedNotice(
                    chat: chat, user: user, after: seq, isMentionsOnly: true, blocked: blocked),
                count: PushRecipient.usersMaximum)),
        .authored(AuthoredEntries(of: user, after: AuthoredPlace(chat: chat, seq: seq))),
        .reported(WantedReport(chat: chat, user: user, seq: seq, isRequest: true)),
        .dryRun(
            FormatValues.with(FormatValues.post) { ($0.body, $0.extras) = (body, extras) }),
        .survey(.missing(among: digests.map(\.chat))),
        .page(chat: chat, user: user, anchor: .at(seq), limit: .max),
        .heads(user: user, chats: [ChatID](repeating: chat, count: 32), since: LogIndex(.max)),
        .members(chat: chat, user: user), .describe(chat: chat), .counts,
        .positions(chat: chat, user: user),
        .list(user: user, since: LogIndex(.max), before: place, limit: .max, uncounted: chats),
        .updates(user: user, since: LogIndex(.max), after: chat),
        .recipients(chat: chat, user: user, among: recipients), .row(chat: chat, user: user),
        .start(chat: chat, user: user),
        .search(
            Search(
                user: user, words: bytes(Search.bytesMaximum), chat: chat, before: found.place,
                limit: .max)),
        .totals(
            [CountedChats](
                repeating: CountedChats(user: user, except: chats),
                count: PushRecipient.usersMaximum)),
        .backlog(reader: bytes(80), after: chat, except: chats), .entries(spans), .unread(spans),
        .unread(spans, reader: bytes(80)), .attachment(.unused(claims)),
    ]

    private static let thread = FoundThread(
        at: found.place, first: entry,
        replies: Replies(count: UInt64(Replies.countMaximum), last: seq, users: [user]),
        state: threadState)

    static let messageAnswers: [MessageAnswer] = [
        .removals(
            FoundRemovals(
                Array(
                    repeating: Amendment(.react(emoji: Bytes(text(64)), isOn: false), of: seq),
                    count: FoundRemovals.amendmentsMaximum), reached: seq)),
        .dryRun(messageReplies[0]),
        .threads(FoundThreads([thread, thread, thread], reached: found.place)),
        .welcomes(
            Array(repeating: ReceivedWelcome(seq: seq, epoch: .max, bytes: sealed), count: 6)),
        .welcomes(
            Array(
                repeating: ReceivedWelcome(
                    seq: seq, epoch: .max, bytes: sealed,
                    attachments: Array(repeating: String(repeating: "a", count: 64), count: 16)),
                count: 6)),
        .notices([entry, entry].map { NoticeMessage($0, chatTitle: title) }),
        .notices([entry, entry].map { NoticeMessage($0, chatTitle: title, isRequest: true) }),
        .reported(
            FormatValues.with(ReportedEntry(entry)) {
                $0.earlierTexts = Array(
                    repeating: bytes(4 * ReportedEntry.earlierScalarsMaximum),
                    count: ReportedEntry.earlierTextsMaximum)
            }),
        .authored(
            AuthoredPage(
                entries: [found, found, found], next: AuthoredPlace(chat: chat, seq: seq))),
        .surveyed(SurveyedChats(timeline: nil, chats: digests)),
        .listIn(
            TimelineID(.max), index: LogIndex(.max), [head], isDone: true, totals: UnreadTotals()),
        .rows(
            TimelineID(.max), index: LogIndex(.max), [EncodedRow(head)], isDone: true,
            totals: UnreadTotals()),
        // A page ends at 512 KiB, or with its first entry.
        .page(entries: [EncodedEntry(entry), EncodedEntry(entry)], head: seq),
        .heads(index: LogIndex(.max), [ChatHead](repeating: head, count: 32)),
        .members(version: .max, members),
        .silencedMembers(SilencedMembers(version: .max, members: members, silences: silences)),
        .description(
            ChatDescription(
                chat: chat, kind: .group, title: title, head: seq, ord: .max, digest: .max,
                membersVersion: .max, members: members)),
        .counts(chats: .max, entries: .max, remembered: .max), .refused(.invalidField("reply_to")),
        .positions(members.map { MemberPositions(user: $0.user, delivered: seq, read: seq) }),
        .list(index: LogIndex(.max), [ChatHead](repeating: head, count: 21), isDone: false),
        .updates(
            [ChatUpdate](repeating: .changed(chat, head: seq, read: seq), count: 1_000),
            isDone: false),
        .recipients(recipients), .start(seq, digestBefore: .max),
        .found(SearchPage(hits: [found, found, found], reached: found.place)),
        .totals([UnreadTotals](repeating: UnreadTotals(), count: PushRecipient.usersMaximum)),
        .backlog(spans), .entries([found, found]), .attachment(.bytes(part)),
        .unread(
            [UnreadMessage](
                repeating: UnreadMessage(chat: chat, user: user, seq: seq, mention: seq),
                count: 8_192 + members.count)),
    ]

    static let messageReplies: [MessageReply] = [
        .posted(
            Posted(
                seq: seq, ord: .max, time: WallTime(milliseconds: .max), isDuplicate: true,
                recipients: [UserID](repeating: user, count: 100))),
        .changed(seq: seq, membersVersion: .max), .marked, .refused(.invalidField("reply_to")),
        .imported(Array(repeating: .refused(.invalidField("reply_to")), count: 1_000), head: seq),
        .stored(bytesCount: .max), .posted(FormatCheckTests.changed),
    ]

    static let events: [DeliveryEvent] = [
        .appended(chat: chat, entry: entry, readers: members.map(\.user), removed: user),
        .marked(
            Mark(chat: chat, user: user, delivered: seq, read: seq), others: recipients,
            membersCount: .max),
        .threadChanged(
            ThreadUpdate(
                chat: chat, thread: seq, isAfterReading: false,
                members: members.map {
                    ThreadUpdate.Member(
                        user: $0.user, read: seq,
                        left: FormatValues.with(UnreadCounts()) { $0.hasMore = true },
                        state: threadState)
                })),
        .receipts(
            members.map { Mark(chat: chat, user: $0.user, delivered: seq, read: seq) },
            readers: members.map(\.user), writers: members.map(\.user), membersCount: .max),
        .deleted(chat: chat, members: members.map(\.user)),
        .threadChangedEarlier(
            ThreadUpdate(
                chat: chat, thread: seq, isAfterReading: false,
                members: members.map {
                    ThreadUpdate.Member(
                        user: $0.user, read: seq, left: UnreadCounts(), state: threadState)
                })),
    ]

    // MARK: The coordination tree

    private static let owner = CoordinationOwner(
        node: NodeID(.max), incarnation: Incarnation(.max), connection: ConnectionID(.max))
    private static let session = CoordinationSessionID(.max)
    private static let requester = CoordinationRequester(
        session: session, owner: owner, xid: Xid(.max))

    private static func write(obeysQuotas: Bool) -> CoordinationCommand {
        let set = SetDataRequest(path: "/a", data: bytes(ZooKeeperFrame.requestBytesMaximum))
        var write = CoordinationWrite(
            .one(.setData(set)), by: requester,
            as: [AccessIdentity](
                repeating: AccessIdentity(scheme: "digest", id: bytes(2_048)), count: 32))
        write.obeysQuotas = obeysQuotas
        return .write(write)
    }

    static let znodes: [CoordinationCommand] = [
        write(obeysQuotas: false), write(obeysQuotas: true),
        .openSession(session, timeoutMilliseconds: .max, owner: owner),
        .attachSession(session, timeoutMilliseconds: .max, owner: owner),
        .closeSession(requester),
        .expireSessions(
            [ExpiringSession](
                repeating: ExpiringSession(session, attachment: Zxid(.max)),
                count: CoordinationBounds.sessionsExpiredPerEntryMaximum), term: Term(.max)),
        .continueClosing,
        .reap([
            ZnodePath(bytes(CoordinationBounds.reapedPathBytesPerEntryMaximum)),
            ZnodePath(bytes(ZooKeeperFrame.requestBytesMaximum)),
        ]),
        .publishConfiguration(bytes(1 << 20), requester: requester),
    ]

    private static let stat = ZnodeStat(
        czxid: Zxid(.max), mzxid: Zxid(.max), ctime: WallTime(milliseconds: .max),
        mtime: WallTime(milliseconds: .max), version: .max, cversion: .max, aversion: .max,
        ephemeralOwner: session, dataLength: .max, numChildren: .max, pzxid: Zxid(.max))
    private static let path = ZnodePath(bytes(ZooKeeperFrame.requestBytesMaximum))

    static let outcomes: [CoordinationOutcome] = [
        .sessionOpened(timeoutMilliseconds: .max), .sessionAttached(timeoutMilliseconds: .max),
        .sessionClosed, .sessionClosing, .created(path), .createdWithStat(path, stat), .deleted,
        .dataSet(stat), .accessSet(stat),
        // As many as one frame can ask for: each takes 23 bytes there.
        .multi(
            [MultiResult](
                repeating: .dataSet(stat), count: ZooKeeperFrame.requestBytesMaximum / 23)),
        .sessionsExpired(count: Int(UInt32.max)), .closingContinued,
        .reaped(count: Int(UInt32.max)), .refused(.treeIsFull),
    ]

    // MARK: Between nodes

    private static let largestCommand = LogEntry(
        index: LogIndex(1 << 61), term: Term(1 << 61), kind: .command,
        payload: bytes(8 + znodes.map { $0.encoded().count }.reduce(0, max)))

    static let raft: [RaftMessage] =
        FormatSamples.raft.map(\.1).filter { if case .append = $0 { false } else { true } } + [
            .append(
                .init(
                    term: Term(1 << 61),
                    previous: SnapshotPosition(index: LogIndex((1 << 61) - 1), term: Term(1 << 61)),
                    commit: LogIndex(1 << 61), round: .max, entries: [largestCommand]))
        ]

    static let connectedUsers: [ConnectedUsersMessage] = [
        .batch(
            change: .max,
            Array(repeating: SessionChange(.resumed, of: UserID(.max)), count: 1_024)),
        // No process has more than a million descriptors.
        .everybody(change: .max, [UserID](repeating: user, count: 1 << 20)),
        .changed(change: .max, user, isHere: true), .acknowledged(change: .max),
        .frame(bytes(Signal.dataBytesMaximum + 1_024), to: recipients),
        .socket(of: user, isOpen: true),
        .probe([UserID](repeating: user, count: 8_192 + members.count)), .present(user),
        // What a relay passes on at a time; an answer that ends with the largest frame.
        .poll(
            RequestID(.max),
            PollRequest(
                .post([bytes(8 << 20)]), session: ClientSessionID(.max), user: user,
                device: DeviceID(.max), generation: .max, epoch: TokenEpoch(.max))),
        .polled(RequestID(.max), status: 200, bytes((1 << 20) + Limits.clientMessageBytesMaximum)),
    ]

    static let results: [RequestResult] = [
        .done(bytes(messageAnswers.map { $0.encoded().count }.reduce(0, max))),
        .notLeader(leader: NodeID(.max)), .overloaded, .lost, .unknown, .diskFull,
        .ended(successors: PartitionMap.balanced(shardsCount: 1_024).shares),
    ]

    /// The largest body of each kind of section.
    static func body(of kind: PeerSection.Kind) -> Bytes {
        switch kind {
        case .consensus: largest(raft.map { $0.encoded() })
        case .request:
            largest(
                (accountQueries.map { $0.encoded() } + messages.map { $0.encoded() }).map {
                    RoutedRequest(
                        request: RequestID(.max), group: ReplicaGroupID(.max), stream: .max,
                        kind: .query, payload: $0, confirmation: AddedFieldTests.confirmation
                    ).encoded()
                })
        case .reply:
            largest(
                (accountAnswers.map { $0.encoded() } + messageAnswers.map { $0.encoded() }).map {
                    RequestResult.done($0).encoded(for: RequestID(.max))
                })
        case .subscribe: bytes(13)
        // A batch ends with the entry that reaches 1 MiB.
        case .delivery: bytes(1 << 20 + largest(events.map { $0.encoded() }).count)
        case .connectedUsers: largest(connectedUsers.map { $0.encoded() })
        // The most that `replication.snapshotPartBytes` can be set to.
        case .snapshot:
            SnapshotPiece(
                position: SnapshotPosition(index: LogIndex(.max), term: Term(.max)), offset: 0,
                totalBytes: SnapshotPiece.totalBytesMaximum, checksum: .max,
                bytes: bytes(1 << 20)
            ).encoded()
        case .snapshotResult:
            SnapshotPieceResult(
                position: SnapshotPosition(index: LogIndex(.max), term: Term(.max)),
                nextOffset: .max, outcome: .goOn
            ).encoded()
        case .createReplica, .claim, .whoLeads, .offer: Bytes()
        case .replicaCreated, .leads, .revocationsKnown, .proposalsEnded: bytes(16)
        case .proposal, .proposalInTerm: bytes(16 + largest(znodes.map { $0.encoded() }).count)
        case .reconfiguration: bytes(64 + ZooKeeperFrame.requestBytesMaximum)
        case .reconfigurationRefused: bytes(64)
        // A piece of a history file, or a block with the largest entry.
        case .noSpace: Bytes()
        // Each partition can have a successor.
        case .streamEnd: bytes(128 + 8 * Int(Limits.partitionsCount))
        case .history: bytes(128 + HistoryMessage.pieceBytesMaximum)
        case .silentSessions: bytes(12 + 20 * 100_000)
        case .proposalFailed: bytes(9)
        // No process has more than a million descriptors.
        case .touches: bytes(4 + 8 << 20)
        // It names each node of the cluster once.
        case .logReport: bytes(64 + 10 * Int(UInt16.max))
        }
    }

    private static func largest(_ bodies: [Bytes]) -> Bytes {
        bodies.reduce(Bytes()) { $0.count < $1.count ? $1 : $0 }
    }
}
