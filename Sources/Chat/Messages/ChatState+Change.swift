internal import Base
internal import ChatTypes
internal import MessageWire

// Applies what the membership group has decided about a chat: who joins or leaves, roles, the
// title, the settings, silences, which forbid a member to write until some time, and the deletion.
// The changes of a chat have the versions 1, 2, 3, ..., and most of them add one entry to its log.
//
// `rare` holds fields that few chats need, such as which entries have MLS Welcome messages for
// members' devices. `storedRare` is nil while none of those fields is set.

extension ChatState {
    /// Applies a change from the membership group's outbox once, in order of versions. A retry
    /// returns the `seq` of the first attempt. The chat remembers only its latest changes, so a
    /// very late retry gets the `seq` of the oldest of those.
    mutating func change(
        _ change: MembershipChange, at position: AppliedPosition, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageReply {
        guard change.version > 0 else { return .refused(.invalidField("version")) }
        if change.version <= membersVersion {
            let later = Int(clamping: membersVersion - change.version)
            let seq = changes[max(0, changes.count - 1 - later)]
            return .changed(seq: seq, membersVersion: change.version)
        }
        guard change.version == membersVersion + 1 else {
            return .refused(.outOfOrder(expected: membersVersion + 1))
        }
        // A membership group that has lost the deletion in a recovery may decide further changes.
        guard !isDeleted else { return recordChange() }
        let wasComplete: Bool = hasAllFormerMembers
        let reply: MessageReply = carryOut(change, at: position, under: rules, into: &effects)
        recordFormerMembers(wasComplete: wasComplete, under: rules)
        return reply
    }

    private mutating func carryOut(
        _ change: MembershipChange, at position: AppliedPosition, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) -> MessageReply {
        // An import may ask for an earlier time. `entryTime` keeps it from going before the last
        // entry.
        var position = position
        position.time = min(change.importTime ?? position.time, position.time)
        switch change.action {
        case .create(_, _, _, let members, let time, let isSealed, let given):
            guard change.version == 1 else { return .refused(.invalidField("action")) }
            let start = AppliedPosition(
                index: position.index, time: min(time ?? position.time, position.time))
            var settings = given ?? GroupSettings()
            settings.isSealed = isSealed
            let details: [EntryDetail] = settings == GroupSettings() ? [] : [.settings(settings)]
            return join(members, with: details, by: change.actor, at: start, into: &effects)
        // `MessageMachine` turns a repair into other changes, so none should arrive here.
        case .repair: return .refused(.invalidField("action"))
        case .join(let members):
            recordJoinAsActivity(by: change.actor, at: position.time, under: rules)
            return join(members, with: [], by: change.actor, at: position, into: &effects)
        case .leave(let user):
            return leave(user, with: [], by: change.actor, at: position, into: &effects)
        case .ban(let user):
            return leave(user, with: [.banned], by: change.actor, at: position, into: &effects)
        case .delete: return delete(by: change.actor, at: position, into: &effects)
        case .role(let user, let role):
            if let member = memberIndex(of: user) { members[member].role = role }
            let entry = entry(.role, by: change.actor, users: [user], role: role, at: position)
            return append(entry, removed: nil, at: position, into: &effects)
        case .mayWrite(let user, let mayWrite):
            if let member = memberIndex(of: user) { members[member].mayWrite = mayWrite }
            return recordChange()
        case .title(let title):
            var entry = entry(.title, by: change.actor, users: [], at: position)
            entry.details = [.title(title)]
            return append(entry, removed: nil, at: position, into: &effects)
        case .settings(let settings):
            var entry = entry(.settings, by: change.actor, users: [], at: position)
            entry.details = [.settings(settings)]
            return append(entry, removed: nil, at: position, into: &effects)
        case .devices(let devices):
            if storedRare != nil {
                rare.commits.forgetWelcomes(for: change.actor, on: devices.removed)
            }
            // Tell the chat that a member's devices have changed. This is a `settings` entry that
            // changes no setting.
            var entry = entry(.settings, by: change.actor, users: [], at: position)
            entry.details = [.devices(devices)]
            return append(entry, removed: nil, at: position, into: &effects)
        case .silence(let user, let end):
            guard let member = memberIndex(of: user) else { return recordChange() }
            var entry = entry(
                .role, by: change.actor, users: [user], role: members[member].role, at: position)
            entry.details = [.silencedUntil(end)]
            return append(entry, removed: nil, at: position, into: &effects)
        }
    }

    /// Lets a join move the chat to the top of its members' chat lists. Under newer rules, that
    /// does not happen in a channel, a chat in which only admins may post.
    private mutating func recordJoinAsActivity(
        by actor: UserID, at now: WallTime, under rules: MessageRules
    ) {
        let isChannel = groupRules?.read { $0.settings.posting } == .admins
        if isChannel, rules.has(.quietChannelJoins) { return }
        let time = entryTime(at: now)
        recent?.activity.record(at: time, by: actor)
    }

    private mutating func join(
        _ joining: [ChatMember], with details: [EntryDetail], by actor: UserID,
        at position: AppliedPosition,
        into effects: inout [AppliedChange]
    ) -> MessageReply {
        let seq = head.next
        if members.isEmpty { members.reserveCapacity(joining.count) }
        for member in joining {
            let index = memberLowerBound(of: member.user)
            // A user who is a member already keeps the `seq` of the earlier join.
            if index < members.count, members[index].user == member.user {
                members[index].role = member.role
            } else {
                let state = MemberState(member, joined: seq, ord: entries.ord, at: position.index)
                members.insert(state, at: index)
            }
        }
        membersDidChange()
        var entry = entry(.join, by: actor, users: joining.map(\.user), at: position)
        entry.details = details
        return append(entry, removed: nil, at: position, into: &effects)
    }

    private mutating func leave(
        _ user: UserID, with details: [EntryDetail], by actor: UserID, at position: AppliedPosition,
        into effects: inout [AppliedChange]
    ) -> MessageReply {
        let member = memberIndex(of: user)
        if let member { newestFormerID = max(newestFormerID, members.remove(at: member).newestID) }
        membersDidChange()
        if storedRare != nil { rare.commits.forgetWelcomes(for: user) }
        var entry = entry(.leave, by: actor, users: [user], at: position)
        entry.details = details
        let removed = member == nil ? nil : user
        return append(entry, removed: removed, at: position, into: &effects)
    }

    /// Deletes the chat. All members leave with one entry, which only hooks get.
    private mutating func delete(
        by actor: UserID, at position: AppliedPosition, into effects: inout [AppliedChange]
    ) -> MessageReply {
        var entry = entry(.leave, by: actor, users: readers, at: position)
        entry.details = [.chatDeleted]
        markAsDeleted()
        let reply = append(entry, removed: nil, at: position, into: &effects)
        effects.append(.deleted(chat: chat, seq: head, members: entry.users))
        return reply
    }

    private func entry(
        _ kind: ChatEntry.Kind, by actor: UserID, users: [UserID], role: ChatRole? = nil,
        at position: AppliedPosition
    ) -> ChatEntry {
        ChatEntry(
            seq: .zero, ord: 0, time: entryTime(at: position.time), from: actor, kind: kind,
            users: users, role: role, digest: 0)
    }

    private mutating func append(
        _ entry: ChatEntry, removed: UserID?, at position: AppliedPosition,
        into effects: inout [AppliedChange]
    ) -> MessageReply {
        append(entry)
        updateFormerMembers(in: entry)
        updateGroupRules(in: entry)
        changedAt = position.index
        effects.append(.appended(chat: chat, seq: head, readers: readers, removed: removed))
        return recordChange()
    }

    /// Counts the change as applied, and remembers its `seq` for a retry.
    private mutating func recordChange() -> MessageReply {
        changes.append(head)
        membersVersion += 1
        return .changed(seq: head, membersVersion: membersVersion)
    }
}
