public import Base
internal import ChatTypes
public import MessageWire
internal import Settings

// The commands and queries about attachments.
//
// An attachment lives as long as it has a claim: a reference from a place that uses it, such as a
// chat's messages or a picture. A hold is a temporary reference, taken while a call that wants to
// use the attachment is undecided. `attachments` has the attachments that this group stores, and
// `uses` says which of its own messages have attachments. The reply `marked` means plain success.

/// Reads a range of bytes from one attachment part.
struct PartReading: EntryReading {
    let part: AttachmentPart
    /// The part's bytes, if they are still in memory because their file is not written yet.
    let bytes: Bytes?
    /// The wanted bytes, counted from the start of the part.
    let range: Range<Int>
    /// Nil unless the part has moved to the bucket. The local file is tried first, since it may
    /// still be on the disk, or be there again.
    let cold: ColdRange?

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { bytes != nil }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        if let bytes { return .attachment(.bytes(bytes.slice(range))) }
        do throws(FlushedPlace) {
            guard let read = try load(FlushedPlace(part)).first?.bytes,
                read.count == part.bytesCount
            else { throw FlushedPlace(part) }
            return .attachment(.bytes(read.slice(range)))
        } catch {
            guard let cold else { throw error }
            return .attachment(.cold(cold))
        }
    }
}

extension MessageMachine {
    public var attachmentsCount: Int { attachments.records.count }
    public var attachmentBytes: Int { attachments.storedBytes }
    /// Roughly the memory of all records and uses of attachments. It is slow if there are many.
    public var attachmentMemoryBytes: Int { attachments.memoryBytes + uses.memoryBytes }

    /// One page of the claims that were made before `end`, beginning at the attachment `start`.
    ///
    /// - Parameter oldest: earlier claims are left out, except for those that an upload itself has
    ///   made, and those with the time zero. A hold adds its place's claim with that time, which
    ///   stays zero unless the call is accepted.
    /// - Returns: the claims, and where the next page begins; nil after the last attachment.
    public func claims(
        madeBefore end: WallTime, since oldest: WallTime? = nil, from start: AttachmentID
    ) -> (claims: [AttachmentClaim], next: AttachmentID?) {
        var (claims, count) = ([AttachmentClaim](), 0)
        let next = attachments.records.visit(from: start) { id, record in
            // These limits keep one page short, because it is made in the event loop.
            guard count < 4_096, claims.count < 512 else { return false }
            count += 1
            for claim in record.claims where claim.time < end {
                let isOld = claim.time != .zero && claim.time < oldest ?? claim.time
                if isOld, claim.place != .upload { continue }
                claims.append(AttachmentClaim(id, for: claim.place))
            }
            return true
        }
        return (claims, next)
    }

    mutating func carryOut(_ command: AttachmentCommand, under rules: MessageRules) -> MessageReply
    {
        // An attachment belongs to the group that would store a chat with the same id (`route`).
        guard command.attachment.map({ isHere($0.route) }) ?? true else {
            return .refused(.notHere)
        }
        let (flush, time) = (lastFlush.number + 1, applied.time)
        switch command {
        case .create(let id, let upload, let quotaBytes):
            return attachments.create(
                id, upload, quotaBytes: quotaBytes, at: time, isDated: rules.has(.attachmentTimes))
        case .append(let id, let user, let offset, let bytes, let chunkEnd):
            return attachments.append(
                bytes, to: id, by: user, chunk: (offset, chunkEnd), flush: (group, flush), at: time)
        case .claim(let claim): return attachments.claim(claim, at: time)
        case .hold(let hold): return attachments.add(hold, at: time)
        case .bucket(let command): return changeBucket(by: command)
        case .withdraw(let hold): attachments.withdraw(hold)
        case .release(let claims, let end):
            attachments.release(claims, madeBefore: end, flush: flush)
        case .delete(let id, let user):
            guard let owner = attachments.records[id]?.upload.owner else { break }
            guard owner == user else { return .refused(.attachmentMissing) }
            attachments.remove(id, flush: flush)
            // The write-ahead log may still have the bytes, so record that a purge is needed.
            chats.erasures.recordRemoval(at: time, under: rules)
        }
        return .marked
    }

    /// - Parameter isByKey: whether the user is the bot of a server key, which need not be a
    ///   member.
    func response(to query: AttachmentQuery, isByKey: Bool) -> Response {
        switch query {
        case .describe(let id):
            guard let record = attachments.records[id] else { break }
            let description = AttachmentAnswer.description(
                record.upload, isComplete: record.isComplete, places: record.claims.map(\.place))
            return .now(.attachment(description))
        case .bytes(let id, let offset, let count):
            guard let reading = partReading(of: id, Int(offset)..<Int(offset) + Int(count)) else {
                break
            }
            return .reading(reading)
        case .isReadable(let id, let chat, let user):
            guard isShown(id, in: .messages(of: chat), to: user, isByKey: isByKey) else { break }
            return .now(.attachment(.readable))
        case .isShown(let id, let places, let user):
            return response(about: places) { isShown(id, in: $0, to: user, isByKey: isByKey) }
        case .isUnexpired(let id, let places):
            return response(about: places) { isUnexpired(AttachmentClaim(id, for: $0)) }
        case .uploads(let user, let place):
            return .now(.attachment(.uploads(attachments.uploads(of: user, before: place))))
        case .bucket(let query): return .now(.attachment(.bucket(bucketAnswer(to: query))))
        case .unused(let claims): return .now(.attachment(.unused(claims.filter(isUnused))))
        }
        return .now(.refused(.attachmentMissing))
    }

    private func partReading(of id: AttachmentID, _ wanted: Range<Int>) -> PartReading? {
        let parts = attachments.records[id]?.parts.drop { !$0.range.contains(wanted.lowerBound) }
        guard let parts, let part = parts.first else { return nil }
        var start = wanted.lowerBound - Int(part.offset)
        if isPlanted(.partOffsetIgnored) { start = 0 }
        let range = start..<min(start + wanted.count, part.range.count)
        var cold: ColdRange?
        if let ledger = attachments.bucket, ledger.isCold(part) {
            // A gateway asks for more than one part's size if it wants to read ahead. It is then
            // also told the following parts.
            let count = wanted.count > AttachmentPart.bytesMaximum ? ColdRange.followingMaximum : 0
            let following = parts.dropFirst().prefix(count).filter {
                $0.range.overlaps(wanted) && ledger.isCold($0)
            }
            cold = ColdRange(range, of: part, following: following, at: ledger.address)
        }
        return PartReading(part: part, bytes: attachments.unwritten[part], range: range, cold: cold)
    }

    private func response(
        about places: [AttachmentPlace], where shows: (AttachmentPlace) -> Bool
    ) -> Response {
        if places.contains(where: shows) { return .now(.attachment(.readable)) }
        let others = places.filter { $0.chat.map(isHere) == false }
        return .now(.attachment(.notShown(elsewhere: others)))
    }

    /// Whether the attachment has not expired in the claim's place. If no message there has the
    /// attachment, that is true unless the claim waits in `expiredFiles` to be released, after a
    /// purge or the chat's deletion. False for the places of other groups.
    private func isUnexpired(_ claim: AttachmentClaim) -> Bool {
        guard let chat = claim.place.chat, isHere(chat) else { return false }
        guard !claim.place.isPicture, uses.newest(of: claim.attachment, in: chat) != nil else {
            return chats.erasures.expiredFiles?.claims.contains(claim) != true
        }
        return uses.newest(of: claim.attachment, in: chat, chats.expiry) != nil
    }

    /// Whether the user can see the attachment in this place. False for the places of other groups.
    private func isShown(
        _ id: AttachmentID, in place: AttachmentPlace, to user: UserID, isByKey: Bool
    ) -> Bool {
        guard let chat = place.chat, isHere(chat) else { return false }
        guard !place.isPicture else { return isPicture(id, of: chat) }
        guard let seq = uses.newest(of: id, in: chat, chats.expiry) else { return false }
        if isByKey { return chats.readable(chat, by: user, isByKey: true) != nil }
        // A new member of an encrypted chat needs the ratchet tree, which is attached to an MLS
        // commit from before the join.
        let isReadable: Bool? = withChat(chat, of: user) { state, member in
            if state.lowestReadable(by: member) <= seq { return true }
            let commits = state.rare.commits.withGroupInfo
            return commits.contains { uses.has(id, in: chat, at: $0) }
        }
        return isReadable == true
    }

    /// Whether the claim's place no longer uses the attachment. False for the places of other
    /// groups.
    func isUnused(_ claim: AttachmentClaim) -> Bool {
        guard let chat = claim.place.chat, isHere(chat) else { return false }
        guard claim.place.isPicture else {
            return uses.newest(of: claim.attachment, in: chat) == nil
        }
        return !isPicture(claim.attachment, of: chat)
    }

    private func isPicture(_ id: AttachmentID, of chat: ChatID) -> Bool {
        let avatar = chats.withChat(chat) { state, _ in
            state.groupRules?.read { $0.settings.avatar }
        }
        return avatar == id.text
    }
}
