public import Base
public import MessageWire

/// The commands and queries about the bucket for old attachments. The group's `BucketLedger`
/// records the state of each attachment part. A part is first local, then copied to the bucket, and
/// then cold, so that the nodes may evict their files.
///
/// While the bucket is being turned off (`isLeaving`), the replicas fetch the cold parts back
/// (`isReturning`). Parts become cold, and that fetching begins, only at a flush.
///
/// `BucketCommand` explains each command and step. The reply `marked` means plain success.
extension MessageMachine {
    /// Do not hold on to this value, or the next change must copy the whole ledger.
    public var bucketLedger: BucketLedger? { attachments.bucket }

    public var bucket: BucketSummary? {
        guard let ledger = attachments.bucket else { return nil }
        var summary = BucketSummary(address: ledger.address, epoch: ledger.epoch)
        (summary.isLeaving, summary.isClaimed) = (ledger.isLeaving, ledger.isClaimed)
        let localBytes: Int = ledger.isListing ? attachments.storedBytes : ledger.localBytes
        summary.localBytes = localBytes
        summary.coldBytes = attachments.storedBytes - localBytes
        (summary.pendingDeletionCount, summary.deletedCount) = (
            ledger.pendingDeletion.count, ledger.deleted.count
        )
        return summary
    }

    /// The share of `attachmentBytes` that needs no disk.
    public var coldBytes: Int { attachments.coldBytes }

    /// All flushed parts of existing attachments, cold or not, ascending. It is slow, and so are
    /// `coldParts` and `partsPendingDeletion`.
    public var flushedParts: [AttachmentPart] { attachments.parts { $0.flush <= lastFlush.number } }

    public var coldParts: [AttachmentPart] {
        attachments.bucket.map { attachments.parts(where: $0.isCold) } ?? []
    }

    /// The objects that wait for their first or second deletion. Each object is deleted twice,
    /// because an earlier leader's upload may arrive late and recreate it.
    public var partsPendingDeletion: [AttachmentPart] {
        attachments.bucket.map { ($0.pendingDeletion.all + $0.deleted.all).sorted() } ?? []
    }

    /// Whether the part is in the bucket and needs no local file. Its attachment must exist.
    public func isCold(_ part: AttachmentPart) -> Bool { attachments.isCold(part) }

    /// Whether the part's object in the bucket is needed, is to be deleted, or belongs to nothing.
    public func standing(of part: AttachmentPart) -> PartStanding {
        guard let ledger = attachments.bucket, isHere(part.attachment.route) else {
            return .unknown
        }
        if !ledger.isCold(part) { return .local }
        if ledger.pendingDeletion.contains(part) || ledger.deleted.contains(part) {
            return .pendingDeletion
        }
        if attachments.records[part.attachment]?.parts.contains(part) == true { return .cold }
        return part.flush <= lastFlush.number ? .stray : .unknown
    }

    /// Looks at up to `BucketCommand.partsMaximum` parts from `start` on. Returns the cold ones
    /// among them, and where the next page begins; `next` is nil after the last page.
    public func coldPage(from start: PartCursor) -> (parts: [AttachmentPart], next: PartCursor?) {
        guard let ledger = attachments.bucket else { return ([], nil) }
        var (parts, left, offset) = ([AttachmentPart](), BucketCommand.partsMaximum, UInt32(0))
        let next = attachments.records.visit(from: start.attachment) { id, record in
            guard left > 0 else { return false }
            let rest = record.parts.drop { id == start.attachment && $0.offset < start.offset }
            parts += rest.prefix(left).filter(ledger.isCold)
            if let first = rest.dropFirst(left).first {
                offset = first.offset
                return false
            }
            left -= max(1, rest.count)
            return true
        }
        return (parts, next.map { PartCursor(attachment: $0, offset: offset) })
    }

    func bucketAnswer(to query: BucketQuery) -> BucketAnswer {
        switch query {
        case .summary(let time):
            return .summary(bucket, waitingBytes: UInt64(waitingBytes(dueBy: time)))
        case .coldParts(let start):
            let page = coldPage(from: start)
            return .coldParts(page.parts, next: page.next)
        case .standings(let parts): return .standings(parts.map(standing(of:)))
        }
    }

    /// During the listing all parts count as waiting, or `bucket on --wait` could end too early.
    private func waitingBytes(dueBy time: WallTime) -> Int {
        guard let ledger = attachments.bucket, !ledger.isLeaving else { return 0 }
        return ledger.isListing ? attachments.storedBytes : ledger.waitingBytes(dueBy: time)
    }

    // MARK: Commands

    mutating func changeBucket(by command: BucketCommand) -> MessageReply {
        switch command {
        case .turnOn(let address):
            guard (1...ObjectRequest.addressBytesMaximum).contains(address.utf8.count) else {
                return .refused(.invalidField("address"))
            }
            if let ledger = attachments.bucket {
                let isRepeat = ledger.address.utf8.elementsEqual(address.utf8) && !ledger.isLeaving
                return isRepeat ? .marked : .refused(.notAllowed)
            }
            if rules.has(.pagedBucketListing) {
                let ledger = BucketLedger(address: address, at: applied)
                attachments.bucket = ledger
                listLocalParts(from: AttachmentID(sortKey: 0))
            } else {
                attachments.bucket = newLedger(for: address)
            }
        case .turnOff:
            guard attachments.bucket?.isLeaving == false else { break }
            attachments.bucket?.isLeaving = true
            attachments.bucket?.isFlushOrdered = true
        case .step(let step, let epoch):
            guard attachments.bucket?.epoch == epoch else { return .refused(.notAllowed) }
            take(step)
        }
        return .marked
    }

    /// Lists one page of parts as local. A part that was uploaded after `turnOn` is listed already,
    /// and inserting it again changes nothing.
    private mutating func listLocalParts(from start: AttachmentID) {
        var page: [(part: AttachmentPart, created: WallTime)] = []
        var left: Int = BucketLedger.pagePartsCount
        let next: AttachmentID? = attachments.records.visit(from: start) { _, record in
            guard left > 0 else { return false }
            left -= max(1, record.parts.count)
            for part in record.parts { page.append((part, record.created ?? .zero)) }
            return true
        }
        for (part, created) in page { attachments.bucket?.local.insert(part, at: created) }
        attachments.bucket?.firstUnlisted = next
    }

    private mutating func take(_ step: BucketCommand.Step) {
        let (flush, time) = (lastFlush.number, applied.time)
        switch step {
        case .claimed: attachments.bucket?.isClaimed = true
        case .list(let start):
            if attachments.bucket?.firstUnlisted == start { listLocalParts(from: start) }
        case .copied(let parts):
            // A later page could list a copied part as local again.
            guard attachments.bucket?.isListing == false else { return }
            for part in parts where part.flush <= flush {
                guard let created = attachments.bucket?.local.remove(part) else { continue }
                attachments.bucket?.copied.insert(part, at: created)
            }
        case .recopy: attachments.bucket?.distrustCopies()
        case .cool:
            if attachments.bucket?.isLeaving == false { attachments.bucket?.isFlushOrdered = true }
        case .deleted(let parts):
            for part in parts where attachments.bucket?.pendingDeletion.remove(part) != nil {
                attachments.bucket?.deleted.insert(part, at: time)
            }
        case .forget(let parts): for part in parts { attachments.bucket?.deleted.remove(part) }
        case .returned(let replica):
            guard let ledger = attachments.bucket, ledger.isReturning else { return }
            attachments.bucket?.returned = ledger.returned.filter { $0 != replica } + [replica]
        case .finish:
            if attachments.bucket?.isReturning == true { attachments.bucket?.isFlushOrdered = true }
        case .lose(let parts):
            for part in parts where standing(of: part) == .cold {
                attachments.remove(part.attachment, flush: flush + 1)
            }
        case .markForDeletion(let parts):
            for part in parts where standing(of: part) == .stray {
                attachments.bucket?.pendingDeletion.insert(part, at: .zero)
            }
        }
    }

    /// A ledger for this address in which the same parts are cold as now. It sorts all other
    /// parts in one step, which stalls the node if there are tens of thousands.
    private func newLedger(for address: String) -> BucketLedger {
        var local: [(part: AttachmentPart, created: WallTime)] = []
        attachments.records.visitAll { _, record in
            for part in record.parts where !isCold(part) {
                local.append((part, record.created ?? .zero))
            }
        }
        local.sort { $0.part < $1.part }
        var ledger = BucketLedger(address: address, at: applied)
        for (part, created) in local { ledger.local.insert(part, at: created) }
        return ledger
    }

    /// Detaches the state of a backup from its cluster's bucket, and returns whether that changed
    /// it.
    ///
    /// - Parameter address: a bucket and key prefix that no cluster owns yet, which gets the cold
    ///   parts. With nil, all parts belong on the nodes' disks.
    @discardableResult
    public mutating func replaceBucket(with address: String?) -> Bool {
        guard address != nil || attachments.bucket != nil else { return false }
        let ledger = address.map { newLedger(for: $0) }
        attachments.bucket = ledger
        attachments.bucket?.isClaimed = false
        return true
    }

    // MARK: Flushes

    /// Call it for each flush. If a command has ordered the flush, the copied parts become cold.
    /// While the bucket is being turned off, the first such flush instead makes the replicas fetch
    /// the cold parts, and the second drops the ledger.
    mutating func flushBucketLedger(_ flush: UInt64, into changes: inout FlushChanges) {
        guard var ledger = attachments.bucket else { return }
        if ledger.isFlushOrdered {
            ledger.isFlushOrdered = false
            if ledger.isReturning {
                attachments.bucket = nil
                return
            } else if ledger.isLeaving {
                (changes.returnedParts, ledger.returnFlush) = (coldParts, flush)
            } else {
                (changes.cooledParts, ledger.copied) = (ledger.copied.all, TimedParts())
            }
            attachments.bucket = ledger
        }
        changes.bucket = ledger.address
    }

    /// Sets `contents.parts` to the flushed parts that each replica must have on its disk.
    func listParts(in contents: inout FlushedContents) {
        contents.bucket = attachments.bucket?.address
        guard let ledger = attachments.bucket, !ledger.isReturning, !ledger.isListing else {
            contents.parts = flushedParts
            contents.returnedParts = contents.parts.filter(isCold)
            return
        }
        let parts = ledger.local.all + ledger.copied.all
        contents.parts = parts.filter { $0.flush <= lastFlush.number }.sorted()
    }

    /// Stops the process unless the ledger agrees with the records.
    func checkBucket() {
        guard let ledger = attachments.bucket else { return }
        let listed = (ledger.local.all + ledger.copied.all).sorted()
        func isUnlisted(_ part: AttachmentPart) -> Bool {
            guard let first = ledger.firstUnlisted else { return false }
            return part.attachment.sortKey >= first.sortKey && !ledger.local.contains(part)
        }
        let expected: [AttachmentPart] = attachments.parts { !isCold($0) && !isUnlisted($0) }
        invariant(listed == expected, "the ledger lists an unknown part, or lacks a local one")
        let wrong = attachments.parts { part in
            ledger.pendingDeletion.contains(part) || ledger.deleted.contains(part)
                || part.flush > lastFlush.number && !ledger.local.contains(part)
                    && !isUnlisted(part)
        }
        invariant(wrong.isEmpty, "\(wrong) are in use but pending deletion, or copied unflushed")
    }
}
