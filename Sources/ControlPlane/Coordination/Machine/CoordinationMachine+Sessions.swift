internal import Base
import Settings
internal import ZooKeeperWire

// Opens, moves and ends ZooKeeper sessions. A session's `owner` is its client's connection, and its
// `attachment` is the zxid at which it got that connection.
//
// One log entry deletes only a limited number of ephemeral znodes, and `budget` is what is left of
// that number. An ended session is `closing` until its last znode is deleted. A `slot` is a znode's
// index in `tree`.
extension CoordinationMachine {
    mutating func open(
        _ requestedID: CoordinationSessionID, timeoutMilliseconds: Int32, owner: CoordinationOwner,
        into effects: inout [CoordinationEffect]
    ) -> CoordinationReply {
        let id = requestedID == .none ? derivedSessionID : requestedID
        let requester = CoordinationRequester(session: id, owner: owner, xid: Xid(0))
        guard Self.isUsable(id) else {
            return answer(.refused(.badArguments), to: requester, into: &effects)
        }
        if let state = sessions[id] {
            // The owner sent the same command again because it missed the reply.
            let isSame = state.owner == owner && state.closing == nil
            let outcome: CoordinationOutcome =
                isSame
                ? .sessionOpened(timeoutMilliseconds: state.timeoutMilliseconds)
                : .refused(.sessionMoved)
            return answer(outcome, to: requester, into: &effects)
        }
        let state = SessionState(
            timeoutMilliseconds: max(timeoutMilliseconds, 0), owner: owner, attachment: zxid,
            openedAt: applied.time)
        sessions[id] = state
        effects.append(.sessionOpened(state.described(as: id)))
        return answer(
            .sessionOpened(timeoutMilliseconds: state.timeoutMilliseconds), to: requester,
            into: &effects)
    }

    /// Moves a session to the connection with which its client has reconnected.
    mutating func attach(
        _ id: CoordinationSessionID, timeoutMilliseconds: Int32, owner: CoordinationOwner,
        into effects: inout [CoordinationEffect]
    ) -> CoordinationOutcome {
        guard var state = sessions[id], state.closing == nil else {
            return .refused(.sessionExpired)
        }
        let before = state.owner
        state.timeoutMilliseconds = max(timeoutMilliseconds, 0)
        state.owner = owner
        state.attachment = zxid
        sessions[id] = state
        effects.append(.sessionMoved(state.described(as: id), from: before))
        return .sessionAttached(timeoutMilliseconds: state.timeoutMilliseconds)
    }

    mutating func close(
        _ requester: CoordinationRequester, into effects: inout [CoordinationEffect]
    ) -> CoordinationReply {
        guard let state = sessions[requester.session], state.closing == nil else {
            return answer(.refused(.sessionExpired), to: requester, into: &effects)
        }
        guard state.owner == requester.owner else {
            return answer(.refused(.sessionMoved), to: requester, into: &effects)
        }
        var budget = CoordinationBounds.ephemeralsDeletedPerEntryMaximum
        let isDone = end(
            requester.session, .closed, for: requester, budget: &budget, into: &effects)
        guard isDone else { return reply(.sessionClosing, to: requester) }
        return answer(.sessionClosed, to: requester, into: &effects)
    }

    /// Returns the number of sessions that it ended.
    mutating func expire(
        _ expiring: [ExpiringSession], term: Term, into effects: inout [CoordinationEffect]
    ) -> Int {
        // Ignore the command of a deposed leader if a leader of a later term has expired sessions
        // already.
        guard term >= expiryTerm else { return 0 }
        expiryTerm = term
        var budget = CoordinationBounds.ephemeralsDeletedPerEntryMaximum
        var count = 0
        for entry in expiring.prefix(CoordinationBounds.sessionsExpiredPerEntryMaximum) {
            // A session stays if its client has reconnected since the leader decided to expire it.
            guard let state = sessions[entry.session], state.closing == nil,
                state.attachment == entry.attachment
            else { continue }
            _ = end(entry.session, .expired, for: nil, budget: &budget, into: &effects)
            count += 1
        }
        return count
    }

    /// Deletes znodes that `end` left, session by session in the order in which they ended.
    mutating func continueClosing(into effects: inout [CoordinationEffect]) {
        let maximum = CoordinationBounds.ephemeralsDeletedPerEntryMaximum
        var budget = maximum
        while let id = closing.first, let state = sessions[id], let rest = state.closing {
            let count = state.ephemerals.count
            // If this session's znodes fit into one entry but not into the rest of this one, leave
            // them all to the next entry, so that they disappear together.
            if count > budget, count <= maximum { return }
            guard deleteRemaining(of: id, budget: &budget, into: &effects) else { return }
            sessions[id] = nil
            closing.removeFirst()
            if let requester = rest.requester {
                effects.append(.replied(reply(.sessionClosed, to: requester)))
            }
        }
    }

    /// Ends a session and deletes its ephemeral znodes, all of them or as many as one entry may
    /// delete. Returns false if some are left.
    private mutating func end(
        _ id: CoordinationSessionID, _ end: CoordinationEnd,
        for requester: CoordinationRequester?, budget: inout Int,
        into effects: inout [CoordinationEffect]
    ) -> Bool {
        guard let owner = sessions[id]?.owner else { return true }
        sessions.update(id) { $0.closing = SessionState.Closing(requester: requester) }
        if isPlanted(.ephemeralsOutliveTheirSession) { sessions[id]?.ephemerals = EphemeralSet() }
        let count = sessions[id]?.ephemerals.count ?? 0
        var isDone = false
        // As in `continueClosing`, znodes that fit into one log entry are deleted together.
        let fitsLater = count <= CoordinationBounds.ephemeralsDeletedPerEntryMaximum
        if count <= budget || !fitsLater {
            isDone = deleteRemaining(of: id, budget: &budget, into: &effects)
        }
        if isDone { sessions[id] = nil } else { closing.append(id) }
        effects.append(.sessionClosed(id, owner: owner, end))
        return isDone
    }

    /// Deletes the session's remaining ephemeral znodes, up to `budget`. Returns false if some are
    /// left.
    private mutating func deleteRemaining(
        of id: CoordinationSessionID, budget: inout Int,
        into effects: inout [CoordinationEffect]
    ) -> Bool {
        while budget > 0 {
            // `remove` also takes the slot out of `ephemerals`.
            guard let slot = sessions[id]?.ephemerals.first else { return true }
            remove(slot, by: zxid, into: &effects)
            budget -= 1
        }
        return sessions[id]?.ephemerals.first == nil
    }

    /// A unique session id: the byte 1, followed by the lower 56 bits of this command's zxid.
    private var derivedSessionID: CoordinationSessionID {
        CoordinationSessionID(zxid.rawValue & 0x00FF_FFFF_FFFF_FFFF | 0x0100_0000_0000_0000)
    }

    /// ZooKeeper reserves some ids to mark containers and znodes with a time to live.
    private static func isUsable(_ id: CoordinationSessionID) -> Bool {
        id != .none && id.rawValue != .min && UInt64(bitPattern: id.rawValue) >> 56 != 0xFF
    }
}
