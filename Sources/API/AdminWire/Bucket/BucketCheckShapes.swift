public import Base

// The requests and answers of `clusterctl bucket check`. That command compares the objects in the
// S3 bucket with the attachment parts that the message groups expect there. An attachment part is
// cold if it is in the bucket and needs no file on the nodes. In JSON, an attachment part is
// written as the key of its object.
//
// The property `parts` of type `AdminParts` is something else: the path, query and body of a
// request.

/// Asks for a page of the cold parts of the message group that has `partition`. The page begins at
/// the byte `offset` of `attachment`.
public struct ColdPartsQuery: AdminShape, AdminInput {
    public let partition: UInt16
    public var attachment = AttachmentID(0)
    public var offset: UInt32 = 0

    public init(partition: UInt16) { self.partition = partition }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("partition", UInt64(partition))
        json.member("attachment", named: attachment)
        json.member("offset", UInt64(offset))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        partition = try fields.partition("partition")
        (attachment, offset) = (try fields.named("attachment"), try fields.number("offset"))
    }
}

/// One page of a message group's cold parts.
public struct ColdPartsPage: AdminShape {
    public let parts: [AttachmentPart]
    /// The highest partition of the group. If the group is split between two pages, the later page
    /// has a lower value.
    public let lastPartition: UInt16
    /// Asks for the next page; nil on the group's last page.
    public let next: ColdPartsQuery?

    public init(_ parts: [AttachmentPart], lastPartition: UInt16, next: ColdPartsQuery?) {
        (self.parts, self.lastPartition, self.next) = (parts, lastPartition, next)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("parts", texts: parts.map(\.objectKey))
        json.member("last_partition", UInt64(lastPartition))
        if let next { json.member("next", shape: next) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "page")
        (parts, lastPartition) = (try fields.parts("parts"), try fields.partition("last_partition"))
        next = try fields.value("next").map(ColdPartsQuery.init(from:))
    }
}

/// Asks for one page of the objects in the bucket.
public struct ObjectsQuery: AdminShape, AdminInput {
    /// The bucket and the prefix of the keys: `s3://BUCKET/PREFIX`.
    public let address: String
    /// Lists only the objects of this partition; nil for all objects under the prefix.
    public let partition: UInt16?
    /// S3's continuation token, from `ObjectsPage.next`; nil for the first page.
    public var token: String?

    public init(address: String, partition: UInt16?) {
        (self.address, self.partition) = (address, partition)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("address", address)
        json.member("partition", ifAny: partition.map { UInt64($0) })
        json.member("token", ifAny: token)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        address = try BucketOrder(from: value).address
        partition = fields.value("partition") == nil ? nil : try fields.partition("partition")
        token = try fields.textIfAny("token")
    }
}

public struct ObjectsPage: AdminShape {
    public let objects: [ListedObject]
    public let next: String?

    public init(_ objects: [ListedObject], next: String?) {
        (self.objects, self.next) = (objects, next)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("objects", objects)
        json.member("next", ifAny: next)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "page")
        (objects, next) = (try fields.list("objects"), try fields.textIfAny("next"))
    }
}

extension ListedObject: AdminShape {
    public func writeMembers(into json: inout JSONWriter) {
        json.member("key", key)
        json.member("bytes", Int64(bytesCount))
        if isArchived { json.member("archived", true) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "object")
        self.init(
            key: try fields.text("key"), bytesCount: try fields.number("bytes"),
            isArchived: try fields.flagIfAny("archived"))
    }
}

/// Asks a message group for the *standing* of some attachment parts: whether it needs their objects
/// (`PartStandings`). The parts must all be in one partition, so that they belong to one group even
/// during a split.
public struct StandingsQuery: AdminShape, AdminInput {
    public static let partsMaximum = 1_024

    /// The attachment parts that the query is about.
    public let subjects: [AttachmentPart]
    /// Whether the group should also delete the objects of the parts that it reports as `stray`.
    public let deletesStrays: Bool

    public init(_ subjects: [AttachmentPart], deletesStrays: Bool) {
        (self.subjects, self.deletesStrays) = (subjects, deletesStrays)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("parts", texts: subjects.map(\.objectKey))
        json.member("delete_strays", deletesStrays)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        (subjects, deletesStrays) = (try fields.parts("parts"), try fields.flag("delete_strays"))
        let partitions = Set(subjects.map { PartitionID.of(chat: $0.attachment.route) })
        guard partitions.count == 1, subjects.count <= Self.partsMaximum else {
            throw .invalidField("parts", expected: "1 to \(Self.partsMaximum) of one partition")
        }
    }
}

/// The answer to a `StandingsQuery`. It leaves out parts that are being copied or deleted, because
/// their objects may or may not exist.
public struct PartStandings: AdminShape {
    public var cold: [AttachmentPart] = []
    /// Parts that the group does not have, and can never get. Nothing needs their objects.
    public var stray: [AttachmentPart] = []
    /// Parts that the group cannot judge, for example because they are from a later flush than its
    /// newest one. That can happen after a recovery has lost log entries.
    public var unknown: [AttachmentPart] = []

    public init() {}

    public func writeMembers(into json: inout JSONWriter) {
        json.member("cold", texts: cold.map(\.objectKey))
        json.member("stray", texts: stray.map(\.objectKey))
        json.member("unknown", texts: unknown.map(\.objectKey))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "standings")
        (cold, stray) = (try fields.parts("cold"), try fields.parts("stray"))
        unknown = try fields.parts("unknown")
    }
}

/// Names one attachment part.
public struct PartQuery: AdminInput {
    public let part: AttachmentPart

    public init(_ part: AttachmentPart) { self.part = part }

    public var parts: AdminParts { AdminParts(query: "key=\(part.objectKey)") }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let named = AttachmentPart(objectKey: parts.value(of: "key") ?? "") else {
            throw .invalidField("key", expected: "the key of a part")
        }
        part = named
    }
}

/// Asks a node to read the object of a part, and to compare it with the part's hash.
public struct ContentQuery: AdminInput {
    public let part: AttachmentPart
    public let address: String

    public init(_ part: AttachmentPart, at address: String) {
        (self.part, self.address) = (part, address)
    }

    public var parts: AdminParts {
        AdminParts(query: "key=\(part.objectKey)", body: BucketOrder(address: address).encoded())
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        self.init(try PartQuery(parts: parts).part, at: try BucketOrder(parts: parts).address)
    }
}

/// The answer to a `ContentQuery`.
public struct ContentVerdict: AdminShape {
    public enum State: String, CaseIterable, Sendable { case intact, missing, damaged, unreadable }

    public let state: State
    /// Why the object is unreadable.
    public let cause: String?
    /// The date at which a lifecycle rule of the bucket deletes the object, and that rule's name.
    public let expiry: String?

    public init(_ state: State, cause: String? = nil, expiry: String? = nil) {
        (self.state, self.cause, self.expiry) = (state, cause, expiry)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("state", state.rawValue)
        json.member("cause", ifAny: cause)
        json.member("expiry", ifAny: expiry)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "verdict")
        state = try fields.choice("state")
        (cause, expiry) = (try fields.textIfAny("cause"), try fields.textIfAny("expiry"))
    }
}

/// Uploads the missing or damaged object of a cold part again. If `bytes` is nil, the operator
/// instead accepts the loss of the attachment.
public struct PartRepair: AdminInput {
    public let part: AttachmentPart
    public let bytes: Bytes?

    public init(_ part: AttachmentPart, bytes: Bytes?) { (self.part, self.bytes) = (part, bytes) }

    public var parts: AdminParts {
        AdminParts(
            query: "key=\(part.objectKey)" + (bytes == nil ? "&accept_loss=true" : ""),
            body: bytes ?? Bytes())
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        let part = try PartQuery(parts: parts).part
        let acceptsLoss = parts.body.isEmpty && parts.value(of: "accept_loss") == "true"
        guard acceptsLoss || part.matches(parts.body) else {
            throw .invalidField("body", expected: "the bytes of the part")
        }
        self.init(part, bytes: acceptsLoss ? nil : parts.body)
    }
}

public enum RepairOutcome: String, CaseIterable, AdminShape {
    /// The object is intact, or the part is no longer cold.
    case unchanged
    /// The object was uploaded again.
    case restored
    /// The loss was accepted, and the attachment is deleted.
    case lost
    /// The request was to accept the loss, but the object exists with wrong bytes. That may be
    /// temporary, so the attachment is not deleted.
    case damaged

    public func writeMembers(into json: inout JSONWriter) { json.member("outcome", rawValue) }

    public init(from value: JSONValue) throws(AdminFailure) {
        self = try AdminFields(value, of: "repair").choice("outcome")
    }
}

extension AdminFields {
    func parts(_ name: StaticString) throws(AdminFailure) -> [AttachmentPart] {
        try textsIfAny(name).map { key throws(AdminFailure) in
            guard let part = AttachmentPart(objectKey: key) else {
                throw .invalidField("\(name)", expected: "keys of parts")
            }
            return part
        }
    }

    fileprivate func partition(_ name: StaticString) throws(AdminFailure) -> UInt16 {
        let partition: UInt16 = try number(name)
        guard partition < Limits.partitionsCount else {
            throw .invalidField("\(name)", expected: "below \(Limits.partitionsCount)")
        }
        return partition
    }
}
