public import Base
import ChatTypes
import ChatWire

/// The model of one chat of the correspondents. It takes the order and the times of entries from
/// the log, and their content from the requests.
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
        /// A commit's attachment. Unlike `file`, it does not last as long as its message.
        var tree: (id: String, content: ContentMarker)?
        var inEpoch: UInt64?
        var isProposal = false

        var isHandshake: Bool { epoch != nil || isProposal }
    }

    struct Message {
        let seq: SequenceNumber
        let draft: Draft
        let time: WallTime
        /// By the chat's setting.
        let ownEnd: WallTime?
        /// Whether the retention was known to be in force before it was sent.
        let isSentUnderRetention: Bool
        /// The present one is the last.
        var texts: [ContentMarker]
        var isDeleted = false

        var isCommit: Bool { draft.epoch != nil }
        var markers: [ContentMarker] { texts + (draft.file.map { [$0.content] } ?? []) }
    }

    /// What an answer must do with a message that nobody has deleted.
    enum Duty { case show, either, hide }

    /// A leader's time may be a second ahead of the median clock. Right clocks are 20 ms off.
    static let earlyMilliseconds: Int64 = 1_050
    /// For the right clocks alone.
    static let lateMilliseconds: Int64 = 50

    let id: ChatID
    /// The first so many correspondents.
    let membersCount: Int
    let isSealed: Bool
    /// The values that its `expire_s` takes.
    let expiryChoices: [Int64]
    /// Reports give times from this one on.
    let runBegan: WallTime
    /// How far a leader whose clock is behind may keep the group's time back.
    let lagMilliseconds: Int64
    /// From the operator's first attempt on.
    var retentionSeconds: Int64?
    /// Groups learn of a retention one by one. Set once an answer has shown that this one knows.
    var isRetentionInForce = false
    /// Those that are not in the log. Only for lookups.
    var drafts: [ClientMessageID: Draft] = [:]
    private(set) var head = SequenceNumber.zero
    private(set) var messages = SortedMap<SequenceNumber, Message>()
    private(set) var expireSeconds: Int64 = 0
    /// What the log says about devices, in its order.
    private(set) var deviceChanges: [(user: UserID, change: DeviceChange)] = []

    var path: String { "/v1/chats/\(id.rawValue)" }
    var commits: [Message] { messages.values.filter(\.isCommit) }

    /// Also the deleted and the expired ones.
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

    /// With the retention, even if it may not be in force yet.
    func earliestEnd(of message: Message) -> WallTime? {
        guard let retentionSeconds, !message.draft.isHandshake else { return message.ownEnd }
        let end = message.time.adding(milliseconds: retentionSeconds * 1_000)
        return min(message.ownEnd ?? end, end)
    }

    func latestEnd(of message: Message) -> WallTime? {
        isRetentionInForce ? earliestEnd(of: message) : message.ownEnd
    }

    /// - Parameter times: the right times of a request and of its answer.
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
