import Base
import HistoryStorage
import LogStorage

/// Attachment parts of the first flush, and a bucket that has them all.
extension TestStore {
    static let address = "s3://files/chat"

    static func content(_ id: UInt64) -> Bytes { Bytes("part \(id)") }

    static func part(_ id: UInt64) -> AttachmentPart {
        AttachmentPart(
            group: group, flush: 1, attachment: AttachmentID(id), offset: 0,
            bytesCount: UInt32(content(id).count), hash: XXH64.hash(content(id)))
    }

    /// A replica at its first flush, with the parts 1 to 3.
    static func withParts() -> TestStore {
        var (store, changes) = (TestStore(), FlushChanges())
        changes.addedParts = (1...3).map { (part($0), content($0)) }
        store.write(1...1, changes: changes)
        store.keep(1)
        return store
    }

    /// A replica whose second flush has made the parts 1 and 2 cold.
    static func withColdParts() -> TestStore {
        var store = withParts()
        store.flush(2, cooling: [1, 2])
        store.keep(2)
        return store
    }

    var partsOnDisk: [UInt64] {
        files.keys.compactMap { AttachmentPart($0)?.attachment.rawValue }.sorted()
    }

    mutating func flush(_ number: UInt64, cooling: [UInt64] = [], returning: [UInt64] = []) {
        var changes = FlushChanges()
        changes.bucket = Self.address
        changes.cooledParts = cooling.map(Self.part)
        changes.returnedParts = returning.map(Self.part)
        write(number...number, changes: changes)
    }

    mutating func readCold(_ id: UInt64, range: Range<Int>? = nil, following: [UInt64] = []) {
        let wanted = ColdRange(
            range ?? Self.part(id).range, of: Self.part(id), following: following.map(Self.part),
            at: Self.address)
        store.read(cold: wanted, of: Self.group, ticket: id, at: now)
        settle()
    }

    /// Ends the open requests, by default with the right bytes.
    mutating func answerRequests(with result: ObjectResult? = nil) {
        let open = requests
        requests = []
        for (job, request) in open {
            guard case .read(let key) = request.action, let part = AttachmentPart(objectKey: key)
            else { unreachable("the store has sent \(request)") }
            let right = ObjectResult.bytes(Self.content(part.attachment.rawValue))
            store.completed(job, with: result ?? right, at: now)
        }
        settle()
        store.checkInvariants()
    }
}
