import Base

/// No text, file or sign of activity reaches a user, the operator or the hook unless `PrivacyModel`
/// allows it, and no call succeeds that the model forbids.
///
/// It walks through all JSON of each answer, frame and event, so it also finds a text in a field
/// that it does not know.
///
/// A change, such as a block, takes time to reach all nodes. It certainly holds for:
///
/// - a page, list, search, profile, download, report or export, if it was answered before the
///   request began;
/// - a pushed text, if it was answered before the text was written. After `resume` it also holds if
///   the node had pushed its entry to anybody before `hello`, and the reader is still a member;
/// - an entry at the hook, if its own entry is in the same request;
/// - a notification, if it was answered within `notificationDelay` of the message;
/// - a receipt, typing or a signal, if it was answered before the first act that can have caused
///   the frame;
/// - `offline`, if all running nodes had applied it when the message was sent;
/// - a presence frame, if it was answered before `watch`.
///
/// Until a user may have accepted a chat, only those who may see her presence get her id in
/// `offline`, or a delivery receipt beyond her read position. Plans with a rolling upgrade leave
/// this rule out.
public struct PrivacyHolds {
    /// The things that the checker counts. A run that lacks one of them proves nothing, except that
    /// a run with regions may lack `offline`.
    enum Kind: String, CaseIterable {
        case push = "texts in pushes"
        case resumedPush = "texts after a resume"
        case page = "texts in pages"
        case list = "texts in lists"
        case search = "texts in searches"
        case report = "texts in reports"
        case export = "texts in exports"
        case notification = "texts in notifications"
        case hook = "texts at the hook"
        case download = "downloads"
        case presence = "presences"
        case offline = "users in offline"
        case receipt = "receipts"
        case typing = "typing frames"
        case signal = "signals"
        case status = "statuses"
        case mention = "mentions"
        case refusal = "calls that had to be refused"
    }

    /// One answer, frame or event.
    struct Disclosure {
        /// How a text in it is counted.
        let kind: Kind
        /// Nil for the operator and for the hook's entries.
        let reader: Role?
        let value: JSONValue
        var view: PrivacyModel.View
        /// The chat that the call has named.
        var talk: Talk?
        /// For a frame: when its connection began.
        var greeted: WorldTime?
    }

    static let name = "PrivacyHolds"
    /// The cluster reads the text for a notification at least 2 s after the message was sent. This
    /// value is lower, because a node's clock may run fast.
    private static let notificationDelay = 1_500 * Nanoseconds.millisecond

    let model: PrivacyModel
    var record: SceneRecord { model.record }
    /// Whether the run begins in the previous format, in which chat requests do not hide presence.
    let hasRollingUpgrade: Bool
    /// Only for lookups: its order is random.
    var counts: [Kind: Int] = [:]
    private var violations: [Violation] = []

    /// - Parameter hasRegions: whether round trips between zones take up to 220 ms. A node that is
    ///   no voter of a recipient's membership group waits only 100 ms for that group, and then
    ///   leaves the recipient out of `offline`. So such a run may list no user there.
    public static func finding(
        in records: [SceneRecord], hook: [HookBody], hasRegions: Bool,
        hasRollingUpgrade: Bool = false
    ) -> Finding {
        let checkers = records.map {
            PrivacyHolds($0, hook: hook, hasRollingUpgrade: hasRollingUpgrade)
        }
        let totals = Kind.allCases.map { kind in
            (kind: kind, count: checkers.reduce(0) { $0 + $1.counts[kind, default: 0] })
        }
        var finding = Finding(
            name, count: totals.reduce(0) { $0 + $1.count },
            lookedAt: totals.map { "\($0.count) \($0.kind.rawValue)" }.joined(separator: ", "),
            checkers.flatMap(\.violations))
        let missing = totals.filter { $0.count == 0 && !(hasRegions && $0.kind == .offline) }
        finding.doubts = missing.map { "the run had no \($0.kind.rawValue)" }
        return finding
    }

    private init(_ record: SceneRecord, hook: [HookBody], hasRollingUpgrade: Bool) {
        self.hasRollingUpgrade = hasRollingUpgrade
        model = PrivacyModel(record: record)
        for deed in record.deeds { check(deed) }
        for frame in record.frames { check(frame) }
        for body in hook { check(body) }
    }

    mutating func report(_ what: String, at time: WorldTime) {
        violations.append(
            Violation(Self.name, "scene \(record.number) (\(record.title)) at \(time): \(what)"))
    }

    /// Counts one thing that was shown, and reports it if there is a reason against it.
    mutating func judge(
        _ kind: Kind, _ what: @autoclosure () -> String, in shown: Disclosure,
        against reason: String?
    ) {
        counts[kind, default: 0] += 1
        guard let reason else { return }
        let reader = shown.reader.map { "\($0)" } ?? "the operator"
        report(
            "\(reader) gets \(what()) (\(kind.rawValue)), but \(reason): "
                + shown.value.json.prefix(600), at: shown.view.times.upperBound)
    }

    // MARK: Frames and events

    /// Checks a pushed frame. The network may delay it for any time, so its arrival says little
    /// about what the node knew. But a node that had pushed an entry to anybody before it resumed a
    /// session knew that entry, and the resumed session's frames must reflect it.
    private mutating func check(_ frame: SceneRecord.Frame) {
        var view = PrivacyModel.View(times: .start...frame.at)
        for earlier in record.frames where frame.isResumed && earlier.node == frame.node {
            if earlier.at < frame.greeted { recordEntry(earlier.value, in: &view) }
        }
        // A removed member gets no entries after the removal, whatever the node knows.
        if model.deeds(until: frame.at).contains(where: { model.removes(frame.reader, $0) }) {
            view.heads[.group] = nil
        }
        let shown = Disclosure(
            kind: frame.isResumed ? .resumedPush : .push, reader: frame.reader, value: frame.value,
            view: view, talk: record.talk(of: frame.value["chat"]), greeted: frame.greeted)
        walk(frame.value, shown)
    }

    private func recordEntry(_ entry: JSONValue?, in view: inout PrivacyModel.View) {
        guard let seq = entry?["seq"]?.integer, let talk = record.talk(of: entry?["chat"]) else {
            return
        }
        view.heads[talk] = max(view.heads[talk] ?? 0, seq)
    }

    private mutating func check(_ body: HookBody) {
        let own = body.events.filter { record.talk(of: $0["entry"]?["chat"]) != nil }
        var view = PrivacyModel.View(times: .start...body.at)
        for event in own where event["user"] == nil { recordEntry(event["entry"], in: &view) }
        for event in own {
            let kind = event["kind"]?.string
            if kind == "notify" {
                checkNotification(event, at: body.at)
            } else {
                let counted: Kind = kind == "report" ? .report : .hook
                walk(event, Disclosure(kind: counted, reader: nil, value: event, view: view))
            }
        }
    }

    private mutating func checkNotification(_ event: JSONValue, at time: WorldTime) {
        guard let reader = record.role(of: event["user"]) else {
            return report("a user of another scene is notified: \(event.json)", at: time)
        }
        let (talk, seq) = (
            record.talk(of: event["entry"]?["chat"]), event["entry"]?["seq"]?.integer
        )
        let post = record.deeds.first {
            $0.seq == seq && $0.act.writtenMessage != nil && record.talk(writtenBy: $0.act) == talk
        }
        let read = post?.began.advanced(by: Self.notificationDelay) ?? .start
        let view = PrivacyModel.View(times: min(read, time)...time)
        walk(event, Disclosure(kind: .notification, reader: reader, value: event, view: view))
        guard let post else { return }
        if model.blocks(reader, post.user, during: post.began...time) {
            report(
                "\(reader) is notified of \(post.user), whom she blocks: \(event.json)", at: time)
        } else if let message = post.act.writtenMessage, model.isDeleted(message, in: view) {
            report("\(reader) is notified of a deleted message: \(event.json)", at: time)
        }
    }

    // MARK: Texts and files

    mutating func walk(_ value: JSONValue, _ shown: Disclosure) {
        if let bytes = value.bytes {
            if let marker = Marker(bytes) { check(marker, shown) }
            if let reader = shown.reader, shown.kind != .export, let file = file(withID: bytes),
                !model.mayHave(file: file, reader, in: shown.view)
            {
                judge(
                    shown.kind, "the id of file \(file)", in: shown, against: "has no right to it")
            }
        } else if let object = value.object {
            if let reader = shown.reader { checkSigns(in: value, for: reader, shown) }
            for member in object.members { walk(member.value, shown) }
        } else {
            for element in value.array ?? [] { walk(element, shown) }
        }
    }

    private func file(withID bytes: Bytes) -> Int? {
        guard bytes.count > 2, bytes[1] == UInt8(ascii: "-"), let id = bytes.text else {
            return nil
        }
        return record.files.first { $0.value == id }?.key
    }

    private mutating func check(_ marker: Marker, _ shown: Disclosure) {
        let what = "the text of deed \(marker.deed)"
        guard marker.scene == record.number, record.deeds.indices.contains(marker.deed) else {
            // The operator's list has the reports of all scenes.
            guard shown.kind != .report else { return }
            return judge(shown.kind, what, in: shown, against: "it is of scene \(marker.scene)")
        }
        let deed = record.deeds[marker.deed]
        if deed.act.writtenMessage != nil {
            judge(shown.kind, what, in: shown, against: reasonToHide(deed, shown))
        } else if let reader = shown.reader {
            checkSign(writtenBy: deed, for: reader, shown)
        }
    }

    private func reasonToHide(_ version: Deed, _ shown: Disclosure) -> String? {
        let (view, end) = (shown.view, shown.view.times.upperBound)
        if shown.kind == .report {
            let deeds = model.deeds(until: end)
            if deeds.contains(where: { model.mayRecover(version, by: $0, until: end) }) {
                return nil
            }
            let seen = deeds.flatMap { model.versions(reportedBy: $0, until: end) }
            return seen.contains { $0.index == version.index } ? nil : "no reporter saw it"
        }
        // The hook, and the export of a user's own messages, need no membership.
        guard let reader = shown.reader, shown.kind != .export || version.user != reader else {
            return model.reasonToDrop(version, in: view) { _ in true }
        }
        if shown.kind == .search, model.hasCleared(version, reader, during: view.times) {
            return "the reader has cleared it"
        }
        return model.reasonToHideText(version, from: reader, in: view)
    }
}
