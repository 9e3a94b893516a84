public import Base

/// How far the message groups have moved old attachments into the S3 bucket.
public struct BucketStatus: AdminShape {
    public enum State: String, Sendable {
        case off
        case on
        /// The bucket is being turned off: the nodes fetch the files back.
        case leaving
        /// Some groups use the bucket, but not all of them, or not at the same address. An
        /// operator's command was interrupted, or a group was rebuilt after it had lost its data.
        case partial
    }

    public struct Group: AdminShape {
        public let group: ReplicaGroupID
        /// Nil if the group has no bucket. Then all its numbers are 0.
        public let address: String?
        public var isLeaving = false
        /// The size of the attachment parts that are in the bucket, and need no file on the nodes.
        public var coldBytes: UInt64 = 0
        /// The size of the attachment parts that still need a file on the nodes.
        public var localBytes: UInt64 = 0
        /// The share of `localBytes` that is old enough for the bucket.
        public var waitingBytes: UInt64 = 0
        /// The objects that have yet to be deleted. Each object is deleted again a day later, in
        /// case an upload arrives late, but that second deletion is not counted.
        public var deletionsCount: UInt64 = 0

        public init(_ group: ReplicaGroupID, address: String?) {
            (self.group, self.address) = (group, address)
        }

        public var state: State { address == nil ? .off : isLeaving ? .leaving : .on }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("group", numbered: group)
            json.member("address", ifAny: address)
            json.member("leaving", isLeaving)
            json.member("cold_bytes", coldBytes)
            json.member("local_bytes", localBytes)
            json.member("waiting_bytes", waitingBytes)
            json.member("deletions", deletionsCount)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "group")
            self.init(try fields.numbered("group"), address: try fields.textIfAny("address"))
            isLeaving = try fields.flag("leaving")
            coldBytes = try fields.number("cold_bytes")
            localBytes = try fields.number("local_bytes")
            waitingBytes = try fields.number("waiting_bytes")
            deletionsCount = try fields.number("deletions")
        }
    }

    public var groups: [Group]
    /// Attachments that were created up to this time count as old enough for the bucket
    /// (`waitingBytes`). Nil if the status is put together from the nodes' reports, for which each
    /// leader uses its own clock.
    public let dueBy: WallTime?

    public init(groups: [Group], dueBy: WallTime? = nil) {
        (self.groups, self.dueBy) = (groups, dueBy)
    }

    /// The groups as their leaders report them. A group without a leader is left out.
    public init(_ survey: ClusterSurvey) {
        var led = SortedMap<ReplicaGroupID, Group>()
        for report in survey.reports {
            guard let known = report.health?.bucket else { continue }
            for replica in report.groups
            where replica.kind == .messages && replica.role == .leader && !replica.hasEnded {
                let id = replica.group
                led[id] = known.first { $0.group == id } ?? Group(id, address: nil)
            }
        }
        self.init(groups: led.values)
    }

    public var address: String? { groups.compactMap(\.address).first }
    public var coldBytes: UInt64 { groups.reduce(0) { $0 &+ $1.coldBytes } }
    public var localBytes: UInt64 { groups.reduce(0) { $0 &+ $1.localBytes } }
    public var waitingBytes: UInt64 { groups.reduce(0) { $0 &+ $1.waitingBytes } }
    public var deletionsCount: UInt64 { groups.reduce(0) { $0 &+ $1.deletionsCount } }

    public var state: State {
        guard let address else { return .off }
        if groups(in: .on).isEmpty { return .leaving }
        return groups.allSatisfy { $0.state == .on && $0.address == address } ? .on : .partial
    }

    public func groups(in state: State) -> [ReplicaGroupID] {
        groups.filter { $0.state == state }.map(\.group)
    }

    /// What to do in the state `partial`; nil in all others.
    public var advice: String? {
        guard state == .partial, let address else { return nil }
        let using = groups(in: .on)
        return "\(address) is on only for \(Diagnosis.names(using)): repeat \"clusterctl bucket"
            + (groups(in: .leaving).isEmpty ? " on\" or \"bucket off\"" : " off\"")
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("state", state.rawValue)
        json.member("address", ifAny: address)
        json.member("cold_bytes", coldBytes)
        json.member("local_bytes", localBytes)
        json.member("waiting_bytes", waitingBytes)
        json.member("deletions", deletionsCount)
        json.member("due_by", ifAny: dueBy?.milliseconds)
        json.member("groups", groups)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "bucket")
        groups = try fields.list("groups")
        dueBy = fields.value("due_by") == nil ? nil : try fields.time("due_by")
    }
}

/// Asks for a `BucketStatus`. A caller that waits for the copying to end passes the first answer's
/// `dueBy`. Otherwise the wait might never end, because more files become old all the time.
public struct BucketProgressQuery: AdminInput {
    public let dueBy: WallTime?

    public init(dueBy: WallTime? = nil) { self.dueBy = dueBy }

    public var parts: AdminParts {
        AdminParts(query: dueBy.map { "due_by=\($0.milliseconds)" } ?? "")
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        dueBy = try parts.value(of: "due_by").map { text throws(AdminFailure) in
            guard let milliseconds = Int64(text), (0..<1 << 53).contains(milliseconds) else {
                throw .invalidField("due_by", expected: "milliseconds since 1970")
            }
            return WallTime(milliseconds: milliseconds)
        }
    }
}

/// The body of the requests that turn the bucket on or test it.
public struct BucketOrder: AdminShape, AdminInput {
    /// The bucket and the prefix of the keys: `s3://BUCKET/PREFIX`.
    public let address: String
    /// Whether `clusterctl bucket on` may use a prefix that this cluster has used before, although
    /// that prefix still has objects.
    public let allowsReuse: Bool

    public init(address: String, allowsReuse: Bool = false) {
        (self.address, self.allowsReuse) = (address, allowsReuse)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("address", address)
        if allowsReuse { json.member("reuse", true) }
    }

    /// Groups compare addresses as bytes, so a prefix must have only one spelling.
    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "order")
        (address, allowsReuse) = (try fields.text("address"), try fields.flagIfAny("reuse"))
        let names = address.dropFirst(5).split(separator: "/", omittingEmptySubsequences: false)
        let maximum = ObjectRequest.addressBytesMaximum
        guard address.hasPrefix("s3://"), address.utf8.count <= maximum, names.count > 1,
            names.allSatisfy(Self.isPathPart)
        else {
            throw .invalidField("address", expected: "s3://BUCKET/PREFIX in \(maximum) bytes")
        }
    }

    /// Whether the text may stand between two slashes of an address. The allowed characters need no
    /// escapes in a URL, in XML or in a shell.
    public static func isPathPart(_ part: some StringProtocol) -> Bool {
        !["", ".", ".."].contains(String(part))
            && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }
}

/// The answer of a node that could read from the bucket.
public struct BucketAccess: AdminShape {
    /// Whether the node has found this cluster's id in the object `owner`. That object names the
    /// one cluster that may change objects under the prefix.
    public let isOwned: Bool
    /// The date at which a lifecycle rule of the bucket deletes `owner`, and that rule's name.
    public var expiry: String?
    /// Whether the bucket keeps deleted objects as old versions.
    public var isVersioned = false
    /// The attachment parts whose objects this node has found missing or wrong.
    public var failedParts: [AttachmentPart] = []

    public init(isOwned: Bool) { self.isOwned = isOwned }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("owned", isOwned)
        json.member("expiry", ifAny: expiry)
        json.member("versioned", isVersioned)
        json.member("suspects", texts: failedParts.map(\.objectKey))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "access")
        (isOwned, isVersioned) = (try fields.flag("owned"), try fields.flagIfAny("versioned"))
        (expiry, failedParts) = (try fields.textIfAny("expiry"), try fields.parts("suspects"))
    }
}
