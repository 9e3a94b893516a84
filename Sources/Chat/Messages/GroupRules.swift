internal import Base
internal import ChatTypes
internal import MessageWire

/// The settings of a group chat, and the state that is needed to enforce them. It can be derived
/// from the entries, so a snapshot with all entries does not contain it.
struct GroupRules: Sendable {
    private(set) var settings = GroupSettings()
    /// Until when members are silenced, so that they may not write. Times that have passed stay
    /// until the member leaves.
    private(set) var silences = UserTimes()
    /// When users added their last message in slow mode, which makes each member wait between two
    /// messages. Leaving does not end the wait.
    private var lastMessages = UserTimes()

    var isSlow: Bool { settings.slowSeconds != nil }

    /// Whether a message may take the fast path for bare texts (`PlainPost`). It may not if it
    /// needs a time of expiry, or must be encrypted.
    var takesPlainMessages: Bool { settings.expireSeconds == nil && !settings.isSealed }

    private var slowMilliseconds: Int64 { Int64(settings.slowSeconds ?? 0) * 1_000 }

    /// Updates the rules for an entry that changes members or settings.
    mutating func follow(_ entry: ChatEntry) {
        if entry.kind == .leave || entry.kind == .role && entry.role != .member {
            for user in entry.users { silences[user] = nil }
        }
        if entry.kind == .leave {
            let oldest = entry.time.advanced(byMilliseconds: -slowMilliseconds)
            lastMessages.removeAll { _, time in time <= oldest }
        }
        for case .settings(let change) in entry.details { settings.apply(change) }
        for case .silencedUntil(let time) in entry.details {
            for user in entry.users { silences[user] = time == .zero ? nil : time }
        }
        if !isSlow { lastMessages = UserTimes() }
    }

    mutating func recordMessage(by user: UserID, at time: WallTime) { lastMessages[user] = time }

    /// Why an ordinary member cannot add a message at log time `now`; nil if they can.
    func refusalOfMessage(by user: UserID, at now: WallTime) -> MessageRefusal? {
        guard settings.posting != .admins else { return .adminsOnly }
        guard let last = lastMessages[user] else { return nil }
        let next = last.advanced(byMilliseconds: slowMilliseconds)
        // If log time was set back, the last message may lie far in the future. That must not lock
        // its sender out.
        guard now < next, last < now.advanced(byMilliseconds: slowMilliseconds) else { return nil }
        return .tooSoon(afterMilliseconds: UInt32(clamping: next.milliseconds - now.milliseconds))
    }
}

extension GroupRules: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(settings, silences, lastMessages) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (settings, silences, lastMessages) = try reader.readFields()
    }
}

extension ChatState {
    var isFrozen: Bool { groupRules?.read { $0.settings.isFrozen == true } ?? false }

    /// Why the member with this index in `members` cannot write at log time `time`; nil if they
    /// can.
    ///
    /// - Parameter isMessage: false for edits, reactions, pins and transient signals such as
    ///   typing. Slow mode and "only admins may post" do not stop these.
    @inline(__always)
    func refusalToWrite(by member: Int, at time: WallTime, isMessage: Bool) -> MessageRefusal? {
        guard members[member].mayWrite else { return .notAllowed }
        guard groupRules != nil else { return nil }
        let user: UserID = members[member].user
        let isRestricted: Bool = isMessage && members[member].role == .member
        return groupRules?.read { rules -> MessageRefusal? in
            if rules.settings.isFrozen == true { return .frozen }
            if let end = rules.silences[user], time < end { return .silenced(until: end) }
            return isRestricted ? rules.refusalOfMessage(by: user, at: time) : nil
        }
    }

    /// Starts the user's wait in slow mode, from the time at which the message was written.
    mutating func recordMessage(by user: UserID, at time: WallTime) {
        guard groupRules?.read({ $0.isSlow }) == true else { return }
        groupRules?.call { $0.recordMessage(by: user, at: time) }
    }

    /// Changes the title and the rules as the newest entry says.
    mutating func updateGroupRules(in entry: ChatEntry) {
        guard entry.kind != .message else {
            return recordMessage(by: entry.from, at: entry.written ?? entry.time)
        }
        for case .title(let new) in entry.details { title = new }
        let isRule = [.settings, .role, .join].contains(entry.kind) && !entry.details.isEmpty
        if isRule, groupRules == nil { groupRules = Boxed(GroupRules()) }
        groupRules?.call { $0.follow(entry) }
    }
}
