public import Base

// The steps of `clusterctl bucket check`. An attachment part is cold if it is in the bucket and
// needs no file on the nodes. In JSON, a part is written as the key of its object.

/// Where a page of cold parts begins, in the group that has the partition.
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

public struct ColdPartsPage: AdminShape {
    public let parts: [AttachmentPart]
    /// The highest partition of the group. It falls if the group splits between two pages.
    public let lastPartition: UInt16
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

public struct ObjectsQuery: AdminShape, AdminInput {
    public let address: String
    /// Nil for the whole prefix.
    public let partition: UInt16?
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

/// Asks a group what it knows of these attachment parts. They must be of one partition, so that
/// they belong to one group even during a split.
public struct StandingsQuery: AdminShape, AdminInput {
    public static let partsMaximum = 1_024

    public let subjects: [AttachmentPart]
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
    /// Parts that the group does not have, and can never get.
    public var stray: [AttachmentPart] = []
    /// Parts of flushes that the group has not reached, as after a recovery.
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

public struct ContentVerdict: AdminShape {
    public enum State: String, CaseIterable, Sendable { case intact, missing, damaged, unreadable }

    public let state: State
    /// Why the object is unreadable.
    public let cause: String?
    /// The date at which a rule deletes the object, and that rule's name.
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

/// Puts the object of a cold part back. Without bytes, it accepts the loss of the attachment.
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
    case restored
    case lost
    /// The object has wrong bytes. That may be temporary, so it does not count as a loss.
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
