import Base

/// Checks the answers to HTTP calls.
extension PrivacyHolds {
    mutating func check(_ deed: Deed) {
        guard let answer = deed.answer else { return }
        let end = answer.times.upperBound
        if let reason = reasonToRefuse(deed, during: deed.began...end) {
            counts[.refusal, default: 0] += 1
            // Opening a direct chat that already exists returns 200, which is allowed.
            var limit = 200
            if case .open = deed.act { limit = 201 }
            if (limit..<300).contains(answer.status) {
                report("\(deed.sentence) succeeds, but \(reason)", at: end)
            }
        }
        // A script's requests are well formed. So a 400 is right only if the request names a
        // message or a file that another user has deleted or has not shared.
        if answer.status == 400, deed.act.files?.isEmpty ?? true, !mayBeInvalid(deed.act) {
            report("\(deed.sentence) is called invalid: \(answer.body.json)", at: end)
        }
        guard deed.done != nil else { return }
        let shown = disclosure(of: answer, to: deed)
        walk(answer.body, shown)
        checkOffline(shown, after: deed)
        if case .download(let file) = deed.act {
            let isAllowed = model.mayHave(file: file, deed.user, in: shown.view)
            judge(.download, "file \(file)", in: shown, against: isAllowed ? nil : "has no right")
        }
        if deed.act == .look(.directory) { checkDirectory(shown) }
        if deed.act == .look(.members) { checkOwner(shown) }
        if deed.act == .look(.reports) { checkReports(shown) }
        if deed.act == .look(.export) { checkExport(shown, of: deed.user) }
    }

    private func mayBeInvalid(_ act: Act) -> Bool {
        if case .report = act { return true }
        if case .setAvatar = act { return true }
        if case .post = act { return false }
        return record.talk(writtenBy: act) != nil
    }

    private func disclosure(of answer: Deed.Answer, to deed: Deed) -> Disclosure {
        var (kind, talk): (Kind, Talk?) = (.page, nil)
        if case .look(let look) = deed.act {
            switch look {
            case .list, .row: kind = .list
            case .search: kind = .search
            case .reports: kind = .report
            case .export: kind = .export
            case .receipts(let named): talk = named
            case .page, .members, .friends, .directory, .profile, .invite: break
            }
        }
        return Disclosure(
            kind: kind, reader: kind == .report ? nil : deed.user, value: answer.body,
            view: PrivacyModel.View(times: answer.times), talk: talk)
    }

    // MARK: What must be refused

    private func reasonToRefuse(_ deed: Deed, during times: PrivacyModel.Times) -> String? {
        let sender = deed.user
        let before = deed.began.advanced(by: -1)
        /// Looks at the time just before the deed, because the deed itself may add the user.
        func isOutside(_ user: Role) -> Bool {
            !model.mayBeMember(user, of: .group, during: before...before)
        }
        if case .open(let user) = deed.act {
            return model.reasonToKeepAway(sender, from: user, during: times)
        }
        if case .befriend(let user) = deed.act {
            return reasonToRefuseFriend(sender, of: user, during: times)
        }
        if case .post(_, let talk, _, _) = deed.act, let user = talk.partner(of: sender) {
            return reasonToRefuseMessage(of: sender, to: user, during: times)
        }
        let admin = Role.allCases.first {
            deed.act == .join(invitedBy: $0) || deed.act == .look(.invite(of: $0))
        }
        if let admin, isOutside(sender), model.hasInviteEnded(of: admin, by: deed.began) {
            return "the invite has ended with the standing of \(admin)"
        }
        return deed.act.addedUsers.filter(isOutside).lazy.compactMap {
            model.reasonToKeepAway(sender, from: $0, during: times)
        }.first
    }

    private func reasonToRefuseFriend(
        _ sender: Role, of user: Role, during times: PrivacyModel.Times
    ) -> String? {
        if model.blocks(user, sender, during: times) { return "\(user) has blocked him" }
        guard !model.mayWantFriend(user, sender, during: times) else { return nil }
        // Declining only the chat leaves the sender's friend request open. The sender may then send
        // that request again, which changes nothing.
        let earlier = times.lowerBound.advanced(by: -1)
        let hasDeclinedAll = model.deeds(until: times.upperBound).contains {
            $0.user == user && $0.act == .declineAll(sender) && $0.mayHaveEffect
        }
        guard hasDeclinedAll || !model.mayWantFriend(sender, user, during: earlier...earlier) else {
            return nil
        }
        return model.hasDeclined(user, sender, during: times) ? "\(user) has declined him" : nil
    }

    private func reasonToRefuseMessage(
        of sender: Role, to user: Role, during times: PrivacyModel.Times
    ) -> String? {
        if model.holds(.deleteAccount, of: user, during: times) { return "\(user) is deleted" }
        if model.blocks(user, sender, during: times) { return "\(user) has blocked him" }
        let isDeclined =
            model.isRequest(of: sender, to: user, during: times)
            && model.hasDeclinedChat(user, sender, by: times.lowerBound)
        return isDeclined ? "\(user) has declined the chat" : nil
    }

    // MARK: What must be shown, or left out

    private mutating func checkDirectory(_ shown: Disclosure) {
        let listed = (shown.value["users"]?.array ?? []).compactMap { record.role(of: $0["user"]) }
        for user in listed where model.holds(.leaveDirectory, of: user, during: shown.view.times) {
            judge(.search, "\(user)", in: shown, against: "she has left the directory")
        }
    }

    /// Checks that the group chat has one owner, and that no disabled user has inherited it.
    private mutating func checkOwner(_ shown: Disclosure) {
        let members = shown.value["members"]?.array ?? []
        let owners = members.filter { $0["role"]?.string == "owner" }
        let end = shown.view.times.upperBound
        let exits = model.deeds(until: end).filter { $0.act == .leave || $0.act == .deleteAccount }
        // The entry that names the new owner follows the entry of the old owner's leaving. Until
        // the call to leave is answered, the list may show no owner.
        if owners.isEmpty, exits.last?.isDone(by: shown.view.times.lowerBound) == false { return }
        guard owners.count == 1, let owner = record.role(of: owners[0]["user"]) else {
            return report("the group has \(owners.count) owners: \(shown.value.json)", at: end)
        }
        if let exit = exits.first, model.holds(.disable, of: owner, during: exit.began...end) {
            report("\(owner) is disabled, and has inherited the group", at: end)
        }
    }

    /// Checks that the operator's list has each accepted report, with a text that the reporter saw.
    private mutating func checkReports(_ shown: Disclosure) {
        let (listed, times) = (markedDeeds(in: shown.value), shown.view.times)
        for deed in record.deeds where deed.isDone(by: times.lowerBound) {
            guard case .report = deed.act else { continue }
            let seen = model.versions(reportedBy: deed, until: times.upperBound)
            if !seen.isEmpty, !seen.contains(where: { listed.contains($0.index) }) {
                report("no report has the text of \(deed.sentence)", at: times.upperBound)
            }
        }
    }

    /// An export has each message that the user wrote and nobody has deleted.
    private mutating func checkExport(_ shown: Disclosure, of user: Role) {
        let (listed, times) = (markedDeeds(in: shown.value), shown.view.times)
        let exported = listed.compactMap { record.deeds[$0].act.writtenMessage }
        let acts = model.deeds(until: times.upperBound).map(\.act)
        for deed in record.deeds where deed.user == user && deed.isDone(by: times.lowerBound) {
            guard case .post(let message, _, _, _) = deed.act, !exported.contains(message),
                !acts.contains(.delete(message))
            else { continue }
            report("the export lacks \(deed.sentence)", at: times.upperBound)
        }
    }

    private func markedDeeds(in value: JSONValue) -> [Int] {
        if let marker = value.bytes.flatMap(Marker.init), marker.scene == record.number {
            return record.deeds.indices.contains(marker.deed) ? [marker.deed] : []
        }
        return (value.array ?? value.object?.members.map(\.value) ?? []).flatMap(markedDeeds(in:))
    }
}
