/// Who may have a text or a file. A **version** is the deed that sent or edited a message.
extension PrivacyModel {
    /// When something was shown, and what the node that showed it certainly knew.
    struct View {
        var times: Times
        /// The node had each chat's entries up to this `seq`. Only for lookups: its order is
        /// random.
        var heads: [Talk: Int64] = [:]

        /// The same view without the time before `deed` began, when nothing could show the deed.
        func since(_ deed: Deed) -> View {
            let start = min(max(times.lowerBound, deed.began), times.upperBound)
            return View(times: start...times.upperBound, heads: heads)
        }
    }

    /// Whether the node of the view certainly had the entry of this deed.
    func knows(_ deed: Deed, _ view: View) -> Bool {
        guard let seq = deed.seq, let talk = record.talk(writtenBy: deed.act) else { return false }
        return deed.isDone(by: view.times.lowerBound) || seq <= view.heads[talk] ?? 0
    }

    func isDeleted(_ message: Int, in view: View) -> Bool {
        record.deeds.contains { $0.act == .delete(message) && knows($0, view) }
    }

    /// Why the version is certainly not part of the message's present state; nil if it may be.
    ///
    /// - Parameter replaces: whether a later edit replaces what is being checked, such as the text
    ///   or the files.
    func reasonToDrop(_ version: Deed, in view: View, _ replaces: (Act) -> Bool) -> String? {
        guard version.mayHaveEffect, let message = version.act.writtenMessage else {
            return "it was refused"
        }
        if isDeleted(message, in: view) { return "the message is deleted" }
        // A version without an answer may lie anywhere in the log.
        guard let seq = version.seq else { return nil }
        let edit = record.deeds.first {
            $0.act.writtenMessage == message && $0.seq ?? 0 > seq && replaces($0.act)
                && knows($0, view)
        }
        return edit.map { "deed \($0.index) has replaced it" }
    }

    /// Why `reader` certainly cannot read the version's message; nil if the reader may.
    func reasonToWithhold(_ version: Deed, from reader: Role, in view: View) -> String? {
        guard let talk = record.talk(writtenBy: version.act),
            let post = version.act.writtenMessage.flatMap(record.post(of:)),
            mayBeMember(reader, of: talk, during: view.since(version).times)
        else { return "the reader is not in the chat" }
        guard talk == .group, hidesPast, let posted = post.done else { return nil }
        let start = view.since(version).times.lowerBound
        let exits = record.deeds[post.index...].filter { removes(reader, $0) }.compactMap(\.done)
        let spans = [post.began...posted] + exits.filter { $0 <= start }.map { $0...$0 }
        return spans.allSatisfy { mayBeMember(reader, of: talk, during: $0) }
            ? nil : "the reader has joined after the message"
    }

    private var hidesPast: Bool {
        record.deeds.contains {
            if case .createGroup(_, .joined) = $0.act { $0.done != nil } else { false }
        }
    }

    /// Why `reader` must not have the version's text; nil if the reader may.
    func reasonToHideText(_ version: Deed, from reader: Role, in view: View) -> String? {
        reasonToDrop(version, in: view) { _ in true }
            ?? reasonToWithhold(version, from: reader, in: view)
    }

    /// The versions whose text the reporter may have seen.
    func versions(reportedBy report: Deed, until end: WorldTime) -> [Deed] {
        guard case .report(let message) = report.act else { return [] }
        let last = report.isUncertain ? end : report.done ?? end
        let view = View(times: report.began...max(report.began, last))
        return deeds(until: last).filter {
            $0.act.writtenMessage == message
                && reasonToHideText($0, from: report.user, in: view) == nil
        }
    }

    /// Whether the report may copy this version although no user can read it any more. It may if
    /// the reporter received the message, unless the reporter has certainly written in the chat and
    /// never left it.
    func mayRecover(_ version: Deed, by report: Deed, until end: WorldTime) -> Bool {
        guard case .report(let message) = report.act, version.act.writtenMessage == message,
            version.mayHaveEffect, let post = record.post(of: message),
            let talk = record.talk(writtenBy: post.act)
        else { return false }
        let posted = post.isUncertain ? end : post.done ?? end
        guard mayBeMember(report.user, of: talk, during: post.began...max(post.began, posted))
        else { return false }
        let hasWritten = record.deeds.contains {
            guard case .post(_, talk, _, _) = $0.act else { return false }
            return $0.user == report.user && $0.isDone(by: report.began)
        }
        return !hasWritten
            || talk == .group && deeds(until: end).contains { mayRemove(report.user, $0) }
    }

    func mayHave(file: Int, _ reader: Role, in view: View) -> Bool {
        deeds(until: view.times.upperBound).contains { deed in
            if deed.act == .beginUpload(file: file) { return deed.user == reader }
            if deed.act == .setGroupAvatar(file: file) { return true }
            if deed.act == .setAvatar(file: file) {
                return !holds(.deleteAccount, of: deed.user, during: view.times)
            }
            return deed.act.files?.contains(file) == true
                && reasonToDrop(deed, in: view) { $0.files != nil } == nil
                && reasonToWithhold(deed, from: reader, in: view) == nil
        }
    }

    // MARK: Counts

    /// Whether `reader` has certainly cleared the chat beyond the version's message.
    func hasCleared(_ version: Deed, _ reader: Role, during times: Times) -> Bool {
        guard let talk = record.talk(writtenBy: version.act),
            let seq = version.act.writtenMessage.flatMap(record.post(of:))?.seq
        else { return false }
        return values(from: false, during: times) { deed -> Bool? in
            // A user's settings for a group chat end with the membership.
            if talk == .group, mayRemove(reader, deed) { return false }
            return deed.user == reader && deed.act == .clear(talk) ? deed.through >= seq : nil
        } == [true]
    }

    private func mayRemove(_ user: Role, _ deed: Deed) -> Bool {
        if case .declineAll = deed.act { return deed.user == user }
        return removes(user, deed)
    }

    /// The versions of the messages that may count as unread for `reader`.
    private func countable(in talk: Talk, for reader: Role, during times: Times) -> [Deed] {
        deeds(until: times.upperBound).filter {
            $0.act.writtenMessage != nil && $0.user != reader
                && record.talk(writtenBy: $0.act) == talk
                && !hasCleared($0, reader, during: times)
                && reasonToWithhold($0, from: reader, in: View(times: times)) == nil
        }
    }

    func unreadMaximum(in talk: Talk, for reader: Role, during times: Times) -> Int {
        Set(countable(in: talk, for: reader, during: times).map(\.act.writtenMessage)).count
    }

    func mentionsMaximum(in talk: Talk, for reader: Role, during times: Times) -> Int {
        let versions = countable(in: talk, for: reader, during: times).filter {
            $0.mayHaveEffect && $0.act.mentions?.contains(reader) == true
        }
        let mentioning = versions.filter { version in
            // An edit keeps a mention from before the block.
            let first = versions.first { $0.act.writtenMessage == version.act.writtenMessage }
            let since = min(version.began, first?.began ?? version.began)
            return reasonToDrop(version, in: View(times: times)) { $0.mentions != nil } == nil
                && !blocks(reader, version.user, during: since...times.upperBound)
        }
        return Set(mentioning.map(\.act.writtenMessage)).count
    }
}
