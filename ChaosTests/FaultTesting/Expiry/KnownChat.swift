public import Base
import ChatTypes
import ChatWire

/// The model of one chat of the correspondents. It takes the order and the times of entries from
/// the log, and their content from the requests.
///
/// The model computes when a message expires from its `time`, and compares that with the correct
/// time. It knows only that a node has read its clock between the request and the answer, so it
/// allows both outcomes for a message that expires in that interval. A slow answer thus proves less
/// but is never wrong, so real processes need no larger tolerances than simulated ones.
///
/// A new retention is in doubt until an answer about the chat shows it, or the faults are over,
/// because each group learns of it by itself.
struct KnownChat {
    /// What a request asks to add.
    struct Draft {
        var kind = EntryKind.message
        let author: Int
        var text: ContentMarker?
        var target: SequenceNumber?
        var thread: SequenceNumber?
        var file: (id: String, content: ContentMarker)?
        var epoch: UInt64?
        var welcome: (person: Int, content: ContentMarker)?
        var groupInfo: ContentMarker?
        /// The ratchet tree, attached to an MLS commit. Unlike `file`, it lasts as long as the
        /// commit's welcome or GroupInfo is kept.
        var tree: (id: String, content: ContentMarker)?
        var inEpoch: UInt64?
        var isProposal = false

        var isHandshake: Bool { epoch != nil || isProposal }
    }

    struct Message {
        let seq: SequenceNumber
        let draft: Draft
        let time: WallTime
        /// When the message expires by the chat's `expire_s`; nil for never.
        let ownEnd: WallTime?
        /// Whether the retention was known to be in force before the message was sent.
        let isSentUnderRetention: Bool
        /// The original text and those of all edits. The last one is the current text.
        var texts: [ContentMarker]
        var isDeleted = false

        var isCommit: Bool { draft.epoch != nil }
        var markers: [ContentMarker] { texts + (draft.file.map { [$0.content] } ?? []) }
    }

    /// What an answer must do with a message that nobody has deleted.
    enum Duty { case show, either, hide }

    /// How much too early a message may be hidden. A leader's time may be a second ahead of the
    /// median clock, and correct clocks are up to 20 ms off.
    static let earlyMilliseconds: Int64 = 1_050
    /// How much too late a message may be served, because correct clocks are up to 20 ms off.
    static let lateMilliseconds: Int64 = 50

    let id: ChatID
    /// The chat's members are the first `membersCount` correspondents.
    let membersCount: Int
    let isSealed: Bool
    /// The values from which the script chooses the chat's `expire_s`.
    let expiryChoices: [Int64]
    /// The wall time at the start of the run. Reports give times relative to it.
    let runBegan: WallTime
    /// How far a leader whose clock is behind may keep the group's time back.
    let lagMilliseconds: Int64
    /// The operator's retention. It is set before the first attempt, which may already take effect.
    var retentionSeconds: Int64?
    /// Each message group learns of a retention by itself. This is set once an answer has shown
    /// that the chat's group knows it.
    var isRetentionInForce = false
    /// The drafts that have not been seen in the log yet. Only for lookups: its order is random.
    var drafts: [ClientMessageID: Draft] = [:]
    private(set) var head = SequenceNumber.zero
    private(set) var messages = SortedMap<SequenceNumber, Message>()
    private(set) var expireSeconds: Int64 = 0
    /// What the log says about devices, in its order.
    private(set) var deviceChanges: [(user: UserID, change: DeviceChange)] = []

    var path: String { "/v1/chats/\(id.rawValue)" }
    var commits: [Message] { messages.values.filter(\.isCommit) }

    /// All replies in the thread of `first`, including deleted and expired ones.
    func replies(to first: SequenceNumber) -> [Message] {
        messages.values.filter { $0.draft.thread == first }
    }

    /// Takes the next entry of the log.
    mutating func append(_ entry: EntryFrame) throws(Violation) {
        guard entry.seq == head.next else {
            throw Violation("SequenceIsGapless", "\(id):\(entry.seq) follows \(head)")
        }
        head = entry.seq
        if let seconds = entry.settings?.expireSeconds { expireSeconds = Int64(seconds) }
        if let change = entry.devices { deviceChanges.append((entry.from, change)) }
        guard [.message, .edit, .delete].contains(entry.kind) else { return }
        guard let draft = entry.clientID.flatMap({ drafts.removeValue(forKey: $0) }) else {
            throw Violation("NoDuplicate", "no request is left for \(id):\(head)")
        }
        if let epoch = draft.inEpoch, epoch != commits.count {
            throw Violation(
                "CiphertextIsOfItsEpoch",
                "\(id):\(head) is for epoch \(epoch) after \(commits.count) commits")
        }
        let texts = draft.text.map { [$0] } ?? []
        if let target = draft.target {
            messages[target]?.texts += texts
            if draft.kind == .delete { messages[target]?.isDeleted = true }
            return
        }
        if let epoch = draft.epoch, epoch != commits.count {
            throw Violation(
                "OneCommitPerEpoch",
                "\(id):\(head) has epoch \(epoch) after \(commits.count) commits")
        }
        let expires = expireSeconds > 0 && !draft.isHandshake
        messages[head] = Message(
            seq: head, draft: draft, time: entry.time,
            ownEnd: expires ? entry.time.adding(milliseconds: expireSeconds * 1_000) : nil,
            isSentUnderRetention: isRetentionInForce, texts: texts)
    }

    // MARK: Expiry

    /// When the message expires if the retention is in force, which it may not be yet.
    func earliestEnd(of message: Message) -> WallTime? {
        guard let retentionSeconds, !message.draft.isHandshake else { return message.ownEnd }
        let end = message.time.adding(milliseconds: retentionSeconds * 1_000)
        return min(message.ownEnd ?? end, end)
    }

    func latestEnd(of message: Message) -> WallTime? {
        isRetentionInForce ? earliestEnd(of: message) : message.ownEnd
    }

    /// Whether an answer must show the message, must hide it, or may do either.
    ///
    /// - Parameter times: from the request to its answer, in correct wall time.
    func duty(for message: Message, during times: ClosedRange<WallTime>) -> Duty {
        let first = times.lowerBound.adding(milliseconds: -Self.lateMilliseconds - lagMilliseconds)
        let last = times.upperBound.adding(milliseconds: Self.earlyMilliseconds)
        if let end = latestEnd(of: message), end <= first { return .hide }
        if let end = earliestEnd(of: message), end <= last { return .either }
        return .show
    }

    /// For the report of a violation.
    func describe(_ message: Message, during times: ClosedRange<WallTime>) -> String {
        let ms = { (time: WallTime) in "\(time.milliseconds - runBegan.milliseconds) ms" }
        return "\(id):\(message.seq) (sent at \(ms(message.time)),"
            + " expires \(earliestEnd(of: message).map { "at \(ms($0))" } ?? "never"),"
            + " asked for from \(ms(times.lowerBound)) to \(ms(times.upperBound)))"
    }
}

extension WallTime {
    public func adding(milliseconds span: Int64) -> WallTime {
        WallTime(milliseconds: milliseconds + span)
    }
}
