import Base

/// Checks signs of activity (presence, delivery and read receipts, typing, signals, statuses) and
/// unread counts. A frame with such a sign is allowed if an act that may have caused it was allowed
/// at some time between the act's start and the frame's arrival.
extension PrivacyHolds {
    /// Looks at the fields of one object.
    mutating func checkSigns(in object: JSONValue, for reader: Role, _ shown: Disclosure) {
        if object["head"] != nil, let talk = record.talk(of: object["chat"]), shown.kind == .list {
            checkRow(object, of: talk, for: reader, shown)
        }
        guard let user = record.role(of: object["user"]), user != reader else { return }
        if object["state"]?.string == "online" || object["last_seen"] != nil {
            let times = presenceTimes(for: reader, shown)
            let reason = model.reasonToHidePresence(of: user, from: reader, during: times)
            judge(.presence, "the presence of \(user)", in: shown, against: reason)
        }
        guard let talk = shown.talk else { return }
        if let position = [object["delivered"], object["read"]].compactMap(\.?.integer).max() {
            let times = receiptTimes(position, of: user, in: talk, shown)
            var reason = reasonToHideReceipt(of: user, from: reader, in: talk, during: times)
            // A read receipt implies the delivery, so only a position beyond it tells more.
            if reason == nil, position > object["read"]?.integer ?? 0 {
                reason = reasonInRequest(of: user, from: reader, in: talk, during: times)
            }
            judge(.receipt, "a receipt of \(user)", in: shown, against: reason)
        }
        if object["op"]?.string == "typing" {
            let causes = model.deeds(until: shown.view.times.upperBound).filter {
                $0.user == user && $0.act == .type(talk)
            }
            let reason =
                causes.isEmpty
                ? "she has not typed" : reasonToStop(causes[0], in: talk, before: reader, shown)
            judge(.typing, "the typing of \(user)", in: shown, against: reason)
        }
    }

    /// Checks a signal or a status that `reader` has received, and that `deed` has written.
    mutating func checkSign(writtenBy deed: Deed, for reader: Role, _ shown: Disclosure) {
        if case .signal(let talk) = deed.act {
            let reason = reasonToStop(deed, in: talk, before: reader, shown)
            return judge(.signal, "a signal of \(deed.user)", in: shown, against: reason)
        }
        let times = shown.view.since(deed).times
        let current = model.values(from: -1, during: times) {
            $0.user == deed.user && $0.act == .setStatus ? $0.index : nil
        }
        var reason = current.contains(deed.index) ? nil : "it is not her present one"
        if model.blocks(deed.user, reader, during: times) { reason = "she has blocked him" }
        if model.holds(.deleteAccount, of: deed.user, during: times) { reason = "she is deleted" }
        judge(.status, "the status of \(deed.user)", in: shown, against: reason)
    }

    /// Checks the list `offline` in the acknowledgement of a message. The node computes it from its
    /// own replica of the accounts, which may lag. So the check allows each state since the last
    /// change that all replicas had applied.
    mutating func checkOffline(_ shown: Disclosure, after post: Deed) {
        let start = min(post.began, post.accountsApplied ?? post.began)
        let times = start...shown.view.times.upperBound
        for user in (shown.value["offline"]?.array ?? []).compactMap(record.role(of:)) {
            let isHidden =
                model.blocks(user, post.user, during: times)
                || model.choiceHides(user, from: post.user, during: times)
            let inRequest = record.talk(writtenBy: post.act).flatMap {
                reasonInRequest(of: user, from: post.user, in: $0, during: times)
            }
            judge(
                .offline, "\(user) as offline", in: shown,
                against: isHidden ? "she hides her presence from him" : inRequest)
        }
    }

    /// Why neither `offline` nor a delivery receipt may show `reader` when `user` is online.
    private func reasonInRequest(
        of user: Role, from reader: Role, in talk: Talk, during times: PrivacyModel.Times
    ) -> String? {
        !hasRollingUpgrade && model.requestHides(user, from: reader, in: talk, during: times)
            ? "she has not accepted the chat, and he may not see her presence" : nil
    }

    private func reasonToStop(
        _ sign: Deed, in talk: Talk, before reader: Role, _ shown: Disclosure
    ) -> String? {
        let times = shown.view.since(sign).times
        if model.blocks(sign.user, reader, during: times)
            || model.blocks(reader, sign.user, during: times)
        {
            return "one of them has blocked the other"
        }
        return [reader, sign.user].allSatisfy { model.mayBeMember($0, of: talk, during: times) }
            ? nil : "one of them is not in the chat"
    }

    /// The times in which a presence must have been visible. For a frame they begin with the
    /// `watch` on its connection, because the node may learn of a later block only with a delay.
    private func presenceTimes(for reader: Role, _ shown: Disclosure) -> PrivacyModel.Times {
        guard let greeted = shown.greeted else { return shown.view.times }
        let watch = record.deeds.first {
            $0.user == reader && $0.act == .watch && $0.began >= greeted
        }
        return (watch.map(shown.view.since) ?? shown.view).times
    }

    /// The times in which a receipt must have been visible. They begin with the first act that may
    /// have moved the user to `position`: marking the chat, writing an entry, or joining.
    private func receiptTimes(
        _ position: Int64, of user: Role, in talk: Talk, _ shown: Disclosure
    ) -> PrivacyModel.Times {
        let cause = model.deeds(until: shown.view.times.upperBound).first { deed in
            let isOwn = deed.user == user
            if [.markDelivered(talk), .markRead(talk), .clear(talk)].contains(deed.act) {
                return isOwn && deed.through >= position
            }
            var moves = deed.act.addedUsers.contains(user)
            if case .join = deed.act { moves = isOwn }
            moves = moves && talk == .group || isOwn && record.talk(writtenBy: deed.act) == talk
            return moves && (deed.isUncertain || deed.seq ?? .max >= position)
        }
        return cause.map { shown.view.since($0).times } ?? shown.view.times
    }

    private func reasonToHideReceipt(
        of user: Role, from reader: Role, in talk: Talk, during times: PrivacyModel.Times
    ) -> String? {
        if model.blocks(user, reader, during: times) { return "she has blocked him" }
        if !model.mayBeMember(reader, of: talk, during: times) { return "he is not in the chat" }
        guard talk != .group, model.isRequest(of: reader, to: user, during: times),
            model.choiceHides(user, from: reader, during: times)
        else { return nil }
        return "the chat is a request, and she limits her presence"
    }

    private mutating func checkRow(
        _ row: JSONValue, of talk: Talk, for reader: Role, _ shown: Disclosure
    ) {
        let times = shown.view.times
        if let mentions = row["mentions"]?.integer, mentions > 0 {
            let most = model.mentionsMaximum(in: talk, for: reader, during: times)
            judge(
                .mention, "\(mentions) mentions in \(talk)", in: shown,
                against: mentions > most ? "only \(most) may count" : nil)
        }
        let most = model.unreadMaximum(in: talk, for: reader, during: times)
        if let unread = row["unread"]?.integer, unread > most {
            judge(
                .list, "\(unread) unread in \(talk)", in: shown, against: "only \(most) may count")
        }
        if let sender = talk.partner(of: reader), row["request"] == nil, row["declined"] == nil,
            model.isRequest(of: sender, to: reader, during: times)
        {
            judge(.list, "\(talk) as a chat of her own", in: shown, against: "it is a request")
        }
    }
}
